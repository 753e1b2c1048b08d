package io.mycelium.benchmarks.scale;

import io.mycelium.benchmarks.fixture.HttpLoad;
import io.mycelium.benchmarks.throughput.FleetThroughput;
import java.io.IOException;
import java.net.URI;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Consumer;

/** Counts what tasks cost a growing fleet on one store. */
final class ScaleRun {
  private static final int WARM_UP_TASKS = 48;

  private final HostedMembers members;
  private final CountedStore store;
  private final String login;
  private final Consumer<String> progress;
  private final AtomicInteger submitted = new AtomicInteger();

  /**
   * The counts at one size of the fleet.
   *
   * @param ofTasks beyond those of the idle fleet
   * @param rate tasks a second
   */
  record Costs(Tally ofTasks, Tally idle, double rate) {}

  ScaleRun(HostedMembers members, CountedStore store, String token, Consumer<String> progress) {
    this.members = members;
    this.store = store;
    this.login = "Authorization: Bearer " + token;
    this.progress = progress;
  }

  /** Runs tasks on all members; the readers of the feed then get {@code settle} to catch up. */
  Costs measure(int tasks, Duration settle, Duration idle) throws IOException {
    List<URI> apis = members.apis();
    HttpLoad load = new HttpLoad(apis, progress);
    HttpLoad.Call task =
        (connection, _, _) -> {
          int number = submitted.getAndIncrement();
          Map<String, String> on = Map.of("node", HostedMembers.name(number % apis.size()));
          FleetThroughput.task(connection, login, "task-" + number, on);
        };
    var _ = load.count("warm-up", task, WARM_UP_TASKS);
    HttpLoad.pause(settle);
    Tally before = tally();
    double rate = load.count("tasks", task, tasks).rate();
    HttpLoad.pause(settle);
    Tally after = tally();
    HttpLoad.pause(idle);
    Tally rest = tally().since(after);
    return new Costs(after.since(before).beyond(rest), rest, rate);
  }

  private Tally tally() throws IOException {
    BenchMembersCommand.Sent sent = members.sent();
    double seconds = System.nanoTime() / 1e9;
    return Tally.of(sent.messages(), store.work(sent), seconds);
  }
}
