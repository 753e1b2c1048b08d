package io.mycelium.runtime.lifecycle;

/** The decision on a request for a lease. */
public sealed interface LeaseVerdict {
  /** The lease is granted; nothing is stored if it was granted before. */
  record Grant(Lease lease) implements LeaseVerdict {}

  /** The request waits for this load. */
  record Await(long generation) implements LeaseVerdict {}

  /** A version in use is asked first whether it may be replaced; the request is to come again. */
  record AskFirst(Deferring.Verdict.Ask question) implements LeaseVerdict {}

  /** The refusals that a task tells apart. */
  enum Kind {
    /** The component can't be loaded on this node, and waiting will not help. */
    LOAD_FAILED,
    /** The incarnation that the attempt was placed on has ended. */
    NODE_ENDED,
    /** The node was drained before the attempt reached it. */
    DRAINED,
    /** Any other. */
    OTHER
  }

  /** The request is refused. */
  record Refuse(String reason, boolean retryable, Kind kind, boolean versionLimit)
      implements LeaseVerdict {
    public Refuse(String reason, boolean retryable, Kind kind) {
      this(reason, retryable, kind, false);
    }

    public Refuse(String reason, boolean retryable) {
      this(reason, retryable, Kind.OTHER);
    }

    /** A refusal because a load has failed. */
    public static Refuse ofLoad(String reason, boolean retryable) {
      return new Refuse(reason, retryable, retryable ? Kind.OTHER : Kind.LOAD_FAILED);
    }

    /** A refusal because the incarnation that the request names has ended. */
    static Refuse nodeEnded(String reason) {
      return new Refuse(reason, false, Kind.NODE_ENDED);
    }

    /** A refusal because running tasks hold all slots of a component. */
    static Refuse atVersionLimit(InstanceId id) {
      String reason =
          "node %s runs its limit of %d versions of %s; wait until the tasks of one version have ended, or cancel them"
              .formatted(id.node().shortForm(), ComponentState.MAX_LIVE_SLOTS, id.component());
      return new Refuse(reason, true, Kind.OTHER, true);
    }
  }
}
