package io.mycelium.distribution;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * Replaces files so that a reader finds the old content or the new one, never a part. Nothing is
 * forced to disk here; {@link DurableFile} adds that.
 */
public final class AtomicFile {
  /** The suffix of a file that {@link #replace} has not finished. */
  public static final String DRAFT_SUFFIX = ".new";

  private static final Pattern SHARED_DRAFT = Pattern.compile("\\.(\\d{1,9})\\.partial$");

  private AtomicFile() {}

  /** Writes the new content. */
  @FunctionalInterface
  public interface Content {
    /** Creates this file, which does not exist yet. */
    void writeTo(Path draft) throws IOException;
  }

  /** Replaces a file that has one writer. The next call removes the draft of a failed one. */
  public static void replace(Path file, Content content) throws IOException {
    replaceFrom(Path.of(file + DRAFT_SUFFIX), file, content);
  }

  /** Replaces a file in a folder that other processes write to as well, and leaves no draft. */
  public static void replaceShared(Path file, Content content) throws IOException {
    Path draft = Path.of("%s.%d.partial".formatted(file, ProcessHandle.current().pid()));
    try {
      replaceFrom(draft, file, content);
    } finally {
      Files.deleteIfExists(draft);
    }
  }

  /** Whether a file is a draft of {@link #replaceShared} whose process does not run here. */
  public static boolean isAbandoned(Path file) {
    Matcher draft = SHARED_DRAFT.matcher(file.toString());
    return draft.find() && ProcessHandle.of(Long.parseLong(draft.group(1))).isEmpty();
  }

  private static void replaceFrom(Path draft, Path file, Content content) throws IOException {
    Files.deleteIfExists(draft);
    content.writeTo(draft);
    rename(draft, file);
  }

  /** Renames a file or folder in one step; it replaces a file or an empty folder of that name. */
  public static void rename(Path from, Path to) throws IOException {
    Files.move(from, to, StandardCopyOption.ATOMIC_MOVE);
  }
}
