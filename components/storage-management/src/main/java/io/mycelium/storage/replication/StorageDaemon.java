package io.mycelium.storage.replication;

import io.mycelium.api.ComponentContext;
import io.mycelium.api.Registration;
import io.mycelium.api.TaskId;
import io.mycelium.api.Timers;
import io.mycelium.support.Deadline;
import io.mycelium.support.QmpClient;
import java.io.IOException;
import java.net.UnixDomainSocketAddress;
import java.nio.channels.SocketChannel;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;

/** The node's {@code qemu-storage-daemon}, which exports the files of copies on a Unix socket. */
final class StorageDaemon {
  private static final long DEFAULT_MEMORY_MIB = 512;
  private static final Duration LIMIT = Duration.ofSeconds(30);
  private static final Duration POLL = Duration.ofMillis(10);

  /** Closing a file flushes it, which takes as long as the disk needs. */
  private static final Duration NO_ANSWER_LIMIT = Duration.ofNanos(Long.MAX_VALUE);

  private final Program program;
  private final Sockets sockets;
  private final QmpClient qmp;

  private StorageDaemon(Program program, Sockets sockets, SocketChannel monitor) {
    this.program = program;
    this.sockets = sockets;
    this.qmp = new QmpClient(monitor, NO_ANSWER_LIMIT, IllegalStateException::new);
  }

  static StorageDaemon start(ComponentContext context, TaskId task, Sockets sockets)
      throws IOException, InterruptedException {
    // The stack of each thread counts towards the memory limit. Each copy needs a connection.
    List<String> command =
        List.of(
            Program.DAEMON,
            "--object",
            "main-loop,id=main,thread-pool-max=8",
            "--nbd-server",
            "max-connections=0,addr.type=unix,addr.path=" + escaped(sockets.copies()),
            "--chardev",
            "socket,id=qmp,server=on,wait=off,path=" + escaped(sockets.monitor()),
            "--monitor",
            "chardev=qmp");
    long mebibytes = context.configuration().number("daemon-memory-mib", DEFAULT_MEMORY_MIB);
    Program program = Program.start(context, task, mebibytes << 20, command);
    boolean started = false;
    try {
      StorageDaemon daemon = new StorageDaemon(program, sockets, awaitMonitor(program, sockets));
      context.executor().execute(() -> daemon.qmp.read(new QmpClient.Listener() {}));
      daemon.require("qmp_capabilities", Map.of());
      started = true;
      return daemon;
    } finally {
      if (!started) {
        program.child().stop(Duration.ZERO);
      }
    }
  }

  static String escaped(Path path) {
    return path.toString().replace(",", ",,");
  }

  private static SocketChannel awaitMonitor(Program program, Sockets sockets)
      throws IOException, InterruptedException {
    for (Deadline limit = Deadline.after(LIMIT); ; Deadline.pause(POLL)) {
      try {
        return SocketChannel.open(UnixDomainSocketAddress.of(sockets.monitor()));
      } catch (IOException e) {
        if (program.hasEnded() || limit.isOver()) {
          throw Wire.unavailable(
              "%s did not start; it must be version 7.2 or later: %s"
                  .formatted(Program.DAEMON, program.output()));
        }
      }
    }
  }

  /** Exports a file under a new name, and returns a connection that is past its negotiation. */
  SocketChannel export(String name, Path file, Timers timers)
      throws IOException, InterruptedException {
    require(
        "blockdev-add",
        Map.of(
            "driver", "file", "node-name", name, "filename", file.toString(), "discard", "unmap"));
    require(
        "block-export-add", Map.of("type", "nbd", "id", name, "node-name", name, "writable", true));
    SocketChannel channel = SocketChannel.open(UnixDomainSocketAddress.of(sockets.copies()));
    try (Registration _ = timers.after(LIMIT, () -> Wire.close(channel))) {
      NbdHandshake.open(channel, name);
      return channel;
    } catch (IOException e) {
      channel.close();
      throw new IOException("%s has not opened %s: %s".formatted(Program.DAEMON, file, e), e);
    }
  }

  /** Returns when no request of the export can reach its file any more. */
  void remove(String name) throws IOException, InterruptedException {
    var _ = execute("block-export-del", Map.of("id", name, "mode", "hard"));
    for (Deadline limit = Deadline.after(LIMIT); ; Deadline.pause(POLL)) {
      String error = execute("blockdev-del", Map.of("node-name", name));
      if (error.isEmpty() || error.contains("Failed to find node")) {
        return;
      }
      if (limit.isOver()) {
        throw new IOException("%s keeps a file open: %s".formatted(Program.DAEMON, error));
      }
    }
  }

  private void require(String command, Map<String, ?> arguments)
      throws IOException, InterruptedException {
    String error = execute(command, arguments);
    if (!error.isEmpty()) {
      throw new IOException(Program.DAEMON + ": " + error);
    }
  }

  /** The error of a QMP command; empty if it has succeeded. */
  private String execute(String command, Map<String, ?> arguments)
      throws IOException, InterruptedException {
    try {
      var _ = qmp.execute(command, arguments);
      return "";
    } catch (IllegalStateException e) {
      if (qmp.whyClosed().isPresent()) {
        throw new IOException(Program.DAEMON + " has ended", e);
      }
      return String.valueOf(e.getMessage());
    }
  }

  /** Throws if the process has ended. */
  void check() throws IOException {
    if (program.hasEnded() || qmp.whyClosed().isPresent()) {
      throw Wire.unavailable("%s has ended: %s".formatted(Program.DAEMON, program.output()));
    }
  }

  void stop() throws InterruptedException {
    qmp.close("it was stopped");
    program.child().stop(Duration.ofSeconds(3));
  }
}
