package io.mycelium.storage.csi;

import static io.grpc.Status.Code.FAILED_PRECONDITION;
import static io.grpc.Status.Code.INTERNAL;
import static io.grpc.Status.Code.RESOURCE_EXHAUSTED;
import static io.mycelium.storage.csi.Calls.refusal;
import static java.nio.charset.StandardCharsets.UTF_8;

import io.grpc.StatusRuntimeException;
import io.mycelium.api.ComponentContext;
import io.mycelium.api.Processes;
import io.mycelium.api.TaskId;
import io.mycelium.support.Executables;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.Semaphore;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/** Runs the programs that make and mount file systems. Arguments never pass through a shell. */
final class Programs {
  private static final TaskId OWNER = new TaskId("csi");
  private static final String PATH = Executables.PATH + ":/usr/sbin:/sbin";
  private static final Pattern LARGE = Pattern.compile("mkfs.*|e2fsck|resize2fs");
  private static final long LARGE_BYTES = 128L << 20;
  private static final long SMALL_BYTES = 16L << 20;
  private static final int MAX_LARGE_RUNNING = 2;
  private static final int MAX_SHOWN_LENGTH = 600;
  private static final Duration LIMIT = Duration.ofMinutes(30);

  private final ComponentContext context;
  private final Semaphore room = new Semaphore(MAX_LARGE_RUNNING, true);

  /** How a program ended, with its output and errors. */
  record Ended(String program, int status, String output) {
    String summary() {
      return "%s ended with status %d: %s"
          .formatted(
              program, status, output.substring(Math.max(0, output.length() - MAX_SHOWN_LENGTH)));
    }

    StatusRuntimeException failure() {
      return refusal(output.contains("No space left") ? RESOURCE_EXHAUSTED : INTERNAL, summary());
    }
  }

  Programs(ComponentContext context) {
    this.context = context;
  }

  /** Refuses with the remedy if this node can't attach and mount volumes. */
  static void requireMounting() {
    for (String program : List.of("losetup", "mount", "umount", "blkid")) {
      var _ = find(program, PATH);
    }
    if (!Files.isWritable(Path.of("/dev/loop-control"))) {
      throw refusal(
          FAILED_PRECONDITION,
          "the node has no access to /dev/loop-control; load the module loop, and run it as root");
    }
  }

  static String find(String program, String searchPath) {
    String debianPackage =
        switch (program) {
          case "mkfs.ext4", "e2fsck", "resize2fs" -> "e2fsprogs";
          case "mkfs.xfs", "xfs_growfs" -> "xfsprogs";
          case "losetup", "mount", "umount" -> "mount";
          case "stat", "dd" -> "coreutils";
          case "cmp" -> "diffutils";
          default -> "util-linux";
        };
    return Executables.find(program, searchPath)
        .orElseThrow(
            () ->
                refusal(
                    FAILED_PRECONDITION,
                    "%s is not on the node's PATH; install the package %s"
                        .formatted(program, debianPackage)));
  }

  /** Runs a program that must succeed, and returns its output. */
  String done(String program, Object... arguments) throws IOException, InterruptedException {
    Ended ended = run(program, arguments);
    if (ended.status() != 0) {
      throw ended.failure();
    }
    return ended.output();
  }

  Ended run(String program, Object... arguments) throws IOException, InterruptedException {
    List<String> command =
        Stream.concat(Stream.of(find(program, PATH)), Stream.of(arguments).map(String::valueOf))
            .toList();
    Path scratch = context.scratch().path();
    Map<String, String> environment = Map.of("PATH", PATH, "LC_ALL", "C");
    long memory = LARGE.matcher(program).matches() ? LARGE_BYTES : SMALL_BYTES;
    Path output = Files.createTempFile(scratch, program, ".log");
    try {
      int status = exit(new Processes.Spec(OWNER, command, environment, scratch, memory), output);
      return new Ended(program, status, new String(Files.readAllBytes(output), UTF_8).strip());
    } finally {
      Files.deleteIfExists(output);
    }
  }

  private int exit(Processes.Spec spec, Path output) throws IOException, InterruptedException {
    // Small programs never wait for a turn, since one of them thaws a file system.
    boolean isLarge = spec.memoryBytes() == LARGE_BYTES;
    if (isLarge) {
      room.acquire();
    }
    try {
      Processes.Child child = context.processes().start(spec, output, output);
      try {
        return Executables.exit(child, LIMIT)
            .orElseThrow(
                () ->
                    new IOException(
                        "%s has not ended within %s".formatted(spec.command().getFirst(), LIMIT)));
      } finally {
        child.stop(Duration.ofSeconds(1));
      }
    } catch (IllegalStateException e) {
      throw refusal(RESOURCE_EXHAUSTED, String.valueOf(e.getMessage()));
    } finally {
      room.release(isLarge ? 1 : 0);
    }
  }
}
