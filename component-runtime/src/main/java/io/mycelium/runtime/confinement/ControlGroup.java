package io.mycelium.runtime.confinement;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.DirectoryStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.nio.file.attribute.UserDefinedFileAttributeView;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/**
 * One control group of version 2: a kernel folder whose files control and describe the group.
 *
 * @param path the group's folder
 */
record ControlGroup(Path path) {
  private static final String ENABLED = "cgroup.subtree_control";
  private static final String PROCESSES = "cgroup.procs";

  /** The most passes that move processes, since new ones may start during a pass. */
  private static final int MAX_MOVES = 100;

  /** The controllers that the group can enable for its children. */
  List<String> offered() throws IOException {
    return words("cgroup.controllers");
  }

  ControlGroup child(String name) {
    return new ControlGroup(path.resolve(name));
  }

  ControlGroup parent() {
    return new ControlGroup(path.resolveSibling(""));
  }

  /** The child groups with this name prefix. */
  List<ControlGroup> children(String prefix) throws IOException {
    List<ControlGroup> found = new ArrayList<>();
    try (DirectoryStream<Path> all =
        Files.newDirectoryStream(
            path,
            each -> each.getFileName().toString().startsWith(prefix) && Files.isDirectory(each))) {
      all.forEach(each -> found.add(new ControlGroup(each)));
    }
    return found;
  }

  /**
   * Whether this is the machine's root group, which may have both processes and controlled
   * children.
   */
  boolean isRootOfMachine() {
    return !Files.exists(path.resolve("cgroup.type"));
  }

  /** Whether systemd has created the group for one of its units. */
  boolean isUnit() {
    String name = path.getFileName().toString();
    return name.endsWith(".service") || name.endsWith(".scope");
  }

  /** Whether the group has systemd's mark of a {@link Delegation}. */
  boolean isMarkedAsDelegated() throws IOException {
    UserDefinedFileAttributeView marks =
        Files.getFileAttributeView(path, UserDefinedFileAttributeView.class);
    return marks != null && marks.list().contains("delegate");
  }

  void create() throws IOException {
    Files.createDirectories(path);
  }

  /** Enables these controllers for the group's children. */
  void enable(List<String> controllers) throws IOException {
    List<String> enabled = words(ENABLED);
    for (String each : controllers) {
      if (!enabled.contains(each)) {
        write(ENABLED, "+" + each);
      }
    }
  }

  void take(long pid) throws IOException {
    write(PROCESSES, Long.toString(pid));
  }

  /**
   * Moves all processes to a child group: a group with controlled children must have none itself.
   */
  void moveProcessesTo(ControlGroup child) throws IOException {
    for (int i = 0; i < MAX_MOVES; i++) {
      List<String> processes = words(PROCESSES);
      if (processes.isEmpty()) {
        return;
      }
      child.create();
      for (String each : processes) {
        child.takeUnlessEnded(each);
      }
    }
    throw new IOException("%s still contains the processes %s".formatted(path, words(PROCESSES)));
  }

  private void takeUnlessEnded(String pid) throws IOException {
    try {
      write(PROCESSES, pid);
    } catch (IOException e) {
      if (ProcessHandle.of(Long.parseLong(pid)).isPresent()) {
        throw e;
      }
    }
  }

  boolean has(String file) {
    return Files.exists(path.resolve(file));
  }

  void write(String file, String value) throws IOException {
    Files.writeString(
        path.resolve(file), value, StandardCharsets.US_ASCII, StandardOpenOption.WRITE);
  }

  private List<String> words(String file) throws IOException {
    String text = Files.readString(path.resolve(file), StandardCharsets.US_ASCII).strip();
    return text.isEmpty() ? List.of() : Arrays.asList(text.split("\\s+"));
  }

  /** Why the kernel has killed or refused one of its processes, if it has. */
  Optional<Confinement.Shortage> shortage() {
    if (counted("memory.events", "oom_kill")) {
      return Optional.of(
          counted("memory.events", "oom")
              ? Confinement.Shortage.MEMORY
              : Confinement.Shortage.MACHINE_MEMORY);
    }
    return counted("pids.events", "max")
        ? Optional.of(Confinement.Shortage.PROCESSES)
        : Optional.empty();
  }

  /** Kernels before 5.19 keep no peak. */
  Confinement.Counts counts() {
    Long micros = number(ProcFile.value(ProcFile.read(path.resolve("cpu.stat")), "usage_usec"));
    String memory = ProcFile.read(path.resolve("memory.stat"));
    return new Confinement.Counts(
        micros == null ? null : Math.ceilDiv(micros, 1000),
        number(ProcFile.read(path.resolve("memory.peak")).strip()),
        bytes(memory, "file") - bytes(memory, "shmem") + bytes(memory, "slab_reclaimable"));
  }

  private static long bytes(String statistics, String key) {
    return Objects.requireNonNullElse(number(ProcFile.value(statistics, key)), 0L);
  }

  private static @Nullable Long number(String text) {
    return text.matches("\\d{1,18}") ? Long.valueOf(text) : null;
  }

  private boolean counted(String file, String event) {
    return !ProcFile.value(ProcFile.read(path.resolve(file)), event).matches("0?");
  }

  /** Kills all processes of the group, including those forked meanwhile. */
  void kill() {
    try {
      write("cgroup.kill", "1");
    } catch (IOException e) {
      // Kernels before 5.14 have no such file; the processes are killed one by one.
      return;
    }
  }

  /** Removes the group and its children, none of which may have a process. */
  void delete() throws IOException {
    if (Files.exists(path)) {
      for (ControlGroup each : children("")) {
        each.delete();
      }
      deleteIfEmpty();
    }
  }

  /** Removes the group; fails unless it is empty. */
  void deleteIfEmpty() throws IOException {
    Files.deleteIfExists(path);
  }
}
