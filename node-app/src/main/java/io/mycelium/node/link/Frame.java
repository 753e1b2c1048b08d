package io.mycelium.node.link;

import io.mycelium.actors.capability.Capability;
import io.mycelium.actors.capability.NodeOffer;
import io.mycelium.actors.event.Added;
import io.mycelium.actors.node.Capacity;
import io.mycelium.actors.release.ObservationSigner;
import io.mycelium.actors.witness.WitnessSet;
import io.mycelium.api.ComponentId;
import io.mycelium.api.NodeId;
import io.mycelium.audit.setting.SettingId;
import io.mycelium.machine.identity.FleetMember;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/** One message on a worker's link. A receiver skips frames that its version does not know. */
public sealed interface Frame {
  /**
   * From the worker: opens a session.
   *
   * @param warden the id of its warden's key
   * @param start the start name of its process
   * @param incarnation 0 until a gateway has given it one
   * @param session counts the connections of the process
   * @param timeMs the worker's wall clock
   */
  record Hello(
      String version,
      String name,
      String warden,
      String start,
      long incarnation,
      long session,
      String zone,
      Capacity capacity,
      long timeMs)
      implements Frame {
    private static final int MAX_TEXT = 128;

    /** Refuses a missing field and a long text, since the fleet stores them. */
    public Hello {
      Objects.requireNonNull(capacity, "capacity");
      for (String text : List.of(version, name, warden, start, zone)) {
        if (text.length() > MAX_TEXT) {
          throw new IllegalArgumentException(
              "a text of the hello has %d characters, the limit is %d"
                  .formatted(text.length(), MAX_TEXT));
        }
      }
    }
  }

  /** From the gateway: the session is open, and the lease runs from the sending of the hello. */
  record Welcome(long incarnation, long leaseMs) implements Frame {}

  /** From the gateway: the session is refused or over. */
  record Refused(Remedy remedy, String reason, @Added @Nullable Boolean removed) implements Frame {
    /** The refusal of a worker that still belongs to the fleet. */
    public Refused(Remedy remedy, String reason) {
      this(remedy, reason, null);
    }

    /** The refusal of a worker that was revoked or removed, whose programs nobody will adopt. */
    public static Refused ofRemoved(String reason) {
      return new Refused(Remedy.OPERATOR, reason, true);
    }
  }

  /** The reaction that a refusal asks of the worker. */
  enum Remedy {
    /** The worker tries again, at any gateway. */
    RETRY,
    /**
     * The worker repeats its hello on the same connection, which spares the gateway a handshake.
     */
    WAIT,
    /** The worker exits, and its warden starts a new process. */
    RESTART,
    /** The worker stays down until an operator acts. */
    OPERATOR
  }

  /** From the worker, with a reading of its monotonic clock. */
  record Ping(long sentMs) implements Frame {}

  /** From the gateway: the answer to a ping, which renews the lease. */
  record Pong(long sentMs) implements Frame {}

  /** From the worker: its signed card, and its capabilities unless they are the session's last. */
  record Status(byte[] card, @Nullable List<Capability> capabilities, NodeOffer offer)
      implements Frame {
    /** Members pass on the reports of 24 workers in one message. */
    public static final int MAX_BYTES = 32 << 10;

    /** Refuses a missing field, since placement reads them. */
    public Status {
      Objects.requireNonNull(offer, "offer");
      for (Capability each : Objects.requireNonNullElse(capabilities, List.<Capability>of())) {
        Objects.requireNonNull(each.name(), "name");
        Objects.requireNonNull(each.remedy(), "remedy");
      }
    }
  }

  /** From the worker: it has ended its attempts, and exits. */
  record Goodbye() implements Frame {}

  /**
   * From the gateway: the members.
   *
   * @param cards their signed cards, which the worker verifies
   * @param witnesses the set that the gateway has verified; a hint to ask for the grants
   * @param roster the names and addresses of the members; empty if they are the session's last
   */
  record View(
      List<byte[]> cards, Set<NodeId> reachable, WitnessSet witnesses, List<FleetMember> roster)
      implements Frame {}

  /** From the gateway: all live settings after this many changes. */
  record Settings(long revision, List<Setting> values) implements Frame {}

  /** One live setting. */
  record Setting(SettingId id, String value) {}

  /** From the gateway: whether the worker takes no new tasks. */
  record Drained(boolean drained) implements Frame {}

  /** From an instance: an {@code AgentCommand}. */
  record Order(ComponentId component, byte[] command) implements Frame {}

  /** From a task or an instance: a {@code RunnerCommand} for the runner of a slot. */
  record Run(ComponentId component, long generation, byte[] command) implements Frame {}

  /** From an instance: an observation for the worker to sign. */
  record Observe(ObservationSigner.Seen seen) implements Frame {}

  /**
   * From a member that wants a stream: the worker opens a channel to it, and sends the token.
   *
   * @param from the node on whose behalf the member asks
   */
  record CallBack(NodeId member, long token, int purpose, NodeId from) implements Frame {}

  /**
   * A message for a recipient behind the other end.
   *
   * @param number for the replies; 0 if none is wanted
   * @param id identifies the recipient, if there are several of its kind
   */
  record Request(long number, Recipient to, String id, byte[] body) implements Frame {}

  /** A reply; a watch gets many. */
  record Reply(long number, byte[] body) implements Frame {}

  /** A request has failed or was refused. */
  record Failed(long number, Failure failure, String reason) implements Frame {}

  /** The exception that a caller gets. */
  enum Failure {
    /** {@link IllegalArgumentException}. */
    ARGUMENT,
    /** {@link IllegalStateException}. */
    STATE,
    /** {@link java.io.UncheckedIOException}; the request may have taken effect. */
    UNANSWERED;

    /** The failure that stands for an exception. */
    public static Failure of(Throwable thrown) {
      return switch (thrown) {
        case IllegalArgumentException _ -> ARGUMENT;
        case IllegalStateException _ -> STATE;
        default -> UNANSWERED;
      };
    }

    /** The exception for this failure. */
    public RuntimeException exception(String reason) {
      return switch (this) {
        case ARGUMENT -> new IllegalArgumentException(reason);
        case STATE -> new IllegalStateException(reason);
        case UNANSWERED -> new UncheckedIOException(reason, new IOException(reason));
      };
    }
  }
}
