package io.mycelium.ram.contract;

import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/**
 * Replicates a memory region to other nodes, in epochs that a replica applies whole or not at all.
 * This is version 1.0.0 of the contract.
 *
 * <p>A region is a file that its <em>writer</em> maps shared, best on a tmpfs such as {@code
 * /dev/shm}. The writer is the calling component or a program such as QEMU. The caller chooses the
 * files and the nodes, and runs a task on each replica's node that calls {@link #openReplica}.
 *
 * <p>On the source's node, one thread for each region drives the replication:
 *
 * <pre>{@code
 * while (running) {
 *   SourceStatus status = ram.preCopy(source, Duration.ofMillis(100));
 *   if (status.fenced()) { stopTheWriterForGood(); break; }
 *   slowTheWriterBy(status.throttlePercent());
 *   if (status.anyReady()) {
 *     pauseTheWriter();
 *     ram.capture(source);
 *     byte[] state = stateOutsideTheRegion();
 *     resumeTheWriter();
 *     ram.commit(source, state, Duration.ofSeconds(1));
 *   }
 *   waitForTheNextEpoch();
 * }
 * ram.closeSource(source);
 * }</pre>
 *
 * <p><b>A planned move</b> adds the target to the replicas, calls {@code preCopy} until the target
 * is {@link LinkState#READY}, and takes one more epoch without resuming the writer. If {@link
 * Commit#nodes} has the target, the target calls {@link #takeOver}; otherwise resume the writer and
 * try again. <b>A failover</b> is {@code takeOver} alone, and loses what was written after the
 * replica's last epoch.
 *
 * <p><b>Fencing.</b> Each owner of a region has a higher fence than the owner before it, for
 * example its task's attempt number. A replica remembers the highest fence that it has seen, and
 * refuses sources with a lower one.
 *
 * <p><b>Updates.</b> Every call carries the whole description of its region and can be repeated, so
 * callers need not notice that the provider was replaced. The source then copies the region again,
 * and the replica keeps its last epoch meanwhile.
 *
 * <p>Problems of a link are reported in {@link Link}. Invalid arguments and unusable local files
 * make a call throw {@code ServiceFailedException}, whose text has the remedy.
 */
public interface DistributedRam {
  /** The unit of tracking. A region's size is a multiple of it. */
  int PAGE_BYTES = 4096;

  /** The largest attachment of an epoch. */
  int MAX_ATTACHMENT_BYTES = 7 << 20;

  /** The most replicas of one source. */
  int MAX_REPLICAS = 8;

  /** The longest wait of one call; a longer {@code atMost} is cut to it. */
  Duration MAX_WAIT = Duration.ofSeconds(30);

  /**
   * Returns the variables to add to the environment of a program that will map {@code file}, so
   * that the kernel tracks its writes. The file need not exist yet. The map is empty where this
   * node can't do that; such a region is hashed, which is as correct but lengthens each pause.
   */
  Map<String, String> writerEnvironment(String file);

  /**
   * Copies changed pages while the writer runs, until the rest is small enough for an epoch.
   *
   * <p>The first call opens the source. Later calls may change everything but its file and writer:
   * replicas that are new in the list are connected, and those missing from it are dropped. A
   * higher fence opens the source anew, and a lower one is answered as {@link LinkState#FENCED}.
   *
   * <p>Returns as soon as no link is {@code CONNECTING} for the first time, {@code COPYING} or
   * {@code SENDING}, when the throttle changes, or after {@code atMost}. A pass that has begun goes
   * on in the background. With a paused writer, repeated calls make every working link ready.
   */
  SourceStatus preCopy(Source source, Duration atMost);

  /**
   * Takes an epoch: copies the remaining changed pages into a local buffer, without using the
   * network. The writer must be paused during this call, and may resume when it returns. An epoch
   * that is not committed before the next {@code preCopy} or {@code capture} is dropped safely.
   *
   * @return the nodes that will get the epoch: those that were {@link LinkState#READY} or have
   *     finished sending since, unless more than 64 MiB remain for them
   */
  List<String> capture(Source source);

  /**
   * Sends the captured epoch, and waits until its replicas have committed it or have failed. After
   * {@code atMost} it returns, and the sending goes on; a replica that is missing from the result
   * may therefore still commit the epoch.
   *
   * @param attachment state outside the region at the time of the capture, such as a machine's
   *     devices; at most {@link #MAX_ATTACHMENT_BYTES}
   */
  Commit commit(Source source, byte[] attachment, Duration atMost);

  /**
   * Disconnects the replicas and frees the buffers. The file stays, and the replicas keep their
   * last epoch. Does nothing if the source is not open, or is open with a higher fence. A source
   * without a {@code preCopy} for ten minutes is closed too, and the next one opens it again.
   */
  void closeSource(Source source);

  /**
   * Makes this node accept epochs for a region, and returns what it holds. Call it about once a
   * second for as long as the replica is wanted, because a new provider knows no replicas.
   *
   * <p>The first call creates the file, which must be absent or empty, and later files beside it
   * whose names start with the file's name. They survive an unload and a killed process, but an
   * epoch does not count after a reboot. The file keeps its inode, so a program may map it early,
   * but nothing may write to it before {@link #takeOver}.
   */
  ReplicaStatus openReplica(Replica replica);

  /**
   * Ends replication into this replica for good, and leaves exactly the last committed epoch in its
   * file. The caller may then write to the file and use it as a {@link Source}. The replica need
   * not be open. The old source is told that it is {@link LinkState#FENCED} at its next contact.
   *
   * <p>A repeated call with the same fence returns the same checkpoint, so don't repeat it after
   * writing to the file. A call with another fence then fails, as the file may have changed.
   *
   * @param replica with the new owner's fence, which must be above that of the epoch and not below
   *     any that the replica has seen
   * @return empty if there is no such replica or it has no epoch; nothing is changed then
   */
  Optional<Checkpoint> takeOver(Replica replica);

  /**
   * Closes a replica and deletes its files, including the region's. After {@link #takeOver}, the
   * new owner calls this when it is done with the region; a call with a lower fence than the new
   * owner's then deletes nothing. Does nothing if the file is not a replica's.
   */
  void deleteReplica(Replica replica);

  /**
   * The sending side of a region.
   *
   * @param name the same on all nodes and unique among all components, so start it with the
   *     component's name; 1 to 200 letters, digits and {@code . _ - /}
   * @param file an absolute path; the file has its final size, a multiple of {@link #PAGE_BYTES}
   * @param fence the owner's fencing number, 0 or more
   * @param writerPid the only process that changes the file, or 0 to have the region hashed. It has
   *     mapped the file already and changes it only through that mapping: no {@code write}, no hole
   *     punching (a balloon device) and no direct I/O into it. It is the caller's own process, or a
   *     program that was started with {@link #writerEnvironment}; any other is hashed.
   * @param replicas the values of the replicas' {@code NodeId}s
   */
  record Source(
      String name, String file, long fence, long writerPid, List<String> replicas, Limits limits) {
    /** The same with other replicas. */
    public Source withReplicas(List<String> nodes) {
      return new Source(name, file, fence, writerPid, nodes, limits);
    }

    /** The same with other limits. */
    public Source withLimits(Limits changed) {
      return new Source(name, file, fence, writerPid, replicas, changed);
    }
  }

  /**
   * What a source asks of each link.
   *
   * @param epochTime a link is ready when it can send the remaining pages in this time; for a
   *     planned move, this is the network's part of the pause
   * @param patience a link is {@link LinkState#TOO_SLOW} when its backlog has not shrunk for this
   *     long in spite of the throttle, or when one pass would take ten times as long
   * @param maxBytesPerSecond the most that the link sends, or 0 for no limit
   */
  record Limits(Duration epochTime, Duration patience, long maxBytesPerSecond) {
    /** 200 ms for an epoch, one minute of patience, and no limit on the rate. */
    public static Limits defaults() {
      return new Limits(Duration.ofMillis(200), Duration.ofMinutes(1), 0);
    }
  }

  /** How changed pages are found. */
  enum Tracking {
    /** The kernel reports the pages that the writer has written. */
    PAGEMAP_SCAN,
    /** Every page is hashed and compared with its previous hash. */
    HASH_SWEEP
  }

  /** The state of the link from a source to one replica. */
  enum LinkState {
    /** Not connected, or the replica is not open; {@code preCopy} keeps trying. */
    CONNECTING,
    /** Too many pages remain for an epoch. */
    COPYING,
    /** The next {@code capture} includes this replica. */
    READY,
    /** The last epoch is still on its way. */
    SENDING,
    /** Given up, and no longer throttling. To try again, drop the replica and add it again. */
    TOO_SLOW,
    /** The region has a newer owner. Stop the writer. */
    FENCED
  }

  /**
   * The link to one replica.
   *
   * @param committedEpoch the last epoch of this source that the replica has confirmed, or 0
   * @param remainingBytes the size of the pages that are known to need sending
   * @param sentBytes all that was sent over this link, after encoding
   * @param bytesPerSecond the measured rate, after encoding
   * @param problem for people, with the remedy; empty if there is none
   */
  record Link(
      String node,
      LinkState state,
      long committedEpoch,
      long remainingBytes,
      long sentBytes,
      long bytesPerSecond,
      String problem) {}

  /**
   * The state of a source.
   *
   * @param throttlePercent the share of time, 0 to 99, for which the caller should keep the writer
   *     from running so that the links catch up; it returns to 0 when they do
   * @param links in the order of {@link Source#replicas}
   */
  record SourceStatus(Tracking tracking, int throttlePercent, List<Link> links) {
    /** Whether an epoch would reach at least one replica. */
    public boolean anyReady() {
      return links.stream().anyMatch(link -> link.state() == LinkState.READY);
    }

    /** Whether a replica knows a newer owner. */
    public boolean fenced() {
      return links.stream().anyMatch(link -> link.state() == LinkState.FENCED);
    }

    /** The link to this node. */
    public Optional<Link> link(String node) {
      return links.stream().filter(link -> link.node().equals(node)).findFirst();
    }
  }

  /**
   * The outcome of an epoch.
   *
   * @param epoch its number, above any that its replicas had; 0 if nothing was captured
   * @param nodes the replicas that have committed it
   */
  record Commit(long epoch, List<String> nodes) {}

  /**
   * The receiving side of a region.
   *
   * @param name as in {@link Source}
   * @param file an absolute path in an existing directory; nodes that share a machine need
   *     different ones
   * @param bytes the size of the source's file
   * @param fence sources with a lower fence are refused from now on
   */
  record Replica(String name, String file, long bytes, long fence) {
    /** The same with another fence. */
    public Replica withFence(long changed) {
      return new Replica(name, file, bytes, changed);
    }
  }

  /**
   * What a replica holds. Of two replicas, the one with the higher {@code epochFence} is newer, and
   * with equal ones that with the higher {@code epoch}, unless the source was opened anew or its
   * provider replaced while one of them was unreachable. To be sure, record {@link Commit#nodes}.
   *
   * @param fence the highest fence seen
   * @param epoch the last committed epoch, or 0
   * @param epochFence the fence of the source that sent that epoch
   */
  record ReplicaStatus(long fence, long epoch, long epochFence, boolean takenOver) {}

  /**
   * The epoch that a replica's file holds.
   *
   * @param fence that of the source that sent it
   */
  record Checkpoint(long epoch, long fence, byte[] attachment) {}
}
