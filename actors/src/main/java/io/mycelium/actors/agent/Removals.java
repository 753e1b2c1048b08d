package io.mycelium.actors.agent;

import io.mycelium.actors.agent.fetch.FetchReports;
import io.mycelium.actors.agent.fetch.KeyedSerialExecutor;
import io.mycelium.actors.agent.slot.SlotTable;
import io.mycelium.actors.instance.AgentCommand;
import io.mycelium.actors.instance.AgentReport;
import io.mycelium.actors.wording.StoredCode;
import io.mycelium.api.ComponentId;
import io.mycelium.api.Version;
import io.mycelium.distribution.Digest;
import io.mycelium.runtime.fetch.Bundles;
import java.time.Duration;
import java.util.HashMap;
import java.util.Map;
import java.util.function.Function;
import org.apache.pekko.actor.typed.ActorRef;
import org.apache.pekko.actor.typed.javadsl.ActorContext;
import org.apache.pekko.actor.typed.javadsl.TimerScheduler;

/**
 * The pending bundle removals of a node. Each waits for the bundle's retention to end, deletes the
 * files and reports that. Releases may share a bundle: it is deleted when none of them is in use,
 * and each that ordered the removal gets a report. Steps return to the enclosing actor as messages.
 *
 * @param <M> the messages of that actor
 */
final class Removals<M> {
  /** How long after a failed step the next one is tried. */
  private static final Duration RETRY = Duration.ofSeconds(30);

  /** The longest timer: a longer retention is asked for again when it is over. */
  static final Duration LONGEST_TIMER = Duration.ofDays(1);

  /** The delay before a kept bundle is checked again; other nodes may have it by then. */
  static final Duration KEPT = Duration.ofHours(1);

  /** The human-readable reason of a removal. */
  static final String RETENTION_IS_OVER =
      "unused, and its publisher's %s time has expired".formatted(StoredCode.RETENTION.text());

  /** A step of a removal. */
  sealed interface Step {
    /** The check whether the bundle may be deleted is due. */
    record Due(Digest root) implements Step {}

    /** The bundle's retention is not over. */
    record Retained(Digest root, Duration left) implements Step {}

    /** The bundle is kept although its retention is over. */
    record Kept(Digest root, String why) implements Step {}

    /** A step failed and is tried again. */
    record Failed(Digest root, String reason) implements Step {}

    /** The files are gone. */
    record Done(Digest root, long freedBytes) implements Step {}
  }

  /** A release whose instance has ordered the removal of its bundle. */
  private record Release(ComponentId component, Version version) {}

  /** The recipients of each bundle's removal reports. */
  private final Map<Digest, Map<Release, ActorRef<AgentReport>>> orders = new HashMap<>();

  private final ActorContext<M> context;
  private final TimerScheduler<M> timers;
  private final Function<Step, M> message;
  private final Bundles bundles;
  private final KeyedSerialExecutor inTurn;
  private final SlotTable slots;

  Removals(
      ActorContext<M> context, TimerScheduler<M> timers, Function<Step, M> message, Disk disk) {
    this.context = context;
    this.timers = timers;
    this.message = message;
    this.bundles = disk.bundles();
    this.inTurn = disk.inTurn();
    this.slots = disk.slots();
  }

  /**
   * The collaborators of a removal.
   *
   * @param bundles the bundles
   * @param inTurn serializes the work on each bundle
   * @param slots the slots, which may use the bundles
   */
  record Disk(Bundles bundles, KeyedSerialExecutor inTurn, SlotTable slots) {}

  /** Cancels one release's removal; those of other releases with the same bundle remain. */
  void callOff(ComponentId component, Version version, Digest root) {
    Map<Release, ActorRef<AgentReport>> waiting = orders.getOrDefault(root, new HashMap<>());
    waiting.remove(new Release(component, version));
    if (waiting.isEmpty()) {
      orders.remove(root);
    }
  }

  void order(AgentCommand.Remove order) {
    orders
        .computeIfAbsent(order.root(), none -> new HashMap<>())
        .put(new Release(order.component(), order.version()), order.replyTo());
    on(new Step.Due(order.root()));
  }

  void on(Step step) {
    switch (step) {
      case Step.Due(var root) -> {
        if (mayGo(root)) {
          look(root);
        }
      }
      case Step.Retained(var root, var left) ->
          later(root, left.compareTo(LONGEST_TIMER) > 0 ? LONGEST_TIMER : left);
      case Step.Kept(var root, var why) -> {
        later(root, KEPT);
        if (mayGo(root)) {
          tell(
              root,
              version -> new AgentReport.Kept(version, root, RETENTION_IS_OVER + ", but " + why));
        }
      }
      case Step.Failed(var root, var reason) -> {
        context.getLog().warn("can't remove {} yet: {}", root, reason);
        later(root, RETRY);
      }
      case Step.Done(var root, long freed) -> {
        tell(root, version -> new AgentReport.Removed(version, root, freed, RETENTION_IS_OVER));
        orders.remove(root);
      }
    }
  }

  /** Whether a bundle is still to be removed. One that a slot uses is checked again later. */
  private boolean mayGo(Digest root) {
    boolean used = slots.uses(root);
    if (used) {
      later(root, KEPT);
    }
    return !used && orders.containsKey(root);
  }

  private void look(Digest root) {
    context.pipeToSelf(
        inTurn.run(root, () -> free(root)),
        (done, failure) ->
            message.apply(
                failure == null
                    ? done
                    : new Step.Failed(
                        root, FetchReports.text(KeyedSerialExecutor.cause(failure)))));
  }

  private Step free(Digest root) {
    Duration left = bundles.retention(root);
    return left.isPositive()
        ? new Step.Retained(root, left)
        : bundles
            .kept(root)
            .<Step>map(why -> new Step.Kept(root, why))
            .orElseGet(() -> new Step.Done(root, bundles.remove(root)));
  }

  private void later(Digest root, Duration wait) {
    if (orders.containsKey(root)) {
      timers.startSingleTimer(root, message.apply(new Step.Due(root)), wait);
    }
  }

  private void tell(Digest root, Function<Version, AgentReport> report) {
    orders
        .getOrDefault(root, Map.of())
        .forEach((release, replyTo) -> replyTo.tell(report.apply(release.version())));
  }
}
