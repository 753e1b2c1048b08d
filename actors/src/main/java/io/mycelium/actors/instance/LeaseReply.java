package io.mycelium.actors.instance;

import io.mycelium.actors.event.WireMessage;
import io.mycelium.runtime.lifecycle.Lease;
import io.mycelium.runtime.lifecycle.LeaseRequest.Asked;
import io.mycelium.runtime.lifecycle.LeaseVerdict;
import org.apache.pekko.actor.typed.ActorRef;

/** The answers to {@link ComponentCommand.Acquire}. */
public sealed interface LeaseReply extends WireMessage {
  /** The request that is answered, so that a sender of several can match the replies. */
  Asked asked();

  /** The lease is persisted; the runner accepts commands that carry it. */
  record Granted(Lease lease, ActorRef<RunnerCommand> runner) implements LeaseReply {
    @Override
    public Asked asked() {
      return new Asked(lease.component(), lease.holder());
    }
  }

  /**
   * The slot is being prepared; another reply follows.
   *
   * @param phase human-readable, for example {@code downloading, 3 of 32 bytes}
   * @param fraction the progress of the phase, from 0 to 1; 0 while unknown
   */
  record Preparing(Asked asked, String phase, double fraction) implements LeaseReply {
    /** A phase with unknown progress. */
    static Preparing of(Asked asked, String phase) {
      return new Preparing(asked, phase, 0);
    }
  }

  /**
   * The lease is refused.
   *
   * @param reason human-readable; names the value and the limit
   * @param retryable whether the same request may succeed later
   * @param versionLimit whether running tasks hold all slots
   */
  record Refused(
      Asked asked, String reason, boolean retryable, LeaseVerdict.Kind kind, boolean versionLimit)
      implements LeaseReply {

    /** A refusal for another reason than the limit of versions. */
    public Refused(Asked asked, String reason, boolean retryable, LeaseVerdict.Kind kind) {
      this(asked, reason, retryable, kind, false);
    }

    /** A refusal of no special kind. */
    public Refused(Asked asked, String reason, boolean retryable) {
      this(asked, reason, retryable, LeaseVerdict.Kind.OTHER);
    }
  }
}
