package io.mycelium.actors.instance;

import io.mycelium.api.Version;
import io.mycelium.distribution.Digest;
import io.mycelium.distribution.bundle.Isolation;
import io.mycelium.runtime.lifecycle.BundleEvidence;
import io.mycelium.runtime.lifecycle.CachedVersion;
import io.mycelium.runtime.lifecycle.Download;
import io.mycelium.runtime.lifecycle.FailureText;
import io.mycelium.runtime.lifecycle.LoadStage;
import java.util.List;
import java.util.Set;
import java.util.stream.Collectors;
import org.apache.pekko.actor.typed.ActorRef;
import org.jspecify.annotations.Nullable;

/** A report of the node agent, with its evidence. Reports of older generations are refused. */
public sealed interface AgentReport extends ComponentCommand {

  /** Download progress; sent at the start and then at most a few times a second. */
  record Downloading(long generation, Download download) implements AgentReport {}

  /** The download is complete and the bundle is being verified. */
  record Verifying(long generation) implements AgentReport {}

  /** The bundle is on disk, authentic and allowed; not sent if it was already cached. */
  record Cached(long generation, BundleEvidence evidence) implements AgentReport {}

  /** Progress of an {@link AgentCommand.Fetch}; sent as often as {@link Downloading}. */
  record Fetching(Download download) implements AgentReport {}

  /**
   * The bundle of an {@link AgentCommand.Fetch} is on disk.
   *
   * @param evidence why the bundle was accepted; null if it was already cached
   */
  record Fetched(CachedVersion holding, @Nullable BundleEvidence evidence) implements AgentReport {}

  /**
   * An {@link AgentCommand.Fetch} has failed.
   *
   * @param forged whether the bundle differs from the published one
   */
  record FetchFailed(Version version, String reason, boolean forged) implements AgentReport {
    /** Limits the text. */
    public FetchFailed {
      reason = FailureText.limited(reason);
    }
  }

  /** The loading slot gets a stronger isolation tier than a module layer, for this reason. */
  record Isolated(long generation, Isolation isolation, String why) implements AgentReport {
    /** Limits the text. */
    public Isolated {
      why = FailureText.limited(why);
    }
  }

  /** The component did not start in time; a {@link LoadFailed} follows. */
  record Stalled(long generation, String evidence) implements AgentReport {
    /** Limits the text. */
    public Stalled {
      evidence = FailureText.limited(evidence);
    }
  }

  /** The process of a running slot has exited by itself; nothing of the slot remains. */
  record Died(long generation, String reason) implements AgentReport {
    /** Limits the text. */
    public Died {
      reason = FailureText.limited(reason);
    }
  }

  /** The slot terminated the JVM of an earlier incarnation of the node. */
  record EndedNode(Version version, long generation, String evidence) implements AgentReport {
    /** Limits the text. */
    public EndedNode {
      evidence = FailureText.limited(evidence);
    }
  }

  /** The slot is loaded and can run tasks. */
  record Loaded(long generation, ActorRef<RunnerCommand> runner, long durationMs, long memoryBytes)
      implements AgentReport {}

  /** The component of a loaded or loading slot wants to be asked before it is replaced. */
  record MayDefer(long generation) implements AgentReport {}

  /**
   * The answer to {@link AgentCommand.AskDefer}.
   *
   * @param next the version that would replace the slot
   * @param deferMs the delay that the component asks for, before any limit; 0 for none
   */
  record DeferAnswered(long generation, Version next, long deferMs) implements AgentReport {}

  /** The slot could not be loaded. */
  record LoadFailed(long generation, LoadStage stage, String reason, boolean retryable)
      implements AgentReport {
    /** Limits the text. */
    public LoadFailed {
      reason = FailureText.limited(reason);
    }
  }

  /** The bundle differs from the published one, or its signer is not trusted. */
  record Quarantined(long generation, String evidence) implements AgentReport {
    /** Limits the text. */
    public Quarantined {
      evidence = FailureText.limited(evidence);
    }
  }

  /** Nothing of the slot is left in memory. */
  record Unloaded(long generation, long durationMs, long freedBytes, int collections)
      implements AgentReport {}

  /** The slot is still referenced after its unload; {@code path} leads from a root to it. */
  record Leaked(long generation, String path) implements AgentReport {
    /** Limits the text. */
    public Leaked {
      path = FailureText.limited(path);
    }
  }

  /** The bundle's files are deleted; {@code why} is human-readable. */
  record Removed(Version version, Digest root, long freedBytes, String why)
      implements AgentReport {}

  /** The bundle's scheduled removal is postponed; {@code why} is human-readable. */
  record Kept(Version version, Digest root, String why) implements AgentReport {}

  /**
   * The slots and bundles that are on the node now.
   *
   * @param loaded the slots of the component
   * @param holdings the bundles that the node can attribute to the component; after a start it may
   *     not have read the release log yet
   * @param roots the roots of all complete bundles, of any component
   * @param writer that of the order
   */
  record InventoryIs(
      List<LoadedSlot> loaded, List<CachedVersion> holdings, Set<Digest> roots, long writer)
      implements AgentReport {
    /** Copies the lists. */
    public InventoryIs {
      loaded = List.copyOf(loaded);
      holdings = List.copyOf(holdings);
      roots = Set.copyOf(roots);
    }

    /** The inventory of a disk that has no other bundles. */
    public InventoryIs(List<LoadedSlot> loaded, List<CachedVersion> holdings) {
      this(loaded, holdings, rootsOf(holdings), 0);
    }

    private static Set<Digest> rootsOf(List<CachedVersion> holdings) {
      return holdings.stream().map(CachedVersion::root).collect(Collectors.toSet());
    }
  }

  /** A loaded slot that can run tasks. */
  record LoadedSlot(
      long generation, Version version, ActorRef<RunnerCommand> runner, long memoryBytes) {}
}
