package io.mycelium.testbed.audit;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import io.mycelium.testbed.Fleet;
import io.mycelium.testbed.FleetExtension;
import io.mycelium.testbed.FleetNode;
import io.mycelium.testbed.FleetPlan;
import io.mycelium.testbed.TaskOrder;
import io.mycelium.testbed.TestJson;
import io.mycelium.testbed.Waiting;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.InstantSource;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;

/** The fourth member does not read the feed, and still signs it and answers from its views. */
@Tag("healing")
final class RhizomorphAuditEndToEnd {
  private static final int TASKS = 50;
  private static final int STEPS = 5;
  private static final List<String> VIEWS = List.of("tasks.cache", "timeline.cache", "audit.cache");

  @RegisterExtension
  static final FleetExtension FLEET =
      FleetExtension.of(
          FleetPlan.aFleet()
              .withNodes(4)
              .withSetting("mycelium.audit.checkpoint-every", "1s")
              .withSetting("mycelium.views.save-every", "1s")
              .withSetting("mycelium.views.save-after-events", "100")
              .withSetting("mycelium.promotion.min-uptime", "2s")
              .publishing("network-services", "10m"));

  private final Fleet fleet = FLEET.fleet();

  @Test
  void rhizomorph_signsAndAnswersWithoutReadingTheFeed_andReadsOnceItIsPromoted() {
    FleetNode member = fleet.node("node-4");
    FleetNode sclerotium = fleet.node("node-1");
    runAndAwaitSigned(member, 1);

    List<Double> shares =
        Stream.generate(() -> shareRead(member, sclerotium)).limit(STEPS).toList();
    // The member passes over a sclerotium that answers late, so each must have the views.
    Stream.of("node-1", "node-2", "node-3")
        .map(fleet::node)
        .forEach(RhizomorphAuditEndToEnd::awaitViews);

    // The member reads the events of a step itself if the sclerotia stall meanwhile.
    assertThat(shares).anyMatch(share -> share < 0.5);
    assertThat(views(member)).noneMatch(Files::exists);
    assertThat(answers(member)).isEqualTo(answers(sclerotium));
    assertThat(views(member)).allMatch(Files::exists);
    assertThat(fleet.verbs().done("audit", "verify", "--node", member.name())).contains("intact");

    long names = namesOf(member);
    fleet.verbs().done("node", "promote", member.name(), "--replace", sclerotium.name());
    runAndAwaitSigned(sclerotium, TASKS);
    runAndAwaitSigned(member, 1);
    assertThat(namesOf(member)).isGreaterThan(names);
    assertThat(fleet.verbs().done("audit", "verify")).contains("intact").doesNotContain("alarm");
  }

  /** Runs some tasks; returns the events that the member has read, by those of the sclerotium. */
  private double shareRead(FleetNode member, FleetNode sclerotium) {
    long own = namesOf(member);
    long other = namesOf(sclerotium);
    runAndAwaitSigned(member, TASKS / STEPS);
    return (double) (namesOf(member) - own) / (namesOf(sclerotium) - other);
  }

  private void runAndAwaitSigned(FleetNode signer, int count) {
    Stream.generate(() -> fleet.tasks().submit(TaskOrder.coordination("monitor.sample")))
        .limit(count)
        .toList()
        .forEach(fleet.tasks()::awaitSuccess);
    long reached = signer.api().get("/v1/clock").body().path("index").asLong();
    assertThat(reached).isPositive();
    Waiting.awaitTrue(
        "a checkpoint of " + signer,
        Waiting.LIMIT,
        () ->
            TestJson.items(signer.api().get("/v1/audit/checkpoints").body().path("items")).stream()
                .filter(node -> node.path("name").asText().equals(signer.id()))
                .anyMatch(node -> node.at("/facts/index").asLong() >= reached));
  }

  private static void awaitViews(FleetNode node) {
    Waiting.awaitTrue(
        "the views of " + node, Waiting.LIMIT, () -> views(node).allMatch(Files::exists));
  }

  private static Stream<Path> views(FleetNode node) {
    return VIEWS.stream().map(node.directory()::resolve);
  }

  /** The bytes with which a node names the events that it has read. */
  private static long namesOf(FleetNode node) {
    return node.directory().resolve("checkpoints.events").toFile().length();
  }

  private List<List<String>> answers(FleetNode node) {
    return Stream.of(
            node.api().get("/v1/tasks").body().path("items"),
            node.api()
                .get("/v1/audit/timeline?time=" + InstantSource.system().instant())
                .body()
                .at("/tasks/items"),
            TestJson.parse(
                fleet
                    .verbs()
                    .done("audit", "at", "now", "tasks", "--node", node.name(), "-o", "json")))
        .map(RhizomorphAuditEndToEnd::tasks)
        .toList();
  }

  private static List<String> tasks(JsonNode list) {
    List<String> tasks =
        TestJson.items(list).stream()
            .map(task -> task.path("name") + " " + task.at("/facts/state"))
            .toList();
    assertThat(tasks).as("%s", list).hasSize(TASKS + 1);
    return tasks;
  }
}
