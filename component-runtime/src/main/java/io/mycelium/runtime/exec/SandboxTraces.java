package io.mycelium.runtime.exec;

import io.mycelium.distribution.FileTree;
import io.mycelium.runtime.confinement.ProcFile;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.FileSystemException;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.nio.file.attribute.UserDefinedFileAttributeView;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.regex.MatchResult;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * Compares an idle {@link SharedSandbox} with its state before the first item. This covers what the
 * next item would inherit or see, and what the sandbox's shell can't check by itself.
 */
final class SandboxTraces {
  /** Any process of a user may change these settings of that user's other processes. */
  private static final List<String> SETTINGS =
      List.of("limits", "oom_score_adj", "coredump_filter", "autogroup");

  /** The nice value and the scheduling policy in proc_pid_stat(5), counted after the name. */
  private static final List<Integer> SCHEDULING = List.of(16, 37, 38);

  private static final Pattern PROCESSORS = Pattern.compile("Cpus_allowed:.*");

  /** The other numbers of {@code sockstat} count the whole machine, or closed sockets too. */
  private static final Pattern SOCKETS = Pattern.compile("(inuse|tw) \\d+");

  private static final Pattern KEY_IDS = Pattern.compile("(?m)^\\w+");

  /** The number of keys that the node's user has in the kernel, also those that it can't list. */
  private static final Pattern KEYS =
      Pattern.compile(
          "(?m)^ *%s: +\\d+ \\d+"
              .formatted(ProcFile.value(ProcFile.read(Path.of("/proc/self/status")), "Uid:")));

  private final ProgramSlot.Parts slot;
  private final ProcessHandle init;

  /** Bubblewrap makes the folders that lead to a visible or offered path below {@code /tmp}. */
  private final Set<Path> mountPoints;

  private final List<Object> before;
  private final List<Object> inodes;
  private final Map<Path, Object> imageChanges;

  /** Reads the state of a sandbox that has run no item, and whose process 1 is {@code init}. */
  SandboxTraces(ProgramSlot.Parts slot, ProcessHandle init, ProgramFolders folders)
      throws IOException {
    this.slot = slot;
    this.init = init;
    this.mountPoints =
        entries(folders.temporary()).stream().map(Path::getFileName).collect(Collectors.toSet());
    this.before = read(folders);
    this.inodes = inodes(slot);
    this.imageChanges = imageChanges(folders);
  }

  ProcessHandle init() {
    return init;
  }

  /** Whether process 1 lives, and the mounted state and images are those of the next item. */
  boolean isIntact(ProgramSlot.Parts next) {
    try {
      return init.isAlive() && inodes(next).equals(inodes);
    } catch (IOException deleted) {
      return false;
    }
  }

  /** No other folder can get the number of one that is mounted. */
  private static List<Object> inodes(ProgramSlot.Parts slot) throws IOException {
    List<Object> all = new ArrayList<>();
    all.add(Files.getAttribute(slot.request().storage().data(), "unix:ino"));
    for (ImageTree image : slot.images()) {
      all.add(Files.getAttribute(image.path(), "unix:ino"));
    }
    return all;
  }

  boolean hasChangedImage(ProgramFolders folders) {
    try {
      return !imageChanges(folders).equals(imageChanges);
    } catch (IOException | UncheckedIOException unreadable) {
      return true;
    }
  }

  /** The change time of each entry of the overlay, which no program can set. */
  private Map<Path, Object> imageChanges(ProgramFolders folders) throws IOException {
    Map<Path, Object> times = new HashMap<>();
    if (slot.root().filter(ImageTree::writable).isPresent()) {
      Path upper = folders.overlay().resolve(Overlay.UPPER);
      try (Stream<Path> all = Files.walk(upper)) {
        for (Path each : all.toList()) {
          times.put(
              upper.relativize(each),
              Files.getAttribute(each, "unix:ctime", LinkOption.NOFOLLOW_LINKS));
        }
      }
    }
    return times;
  }

  /** Empties the temporary folders; false if the last item has left another trace. */
  boolean remove(ProgramFolders folders) throws IOException {
    for (Path entry : entries(folders.temporary())) {
      if (!mountPoints.contains(entry.getFileName())) {
        FileTree.delete(entry);
      }
    }
    empty(folders.sharedMemory());
    return read(folders).equals(before);
  }

  private List<Object> read(ProgramFolders folders) throws IOException {
    List<Object> state = new ArrayList<>();
    Path process = Path.of("/proc", Long.toString(init.pid()));
    SETTINGS.forEach(name -> state.add(ProcFile.read(process.resolve(name))));
    String stat = Files.readString(process.resolve("stat"));
    String[] fields = stat.substring(stat.lastIndexOf(')') + 2).split(" ", -1);
    SCHEDULING.forEach(field -> state.add(fields[field]));
    state.add(matches(PROCESSORS, process.resolve("status")));
    state.add(matches(KEY_IDS, Path.of("/proc/keys")));
    state.add(matches(KEYS, Path.of("/proc/key-users")));
    if (!slot.program().network()) {
      state.add(matches(SOCKETS, process.resolve("net/sockstat")));
      state.add(ProcFile.read(process.resolve("net/unix")));
    }
    for (Path folder : List.of(folders.temporary(), folders.sharedMemory(), folders.outputs())) {
      state.add(attributes(folder));
    }
    if (slot.spec().scratch()) {
      state.add(attributes(folders.component()));
    }
    for (Path top : mountPoints) {
      try (Stream<Path> below = Files.walk(folders.temporary().resolve(top))) {
        for (Path each : below.sorted().toList()) {
          state.add(folders.temporary().relativize(each));
          // Process 1 would stay in a working directory that an item has replaced.
          state.add(Files.getAttribute(each, "unix:ino", LinkOption.NOFOLLOW_LINKS));
          state.add(Files.isDirectory(each, LinkOption.NOFOLLOW_LINKS) ? attributes(each) : "");
        }
      }
    }
    return state;
  }

  private static List<String> matches(Pattern pattern, Path file) {
    return pattern.matcher(ProcFile.read(file)).results().map(MatchResult::group).toList();
  }

  /** Its mode, its extended attributes, and the mode that its default ACL leaves to a new file. */
  private static List<Object> attributes(Path folder) throws IOException {
    Path probe =
        Files.createFile(
            folder.resolve(".mycelium-probe"),
            PosixFilePermissions.asFileAttribute(PosixFilePermissions.fromString("rwxrwxrwx")));
    try {
      return List.of(
          Files.getAttribute(folder, "unix:mode"),
          Files.getPosixFilePermissions(probe),
          extendedAttributes(folder));
    } finally {
      Files.delete(probe);
    }
  }

  private static List<String> extendedAttributes(Path folder) throws IOException {
    try {
      return Files.getFileAttributeView(folder, UserDefinedFileAttributeView.class).list();
    } catch (FileSystemException unsupported) {
      return List.of();
    }
  }

  /** Deletes the content of a folder. No process of an item may be left that could change it. */
  static void empty(Path folder) throws IOException {
    for (Path entry : entries(folder)) {
      FileTree.delete(entry);
    }
  }

  static List<Path> entries(Path folder) throws IOException {
    try (Stream<Path> all = Files.list(folder)) {
      return all.toList();
    }
  }
}
