package io.mycelium.node.notify;

import io.mycelium.fleet.api.Problem;
import io.mycelium.node.outage.OutageRecord;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import java.util.function.Supplier;
import java.util.stream.Stream;

/** Runs the rounds in which one member collects notices and delivers them. One round at a time. */
public final class Notifier {
  /** A member that takes over reads at most about so many events of the feed again. */
  private static final long MAX_UNRECORDED_FEED = 50_000;

  private final NoticeLog log;
  private final Sender sender;
  private final Webhooks webhooks;
  private final Sources sources;
  private final Told told = new Told();
  private final Map<String, Delivery> deliveries = new ConcurrentHashMap<>();
  private final Map<String, Heartbeat> heartbeats = new ConcurrentHashMap<>();
  private Sightings sightings = Sightings.NONE;
  private long feed;

  /** The present problems; unless they are complete, an absent one may not have ended. */
  public record Listed(List<Problem> problems, boolean complete) {}

  /** The ends of jobs and runs up to an index of the journal's feed. */
  public record Ended(List<Notice> notices, long through) {}

  /** Finds the ends of the jobs and runs that name a webhook. */
  @FunctionalInterface
  public interface Ends {
    /** The next ones after an index of the journal's feed. Blocks. */
    Ended after(long index);
  }

  /**
   * The inputs of a round.
   *
   * @param responsible whether this member is the one that notifies
   * @param uptime a monotonic time that is not negative
   */
  public record Sources(
      BooleanSupplier responsible,
      Supplier<Listed> problems,
      Ends ends,
      Supplier<Duration> uptime,
      Journal journal) {}

  /**
   * The state of the journal.
   *
   * @param writable whether it is known to take writes now
   */
  public record Journal(BooleanSupplier writable, OutageRecord outages) {}

  /** A notifier that has read nothing yet. */
  public Notifier(NoticeLog log, Sender sender, Sources sources) {
    this.log = log;
    this.sender = sender;
    this.webhooks = sender.webhooks();
    this.sources = sources;
  }

  /** One round. Blocks; after an exception, the next round does the rest. */
  public void round() {
    List<Webhook> hooks = webhooks.all();
    // Every member fetches the fleet's key now, while a member that has it is alive.
    hooks.forEach(webhooks::key);
    if (!sources.responsible().getAsBoolean()) {
      sightings = Sightings.NONE;
      deliveries.clear();
      heartbeats.clear();
      return;
    }
    // A monitor may take any message for a heartbeat, and no delivery could be recorded.
    if (!sources.journal().writable().getAsBoolean()) {
      // Time without a list must not count as time without a problem.
      sightings = sightings.after(List.of(), false, told.open(), sources.uptime().get());
      return;
    }
    if (log.last() > told.through()) {
      catchUp();
    }
    try {
      hooks.stream()
          .filter(hook -> hook.problems() && !hook.progress().introduced())
          .forEach(this::introduce);
      collectProblems(hooks);
      collectEnds(hooks);
      sources.journal().outages().drain(outages -> collectOutages(outages, hooks));
    } finally {
      deliver(hooks);
    }
    sendHeartbeats(hooks);
  }

  private boolean collectOutages(List<OutageRecord.Outage> outages, List<Webhook> hooks) {
    List<Notice> due =
        outages.stream()
            .map(Notice::ofOutage)
            .filter(notice -> !told.hasOutage(notice) && hooks.stream().anyMatch(notice::isFor))
            .toList();
    return due.isEmpty() || append(due, told.feed());
  }

  /** Repeats the problems that were told before a webhook was added. */
  private void introduce(Webhook hook) {
    List<Notice> earlier =
        told.open().values().stream()
            .filter(open -> open.batch() <= hook.progress().through())
            .map(open -> open.notice().to(hook.name()))
            .toList();
    if (earlier.isEmpty() || append(earlier, told.feed())) {
      webhooks.advance(hook, progress -> progress.introduced(true));
    }
  }

  private void collectProblems(List<Webhook> hooks) {
    // Without a recipient the open problems end, so that a later webhook gets no outdated one.
    Listed listed =
        hooks.stream().anyMatch(Webhook::problems)
            ? sources.problems().get()
            : new Listed(List.of(), true);
    Duration now = sources.uptime().get();
    sightings = sightings.after(listed.problems(), listed.complete(), told.open(), now);
    List<Notice> due = sightings.due(listed.problems(), told.open(), now, sender.clock().instant());
    if (!due.isEmpty()) {
      var _ = append(due, told.feed());
    }
  }

  private void collectEnds(List<Webhook> hooks) {
    if (hooks.isEmpty()) {
      return;
    }
    long first = hooks.stream().mapToLong(Webhook::feed).min().orElseThrow();
    Ended ended = sources.ends().after(Math.max(first, Math.max(feed, told.feed())));
    boolean worthAWrite =
        !ended.notices().isEmpty()
            || ended.through() - Math.max(first, told.feed()) > MAX_UNRECORDED_FEED;
    if (!worthAWrite || append(ended.notices(), ended.through())) {
      feed = ended.through();
    }
  }

  private boolean append(List<Notice> notices, long feedIndex) {
    boolean written = log.append(told, notices, feedIndex);
    catchUp();
    return written;
  }

  private void catchUp() {
    log.after(told.through()).forEach(told::add);
  }

  private void deliver(List<Webhook> hooks) {
    deliveries.keySet().retainAll(hooks.stream().map(Webhook::name).toList());
    Duration now = sources.uptime().get();
    sideBySide(
        hooks.stream().filter(this::isBehind),
        hook ->
            deliveries
                .computeIfAbsent(hook.name(), _ -> new Delivery(log, sender))
                .step(hook, now));
  }

  private void sendHeartbeats(List<Webhook> hooks) {
    heartbeats.keySet().retainAll(hooks.stream().map(Webhook::name).toList());
    Duration now = sources.uptime().get();
    sideBySide(
        hooks.stream().filter(hook -> !hook.heartbeat().isEmpty()),
        hook -> {
          Heartbeat heartbeat = heartbeats.computeIfAbsent(hook.name(), _ -> new Heartbeat(sender));
          heartbeat.step(hook, now);
          // A receiver that takes heartbeats may still refuse the notices that wait.
          if (hook.progress().failures() > 0 && heartbeat.isTaken() && !isBehind(hook)) {
            webhooks.advance(hook, progress -> progress.at(progress.through()));
          }
        });
  }

  private boolean isBehind(Webhook hook) {
    return hook.progress().through() < told.through();
  }

  /** A silent webhook must not delay the message of another. */
  private static void sideBySide(Stream<Webhook> hooks, Consumer<Webhook> step) {
    CompletableFuture.allOf(
            hooks
                .map(
                    hook ->
                        CompletableFuture.runAsync(
                            () -> step.accept(hook), Thread::startVirtualThread))
                .toArray(CompletableFuture<?>[]::new))
        .join();
  }
}
