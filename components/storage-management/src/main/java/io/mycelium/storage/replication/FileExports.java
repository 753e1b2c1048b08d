package io.mycelium.storage.replication;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.mycelium.api.ComponentContext;
import io.mycelium.api.Processes;
import io.mycelium.api.TaskId;
import io.mycelium.api.json.Json;
import io.mycelium.storage.volume.VolumeRecord;
import io.mycelium.support.Deadline;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/**
 * Replicated volumes as files of this node. Each is a FUSE export of a {@code qemu-storage-daemon}
 * that is a client of the gateway, and that the next version of the component adopts.
 */
final class FileExports {
  /** QEMU allocates over 64 stacks of 1 MiB for its requests before it reuses one. */
  private static final long MEMORY_BYTES = 128L << 20;

  private static final int RECONNECT_SECONDS = 600;
  private static final Duration LIMIT = Duration.ofSeconds(40);
  private static final Duration POLL = Duration.ofMillis(20);

  private final ComponentContext context;
  private final Map<String, Processes.Child> children = new HashMap<>();

  FileExports(ComponentContext context) {
    this.context = context;
  }

  synchronized void adopt() {
    for (Processes.Child child : context.processes().adopted()) {
      children.put(new String(child.state(), UTF_8), child);
    }
  }

  private Path fileOf(VolumeRecord volume) {
    return Sockets.of(context).folder().resolve(volume.id());
  }

  synchronized Path open(VolumeRecord volume, String user, TaskId task)
      throws IOException, InterruptedException {
    Path file = fileOf(volume);
    if (isServed(file, volume)) {
      return file;
    }
    close(volume, task);
    Path gateway = Sockets.of(context).gateway();
    Map<String, Object> device =
        Map.of(
            "driver",
            "nbd",
            "node-name",
            "volume",
            "server",
            Map.of("type", "unix", "path", gateway.toString()),
            "export",
            "%s/0/%s".formatted(volume.name(), user),
            "reconnect-delay",
            RECONNECT_SECONDS,
            "discard",
            "unmap");
    List<String> command =
        List.of(
            Program.DAEMON,
            "--pidfile",
            pidFile(file).toString(),
            "--blockdev",
            new String(Json.bytes(device), UTF_8),
            "--export",
            "fuse,id=file,node-name=volume,writable=on,allow-other=off,mountpoint="
                + StorageDaemon.escaped(Files.createFile(file)));
    Program program = Program.start(context, task, MEMORY_BYTES, command);
    program.child().keep(volume.id().getBytes(UTF_8));
    children.put(volume.id(), program.child());
    for (Deadline limit = Deadline.after(LIMIT); !isServed(file, volume); Deadline.pause(POLL)) {
      if (program.hasEnded() || limit.isOver()) {
        close(volume, task);
        throw Wire.unavailable(
            "volume %s can't be opened as a file; that needs /dev/fuse and the right to mount: %s"
                .formatted(volume.name(), program.output()));
      }
    }
    Files.delete(program.log());
    return file;
  }

  private static Path pidFile(Path file) {
    return Path.of(file + ".pid");
  }

  /**
   * Whether a daemon serves the file. This looks at the daemon's process and not at the file: this
   * JVM answers the requests to that FUSE mount, so a thread that accesses it could deadlock.
   */
  private static boolean isServed(Path file, VolumeRecord volume) {
    try {
      Path commandLine = Path.of("/proc", Files.readString(pidFile(file)).strip() + "/cmdline");
      return new String(Files.readAllBytes(commandLine), UTF_8).contains(volume.id());
    } catch (IOException e) {
      return false;
    }
  }

  synchronized void close(VolumeRecord volume, TaskId task)
      throws IOException, InterruptedException {
    adopt();
    Path file = fileOf(volume);
    Processes.Child child = children.remove(volume.id());
    if (child != null) {
      child.stop(Duration.ofSeconds(5));
    } else if (isServed(file, volume)) {
      throw Wire.unavailable(
          "the previous version of storage-management still has volume %s open; try again"
              .formatted(volume.name()));
    }
    // A daemon that was killed has left its mount.
    if (Files.readString(Path.of("/proc/self/mountinfo")).contains(volume.id())) {
      Program umount =
          Program.start(context, task, MEMORY_BYTES, List.of("umount", "--lazy", file.toString()));
      for (Deadline limit = Deadline.after(LIMIT); !umount.hasEnded() && !limit.isOver(); ) {
        Deadline.pause(POLL);
      }
    }
    Files.deleteIfExists(pidFile(file));
    Files.deleteIfExists(file);
  }
}
