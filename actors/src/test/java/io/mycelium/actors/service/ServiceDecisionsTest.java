package io.mycelium.actors.service;

import static io.mycelium.actors.resident.Residents.ONE;
import static io.mycelium.actors.resident.Residents.TWO;
import static io.mycelium.actors.resident.Residents.node;
import static org.assertj.core.api.Assertions.assertThat;

import io.mycelium.actors.service.Replica.Stage;
import io.mycelium.actors.service.ServiceReply.Status;
import io.mycelium.actors.task.TaskReply.Phase;
import java.util.List;
import java.util.SplittableRandom;
import java.util.random.RandomGenerator;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

final class ServiceDecisionsTest {
  private final ServiceModel web = new ServiceModel("north", "north", "south");

  @Test
  void replicas_spreadOverZones_thenNodes_andReturnToANode() {
    assertThat(web.set("serve", "2").pass(10).endpoints())
        .extracting(Replica::zone)
        .containsExactlyInAnyOrder("north", "south");

    assertThat(web.set("serve", "4").mark(3, "unreachable").pass(30).endpoints())
        .extracting(Replica::node)
        .containsExactlyInAnyOrder(node(1), node(1), node(2), node(2));

    assertThat(web.mark(3, "up").pass(30).endpoints())
        .extracting(Replica::node)
        .containsExactlyInAnyOrder(node(1), node(2), node(3), node(3));
  }

  @Test
  void pausedReplica_isReplacedAtOnce_ifAnotherNodeHasRoom() {
    Replica first = web.set("serve", "1").pass(10).endpoints().getFirst();
    web.paused.add(first.task());
    web.nodes.remove(first.node());

    assertThat(web.pass(2).endpoints())
        .singleElement()
        .extracting(Replica::node)
        .isNotEqualTo(first.node());
    assertThat(web.pass(2).state.replicas()).hasSize(1);
  }

  @Test
  void pausedReplica_thatNoneReplaces_isNoEndpointUntilItsAdoption() {
    ServiceModel alone = new ServiceModel("north");
    Replica first = alone.set("serve", "1").pass(10).endpoints().getFirst();
    alone.paused.add(first.task());
    assertThat(alone.mark(1, "unreachable").pass(300).endpoints()).isEmpty();

    alone.mark(1, "up").pass(3).paused.clear();

    assertThat(alone.pass(1).endpoints()).extracting(Replica::task).containsExactly(first.task());
    assertThat(alone.state.counters().started()).isEqualTo(1);
  }

  @Test
  void update_keepsTheOldReplica_untilTheNewIsSteadyAndConnectionsHadTheirTime() {
    web.inUse = List.of(web.set("serve", "1").pass(10).endpoints().getFirst().task());
    web.newest = TWO;
    web.starts = _ -> Phase.PREPARING;
    assertThat(stages(100)).containsExactly(Stage.HEALTHY, Stage.STARTING);
    assertThat(web.described().status()).isEqualTo(Status.UPDATING);

    web.starts = _ -> Phase.RUNNING;
    assertThat(stages(5)).containsExactly(Stage.HEALTHY, Stage.HEALTHY);
    assertThat(stages(30)).containsExactly(Stage.DRAINING, Stage.HEALTHY);
    assertThat(stages(3)).containsExactly(Stage.HEALTHY);
  }

  @Test
  void version_thatNeverGetsHealthy_isRolledBack_untilTheRuleIsSetAgain() {
    List<Replica> before = web.set("serve", "2").pass(10).endpoints();
    web.newest = TWO;
    web.starts = each -> each.revision().version().equals(TWO) ? Phase.FAILED : Phase.RUNNING;
    assertThat(web.pass(10).described().status()).isEqualTo(Status.ROLLED_BACK);
    assertThat(web.state.replicas()).isEqualTo(before);

    web.answer(before.getFirst(), Phase.FAILED);
    web.recover();
    assertThat(web.pass(10).endpoints())
        .extracting(each -> each.revision().version())
        .containsExactly(ONE, ONE);

    web.starts = _ -> Phase.RUNNING;
    assertThat(web.set("serve", "2").pass(20).endpoints())
        .extracting(each -> each.revision().version())
        .containsExactly(TWO, TWO);
  }

  @Test
  void rule_thatIsRolledBack_staysAsGiven_andItsUndoRestartsNothing() {
    List<Replica> before = web.set("serve", "1").pass(10).endpoints();
    web.starts = _ -> Phase.FAILED;
    assertThat(web.set("typo", "1").pass(10).described().status()).isEqualTo(Status.ROLLED_BACK);
    assertThat(web.state.rule()).isEqualTo(ServiceModel.rule("typo", "1"));

    assertThat(web.set("serve", "1").pass(10).described().status()).isEqualTo(Status.RUNNING);
    assertThat(web.state.replicas()).isEqualTo(before);
  }

  @Test
  void firstVersion_thatFails_backsOff_butDoesNotDelayItsSuccessor() {
    web.starts = _ -> Phase.FAILED;
    assertThat(web.set("serve", "1").pass(100).described().reason()).contains("boom; failure 7");

    web.newest = TWO;
    web.starts = _ -> Phase.RUNNING;
    assertThat(web.pass(2).endpoints()).hasSize(1);
  }

  @Test
  void node_withoutRoom_isAvoided_andTriedAgainLater() {
    web.starts = each -> each.node().equals(node(3)) ? Phase.SUBMITTED : Phase.RUNNING;
    assertThat(web.set("serve", "2").pass(60).endpoints())
        .extracting(Replica::zone)
        .containsExactly("north", "north");

    web.starts = _ -> Phase.RUNNING;
    assertThat(web.pass(600).endpoints())
        .extracting(Replica::zone)
        .containsExactly("north", "south");
  }

  @Test
  void update_onFullNodes_triesEachOnce_andIsNotRolledBack() {
    web.set("serve", "1").pass(10).newest = TWO;
    web.starts = _ -> Phase.SUBMITTED;
    assertThat(web.pass(300).state.counters().started()).isEqualTo(4);

    web.starts = _ -> Phase.RUNNING;
    assertThat(web.pass(10).endpoints())
        .extracting(each -> each.revision().version())
        .containsExactly(TWO);
  }

  @Test
  void version_thatEndsItsNodes_isRolledBack_alsoAfterItsYank() {
    web.set("serve", "1").pass(10).newest = TWO;
    web.starts = each -> each.revision().version().equals(TWO) ? Phase.PREPARING : Phase.RUNNING;
    for (int crash = 0; crash < 2; crash++) {
      int number = Integer.parseInt(web.pass(5).state.in(Stage.STARTING).getFirst().node().value());
      web.mark(number, "unreachable").pass(1).mark(number, "up");
    }
    web.pass(10).isYanked = true;
    web.answer(web.endpoints().getFirst(), Phase.FAILED);

    assertThat(web.pass(10).described().status()).isEqualTo(Status.ROLLED_BACK);
    assertThat(web.endpoints()).extracting(each -> each.revision().version()).containsExactly(ONE);
  }

  @Test
  void drain_ofAllNodes_keepsTheReplica_andSaysWhy() {
    web.set("serve", "1").pass(10).mark(1, "drained").mark(2, "drained").mark(3, "drained");

    assertThat(stages(60)).containsExactly(Stage.HEALTHY);
    assertThat(web.described().reason()).endsWith("no node can start a replica: drained");
  }

  @Test
  void range_growsAtOnce_andShrinksAfterTheIdleTime() {
    assertThat(web.set("serve", "0..3").pass(5).described().status()).isEqualTo(Status.IDLE);
    web.connections = 1;
    assertThat(stages(1)).containsExactly(Stage.STARTING);
    web.connections = 500;
    assertThat(stages(2)).hasSize(3);
    web.connections = 11;
    assertThat(stages(59)).hasSize(3);
    assertThat(stages(5)).hasSize(2);
    web.connections = 0;
    web.pass(50).recover();
    assertThat(stages(59)).hasSize(2);
    assertThat(stages(5)).isEmpty();
  }

  @Test
  void range_shrinks_whileAReplicaWaitsForRoom() {
    ServiceModel full = new ServiceModel("north");
    full.connections = 11;
    full.set("serve", "1..3").pass(10).starts =
        each -> each.wasHealthy() ? Phase.RUNNING : Phase.SUBMITTED;
    full.connections = 500;
    assertThat(full.pass(10).state.in(Stage.STARTING)).hasSize(1);

    full.connections = 0;

    assertThat(full.pass(70).state.replicas())
        .extracting(Replica::stage)
        .containsExactly(Stage.HEALTHY);
  }

  @Test
  void anyHistory_endsEvenlySpreadAndQuiet_andCanBeRemoved() {
    for (int seed = 0; seed < 40; seed++) {
      ServiceModel model = new ServiceModel("a", "a", "a", "b", "b", "c").set("serve", "3");
      RandomGenerator random = new SplittableRandom(seed);
      for (int step = 0; step < 30; step++) {
        disturb(model.pass(random.nextInt(8)), random);
      }
      IntStream.rangeClosed(1, 6).forEach(number -> model.mark(number, "up"));
      model.starts = _ -> Phase.RUNNING;
      int events =
          model
              .set("serve", "6")
              .request(RequestDecisions::update)
              .request(rules -> rules.restart(""))
              .pass(90)
              .events
              .size();

      assertThat(model.pass(20).events).as("seed %d", seed).hasSize(events);
      assertThat(model.described().status()).as("seed %d", seed).isEqualTo(Status.RUNNING);
      assertThat(model.endpoints())
          .as("seed %d", seed)
          .extracting(Replica::zone)
          .containsExactlyInAnyOrder("a", "a", "b", "b", "c", "c");
      model.apply(new ServiceEvent.RemovalRequested());
      assertThat(model.pass(3).state.rule()).as("seed %d", seed).isNull();
    }
  }

  private static void disturb(ServiceModel model, RandomGenerator random) {
    switch (random.nextInt(9)) {
      case 0 ->
          model.mark(
              random.nextInt(1, 7), List.of("up", "drained", "unreachable").get(random.nextInt(3)));
      case 1 ->
          model.set(
              random.nextBoolean() ? "serve" : "other", Integer.toString(random.nextInt(1, 9)));
      case 2 -> model.newest = random.nextBoolean() ? ONE : TWO;
      case 3 -> model.starts = _ -> random.nextInt(3) == 0 ? Phase.FAILED : Phase.RUNNING;
      case 4 ->
          model.endpoints().stream().limit(1).forEach(each -> model.answer(each, Phase.FAILED));
      case 5 -> model.requests().restart("").events().forEach(model::apply);
      case 6 -> model.requests().update().events().forEach(model::apply);
      case 7 -> {
        if (model.requests().earlier(null) instanceof ServiceReply.Earlier) {
          model.rollBack(null);
        }
      }
      default -> model.recover();
    }
  }

  private List<Stage> stages(int seconds) {
    return web.pass(seconds).state.replicas().stream().map(Replica::stage).toList();
  }
}
