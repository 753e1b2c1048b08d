package io.mycelium.actors.instance;

import io.mycelium.api.Version;
import io.mycelium.distribution.Digest;
import io.mycelium.distribution.bundle.Isolation;
import io.mycelium.distribution.trust.KeyId;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.stream.Collectors;
import org.apache.pekko.actor.typed.ActorRef;
import org.jspecify.annotations.Nullable;

/** What the node did, with its evidence. Reports of an older generation are refused. */
public sealed interface AgentReport extends ComponentCommand {

  /** Bytes arrive; sent at the start and then at most a few times a second. */
  record Downloading(long generation, Download download) implements AgentReport {}

  /** All bytes are here and are judged. */
  record Verifying(long generation) implements AgentReport {}

  /** The bundle is on disk, genuine and allowed; not sent when it was there already. */
  record Cached(long generation, BundleEvidence evidence) implements AgentReport {}

  /** Bytes of a bundle arrive that is only to be kept; sent as {@link Downloading} is. */
  record Fetching(Download download) implements AgentReport {}

  /**
   * A bundle that is only to be kept is on disk.
   *
   * @param evidence why it was accepted; null when it was there already
   */
  record Fetched(Holding holding, @Nullable BundleEvidence evidence) implements AgentReport {}

  /**
   * A bundle that is only to be kept could not be had.
   *
   * @param forged whether it is not what was published
   */
  record FetchFailed(Version version, String reason, boolean forged) implements AgentReport {
    /** Limits the text. */
    public FetchFailed {
      reason = FailureText.limited(reason);
    }
  }

  /** The slot that is about to work is kept from the node by more than a layer, and why. */
  record Isolated(long generation, Isolation isolation, String why) implements AgentReport {
    /** Limits the text. */
    public Isolated {
      why = FailureText.limited(why);
    }
  }

  /** The slot did not end its start in time; that it does not work is told next. */
  record Stalled(long generation, String evidence) implements AgentReport {
    /** Limits the text. */
    public Stalled {
      evidence = FailureText.limited(evidence);
    }
  }

  /** The process of a slot that worked has ended by itself; nothing of it is left. */
  record Died(long generation, String reason) implements AgentReport {
    /** Limits the text. */
    public Died {
      reason = FailureText.limited(reason);
    }
  }

  /** The slot has ended the JVM of the node in which it was, before the present start. */
  record EndedNode(Version version, long generation, String evidence) implements AgentReport {
    /** Limits the text. */
    public EndedNode {
      evidence = FailureText.limited(evidence);
    }
  }

  /** The slot works. */
  record Loaded(long generation, ActorRef<RunnerCommand> runner, long durationMs, long memoryBytes)
      implements AgentReport {}

  /** The slot works, or is about to, and wants to be asked before it is replaced. */
  record MayDefer(long generation) implements AgentReport {}

  /**
   * What a slot has said about its replacement.
   *
   * @param next by which version
   * @param deferMs for how long it wants to put that off, unbounded; 0 for not
   */
  record DeferAnswered(long generation, Version next, long deferMs) implements AgentReport {}

  /** The slot does not work. */
  record LoadFailed(long generation, Stage stage, String reason, boolean retryable)
      implements AgentReport {
    /** Limits the text. */
    public LoadFailed {
      reason = FailureText.limited(reason);
    }
  }

  /** The bundle is not what was published, or was signed by a stranger. */
  record Quarantined(long generation, String evidence) implements AgentReport {
    /** Limits the text. */
    public Quarantined {
      evidence = FailureText.limited(evidence);
    }
  }

  /** Nothing of the slot is left in memory. */
  record Unloaded(long generation, long durationMs, long freedBytes, int collections)
      implements AgentReport {}

  /** Something holds the slot in memory: the path from a root to it. */
  record Leaked(long generation, String path) implements AgentReport {
    /** Limits the text. */
    public Leaked {
      path = FailureText.limited(path);
    }
  }

  /** The files of the bundle are gone, and why, for people. */
  record Removed(Version version, Digest root, long freedBytes, String why) implements AgentReport {
    /** A node of an earlier build does not say why. */
    public Removed {
      why = Objects.requireNonNullElse(why, "");
    }
  }

  /** The bundle was to go and stays for now, and why, for people. */
  record Kept(Version version, Digest root, String why) implements AgentReport {}

  /**
   * What is on the node now.
   *
   * @param loaded the slots of the component
   * @param holdings its bundles, as far as the node knows whose they are: after a start it may not
   *     have read the release log yet
   * @param roots all complete bundles, whosever they are
   */
  record InventoryIs(List<LoadedSlot> loaded, List<Holding> holdings, Set<Digest> roots)
      implements AgentReport {
    /** Copies the lists; a node of an earlier build names only its holdings. */
    public InventoryIs {
      loaded = List.copyOf(loaded);
      holdings = List.copyOf(holdings);
      roots = Set.copyOf(Objects.requireNonNullElse(roots, rootsOf(holdings)));
    }

    /** The same where nothing else is on the disk. */
    public InventoryIs(List<LoadedSlot> loaded, List<Holding> holdings) {
      this(loaded, holdings, rootsOf(holdings));
    }

    private static Set<Digest> rootsOf(List<Holding> holdings) {
      return holdings.stream().map(Holding::root).collect(Collectors.toSet());
    }
  }

  /** Where a load failed. */
  enum Stage {
    /** Before the bundle was on disk. */
    FETCH,
    /** With the bundle on disk: in linking or in the component's own start. */
    LOAD,
    /** With the bundle on disk: all memory for components is in use. */
    MEMORY,
    /**
     * Before or after the bundle was on disk: this node may not have it, or has no key to read it.
     * Other nodes do better until somebody changes that.
     */
    UNENTITLED
  }

  /** A slot in memory that works. */
  record LoadedSlot(
      long generation, Version version, ActorRef<RunnerCommand> runner, long memoryBytes) {}

  /** A complete, verified bundle on disk. */
  record Holding(Version version, Digest root, long contentBytes) {}

  /**
   * Why a bundle was accepted.
   *
   * @param root of its content
   * @param envelope the digest of its signed manifest
   * @param key the publisher
   * @param verdict what policy said
   * @param sources bytes per source; empty when nothing had to be fetched
   * @param contentBytes its size
   * @param durationMs from the order to the verdict
   * @param boundMs in which its sources together would have given it, see {@link Download}
   * @param duplicateBytes what came twice
   */
  record BundleEvidence(
      Digest root,
      Digest envelope,
      KeyId key,
      String verdict,
      List<SourceBytes> sources,
      long contentBytes,
      long durationMs,
      long boundMs,
      long duplicateBytes) {
    /** Copies the list. */
    public BundleEvidence {
      sources = List.copyOf(sources);
    }
  }
}
