package io.mycelium.machine.lease;

import io.mycelium.machine.settings.NodeFolders;
import io.mycelium.runtime.confinement.LeaseFiles;
import io.mycelium.runtime.confinement.NodeLease;
import io.mycelium.runtime.confinement.ProcessTree;
import io.mycelium.runtime.supervisor.SupervisedFolder;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.function.LongSupplier;
import java.util.stream.Stream;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The warden's part of the nodes' leases. It kills a JVM whose lease has expired while processes of
 * its components run, and ends the processes of continuing attempts when their time is over. A
 * frozen JVM without such processes runs nothing, and is left alone. Not thread-safe.
 */
public final class LeaseWatch {
  /** The longest time between two checks while no lease is near its end. */
  public static final Duration CALM_INTERVAL = Duration.ofSeconds(1);

  private static final Logger LOG = LoggerFactory.getLogger(LeaseWatch.class);
  private static final Duration KILL_LIMIT = Duration.ofSeconds(1);

  /** After a warden pause this long, nodes get as long to renew: they may have paused too. */
  private static final Duration PAUSE = Duration.ofSeconds(3);

  /** An interval, a pause within it and the time to renew all end before such a lease does. */
  private static final Duration FAR_FROM_END = CALM_INTERVAL.plus(PAUSE.multipliedBy(2));

  private final LongSupplier nanos;

  /** For the lease of each exited JVM, how many attempts the last check left running. */
  private final Map<NodeLease, Integer> spared = new HashMap<>();

  private long lookedNanos;
  private long resumedNanos;

  /** Creates a watch that uses the machine's monotonic clock. */
  public LeaseWatch(LongSupplier nanos) {
    this.nanos = nanos;
    this.lookedNanos = nanos.getAsLong();
    this.resumedNanos = lookedNanos;
  }

  /**
   * Enforces the leases of one node.
   *
   * @param pid the process id of the node's JVM; 0 if it has none
   * @param kill kills that JVM
   * @return whether the next call may wait for {@link #CALM_INTERVAL}; if not, several calls a
   *     second are needed
   */
  public boolean enforce(Path directory, long pid, Runnable kill) {
    long now = nanos.getAsLong();
    if (now - lookedNanos > PAUSE.toNanos()) {
      resumedNanos = now;
    }
    lookedNanos = now;
    LeaseFiles files = files(directory);
    List<NodeLease> leases = files.read();
    for (NodeLease lease : leases) {
      boolean expired = lease.hasExpired(now) && now - resumedNanos >= PAUSE.toNanos();
      if (files.isCopied(lease, pid)) {
        delete(files, lease);
      } else if (lease.pid() != pid) {
        if (expired || ProcessHandle.of(lease.pid()).isEmpty()) {
          endOverdue(directory, lease, now);
        }
      } else if (expired && !lease.processes().living(Optional.empty()).isEmpty()) {
        LOG.error(
            "{} (process {}) has not renewed its lease; killing it and its components' processes",
            directory.getFileName(),
            pid);
        kill.run();
      }
    }
    return leases.isEmpty()
        ? pid == 0
        : leases.stream()
            .allMatch(
                lease -> lease.pid() == pid && !lease.hasExpired(now + FAR_FROM_END.toNanos()));
  }

  private void endOverdue(Path directory, NodeLease lease, long now) {
    Integer continuing = lease.continuingAt(now).size();
    if (!continuing.equals(spared.put(lease, continuing))) {
      var _ =
          lease
              .processes()
              .sparing(withSupervised(directory, lease.keptMarks(now)))
              .end(Optional.empty(), KILL_LIMIT);
      if (continuing > 0) {
        LOG.info("{} attempts of process {} continue for their time", continuing, lease.pid());
      }
    }
    if (continuing == 0) {
      delete(files(directory), lease);
    }
  }

  /** A supervisor enforces the lease for its program. */
  private static List<String> withSupervised(Path directory, List<String> marks) {
    return Stream.concat(
            marks.stream(),
            SupervisedFolder.marksIn(new NodeFolders(directory).attempts()).stream())
        .toList();
  }

  /** The supervised attempts of the node in this directory. */
  public static List<SupervisedFolder> supervised(Path directory) {
    return SupervisedFolder.allIn(new NodeFolders(directory).attempts());
  }

  private static List<Long> both(List<Long> some, List<Long> more) {
    return Stream.concat(some.stream(), more.stream()).toList();
  }

  private void delete(LeaseFiles files, NodeLease lease) {
    try {
      files.delete(lease);
      spared.remove(lease);
    } catch (IOException e) {
      LOG.debug("a lease was not deleted", e);
    }
  }

  /**
   * Ends the processes of a node whose JVM has exited, except those of continuing attempts, and has
   * its supervised programs paused. Completes with the ids of the processes that still run after
   * the limit.
   */
  public CompletableFuture<List<Long>> endProcesses(Path directory, String node, Duration limit) {
    LeaseFiles files = files(directory);
    List<String> kept = withSupervised(directory, files.keptMarks(nanos.getAsLong()));
    return ProcessTree.of(files.owner(node) + ":")
        .sparing(kept)
        .end(Optional.empty(), limit)
        .thenCombine(
            CompletableFuture.supplyAsync(
                () -> SupervisedFolder.pauseAll(supervised(directory)), Thread::startVirtualThread),
            LeaseWatch::both);
  }

  /** Kills the supervised programs, and returns their number. Stored results stay. */
  public static int endPrograms(Path directory) {
    List<SupervisedFolder> all = supervised(directory);
    List<SupervisedFolder> living = all.stream().filter(SupervisedFolder::hasProcesses).toList();
    living.forEach(SupervisedFolder::kill);
    all.forEach(SupervisedFolder::deleteSecrets);
    return living.size();
  }

  /** Ends all processes, including those of continuing attempts, when the warden stops. */
  public static void endAll(Path directory) {
    LeaseFiles files = files(directory);
    files.read().stream()
        .filter(lease -> !files.isCopied(lease, 0))
        .forEach(lease -> lease.processes().end(Optional.empty(), KILL_LIMIT).join());
  }

  /** Ends the processes that no supervisor keeps; completes with those that still run. */
  public static CompletableFuture<List<Long>> endUnsupervised(Path directory, String node) {
    return ProcessTree.of(files(directory).owner(node) + ":")
        .sparing(withSupervised(directory, List.of()))
        .end(Optional.empty(), KILL_LIMIT);
  }

  /** Ends the processes that no lease names; completes with those that still run. */
  public static CompletableFuture<List<Long>> endAll(Path directory, String node) {
    return ProcessTree.of(files(directory).owner(node) + ":").end(Optional.empty(), KILL_LIMIT);
  }

  /**
   * Ends the processes that a node left running before its directory was moved, under its former
   * marks.
   */
  public static void endBeforeMove(Path directory, Path former) {
    files(directory)
        .leftAt(files(former).folder())
        .forEach(lease -> lease.processes().end(Optional.empty(), KILL_LIMIT).join());
  }

  private static LeaseFiles files(Path directory) {
    return new LeaseFiles(new NodeFolders(directory).processes());
  }
}
