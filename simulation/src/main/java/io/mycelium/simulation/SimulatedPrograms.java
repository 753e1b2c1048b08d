package io.mycelium.simulation;

import io.mycelium.actors.instance.AttemptOffer;
import io.mycelium.actors.task.TaskActor;
import io.mycelium.actors.task.TaskCommand;
import io.mycelium.actors.task.TaskReply;
import io.mycelium.runtime.AttemptResult;
import io.mycelium.runtime.AttemptSpec;
import io.mycelium.runtime.lifecycle.LeaseHolder;
import java.time.Duration;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/** The programs of one machine, which outlive its processes but not a loss of power. */
final class SimulatedPrograms {
  private static final Duration LATE_OFFERS = Duration.ofSeconds(20);

  private final Map<LeaseHolder, Program> kept = new LinkedHashMap<>();

  /** One adoptable attempt. It is paused while its process is dead. */
  static final class Program {
    final String token;
    final AttemptSpec.Adoption terms;
    NodeProcess process;

    /** When it was last started, resumed or paused. */
    long sinceMs;

    /** Null until it has ended. */
    @Nullable AttemptResult result;

    private long ranBeforeMs;
    private int announcedByUid;

    private Program(NodeProcess process, AttemptSpec.Adoption terms) {
      this.process = process;
      this.terms = terms;
      this.sinceMs = process.world.time.millis();
      this.token = process.uid + "-" + sinceMs;
    }

    long ranMs() {
      return ranBeforeMs + (process.dead ? 0 : process.world.time.millis() - sinceMs);
    }

    void resumeIn(NodeProcess next) {
      process = next;
      sinceMs = next.world.time.millis();
    }
  }

  Set<LeaseHolder> attempts() {
    return kept.keySet();
  }

  Optional<Program> of(LeaseHolder attempt) {
    return Optional.ofNullable(kept.get(attempt));
  }

  /** The program of an attempt, if an earlier process has left it. */
  Optional<Program> found(LeaseHolder attempt) {
    return of(attempt).filter(program -> program.process.dead);
  }

  /** Keeps a new program, and returns its token. */
  String start(LeaseHolder attempt, NodeProcess process, AttemptSpec.Adoption terms) {
    Program program = new Program(process, terms);
    kept.put(attempt, program);
    return program.token;
  }

  void forget(LeaseHolder attempt) {
    kept.remove(attempt);
  }

  /** Whether every task has answered the process's announcement of its restart. */
  boolean areAnnouncedBy(NodeProcess process) {
    return kept.values().stream().allMatch(program -> program.announcedByUid == process.uid);
  }

  void endAll() {
    kept.clear();
  }

  /** Pauses the programs of a process that is about to exit. */
  void pause(NodeProcess ending) {
    for (Program program : kept.values()) {
      if (program.process.equals(ending)) {
        program.ranBeforeMs = program.ranMs();
        program.sinceMs = ending.world.time.millis();
      }
    }
  }

  /** Offers the programs that were found or have ended, or announces a restart for the others. */
  void offer(NodeProcess process, boolean restarting) {
    // Every third process begins late, so that its tasks see the node before its offers.
    if (!restarting && process.uid % 3 == 0 && process.nanos() < LATE_OFFERS.toNanos()) {
      return;
    }
    kept.forEach(
        (attempt, program) -> {
          if (restarting || program.process.dead || program.result != null) {
            send(
                process,
                new AttemptOffer(
                    attempt.task(),
                    attempt.attempt(),
                    program.token,
                    process.incarnation.get(),
                    Duration.ofMillis(program.ranMs()),
                    restarting),
                reply -> {
                  if (restarting) {
                    program.announcedByUid = process.uid;
                  }
                  if (!(reply instanceof TaskReply.Accepted)) {
                    kept.remove(attempt, program);
                  }
                });
          }
        });
  }

  private static void send(NodeProcess from, AttemptOffer offer, Consumer<TaskReply> answered) {
    if (offer.incarnation() == 0) {
      return;
    }
    TaskCommand command = new TaskCommand.Offer(from.machine.id, offer, from.receiver(answered));
    Optional<NodeProcess> gateway = from.worker == null ? Optional.of(from) : from.worker.gateway();
    gateway.ifPresent(
        member ->
            from.world.network.send(
                from,
                member,
                offer,
                () -> member.tell(TaskActor.KEY, offer.task().value(), command)));
  }
}
