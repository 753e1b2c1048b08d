package io.mycelium.node.api.entity;

import io.mycelium.actors.event.Entities;
import io.mycelium.actors.event.TaskOrigin;
import io.mycelium.api.TaskId;
import io.mycelium.audit.views.StoredOrigins;
import io.mycelium.fleet.api.UnavailableException;
import io.mycelium.fleet.operator.Durations;
import io.mycelium.persistence.JournalReader;
import io.mycelium.persistence.JournalUnavailableException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.function.BooleanSupplier;
import java.util.function.Function;
import java.util.function.Supplier;
import org.apache.pekko.actor.typed.ActorRef;
import org.apache.pekko.cluster.sharding.typed.javadsl.EntityTypeKey;
import org.apache.pekko.persistence.typed.PersistenceId;

/** Asks entities and waits; calls are made on virtual threads. */
public final class EntityClient {
  /** The timeout of one request; an entity that moves is available again within it. */
  public static final Duration ANSWER_LIMIT = Duration.ofSeconds(3);

  /** The number of tries for a request that may be repeated. */
  public static final int TRIES = 4;

  /**
   * How often an order is given just after a node was expelled. A shard that the expelled node was
   * handing off is unavailable until the handoff times out.
   */
  public static final int TRIES_AFTER_EXPULSION = 10;

  /** After this time without an answer, an order checks that the journal is still there. */
  private static final long SUSPICION_MS = 250;

  private final Entities entities;
  private final JournalReader journal;
  private final BooleanSupplier journalAnswers;

  public EntityClient(Entities entities, JournalReader journal) {
    this(entities, journal, () -> false);
  }

  /** A client whose orders do not check the journal while {@code journalAnswers} holds. */
  public EntityClient(Entities entities, JournalReader journal, BooleanSupplier journalAnswers) {
    this.entities = entities;
    this.journal = journal;
    this.journalAnswers = journalAnswers;
  }

  public EntityNames names(EntityTypeKey<?> key) {
    return new EntityNames(journal, key);
  }

  /** Sends a request once. */
  public <M, R> CompletableFuture<R> once(
      EntityTypeKey<M> key, String id, Function<ActorRef<R>, M> question) {
    return entities.ask(key, id, question, ANSWER_LIMIT).toCompletableFuture();
  }

  /**
   * Sends an idempotent order until it is answered. Nothing is sent while the journal is down,
   * because an entity that can't write would keep the order and carry it out later.
   *
   * @throws UnavailableException when the journal is down, or no answer came; it says whether the
   *     order may have been carried out
   */
  public <M, R> R order(EntityTypeKey<M> key, String id, Function<ActorRef<R>, M> order) {
    return order(TRIES, key, id, order);
  }

  /** The same with at most {@code tries} tries. */
  public <M, R> R order(
      int tries, EntityTypeKey<M> key, String id, Function<ActorRef<R>, M> order) {
    refuseWithoutJournal();
    try {
      return untilAnswered(tries, key, id, order, this::checkSilentJournal);
    } catch (UnavailableException e) {
      throw new UnavailableException(
          ("the command was sent and may still take effect: check mycelium events --id '%s'"
                  + " before you repeat it; %s")
              .formatted(PersistenceId.of(key.name(), id).id(), e.getMessage()),
          e);
    }
  }

  /**
   * Sends a request that may be answered late, and repeats it, since an entity that moves loses it.
   */
  public <M, R> Optional<R> within(
      Duration limit, EntityTypeKey<M> key, String id, Function<ActorRef<R>, M> question) {
    long end = System.nanoTime() + limit.toNanos();
    for (long left = limit.toNanos(); left > 0; left = end - System.nanoTime()) {
      Duration turn = Duration.ofNanos(Math.min(left, ANSWER_LIMIT.toNanos()));
      try {
        return Optional.of(entities.ask(key, id, question, turn).toCompletableFuture().join());
      } catch (CompletionException e) {
        if (!(e.getCause() instanceof TimeoutException)) {
          break;
        }
      }
    }
    return Optional.empty();
  }

  /** Refuses an order before anything of it is sent. */
  public void refuseWithoutJournal() {
    try {
      checkSilentJournal();
    } catch (UnavailableException e) {
      throw new UnavailableException("nothing was done: " + e.getMessage(), e);
    }
  }

  /**
   * A question that changes nothing, asked until it is answered.
   *
   * @throws UnavailableException when the journal is down, or no answer came
   */
  public <M, R> R untilAnswered(
      EntityTypeKey<M> key, String id, Function<ActorRef<R>, M> question) {
    return untilAnswered(TRIES, key, id, question, () -> {});
  }

  private <M, R> R untilAnswered(
      int maxTries,
      EntityTypeKey<M> key,
      String id,
      Function<ActorRef<R>, M> question,
      Runnable whenSlow) {
    for (int tries = 1; ; tries++) {
      try {
        CompletableFuture<R> answer = once(key, id, question);
        try {
          return answer.get(SUSPICION_MS, TimeUnit.MILLISECONDS);
        } catch (TimeoutException slow) {
          whenSlow.run();
          return answer.get();
        }
      } catch (InterruptedException e) {
        Thread.currentThread().interrupt();
        throw new UnavailableException("interrupted", e);
      } catch (ExecutionException e) {
        checkJournal();
        if (tries == maxTries || !(e.getCause() instanceof TimeoutException)) {
          throw new UnavailableException(
              "%s '%s' did not answer in %d attempts of %s each"
                  .formatted(key.name(), id, tries, Durations.text(ANSWER_LIMIT)),
              e);
        }
      }
    }
  }

  private void checkSilentJournal() {
    if (!journalAnswers.getAsBoolean()) {
      checkJournal();
    }
  }

  private void checkJournal() {
    try {
      journal.check();
    } catch (JournalUnavailableException e) {
      throw unreachable(e);
    }
  }

  /** Reads the journal; an outage is thrown as {@link UnavailableException}. */
  public static <R> R reading(Supplier<R> read) {
    try {
      return read.get();
    } catch (JournalUnavailableException e) {
      throw unreachable(e);
    }
  }

  private static UnavailableException unreachable(JournalUnavailableException e) {
    String remedy = e.needsWarden() ? "; start the warden again with 'mycelium up'" : "";
    return new UnavailableException(
        "the event log can't be reached: " + e.getMessage() + remedy, e);
  }

  /** The answers that come in time, in the order of the questions; a missing one is left out. */
  public static <R> List<R> answered(List<CompletableFuture<R>> questions) {
    List<R> answers = new ArrayList<>();
    questions.forEach(question -> answer(question).ifPresent(answers::add));
    return answers;
  }

  /** The answer, if it comes in time. */
  public static <R> Optional<R> answer(CompletableFuture<R> question) {
    try {
      return Optional.of(question.get(2 * ANSWER_LIMIT.toMillis(), TimeUnit.MILLISECONDS));
    } catch (ExecutionException | TimeoutException e) {
      return Optional.empty();
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      return Optional.empty();
    }
  }

  /** The origin of a task; direct if there is no such task. */
  public TaskOrigin originOf(TaskId task) {
    return reading(() -> StoredOrigins.of(journal, task));
  }
}
