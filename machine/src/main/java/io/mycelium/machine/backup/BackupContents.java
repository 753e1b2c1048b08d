package io.mycelium.machine.backup;

import com.fasterxml.jackson.annotation.JsonIgnoreProperties;
import io.mycelium.fleet.api.Json;
import io.mycelium.fleet.operator.WardenException;
import io.mycelium.machine.identity.FleetDirectory;
import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashSet;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.zip.ZipEntry;
import java.util.zip.ZipException;
import java.util.zip.ZipFile;
import org.jspecify.annotations.Nullable;

/**
 * The index of a backup: the last entry of its file, against which the others are checked.
 *
 * @param format the version of the file's form
 * @param layout the version of the fleet directory's layout
 * @param fleet the fleet's id
 * @param createdAt when it was taken
 * @param entries all other entries
 * @param omitted the data folders that had files, and that it leaves out; null before version 0.5.0
 */
@JsonIgnoreProperties(ignoreUnknown = true)
record BackupContents(
    int format,
    int layout,
    String fleet,
    String createdAt,
    List<Entry> entries,
    @Nullable List<ComponentBackup.Instance> omitted) {
  /** The version of a backup with shared files, and the newest that this program reads. */
  static final int FORMAT = 2;

  /** The version of a backup without a list of shared files. */
  static final int SINGLE_FILE = 1;

  /** The name of this index's entry. */
  static final String NAME = "mycelium-backup.json";

  /** The entry that holds the journal. */
  static final String JOURNAL = "journal.zip";

  /** The folder of the bundles. */
  static final String SOURCE = "source";

  /** The most bytes of this index for each entry of its file. */
  private static final int MAX_BYTES_PER_ENTRY = 4096;

  private static final int MAX_NAME_CHARS = 512;

  // A name that begins with a dot would be hidden, or be the directory itself or the one above.
  // People name the keys of groups, with spaces and letters of their own.
  private static final Pattern SEGMENT =
      Pattern.compile("[^./:\\\\\\p{Cntrl}][^/:\\\\\\p{Cntrl}]*");

  private static final Pattern ARCHIVE =
      Pattern.compile("nodes/([^/]+)/" + ComponentArchives.WAITING + "/([^/]+)\\.zip");

  /** Copies the entries. */
  BackupContents {
    entries = List.copyOf(entries);
  }

  /**
   * One file.
   *
   * @param name its path in the fleet directory, with slashes
   * @param bytes its size
   * @param sha256 its digest, in lower-case hexadecimal digits
   */
  record Entry(String name, long bytes, String sha256) {}

  /** The index of a file, unchecked; empty if it has none. */
  static Optional<BackupContents> of(ZipFile zip) throws IOException {
    ZipEntry entry = zip.getEntry(NAME);
    if (entry == null) {
      return Optional.empty();
    }
    int limit = Math.clamp((long) zip.size() * MAX_BYTES_PER_ENTRY, 8 << 20, 1 << 30);
    try (InputStream in = zip.getInputStream(entry)) {
      byte[] text = in.readNBytes(limit);
      if (in.read() >= 0) {
        throw new ZipException("its list of contents is longer than %d bytes".formatted(limit));
      }
      return Optional.of(Json.MAPPER.readValue(text, BackupContents.class));
    }
  }

  /**
   * Refuses a backup that this program can't restore, and names that would lead out of the
   * directory.
   */
  void check() {
    if (format > FORMAT || layout > FleetDirectory.LAYOUT) {
      throw new WardenException(
          ("it has format %d and layout %d, this program reads up to %d and %d; use the program"
                  + " that wrote it")
              .formatted(format, layout, FORMAT, FleetDirectory.LAYOUT));
    }
    Set<String> names = new HashSet<>();
    for (Entry entry : entries) {
      checkName(entry.name());
      // Some file systems do not distinguish names by case.
      if (!names.add(entry.name().toLowerCase(Locale.ROOT))) {
        throw new WardenException("entry '%s' occurs twice".formatted(entry.name()));
      }
    }
    for (String needed : List.of("fleet.json", JOURNAL)) {
      if (!names.contains(needed)) {
        throw new WardenException("it holds no " + needed);
      }
    }
  }

  /** Refuses a name that is not a plain path below the directory. */
  static void checkName(String name) {
    boolean plain = name.length() <= MAX_NAME_CHARS && !name.endsWith("/");
    for (String segment : name.split("/", -1)) {
      plain &= SEGMENT.matcher(segment).matches();
    }
    if (!plain) {
      throw new WardenException(
          "entry '%s' is not a plain path of at most %d letters, digits and '._@+=-'"
              .formatted(name, MAX_NAME_CHARS));
    }
  }

  /** A clause that names the components whose files are among the entries; empty for none. */
  static String components(List<Entry> entries) {
    Map<String, List<String>> nodes = new TreeMap<>();
    for (Entry entry : entries) {
      Matcher archive = ARCHIVE.matcher(entry.name());
      if (archive.matches()) {
        nodes.computeIfAbsent(archive.group(2), _ -> new ArrayList<>()).add(archive.group(1));
      }
    }
    return clauses("with", nodes);
  }

  /** A clause that names the state that the backup leaves out; empty for none. */
  String omissions() {
    Map<String, List<String>> nodes = new TreeMap<>();
    if (omitted != null) {
      for (ComponentBackup.Instance each : omitted) {
        nodes.computeIfAbsent(each.component(), _ -> new ArrayList<>()).add(each.node());
      }
    }
    return clauses("without", nodes);
  }

  private static String clauses(String preposition, Map<String, List<String>> nodes) {
    return nodes.entrySet().stream()
        .map(
            each ->
                "; %s the files of %s on %s"
                    .formatted(preposition, each.getKey(), String.join(", ", each.getValue())))
        .collect(Collectors.joining());
  }

  /** The first of the machine's nodes by name; empty if it has none. */
  String firstNode() {
    return entries.stream()
        .map(entry -> Path.of(entry.name()))
        .filter(name -> name.startsWith("nodes") && name.getNameCount() > 2)
        .map(name -> name.getName(1).toString())
        .min(Comparator.naturalOrder())
        .orElse("");
  }

  long bytes() {
    return entries.stream().mapToLong(Entry::bytes).sum();
  }
}
