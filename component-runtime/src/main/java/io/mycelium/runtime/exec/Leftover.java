package io.mycelium.runtime.exec;

import io.mycelium.runtime.confinement.ProcFile;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * A process that has outlasted its program, at one moment.
 *
 * @param name of its executable; its arguments might show a secret
 * @param runs whether it uses or waits for a processor or the disk
 * @param cpuMs its processor time, with that of its ended children
 * @param listens whether it accepts connections on a socket
 * @param follows whether it is a {@code tail} that follows files, and so holds nothing back
 * @param hasStdout whether it can write to the program's standard output
 * @param outputs the sizes of the output files that it has open for writing, by name
 */
record Leftover(
    long pid,
    long parent,
    String name,
    boolean runs,
    long cpuMs,
    boolean listens,
    boolean follows,
    boolean hasStdout,
    Map<String, Long> outputs) {
  private static final Path PROC = Path.of("/proc");
  private static final int TICK_MS = 10;

  /** The bits of a descriptor's flags that are 0 if it only reads. */
  private static final int ACCESS_MODE = 3;

  /**
   * Reads {@code /proc}; empty if the process has ended.
   *
   * @param stdout the {@link #target} of the program's standard output
   * @param outputs the folders of the output files, as the process sees them, each with the test of
   *     their names
   */
  static Optional<Leftover> read(long pid, String stdout, Map<Path, Predicate<Path>> outputs) {
    Path process = PROC.resolve(Long.toString(pid));
    String stat = ProcFile.read(process.resolve("stat"));
    if (stat.isEmpty()) {
      return Optional.empty();
    }
    List<String> open = new ArrayList<>();
    Map<String, Long> written = new TreeMap<>();
    String[] descriptors = process.resolve("fd").toFile().list();
    for (String number : Objects.requireNonNullElse(descriptors, new String[0])) {
      String target = target(pid, number);
      open.add(target);
      outputs.forEach(
          (folder, isOutput) -> {
            if (target.startsWith(folder + "/") && writes(process.resolve("fdinfo", number))) {
              String name = target.substring(folder.toString().length() + 1);
              if (isOutput.test(Path.of(name))) {
                written.put(name, process.resolve("fd", number).toFile().length());
              }
            }
          });
    }
    // After the name come the state and the parent; the fields 11 to 14 are processor times.
    List<String> fields = List.of(stat.substring(stat.lastIndexOf(')') + 2).split(" "));
    return Optional.of(
        new Leftover(
            pid,
            Long.parseLong(fields.get(1)),
            stat.substring(stat.indexOf('(') + 1, stat.lastIndexOf(')')),
            fields.getFirst().matches("[RD]"),
            TICK_MS * fields.subList(11, 15).stream().mapToLong(Long::parseLong).sum(),
            listens(process, open),
            follows(process),
            !stdout.isEmpty() && open.contains(stdout),
            written));
  }

  /** The path, pipe or socket behind a descriptor of a process; empty if it can't be read. */
  static String target(long pid, String descriptor) {
    return target(PROC.resolve(Long.toString(pid)), descriptor);
  }

  private static String target(Path process, String descriptor) {
    try {
      return Files.readSymbolicLink(process.resolve("fd", descriptor)).toString();
    } catch (IOException closed) {
      return "";
    }
  }

  private static boolean writes(Path info) {
    String flags = ProcFile.value(ProcFile.read(info), "flags:");
    return !flags.isEmpty() && (Long.parseLong(flags, 8) & ACCESS_MODE) != 0;
  }

  /** A {@code tail} that reads a pipe ignores the option, and prints only at the pipe's end. */
  private static boolean follows(Path process) {
    List<String> words = List.of(ProcFile.read(process.resolve("cmdline")).split("\0", -1));
    return words.getFirst().matches("(.*/)?tail")
        && words.stream().anyMatch(word -> word.matches("-\\w*[fF].*|--follow.*"))
        && (target(process, "0").equals("/dev/null")
            || Files.isRegularFile(process.resolve("fd", "0")));
  }

  private static boolean listens(Path process, List<String> open) {
    Set<String> sockets =
        open.stream().filter(each -> each.startsWith("socket:")).collect(Collectors.toSet());
    return !sockets.isEmpty()
        && Stream.of(
                listening(process.resolve("net/tcp"), "0A", 9),
                listening(process.resolve("net/tcp6"), "0A", 9),
                listening(process.resolve("net/unix"), "00010000", 6))
            .flatMap(each -> each)
            .anyMatch(sockets::contains);
  }

  /** The sockets of a table of the kernel whose fourth column has this mark. */
  private static Stream<String> listening(Path table, String mark, int inodeColumn) {
    return ProcFile.read(table)
        .lines()
        .map(line -> line.strip().split("\\s+"))
        .filter(row -> row.length > inodeColumn && row[3].equals(mark))
        .map(row -> "socket:[" + row[inodeColumn] + "]");
  }
}
