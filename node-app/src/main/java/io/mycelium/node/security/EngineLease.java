package io.mycelium.node.security;

import io.mycelium.actors.event.Cause;
import io.mycelium.actors.event.Entities;
import io.mycelium.actors.instance.ComponentActor;
import io.mycelium.actors.instance.ComponentCommand;
import io.mycelium.actors.instance.LeaseReply;
import io.mycelium.api.NodeId;
import io.mycelium.api.VersionRange;
import io.mycelium.distribution.Deadline;
import io.mycelium.fleet.api.Protocol;
import io.mycelium.runtime.lifecycle.InstanceId;
import io.mycelium.runtime.lifecycle.Lease;
import io.mycelium.runtime.lifecycle.LeaseHolder;
import java.io.IOException;
import java.time.Duration;
import java.util.UUID;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.ReentrantLock;
import java.util.function.BooleanSupplier;
import java.util.function.LongSupplier;
import org.apache.pekko.actor.typed.ActorRef;
import org.jspecify.annotations.Nullable;

/**
 * Keeps {@code security-services} loaded on this node while the core uses it. A lease in use is
 * replaced every few minutes, which picks up updates; an unused one is given back.
 */
public final class EngineLease {

  private static final Duration REPLACE_AFTER = Duration.ofMinutes(5);
  private static final Duration RELEASE_AFTER = Duration.ofMinutes(15);
  private static final Duration LOAD_LIMIT = Duration.ofSeconds(25);

  /** For refusals that may pass: a release that was just published, a node that just started. */
  private static final Duration REFUSAL_LIMIT = Duration.ofSeconds(3);

  private static final Duration ANSWER_LIMIT = Duration.ofSeconds(3);
  private static final Duration ASK_AGAIN = Duration.ofMillis(50);
  private static final Cause CAUSE = Cause.of("core:security", "load");

  private final Entities entities;
  private final String instance;
  private final LongSupplier incarnation;
  private final BooleanSupplier serving;
  private final LongSupplier nanos;
  private final ReentrantLock lock = new ReentrantLock();
  private volatile @Nullable Held held;

  private record Held(Lease lease, long sinceNanos) {}

  /**
   * @param serving whether the component answers on this node; if not, the lease is void
   */
  public EngineLease(
      Entities entities,
      NodeId node,
      LongSupplier incarnation,
      BooleanSupplier serving,
      LongSupplier nanos) {
    this.serving = serving;
    this.entities = entities;
    this.instance = new InstanceId(node, Protocol.POLICY_ENGINE).toString();
    this.incarnation = incarnation;
    this.nanos = nanos;
  }

  /** Returns when the component is loaded. */
  public void ensure() throws IOException {
    long start = nanos.getAsLong();
    if (serving.getAsBoolean() && isTakenAfter(start - REPLACE_AFTER.toNanos())) {
      return;
    }
    try {
      if (!lock.tryLock(LOAD_LIMIT.toMillis(), TimeUnit.MILLISECONDS)) {
        throw new IOException("it did not load within " + LOAD_LIMIT);
      }
      try {
        if (!isTakenAfter(start)) {
          replace(new Held(acquire(start), nanos.getAsLong()));
        }
      } finally {
        lock.unlock();
      }
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      throw new IOException("the wait for it was interrupted", e);
    }
  }

  private boolean isTakenAfter(long timeNanos) {
    Held now = held;
    return now != null && now.sinceNanos() - timeNanos > 0;
  }

  private Lease acquire(long start) throws IOException, InterruptedException {
    LeaseHolder holder = LeaseHolder.ofCore(UUID.randomUUID().toString());
    while (true) {
      Duration waited = Duration.ofNanos(nanos.getAsLong() - start);
      LeaseReply reply = ask(holder);
      if (reply instanceof LeaseReply.Granted granted) {
        return granted.lease();
      }
      if (reply instanceof LeaseReply.Refused refused && waited.compareTo(REFUSAL_LIMIT) > 0) {
        throw new IOException(refused.reason());
      }
      if (waited.compareTo(LOAD_LIMIT) > 0) {
        throw new IOException("it did not load within " + LOAD_LIMIT);
      }
      Deadline.pause(ASK_AGAIN);
    }
  }

  private @Nullable LeaseReply ask(LeaseHolder holder) throws InterruptedException {
    try {
      return entities
          .ask(
              ComponentActor.KEY,
              instance,
              (ActorRef<LeaseReply> replyTo) ->
                  new ComponentCommand.Acquire(
                      VersionRange.ANY, holder, incarnation.getAsLong(), "", CAUSE, replyTo),
              ANSWER_LIMIT)
          .toCompletableFuture()
          .get();
    } catch (ExecutionException unanswered) {
      return null;
    }
  }

  /** Renews the lease, or gives back an old one. Does not block; call it well within the TTL. */
  public void renew() {
    Held now = held;
    if (now == null) {
      return;
    }
    tell(new ComponentCommand.Renew(now.lease(), VersionRange.ANY));
    if (lock.tryLock()) {
      try {
        if (!isTakenAfter(nanos.getAsLong() - RELEASE_AFTER.toNanos())) {
          replace(null);
        }
      } finally {
        lock.unlock();
      }
    }
  }

  private void replace(@Nullable Held next) {
    Held old = held;
    held = next;
    if (old != null) {
      tell(new ComponentCommand.Release(old.lease(), CAUSE));
    }
  }

  private void tell(ComponentCommand command) {
    entities.tell(ComponentActor.KEY, instance, command);
  }
}
