package io.mycelium.machine.warden;

import com.fasterxml.jackson.annotation.JsonIgnore;
import io.mycelium.distribution.Digest;
import io.mycelium.machine.identity.CachedFile;
import io.mycelium.machine.identity.FleetDirectory;
import io.mycelium.machine.identity.PrivateFiles;
import io.mycelium.runtime.confinement.DirectoryTag;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.InstantSource;
import java.util.List;
import java.util.Optional;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * The state file in the fleet directory, which a warden writes for the command line, its nodes and
 * its successor.
 *
 * @param root the fleet directory; a copy of the directory is another fleet, so this tells them
 *     apart
 * @param process the warden's process
 * @param controlPort where it takes calls, on loopback
 * @param secret the secret that a call must present
 * @param nodes its nodes
 */
public record WardenState(
    String root, ProcessMark process, int controlPort, String secret, List<NodeState> nodes) {
  private static final String FILE = "warden.json";

  /** Copies the nodes. */
  public WardenState {
    nodes = List.copyOf(nodes);
  }

  public static Path file(Path root) {
    return root.resolve(FILE);
  }

  /** The state that this directory's last warden wrote, whether it still runs or not. */
  public static Optional<WardenState> read(Path root) {
    return PrivateFiles.read(file(root), WardenState.class)
        .filter(state -> isSameDirectory(Path.of(state.root()), root));
  }

  /** The state for each request; the file is read only when it has changed. */
  public static Supplier<Optional<WardenState>> cached(Path root, InstantSource clock) {
    return new CachedFile<>(file(root), () -> read(root), clock);
  }

  private static boolean isSameDirectory(Path written, Path root) {
    try {
      return Files.isSameFile(written, root);
    } catch (IOException e) {
      return false;
    }
  }

  /** The token with which this machine's own commands use its nodes; it ends with the warden. */
  public String machineToken() {
    return Digest.of(("api:" + secret).getBytes(StandardCharsets.UTF_8)).hex();
  }

  /** The warden's process id. */
  public long pid() {
    return process.pid();
  }

  /** Whether the warden that wrote this runs. */
  @JsonIgnore
  public boolean isRunning() {
    return process.running().isPresent();
  }

  /**
   * Whether the running warden can't write to a folder that this process can write to, as when its
   * systemd unit has mounts of its own.
   */
  public boolean isKeptFrom(Path folder) {
    Path view = Path.of("/proc", Long.toString(pid()), "root");
    return isRunning()
        && Files.isDirectory(view)
        && Files.isWritable(folder)
        && !Files.isWritable(Path.of(view.toString(), DirectoryTag.real(folder).toString()));
  }

  /**
   * One node.
   *
   * @param name its name on this machine
   * @param phase {@code waiting}, {@code starting}, {@code ready}, {@code stopping} or {@code held}
   * @param process its process, or none
   * @param ready its report when it became ready; null while it is not
   * @param problem why it could not run when it was tried last, or empty
   * @param startMs how long its process took from its start until it was ready, in milliseconds; 0
   *     while it is not, and for a process that another warden has started
   */
  public record NodeState(
      String name,
      String phase,
      ProcessMark process,
      ControlLine.@Nullable Ready ready,
      String problem,
      long startMs) {
    /** Whether the node takes requests. */
    @JsonIgnore
    public boolean isReady() {
      return phase.equals("ready");
    }

    /** The node's directory in this fleet directory. */
    public Path directory(Path root) {
      return root.resolve("nodes").resolve(name);
    }

    /** Whether the node was told to stay down. */
    @JsonIgnore
    public boolean isHeld() {
      return phase.equals("held");
    }

    /** Whether the node's process runs, with or without a warden. */
    @JsonIgnore
    public boolean isRunning() {
      return process.running().isPresent();
    }

    /** The node's process id; 0 for none. */
    public long pid() {
      return process.pid();
    }

    /** The node's id; empty while it is not ready. */
    public String node() {
      return ready == null ? "" : ready.node();
    }

    /** The address of the node's API; empty while it is not ready, and for a worker. */
    public String http() {
      return ready == null || ready.httpPort() == 0
          ? ""
          : "http://" + FleetDirectory.HOST + ":" + ready.httpPort();
    }
  }
}
