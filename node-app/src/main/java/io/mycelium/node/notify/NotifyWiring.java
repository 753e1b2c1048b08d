package io.mycelium.node.notify;

import io.mycelium.distribution.source.access.Environment;
import io.mycelium.distribution.source.access.Proxies;
import io.mycelium.distribution.source.access.ProxySettings;
import io.mycelium.fleet.api.Readiness;
import io.mycelium.node.api.http.Route;
import io.mycelium.node.outage.OutageWiring;
import io.mycelium.node.outage.WriteProbe;
import io.mycelium.node.problem.Problems;
import io.mycelium.node.secret.FleetSecrets;
import io.mycelium.node.wiring.NodeContext;
import io.mycelium.persistence.JournalReader;
import java.security.SecureRandom;
import java.time.Duration;
import java.time.InstantSource;
import java.util.List;
import java.util.function.BooleanSupplier;
import java.util.function.Function;
import java.util.function.Supplier;

/** Wires the webhooks to their stores, the list of problems, the ends of jobs and the API. */
public final class NotifyWiring {

  private static final Duration ROUND_EVERY = Duration.ofSeconds(5);
  private static final Duration ANSWER_LIMIT = Duration.ofSeconds(8);

  private final NodeContext context;
  private final Problems problems;
  private final NoticeLog log;
  private final Sender sender;
  private final Notifier.Journal state;

  /** Sends nothing yet. */
  public NotifyWiring(
      NodeContext context, FleetSecrets secrets, Problems problems, WriteProbe writes) {
    JournalReader journal = context.journal();
    this.context = context;
    this.problems = problems;
    this.state = new Notifier.Journal(writes::isConfirmed, OutageWiring.record(context));
    this.log = NoticeLog.in(journal, () -> context.store(NoticeLog.STORE, Webhooks.CORE));
    Webhooks webhooks =
        new Webhooks(
            who -> context.store(Webhooks.STORE, who),
            secrets,
            new SecureRandom(),
            new Webhooks.Fleet(journal::check, log::last, journal::lastIndex));
    this.sender =
        new Sender(
            webhooks,
            new WebhookHttp(new Proxies(ProxySettings.DEFAULT, Environment.SYSTEM), ANSWER_LIMIT),
            context.self().identity().fleet(),
            InstantSource.system());
  }

  /** The stored webhooks. */
  public Webhooks webhooks() {
    return sender.webhooks();
  }

  /**
   * Starts the rounds, which run while {@code started} is ready and the fleet is not held after a
   * restore, and returns the routes.
   */
  public List<Route> start(
      Notifier.Ends ends,
      Function<String, List<String>> schedulesOf,
      Supplier<Readiness> started,
      BooleanSupplier held) {
    problems.include("webhooks", () -> webhooks().problems(sender.clock().instant()));
    long origin = System.nanoTime();
    Notifier notifier =
        new Notifier(
            log,
            sender,
            new Notifier.Sources(
                () -> !held.getAsBoolean() && isFirstReachable(),
                () -> {
                  Problems.Listing listing = problems.current();
                  return new Notifier.Listed(listing.all(), listing.complete());
                },
                ends,
                () -> Duration.ofNanos(System.nanoTime() - origin),
                state));
    context.repeatBlocking(
        "notifying webhooks",
        ROUND_EVERY,
        () -> {
          if (started.get().ready()) {
            notifier.round();
          }
        });
    return NotifyRoutes.over(sender, schedulesOf);
  }

  private boolean isFirstReachable() {
    return context.reach().get().reachable().stream()
        .allMatch(node -> context.node().compareTo(node) <= 0);
  }
}
