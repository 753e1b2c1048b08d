package io.mycelium.testbed.fault;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.linesOf;
import static org.awaitility.Awaitility.await;

import io.mycelium.testbed.Checker;
import io.mycelium.testbed.Fault;
import io.mycelium.testbed.FleetPlan;
import io.mycelium.testbed.HostFleet;
import io.mycelium.testbed.HostInternals;
import io.mycelium.testbed.HostNode;
import io.mycelium.testbed.NodeApi;
import io.mycelium.testbed.Observation;
import io.mycelium.testbed.TaskOrder;
import io.mycelium.testbed.TestJson;
import io.mycelium.testbed.Waiting;
import java.io.IOException;
import java.time.Duration;
import java.time.InstantSource;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.stream.Collectors;
import org.assertj.core.api.SoftAssertions;
import org.junit.jupiter.api.Test;

/**
 * Three members lose links and their database, under long programs, short tasks and a service. The
 * second member has no fault, and is asked for the problems.
 */
abstract class Troubles {
  static final FleetPlan PLAN =
      FleetPlan.aFleet()
          .withSetting(
              "mycelium.problems.ignore",
              "\"journal-unsafe:durability,backup-incomplete:state/long\"");

  private static final String JOURNAL_DOWN = "journal-down:fleet";
  private static final String INCOMPLETE = "list-incomplete:";

  final HostFleet fleet;
  private final HostNode first;
  private final HostNode observer;
  private final HostNode third;
  private final LongPrograms programs;
  private final WebService web;
  private final Map<String, String> acknowledged = new ConcurrentHashMap<>();
  private final SoftAssertions findings = new SoftAssertions();
  private Set<String> listed = Set.of();

  Troubles(HostFleet fleet) {
    this.fleet = fleet;
    this.first = fleet.nodes().get(0);
    this.observer = fleet.nodes().get(1);
    this.third = fleet.nodes().get(2);
    this.programs = new LongPrograms(fleet, "long");
    this.web = new WebService(fleet);
  }

  /** Takes the database away, and returns the step after which the fleet has one again. */
  abstract Runnable loseDatabase();

  @Test
  void faults_costNoWorkAndNoHealthyMember_andAreListed() throws IOException {
    LongPrograms.install(fleet);
    List<String> kept = new ArrayList<>();
    List<String> moving = new ArrayList<>();
    for (HostNode node : List.of(first, third)) {
      kept.add(programs.startOn(node, "1h"));
      moving.add(programs.startOn(node, "0s"));
    }
    WebService.install(fleet);
    web.awaitWhole();
    awaitProblems();
    ProcessHandle spared = HostInternals.jvm(observer);

    try (NodeClients _ = new NodeClients(fleet, this::work)) {
      badLink_whoseOneEndIsThenCutOff_restartsOnlyThatEnd();
      badLink_withALostDatabase_restartsOneEndOnce();
    }

    check(() -> assertThat(HostInternals.jvm(observer)).isEqualTo(spared));
    web.awaitWhole();
    check(() -> programs.stopAndJudge(kept, moving));
    kept.forEach(task -> acknowledged.put(task, "succeeded"));
    moving.forEach(task -> acknowledged.put(task, "succeeded"));
    List<String> wrong = Checker.awaitAll(() -> Observation.of(fleet, acknowledged), Waiting.LIMIT);
    check(() -> assertThat(wrong).isEmpty());
    awaitProblems();
    findings.assertAll();
  }

  /** A run takes minutes, so it goes on after a failed check, and fails at its end. */
  private void check(Runnable assertion) {
    try {
      assertion.run();
    } catch (AssertionError e) {
      System.out.printf("%s failed: %s%n", InstantSource.system().instant(), e.getMessage());
      findings.collectAssertionError(e);
    }
  }

  /** The first member's report about the third outlasts it, and it would win a mere bad link. */
  private void badLink_whoseOneEndIsThenCutOff_restartsOnlyThatEnd() {
    ProcessHandle healthy = HostInternals.jvm(third);
    try (Fault _ = cutLink()) {
      Waiting.awaitTrue(
          "the first member's report",
          Waiting.LIMIT,
          () ->
              count(first, "Marking node as UNREACHABLE") > 0
                  && !fleet.up(observer).contains(third.id()));
      try (Fault _ = first.host().isolate()) {
        awaitProblems(down(first));
        Waiting.awaitTrue(
            "its removal", Waiting.LIMIT, () -> fleet.up(observer).contains(third.id()));
        awaitWork();
      }
    }
    awaitProblems();
    fleet.heal();
    check(() -> assertThat(HostInternals.jvm(third)).isEqualTo(healthy));
  }

  private void badLink_withALostDatabase_restartsOneEndOnce() {
    ProcessHandle winner = HostInternals.jvm(first);
    String link = "link-down:link/%s/%s".formatted(third.name(), first.name());
    long starts = count(third, "Remoting started");
    long warnings = count(third, "this node is to give way");
    ProcessHandle waiting;
    try (Fault _ = cutLink()) {
      awaitProblems(link, down(third));
      waiting = HostInternals.jvm(third);
      awaitWork();

      Runnable regain = loseDatabase();
      awaitProblems(JOURNAL_DOWN, link, down(third));
      regain.run();
      awaitProblems(link, down(third));
      awaitWork();
      await()
          .atMost(Waiting.LIMIT)
          .until(
              () ->
                  third
                      .verbs()
                      .run("status")
                      .output()
                      .contains("has no link to " + first.host().address()));
    }
    awaitProblems();
    fleet.heal();
    // At the end of its lease, either the node halts or its warden kills it.
    check(() -> assertThat(count(third, "Remoting started")).isEqualTo(starts + 1));
    check(() -> assertThat(count(third, "this node is to give way")).isGreaterThan(warnings));
    check(() -> assertThat(HostInternals.jvm(third)).isEqualTo(waiting));
    check(() -> assertThat(HostInternals.jvm(first)).isEqualTo(winner));
  }

  private Fault cutLink() {
    return fleet.network().partition(List.of(first.host()), List.of(third.host()));
  }

  private static String down(HostNode node) {
    return "node-down:node/" + node.name();
  }

  private static long count(HostNode node, String text) {
    String log = "%s/nodes/%s/node.log".formatted(HostInternals.DATA, node.name());
    return linesOf(node.host().file(log), ISO_8859_1).stream()
        .filter(line -> line.contains(text))
        .count();
  }

  private void work(HostNode node) {
    web.request(node);
    TaskOrder task = programs.shortTask();
    if (node.isReady() && fleet.tasks().offer(node, task).isDone()) {
      acknowledged.put(task.id(), "submitted");
    }
  }

  /** The members that are left run a task, and the service answers. */
  private void awaitWork() {
    int answered = web.answered();
    String task = fleet.tasks().submit(programs.shortTask());
    fleet.tasks().awaitSuccess(task);
    acknowledged.put(task, "succeeded");
    Waiting.awaitTrue("an answer of the service", Waiting.LIMIT, () -> web.answered() > answered);
  }

  /**
   * Waits for exactly these problems. Until then the list may have only these and those of the last
   * stage, and may say that it is incomplete, as it must without a database.
   */
  private void awaitProblems(String... ids) {
    Set<String> wanted = Set.of(ids);
    Set<String> allowed = new HashSet<>(listed);
    allowed.addAll(wanted);
    await("the problems " + wanted)
        .atMost(Waiting.LIMIT)
        .pollInterval(Duration.ofSeconds(1))
        .until(
            () -> {
              NodeApi.Reply reply = observer.api().get("/v1/problems");
              Set<String> now =
                  TestJson.items(reply.body().path("items")).stream()
                      .map(item -> item.path("name").asText())
                      .collect(Collectors.toCollection(HashSet::new));
              boolean isWhole = !now.removeIf(id -> id.startsWith(INCOMPLETE));
              if (!allowed.containsAll(now)) {
                check(() -> assertThat(now).as("%s", reply).isSubsetOf(allowed));
                allowed.addAll(now);
              }
              return reply.isDone()
                  && now.equals(wanted)
                  && isWhole != wanted.contains(JOURNAL_DOWN);
            });
    listed = wanted;
    System.out.printf("%s problems: %s%n", InstantSource.system().instant(), wanted);
  }
}
