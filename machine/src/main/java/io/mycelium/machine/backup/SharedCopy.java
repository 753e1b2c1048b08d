package io.mycelium.machine.backup;

import io.mycelium.audit.proof.SealEvent;
import io.mycelium.distribution.Digest;
import io.mycelium.distribution.file.FileFolder;
import io.mycelium.machine.identity.FleetDirectory;
import io.mycelium.machine.settings.NodeFolders;
import java.io.IOException;
import java.io.OutputStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.nio.file.attribute.BasicFileAttributes;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashMap;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Optional;
import java.util.TreeMap;
import java.util.function.Consumer;
import java.util.function.Supplier;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/** Copies the files of one backup that the {@link SharedFolder} lacks, and lists all of them. */
final class SharedCopy {
  /** Each backup hashes this share of the folder, and replaces the copies that are damaged. */
  static final int SCRUB_PARTS = 32;

  private static final Pattern DIGEST = Pattern.compile("[0-9a-f]{64}");
  private static final Pattern SEALED =
      Pattern.compile(".*/sealed-\\d+-([0-9a-f]{" + SealEvent.Seal.NAME_DIGITS + "})\\.export");

  private final FleetDirectory fleet;
  private final BackupFolder folder;
  private final SharedFolder shared;
  private final BackupRoom room;
  private final Consumer<String> progress;
  private final long scrubbed;

  /** The last backup's archives and bundles that are yet to be listed; they need no new digest. */
  private final Map<String, SharedEntry> known = new HashMap<>();

  /** The damaged files that this backup leaves out. */
  private final List<Path> lost = new ArrayList<>();

  /** The damaged files for which it lists an earlier copy, with that copy. */
  private final NavigableMap<Path, Path> replaced = new TreeMap<>();

  /** The sealed files of which neither this machine nor the folder has a copy. */
  private final List<Path> elsewhere = new ArrayList<>();

  /** The stored files that are gone before their time, for which it lists an earlier copy. */
  private long vanishedFiles;

  private long listed;
  private long copied;
  private long copiedBytes;

  SharedCopy(FleetDirectory fleet, BackupFolder folder, BackupRoom room, Consumer<String> progress)
      throws IOException {
    this.fleet = fleet;
    this.folder = folder;
    this.shared = SharedFolder.in(folder.path());
    this.room = room;
    this.progress = progress;
    this.scrubbed = folder.nextNumber() % SCRUB_PARTS;
    for (Path last : folder.backups().stream().limit(1).toList()) {
      SharedEntry.forEach(
          last,
          entry -> {
            if (!entry.isStoredFile()) {
              known.put(entry.name(), entry);
            }
          });
    }
  }

  /**
   * Copies the archives, the bundles and, if wanted, the stored files, and writes their list.
   *
   * @param absentArchives the archives that the event log names and the fleet directory lacks
   */
  void writeTo(OutputStream list, boolean storedFiles, Supplier<List<Path>> absentArchives)
      throws IOException {
    for (Path file : FleetBackup.unchanging(fleet)) {
      var _ = add(file, null, list);
    }
    for (Path archive : absentArchives.get()) {
      addAbsent(archive, list);
    }
    if (storedFiles) {
      addStored(list);
    }
    shared.force();
  }

  /** Receives a stored file with the digest that its name claims. */
  @FunctionalInterface
  interface StoredVisitor {
    void visit(Path file, Digest digest) throws IOException;
  }

  /** Visits the stored files of this machine's nodes. */
  static void forEachStored(FleetDirectory fleet, StoredVisitor visitor) throws IOException {
    for (String node : fleet.nodeNames()) {
      Path files = new NodeFolders(fleet.node(node)).files();
      if (Files.isSymbolicLink(files)) {
        // Fails if its disk is not mounted.
        var _ = files.toRealPath();
      }
      for (int group = 0; group < FileFolder.GROUPS; group++) {
        for (Path file :
            ComponentArchives.list(files.resolve(HexFormat.of().toHexDigits((byte) group)))) {
          String name = String.valueOf(file.getFileName());
          if (DIGEST.matcher(name).matches()) {
            visitor.visit(file, new Digest(name));
          }
        }
      }
    }
  }

  private void addStored(OutputStream list) throws IOException {
    VanishedFiles vanished = new VanishedFiles(fleet);
    forEachStored(
        fleet,
        (file, digest) -> {
          if (add(file, digest, list)) {
            vanished.found(digest);
          }
        });
    for (Path last : folder.backups().stream().limit(1).toList()) {
      vanished.forEach(
          last,
          entry -> {
            if (shared.check(entry, isScrubbed(entry.digest()))) {
              write(entry, list);
              vanishedFiles++;
            } else {
              lost.add(fleet.root().resolve(entry.name()));
            }
          });
    }
  }

  /**
   * The folder may have the last copy of an archive that was deleted by mistake. A new sealed file
   * is among a node's stored files before it reaches {@code archive/}.
   */
  private void addAbsent(Path archive, OutputStream list) throws IOException {
    SharedEntry before = known.remove(name(archive));
    if (before != null && shared.check(before, isScrubbed(before.digest()))) {
      write(before, list);
      return;
    }
    String digits = digitsOf(name(archive));
    for (String node : digits.isEmpty() ? List.<String>of() : fleet.nodeNames()) {
      Path group = new NodeFolders(fleet.node(node)).files().resolve(digits.substring(0, 2));
      for (Path stored : ComponentArchives.list(group)) {
        String hex = String.valueOf(stored.getFileName());
        Optional<SharedEntry> copy =
            hex.startsWith(digits) && DIGEST.matcher(hex).matches()
                ? share(stored, new Digest(hex))
                : Optional.empty();
        if (copy.isPresent()) {
          SharedEntry found = copy.get();
          write(
              new SharedEntry(found.digest(), found.bytes(), found.modifiedMs(), name(archive)),
              list);
          return;
        }
      }
    }
    if (before != null || digits.isEmpty()) {
      lost.add(archive);
    } else {
      elsewhere.add(archive);
    }
  }

  /** Returns whether the file was still there. */
  private boolean add(Path file, @Nullable Digest named, OutputStream list) throws IOException {
    try {
      Optional<SharedEntry> entry = share(file, named);
      if (entry.isPresent()) {
        write(entry.get(), list);
      }
      return true;
    } catch (NoSuchFileException e) {
      // A file may expire, or be erased or withdrawn, during the backup.
      if (Files.exists(file)) {
        throw e;
      }
      return false;
    }
  }

  private void write(SharedEntry entry, OutputStream list) throws IOException {
    list.write(entry.line().getBytes(StandardCharsets.UTF_8));
    listed++;
  }

  private String name(Path file) {
    return fleet.root().relativize(file).toString();
  }

  private Optional<SharedEntry> share(Path file, @Nullable Digest named) throws IOException {
    String name = name(file);
    BackupContents.checkName(name);
    BasicFileAttributes is = Files.readAttributes(file, BasicFileAttributes.class);
    long modifiedMs = is.lastModifiedTime().toMillis();
    SharedEntry before = known.remove(name);
    Digest expected = before != null && isSame(before, file, is) ? before.digest() : named;
    progress.accept("%d files, %d of them copied; now %s".formatted(listed, copied, name));
    if (expected != null) {
      SharedEntry entry = new SharedEntry(expected, is.size(), modifiedMs, name);
      if (shared.check(entry, isScrubbed(expected))) {
        return Optional.of(entry);
      }
    }
    room.require(folder.path(), is.size());
    Digest found = shared.add(file, expected);
    if (expected == null ? !found.hex().startsWith(digitsOf(name)) : !expected.equals(found)) {
      return earlierCopy(file, expected, modifiedMs);
    }
    copied++;
    copiedBytes += is.size();
    return Optional.of(new SharedEntry(found, is.size(), modifiedMs, name));
  }

  /** Whether a file should still have its earlier content: it is sealed, unchanged or cut off. */
  private boolean isSame(SharedEntry before, Path file, BasicFileAttributes is) throws IOException {
    String digits = digitsOf(before.name());
    if (!digits.isEmpty()) {
      return before.digest().hex().startsWith(digits);
    }
    return is.size() < before.bytes()
        ? shared.has(before) && Files.mismatch(file, shared.path(before.digest())) == is.size()
        : is.size() == before.bytes() && is.lastModifiedTime().toMillis() == before.modifiedMs();
  }

  /** The first digits of a sealed file's digest, which are in its name; empty for other files. */
  private static String digitsOf(String name) {
    Matcher sealed = SEALED.matcher(name);
    return sealed.matches() ? sealed.group(1) : "";
  }

  /** Notes a damaged file, and lists the folder's good copy in its place, so that it stays. */
  private Optional<SharedEntry> earlierCopy(Path file, @Nullable Digest digest, long modifiedMs)
      throws IOException {
    boolean isElsewhere = digest != null && file.endsWith(digest.hex()) && isOnSomeNode(digest);
    if (digest == null || !holds(shared.path(digest), digest)) {
      if (!isElsewhere) {
        lost.add(file);
      }
      return Optional.empty();
    }
    if (!isElsewhere) {
      replaced.put(file, shared.path(digest));
    }
    return Optional.of(
        new SharedEntry(digest, Files.size(shared.path(digest)), modifiedMs, name(file)));
  }

  private boolean isOnSomeNode(Digest digest) throws IOException {
    for (Path stored : storedPaths(fleet, digest)) {
      if (holds(stored, digest)) {
        return true;
      }
    }
    return false;
  }

  /** The places where this machine's nodes would store a file. */
  static List<Path> storedPaths(FleetDirectory fleet, Digest digest) {
    return fleet.nodeNames().stream()
        .map(node -> new NodeFolders(fleet.node(node)).files())
        .map(files -> files.resolve(digest.hex().substring(0, 2)).resolve(digest.hex()))
        .toList();
  }

  static boolean holds(Path file, Digest digest) throws IOException {
    return Files.isRegularFile(file)
        && SharedFolder.copy(file, OutputStream.nullOutputStream()).equals(digest);
  }

  private boolean isScrubbed(Digest digest) {
    return HexFormat.fromHexDigits(digest.hex(), 0, 2) % SCRUB_PARTS == scrubbed;
  }

  /** The omissions of the files of which no node of this machine has a good copy any more. */
  List<String> omissions() {
    List<String> omissions = new ArrayList<>();
    if (!lost.isEmpty()) {
      omissions.add(damage(lost));
    }
    if (!replaced.isEmpty()) {
      Map.Entry<Path, Path> first = replaced.firstEntry();
      omissions.add(
          "new copies of %d damaged files, and has earlier ones instead: replace %s with %s"
              .formatted(replaced.size(), first.getKey(), first.getValue()));
    }
    return omissions;
  }

  static String damage(Collection<Path> files) {
    return "%d damaged files, such as %s".formatted(files.size(), files.iterator().next());
  }

  /** The sealed files that this machine does not have yet, or no longer. */
  List<Path> elsewhere() {
    return List.copyOf(elsewhere);
  }

  /** The report of the stored files that only the backups still have for this machine. */
  Optional<String> vanishedFiles() {
    return Optional.of(vanishedFiles)
        .filter(count -> count > 0)
        .map(
            count ->
                "new copies of %d stored files that this machine has lost, and has earlier ones until they expire: run 'mycelium backup-schedule run', restore that new backup into an empty folder (an older one may have erased files), and copy each node's folder 'files' from there into the stopped node with 'cp -a'; to give them up, set the schedule with --no-files, and then with --files again"
                    .formatted(count));
  }

  /** The omission of the sealed files that this machine does not have yet, or no longer. */
  Optional<String> absentSealedFiles() {
    return elsewhere.stream()
        .findFirst()
        .map(
            first ->
                "%d sealed files that this machine lacks, such as %s: the next backup has them unless 'mycelium get problems' lists them as lost"
                    .formatted(elsewhere.size(), first.getFileName()));
  }

  /** A clause with the numbers of this copy. */
  String summary() {
    return "; %d more files in %s, of which %d with %d KiB were new"
        .formatted(listed, shared.root(), copied, copiedBytes >> 10);
  }
}
