package io.mycelium.testbed.cluster;

import static org.assertj.core.api.Assertions.assertThat;

import io.mycelium.testbed.EventLog;
import io.mycelium.testbed.Fleet;
import io.mycelium.testbed.FleetExtension;
import io.mycelium.testbed.FleetNode;
import io.mycelium.testbed.FleetPlan;
import io.mycelium.testbed.Roles;
import io.mycelium.testbed.TaskOrder;
import io.mycelium.testbed.support.Guide;
import io.mycelium.testbed.support.Shell;
import io.mycelium.testbed.support.Tutorial;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.MethodOrderer;
import org.junit.jupiter.api.Order;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestMethodOrder;
import org.junit.jupiter.api.extension.RegisterExtension;

/** The README's examples under "How it works", and the testbed's calls that the example lacks. */
@Tag("healing")
@TestMethodOrder(MethodOrderer.OrderAnnotation.class)
final class ReadmeEndToEnd {
  @RegisterExtension
  static final FleetExtension FLEET =
      FleetExtension.of(
          FleetPlan.aFleet()
              .withNodes(4)
              .withSetting("mycelium.promotion.settle", "2s")
              .withSetting("mycelium.promotion.min-uptime", "2s"));

  private final Fleet fleet = FLEET.fleet();
  private final Roles<FleetNode> roles = fleet.roles();

  @Test
  @Order(1)
  void sclerotium_thatDies_isReplaced_andAReplayShowsTheTimeBefore() throws Exception {
    Shell shell = new Guide(fleet).shell();
    FleetNode victim = roles.sclerotia().getLast();
    FleetNode spare = roles.rhizomorphs().getFirst();
    String before = "before=" + run(shell, "date +%FT%T.%3N");
    List<String> promotion = example("node-process kill");
    List<String> replay = example("audit diff");

    run(shell, String.join("\n", promotion.subList(0, 2)).replace("SCLEROTIUM", victim.name()));
    assertThat(roles.awaitSuccessor(victim)).isEqualTo(spare);

    assertThat(run(shell, promotion.getLast().replace("SUCCESSOR", spare.name())))
        .contains(spare.name() + " became a dynamic sclerotium");
    assertThat(run(shell, before + replay.getFirst()))
        .containsPattern(victim.name() + " .* dedicated-sclerotium +up ")
        .containsPattern(spare.name() + " .* rhizomorph +up ");
    assertThat(run(shell, before + replay.getLast()))
        .containsPattern(victim.name() + " .* up -> lost")
        .containsPattern(spare.name() + " .* rhizomorph -> dynamic-sclerotium");

    victim.release();
    assertThat(roles.awaitSuccessor(spare)).isEqualTo(victim);
  }

  /** The suite {@code java-project} runs that test. */
  @Test
  void javaExample_isPartOfTheExampleProjectsTest() throws IOException {
    String test = "examples/java-project/fleet-tests/src/test/java/example/fleet/PromotionIT.java";
    assertThat(Files.readString(fleet.projectHome().resolve(test)))
        .containsSubsequence(example("awaitSuccessor"));
  }

  @Test
  void roles_movedByTheTest_follow() {
    FleetNode holder = roles.sclerotia().getLast();
    FleetNode spare = roles.rhizomorphs().getFirst();

    roles.promote(spare, holder);
    assertThat(roles.rhizomorphs()).containsExactly(holder);

    roles.demote(spare);
    assertThat(roles.rhizomorphs()).contains(spare);
  }

  @Test
  void log_ofATaskOrInstance_hasNoEventsOfALongerName() {
    FleetNode node = fleet.nodes().getFirst();
    Path prepared = fleet.publisher().prepared("network-services");
    assertThat(fleet.publisher().publish(prepared)).isEqualTo("network-services");

    fleet.tasks().run(TaskOrder.coordination("monitor.sample").withId("task-10").on(node));

    try (EventLog log = fleet.openLog()) {
      assertThat(log.ofTask("task-10")).isNotEmpty();
      assertThat(log.ofTask("task-1")).isEmpty();
      assertThat(log.ofInstance(node, "network-services")).isNotEmpty();
      assertThat(log.ofInstance(node, "network")).isEmpty();
    }
  }

  private List<String> example(String words) throws IOException {
    return Tutorial.read(fleet.projectHome().resolve("README.md")).blocks().stream()
        .map(Tutorial.Block::text)
        .filter(text -> text.contains(words))
        .findFirst()
        .orElseThrow()
        .lines()
        .toList();
  }

  private static String run(Shell shell, String commands) throws Exception {
    Shell.Ended ended = shell.run(commands.replace("./mycelium", "mycelium"));
    assertThat(ended.code()).as(ended.output()).isZero();
    return ended.output();
  }
}
