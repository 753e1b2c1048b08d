package io.mycelium.node.offline;

import io.mycelium.actors.instance.AgentCommand;
import io.mycelium.actors.instance.RunnerCommand;
import io.mycelium.actors.instance.RunnerReport;
import io.mycelium.actors.registry.ComponentRegistry;
import io.mycelium.actors.task.OfflineRun;
import io.mycelium.api.NodeId;
import io.mycelium.distribution.Backoff;
import io.mycelium.distribution.Deadline;
import io.mycelium.node.link.CallbackRef;
import io.mycelium.runtime.lifecycle.Lease;
import io.mycelium.runtime.lifecycle.Releases;
import java.io.UncheckedIOException;
import java.time.Duration;
import java.time.InstantSource;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import java.util.function.LongSupplier;
import org.apache.pekko.actor.typed.ActorRef;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Runs and restarts the standing orders of a worker without a link, each on a virtual thread. */
public final class OfflineResidents {
  private static final Logger LOG = LoggerFactory.getLogger(OfflineResidents.class);
  private static final Backoff RESTART = new Backoff(Duration.ofSeconds(1), Duration.ofMinutes(5));
  private static final Duration STEADY = Duration.ofMinutes(1);
  private static final Duration NOTE_EVERY = Duration.ofSeconds(10);
  private static final Duration STOP_LIMIT = Duration.ofSeconds(30);

  /** The outcome of a run until it has another. */
  private static final String INTERRUPTED = "it ended with the worker's process";

  private static final String TIME_OVER = "its offline time was over";

  private final Ports ports;
  private final OfflineSlots slots;

  /**
   * The dependencies of the runs.
   *
   * @param absenceMs how long the worker has been without the fleet
   * @param halt ends the process, for this reason
   */
  public record Ports(
      NodeId node,
      long incarnation,
      StandingOrders orders,
      OfflineFolder folder,
      ComponentRegistry registry,
      Consumer<AgentCommand> agent,
      LongSupplier absenceMs,
      InstantSource clock,
      Consumer<String> halt) {}

  private OfflineResidents(Ports ports) {
    this.ports = ports;
    this.slots = new OfflineSlots(ports.agent());
  }

  /** Takes over the attempts that run, and starts the others. */
  public static void start(Ports ports) {
    OfflineResidents residents = new OfflineResidents(ports);
    ports
        .orders()
        .saved()
        .orders()
        .forEach(order -> Thread.startVirtualThread(() -> residents.keep(order)));
  }

  private void keep(StandingOrder order) {
    boolean adopted = ports.orders().isRunning(order);
    for (long failures = 1; adopted || mayStart(order); failures++) {
      long attempt =
          adopted ? order.attempt() : OfflineRun.BASE + ports.orders().nextRun(order.task());
      if (attempt > OfflineRun.BASE + OfflineRun.MAX_RUNS) {
        LOG.error(
            "{} has run {} times without a link, which is the limit",
            order.task(),
            OfflineRun.MAX_RUNS);
        return;
      }
      Deadline steady = Deadline.after(STEADY);
      long now = ports.clock().millis();
      OfflineRun run =
          new OfflineRun(
              order.task(), attempt, order.loads().getLast().version(), now, now, INTERRUPTED);
      // INVARIANT: no run starts without its note on the disk.
      while (!note(run.since(ports.clock().millis()), INTERRUPTED) && !adopted) {
        Deadline.pauseUnlessInterrupted(NOTE_EVERY);
      }
      LOG.info("{} runs without a link, as attempt {}", order.task(), attempt);
      run = run.since(ports.clock().millis());
      String outcome = adopted || mayStart(order) ? outcome(order, run, adopted) : TIME_OVER;
      LOG.warn("attempt {} of {} has ended: {}", attempt, order.task(), outcome);
      var _ = note(run, outcome);
      adopted = false;
      failures = steady.isOver() ? 1 : failures;
      Deadline.pauseUnlessInterrupted(RESTART.after(failures));
    }
    LOG.warn(
        "{} stays stopped until the link is back: its offline time is over, or its release is withdrawn",
        order.task());
  }

  private boolean mayStart(StandingOrder order) {
    return leftMs(order) > 0
        && order.loads().stream()
            .noneMatch(
                load ->
                    ports
                        .registry()
                        .exactly(load.component(), load.version())
                        .filter(Releases.Release::yanked)
                        .isPresent());
  }

  private long leftMs(StandingOrder order) {
    return order.limitMs() - ports.absenceMs().getAsLong();
  }

  private boolean note(OfflineRun run, String outcome) {
    try {
      ports.folder().save(ports.orders());
      ports.folder().save(run.until(ports.clock().millis(), outcome));
      return true;
    } catch (UncheckedIOException e) {
      LOG.warn("a run of {} can't be noted: {}", run.task(), e.getMessage());
      return false;
    }
  }

  private String outcome(StandingOrder order, OfflineRun run, boolean adopted) {
    List<OfflineSlots.Slot> loaded = new ArrayList<>();
    List<Lease> leases = new ArrayList<>();
    for (StandingOrder.Load load : order.loads()) {
      OfflineSlots.Slot slot = slots.of(load);
      if (slot.runner().handle((_, failure) -> failure != null).join()) {
        return "%s can't be loaded: %s".formatted(load.component(), slot.ended().join());
      }
      loaded.add(slot);
      leases.add(
          new Lease(
              run.task(),
              run.attempt(),
              ports.node(),
              load.component(),
              load.version(),
              slot.generation(),
              ports.incarnation(),
              0));
    }
    ActorRef<RunnerCommand> runner = loaded.getLast().runner().join();
    CompletableFuture<String> ended = loaded.getLast().ended().copy();
    ActorRef<RunnerReport> reports =
        new CallbackRef<>(report -> words(report).ifPresent(ended::complete));
    Lease own = leases.removeLast();
    runner.tell(
        adopted
            ? new RunnerCommand.Watch(run.task(), run.attempt(), reports)
            : RunnerCommand.Start.offline(
                own, leases, order.operation(), order.input(), order.limitMs(), reports));
    return await(order, run, runner, ended);
  }

  private String await(
      StandingOrder order,
      OfflineRun run,
      ActorRef<RunnerCommand> runner,
      CompletableFuture<String> ended) {
    for (long left = leftMs(order); left > 0; left = leftMs(order)) {
      if (endsWithin(ended, Math.min(left, NOTE_EVERY.toMillis()))) {
        return ended.join();
      }
      var _ = note(run, INTERRUPTED);
    }
    runner.tell(new RunnerCommand.Cancel(run.task(), run.attempt()));
    if (!endsWithin(ended, STOP_LIMIT.toMillis())) {
      ports
          .halt()
          .accept("%s does not stop, although its offline time is over".formatted(run.task()));
    }
    return TIME_OVER;
  }

  private static boolean endsWithin(CompletableFuture<String> ended, long ms) {
    return ended.thenApply(_ -> true).completeOnTimeout(false, ms, TimeUnit.MILLISECONDS).join();
  }

  private static Optional<String> words(RunnerReport report) {
    return switch (report) {
      case RunnerReport.Progress _, RunnerReport.LogLines _ -> Optional.empty();
      case RunnerReport.Succeeded _ -> Optional.of("the operation returned");
      case RunnerReport.Failed failed -> Optional.of("it failed: " + failed.reason());
      case RunnerReport.Cancelled _, RunnerReport.NotRunning _ -> Optional.of("it was stopped");
    };
  }
}
