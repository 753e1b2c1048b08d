package io.mycelium.machine.lease;

import io.mycelium.actors.agent.runner.ContinuingAttempts;
import io.mycelium.api.NodeId;
import io.mycelium.runtime.confinement.LeaseFiles;
import io.mycelium.runtime.confinement.NodeLease;
import io.mycelium.runtime.lifecycle.Lease;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.apache.pekko.actor.CoordinatedShutdown;
import org.apache.pekko.actor.typed.ActorSystem;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Stores the lease of this JVM for the warden, which acts on it if the JVM freezes. */
public final class LeaseFile {
  private static final Logger LOG = LoggerFactory.getLogger(LeaseFile.class);

  private final ActorSystem<?> system;
  private final String owner;
  private final LeaseFiles files;
  private @Nullable NodeLease written;
  private boolean unwritten;

  /** The file of the node that runs in this actor system. */
  public LeaseFile(ActorSystem<?> system, NodeId node, LeaseFiles files) {
    this.system = system;
    this.owner = files.owner(node.value());
    this.files = files;
  }

  /** Stores the end of the lease, and the attempts that continue after the last contact. */
  public void write(long untilNanos, long contactNanos) {
    // After an orderly stop, the next attempts start at once.
    Map<Lease, Duration> attempts =
        CoordinatedShutdown.get(system).getShutdownReason().isPresent()
            ? Map.of()
            : ContinuingAttempts.of(system).current();
    List<NodeLease.Continuing> continuing = new ArrayList<>();
    attempts.forEach(
        (lease, time) ->
            continuing.add(
                new NodeLease.Continuing(
                    lease.task(),
                    lease.attempt(),
                    lease.component(),
                    lease.generation(),
                    contactNanos + time.toNanos())));
    NodeLease lease = new NodeLease(owner, ProcessHandle.current().pid(), untilNanos, continuing);
    if (written != null && LeaseRules.standsFor(written, lease)) {
      return;
    }
    try {
      written = null;
      files.write(lease);
      long now = System.nanoTime();
      files.writeForSupervisors(
          lease.pid(), Duration.ofNanos(untilNanos - now), Duration.ofNanos(now - contactNanos));
      written = lease;
      unwritten = false;
    } catch (IOException e) {
      if (!unwritten) {
        LOG.warn("the node's lease can't be written to {}: {}", files.folder(), e.toString());
      }
      unwritten = true;
    }
  }
}
