package io.mycelium.machine.settings;

import io.mycelium.actors.agent.slot.RuntimeSlots;
import io.mycelium.actors.agent.slot.StorageQuotas;
import io.mycelium.distribution.SettledClock;
import io.mycelium.machine.identity.ClockRecord;
import io.mycelium.machine.identity.FleetDirectory;
import java.nio.file.Path;
import java.time.InstantSource;

/**
 * The files and folders of one node, below its directory.
 *
 * @param root the directory of the node
 */
public record NodeFolders(Path root) {
  /** The fleet directory, which holds the directories of the machine's nodes in a folder. */
  public Path fleet() {
    return root.toAbsolutePath().resolveSibling("").resolveSibling("");
  }

  /** The clock for irreversible actions; see {@link ClockRecord#settled}. */
  public SettledClock settledClock() {
    return ClockRecord.settled(fleet(), InstantSource.system());
  }

  /** The bundles. */
  public Path cache() {
    return root.resolve("cache");
  }

  /** The inputs, outputs and finished logs of tasks, by their digests. */
  public Path files() {
    return root.resolve("files");
  }

  /** Heap dumps, while they are searched. */
  public Path dumps() {
    return root.resolve("dumps");
  }

  /** The heap dump that the JVM writes when it runs out of memory. */
  public Path fullHeap() {
    return root.resolve("full-heap");
  }

  /** Sockets and working folders of components in processes of their own. */
  public Path processes() {
    return root.resolve("process");
  }

  /** The scratch folders of slots. */
  public Path scratch() {
    return root.resolve("scratch");
  }

  /** The furthest position that the node has ever reached in the release log. */
  public Path seenReleases() {
    return root.resolve("releases.seen");
  }

  /** The newest event that the node has seen in a store that can lose its last commits. */
  public Path seenEvent() {
    return root.resolve("journal.seen");
  }

  /** The node's verified copy of the release log, which can be read from the fleet again. */
  public Path releases() {
    return root.resolve("releases");
  }

  /** The witnesses of the release log, as far as the node has verified them. */
  public Path witnesses() {
    return root.resolve("witnesses");
  }

  /** A copy of the list of tasks, which can be rebuilt from the event log. */
  public Path taskList() {
    return root.resolve("tasks.cache");
  }

  /** A copy of the index of the time slider, which can be rebuilt from the event log. */
  public Path timeline() {
    return root.resolve("timeline.cache");
  }

  /** A copy of the index of the files that events name, which can be rebuilt from the event log. */
  public Path fileIndex() {
    return root.resolve("references.cache");
  }

  /** The points at which audit queries begin, which can be rebuilt from the event log. */
  public Path replayPoints() {
    return root.resolve("audit.cache");
  }

  /** The sealed file that is being written. */
  public Path sealingDraft() {
    return root.resolve("sealing.draft");
  }

  /** How far the node has applied the log of erasures. */
  public Path appliedErasures() {
    return root.resolve("erasures.applied");
  }

  /** The logs of the attempts that ran on the node. */
  public Path attemptLogs() {
    return root.resolve("attempt-logs");
  }

  /** The private folders of running attempts. */
  public Path attempts() {
    return root.resolve("attempts");
  }

  /** A worker's data for running residents without a link, and its records of those runs. */
  public Path offline() {
    return root.resolve("offline");
  }

  /** Why the node has no sandbox for programs; the file is empty if it has one. */
  public Path sandboxRemedy() {
    return root.resolve("sandbox-remedy");
  }

  /** Exists while the node tests whether images can be writable. */
  public Path overlayTest() {
    return root.resolve("overlay-test");
  }

  /** Exists while a worker runs residents without a link. */
  public Path offlineMark() {
    return offline().resolve("active");
  }

  /** The reputation of the node's peers. */
  public Path reputation() {
    return root.resolve("reputation");
  }

  /** The bytes that were received over metered links. */
  public Path budgets() {
    return root.resolve("budgets");
  }

  /** The record of the component that last terminated the node's JVM. */
  public Path endedBy() {
    return root.resolve("ended.by");
  }

  /** Exists while the node reports a sealed file without a second copy. */
  public Path sealedSingle() {
    return root.resolve("sealed.single");
  }

  /** The private keys of the node's groups. */
  public Path groups() {
    return root.resolve("groups");
  }

  /** The fleet keys for secrets. */
  public Path secretKeys() {
    return root.resolve(FleetDirectory.SECRET_KEYS);
  }

  /** The data directories of the components, each under its component's name. */
  public Path data() {
    return root.resolve("data");
  }

  public RuntimeSlots.Folders slots(StorageQuotas quotas) {
    return new RuntimeSlots.Folders(root.resolve("unpacked"), scratch(), data(), groups(), quotas);
  }
}
