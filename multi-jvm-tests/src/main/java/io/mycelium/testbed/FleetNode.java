package io.mycelium.testbed;

import java.net.URI;
import java.nio.file.Path;

/** One node of a {@link Fleet}, with methods that kill, hold and freeze its process. */
public final class FleetNode {
  private final Fleet fleet;
  private final String name;
  private final String id;
  private volatile long frozen;

  FleetNode(Fleet fleet, String name, String id) {
    this.fleet = fleet;
    this.name = name;
    this.id = id;
  }

  /** The node's name on this machine. */
  public String name() {
    return name;
  }

  /** The node id, which stays the same across restarts. */
  public String id() {
    return id;
  }

  /** The id of the node's current process. */
  public long pid() {
    return entry().pid();
  }

  /** The node's own directory. */
  public Path directory() {
    return fleet.directory().resolve("nodes").resolve(name);
  }

  /** The address on which the node listens for other members. */
  public String host() {
    return entry().host();
  }

  private WardenFile.Entry entry() {
    return fleet.warden().node(name);
  }

  /** Whether the node's process runs, takes requests, and is not frozen. */
  public boolean isReady() {
    WardenFile.Entry entry = entry();
    return entry.isReady()
        && entry.pid() != frozen
        && ProcessHandle.of(entry.pid()).filter(ProcessHandle::isAlive).isPresent();
  }

  /** The node's HTTP API, at the port of its current process. */
  public NodeApi api() {
    WardenFile.Entry entry = entry();
    if (!entry.isReady()) {
      throw new FleetException("%s is %s and not ready".formatted(name, entry.phase()));
    }
    return new NodeApi(URI.create("http://127.0.0.1:" + entry.httpPort()), fleet.token());
  }

  /** Kills the node's process as a power failure would, and waits until it is gone. */
  public FleetNode kill() {
    Processes.kill(pid(), Waiting.LIMIT);
    return this;
  }

  /** Tells the warden not to restart the node after its next exit. */
  public FleetNode hold() {
    fleet.verbs().done("node-process", "hold", name);
    return this;
  }

  /** Lets the warden restart the node again; undoes {@link #hold}. */
  public FleetNode release() {
    fleet.verbs().done("node-process", "release", name);
    return this;
  }

  /** Suspends the node's process with SIGSTOP. */
  public FleetNode freeze() {
    long pid = pid();
    Processes.signal("STOP", pid);
    frozen = pid;
    return this;
  }

  /** Resumes a frozen process; does nothing if it is not frozen or has exited. */
  public FleetNode thaw() {
    if (frozen != 0 && ProcessHandle.of(frozen).filter(ProcessHandle::isAlive).isPresent()) {
      Processes.signal("CONT", frozen);
    }
    frozen = 0;
    return this;
  }

  /** Waits until the node is ready. */
  public FleetNode awaitReady() {
    Waiting.awaitTrue(name + " to be ready", Waiting.LIMIT, this::isReady);
    return this;
  }

  /** Undoes {@link #freeze} and {@link #hold}. */
  void heal() {
    thaw();
    if (entry().phase().equals("held") || !isReady()) {
      release();
    }
  }

  @Override
  public String toString() {
    return name;
  }
}
