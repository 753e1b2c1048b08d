package io.mycelium.machine.backup;

import com.fasterxml.jackson.annotation.JsonIgnoreProperties;
import io.mycelium.machine.identity.PrivateFiles;
import io.mycelium.runtime.confinement.DirectoryTag;
import java.nio.file.Path;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import java.util.UUID;

/**
 * The outcome of a fleet directory's scheduled backups. No backup holds this file, and a copy of
 * the directory ignores it, so neither a restored nor a copied fleet writes to the original's
 * folder.
 *
 * @param owner how the folder knows this directory
 * @param endedMs when the last good backup ended, in milliseconds since 1970; 0 for never
 * @param failure why the last attempt has failed; empty if it has not
 * @param lacks what the last good backup lacks besides the files of components
 */
@JsonIgnoreProperties(ignoreUnknown = true)
public record BackupRuns(Owner owner, long endedMs, String failure, String lacks) {
  private static final String FILE = "backup-runs.json";
  private static final int MAX_TEXT_CHARS = 1_000;

  /**
   * The fleet directory that writes to a folder.
   *
   * @param id random, and made when the directory first sets a schedule
   * @param runs the backups that it has begun; a cloned machine falls behind the folder's count
   */
  @JsonIgnoreProperties(ignoreUnknown = true)
  public record Owner(String id, String directory, long runs) {
    /** Whether this directory may write to a folder that names this owner. */
    boolean continues(Owner ofFolder) {
      return id.equals(ofFolder.id) && runs >= ofFolder.runs;
    }

    Owner next() {
      return new Owner(id, directory, runs + 1);
    }
  }

  /** The runs of this very directory; empty in a restored, copied or moved one. */
  public static Optional<BackupRuns> read(Path root) {
    return PrivateFiles.read(root.resolve(FILE), BackupRuns.class)
        .filter(runs -> runs.owner.directory.equals(directory(root)));
  }

  /** A directory that has taken no backup yet. */
  static BackupRuns first(Path root) {
    return new BackupRuns(new Owner(UUID.randomUUID().toString(), directory(root), 0), 0, "", "");
  }

  private static String directory(Path root) {
    return DirectoryTag.real(root.toAbsolutePath().normalize()).toString();
  }

  /**
   * Whether to take a backup now. It stays due until one succeeds, and all times that were missed
   * count as one.
   */
  public boolean isDue(BackupPlan plan, Instant now) {
    Instant ended = Instant.ofEpochMilli(endedMs);
    // A backup in the future was taken before the clock was set back.
    return ended.isAfter(now) || !plan.after(ended).isAfter(now);
  }

  /** The same after a failed attempt. */
  public BackupRuns failed(String reason) {
    return new BackupRuns(owner, endedMs, shortened(reason), lacks);
  }

  BackupRuns begun() {
    return new BackupRuns(owner.next(), endedMs, failure, lacks);
  }

  BackupRuns succeeded(Instant now, List<String> lacking) {
    return new BackupRuns(owner, now.toEpochMilli(), "", shortened(String.join("; ", lacking)));
  }

  private static String shortened(String text) {
    return text.length() > MAX_TEXT_CHARS ? text.substring(0, MAX_TEXT_CHARS) + "…" : text;
  }

  /** Stores this in a fleet directory. */
  public void write(Path root) {
    PrivateFiles.write(root.resolve(FILE), this);
  }
}
