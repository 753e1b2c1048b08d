package io.mycelium.actors.fleet;

import static io.mycelium.actors.fleet.RoleFleet.node;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.typesafe.config.Config;
import com.typesafe.config.ConfigFactory;
import io.mycelium.actors.node.NodeKind;
import io.mycelium.actors.witness.Endorsement;
import io.mycelium.actors.witness.WitnessSet;
import io.mycelium.api.NodeId;
import io.mycelium.distribution.release.Appointment;
import java.util.List;
import java.util.Map;
import java.util.SplittableRandom;
import java.util.function.Function;
import java.util.function.Supplier;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class RoleDecisionsTest {
  private static RoleFleet four() {
    return new RoleFleet("a1", "a2", "a3", "a4").run(60);
  }

  private static String refusal(RoleFleet fleet, Function<RoleRequests, RoleRequests.Verdict> ask) {
    FleetState before = fleet.state;
    RoleReply reply = fleet.ask(ask);
    assertThat(fleet.state).isEqualTo(before);
    return ((RoleReply.Refused) reply).reason();
  }

  @Test
  void loss_isMadeGoodAfterItsGrace_andTheDedicatedNodeTakesTheRoleBack() {
    RoleFleet fleet = four();
    fleet.lose(1, false);
    assertThat(fleet.run(5).sclerotia()).containsExactly(1, 2, 3);
    assertThat(fleet.run(1).sclerotia()).containsExactly(2, 3, 4);
    assertThat(fleet.kind(4)).isEqualTo(NodeKind.DYNAMIC_SCLEROTIUM);

    fleet.run(60).start(1, "a1");
    assertThat(fleet.run(19).sclerotia()).containsExactly(2, 3, 4);
    assertThat(fleet.run(1).sclerotia()).containsExactly(1, 2, 3);
    assertThat(fleet.kind(1)).isEqualTo(NodeKind.DEDICATED_SCLEROTIUM);
  }

  @Test
  void rollingRestart_promotesNobody_butAStopForGoodDoes() {
    RoleFleet fleet = four();
    for (int node = 1; node <= 4; node++) {
      fleet.lose(node, true);
      fleet.run(25).start(node, "a" + node);
    }
    assertThat(fleet.run(600).events(FleetEvent.PromotionStarted.class)).isEmpty();

    fleet.lose(2, true);
    assertThat(fleet.run(30).sclerotia()).containsExactly(1, 3, 4);
  }

  @Test
  void replacement_prefersANewZoneThenANewMachine() {
    RoleFleet zones = new RoleFleet("a1", "b1", "c1", "c1", "a2", "b2").run(60);
    zones.lose(3, false);
    assertThat(zones.run(6).sclerotia()).containsExactly(1, 2, 4);

    RoleFleet machines = new RoleFleet("a1", "a2", "a3", "a4", "a1").run(60);
    machines.lose(3, false);
    assertThat(machines.run(6).sclerotia()).containsExactly(1, 2, 4);
  }

  @Test
  void sclerotia_inOneZone_areSpreadAndThenStay() {
    RoleFleet fleet = new RoleFleet("a1", "a1", "a1", "b1", "c1").run(3_600);

    assertThat(fleet.sclerotia()).hasSize(3).contains(4, 5);
    assertThat(fleet.events(FleetEvent.PromotionStarted.class)).hasSize(2);
  }

  @Test
  void pressure_movesTheRoleOnlyIfItLasts_andTheNodeThenRests() {
    RoleFleet fleet = four();
    fleet.lack(1, "no memory");
    fleet.run(59).lack(1, "");
    fleet.run(1).lack(1, "no memory");
    assertThat(fleet.run(59).sclerotia()).containsExactly(1, 2, 3);
    assertThat(fleet.run(1).sclerotia()).containsExactly(2, 3, 4);

    fleet.lack(1, "");
    assertThat(fleet.run(299).sclerotia()).containsExactly(2, 3, 4);
    assertThat(fleet.run(1).sclerotia()).containsExactly(1, 2, 3);
  }

  @Test
  void busyProcessors_moveTheRoleOnlyToAnotherMachine() {
    RoleFleet fleet = new RoleFleet("a1", "a2", "a3", "a1");
    fleet.lack(1, RoleFleet.BUSY);
    assertThat(fleet.run(600).sclerotia()).containsExactly(1, 2, 3);

    fleet.start(5, "a5");
    assertThat(fleet.run(20).sclerotia()).containsExactly(2, 3, 5);
  }

  @Test
  void number_thatIsConfigured_isReachedFromBothSides() {
    RoleFleet fleet = new RoleFleet("a1", "a2", "a3", "a4", "a5", "a6");
    fleet.ask(requests -> requests.configure(5));
    assertThat(fleet.run(60).sclerotia()).hasSize(5);
    fleet.ask(requests -> requests.configure(3));
    assertThat(fleet.run(60).sclerotia()).containsExactly(1, 2, 3);
    assertThat(refusal(fleet, requests -> requests.configure(4))).contains("not 4");
  }

  @Test
  void promotion_thatTakesTooLong_isRevertedAndAnotherNodeIsTried() {
    RoleFleet fleet = new RoleFleet("a1", "a2", "a3", "a4", "a5").run(60);
    fleet.lose(1, false);
    fleet.skip(6);
    fleet.store(fleet.decisions().next());
    fleet.skip(61);
    fleet.store(fleet.decisions().next());

    assertThat(fleet.sclerotia()).containsExactly(1, 2, 3);
    assertThat(fleet.state.roles().of(node(5)).failure()).contains("preload-limit");
    assertThat(fleet.run(1).sclerotia()).containsExactly(2, 3, 4);
  }

  @ParameterizedTest
  @ValueSource(ints = {1, 4})
  void promotion_whenTheLostNodeOrTheCandidateStartsAgain_isReverted(int restarted) {
    RoleFleet fleet = four();
    fleet.lose(1, false);
    fleet.skip(6);
    fleet.store(fleet.decisions().next());
    fleet.start(restarted, "a" + restarted);

    assertThat(fleet.decisions().next())
        .singleElement()
        .isInstanceOf(FleetEvent.PromotionReverted.class);
  }

  @Test
  void promote_ofANodeThatIsNotReady_isRefusedWithTheReason() {
    RoleFleet fleet = new RoleFleet("a1", "a2", "a3", "a4").run(3);
    Function<RoleRequests, RoleRequests.Verdict> promote = is -> is.promote(node(4), null, false);
    assertThat(refusal(fleet, promote)).contains("has run for 3 s", "min-uptime is 10 s");
    fleet.run(7).lack(4, "no disk");
    assertThat(refusal(fleet, promote)).contains("no disk");
    fleet.lose(4, false);
    assertThat(refusal(fleet, promote)).contains("it is lost");
  }

  @Test
  void promote_onRequest_replacesTheNamedSclerotiumForGood() {
    RoleFleet fleet = four();
    fleet.ask(requests -> requests.promote(node(4), node(2), false));
    fleet.ask(requests -> requests.promote(node(4), node(2), false));
    assertThat(refusal(fleet, requests -> requests.demote(node(1)))).contains("one at a time");

    assertThat(fleet.run(3_600).sclerotia()).containsExactly(1, 3, 4);
    fleet.lose(1, false);
    assertThat(fleet.run(6).sclerotia()).as("the last resort").containsExactly(2, 3, 4);
  }

  @Test
  void demote_ofTheLastSclerotiumOfAMajority_isRefused() {
    RoleFleet fleet = four();
    fleet.ask(requests -> requests.demote(node(1)));
    assertThat(fleet.run(1).sclerotia()).containsExactly(2, 3, 4);
    fleet.ask(requests -> requests.demote(node(2)));
    assertThat(fleet.run(600).sclerotia()).containsExactly(3, 4);

    assertThat(refusal(fleet, requests -> requests.demote(node(3))))
        .contains("1 of 3 sclerotia would be running, and a majority is 2");
  }

  @Test
  void witnesses_areProposedOnlyWhileBothSetsCanSign() {
    RoleFleet fleet = new RoleFleet("a1", "a2", "a3", "a4", "a5").run(60);
    Supplier<List<FleetEvent>> step =
        () ->
            WitnessDecisions.next(
                fleet.state, fleet.seen(), RoleFleet.SETTINGS, Appointment.NONE, Map.of());
    fleet.store(step.get());
    fleet.lose(1, false);
    fleet.lose(2, false);
    assertThat(fleet.run(10).sclerotia()).containsExactly(3, 4, 5);
    assertThat(step.get()).isEmpty();

    fleet.start(2, "a2");
    assertThat(step.get())
        .containsExactly(new FleetEvent.WitnessesProposed(List.of(node(3), node(4), node(5))));
  }

  @Test
  void removedSclerotium_leavesAVacancy_andNeedNotSignItsHandover() {
    RoleFleet fleet = new RoleFleet("a1", "a2");
    Function<Map<NodeId, Endorsement>, List<FleetEvent>> step =
        signed ->
            WitnessDecisions.next(
                fleet.state, fleet.seen(), RoleFleet.SETTINGS, Appointment.NONE, signed);
    fleet.store(step.apply(Map.of()));
    fleet.lose(2, false);
    assertThat(fleet.run(60).sclerotia()).containsExactly(1, 2);

    fleet.revoked.add(node(2));
    fleet.run(1).store(step.apply(Map.of()));
    fleet.store(step.apply(Map.of(node(1), RoleFleet.GRANT.endorsements().getFirst())));
    assertThat(fleet.state.roles().witnesses().current().nodes()).containsExactly(node(1));
    fleet.start(3, "a3");
    assertThat(fleet.sclerotia()).containsExactly(1, 3);
  }

  @Test
  void firstWitnesses_ofAFleetThatLostMostSclerotiaLongAgo_areThoseThatRun() {
    RoleFleet fleet = new RoleFleet("a1", "a2", "a3");
    fleet.lose(1, false);
    fleet.lose(2, false);
    Supplier<List<FleetEvent>> step =
        () ->
            WitnessDecisions.next(
                fleet.state, fleet.seen(), RoleFleet.SETTINGS, Appointment.NONE, Map.of());

    assertThat(step.get()).isEmpty();
    fleet.run(30);
    assertThat(step.get())
        .containsExactly(new FleetEvent.WitnessesAdopted(new WitnessSet(0, 1, List.of(node(3)))));
  }

  @ParameterizedTest(name = "seed {0}")
  @ValueSource(longs = {1, 20_261_226})
  void history_whateverHappens_neverHasTooManySclerotiaAndComesToRest(long seed) {
    SplittableRandom random = new SplittableRandom(seed);
    String[] places = {"a1", "a1", "a2", "b1", "b2", "c1"};
    RoleFleet fleet = new RoleFleet(places);
    for (int step = 0; step < 400; step++) {
      int number = 1 + random.nextInt(places.length);
      switch (random.nextInt(6)) {
        case 0 -> fleet.lose(number, random.nextBoolean());
        case 1, 2 -> fleet.start(number, places[number - 1]);
        case 3 -> fleet.lack(number, random.nextBoolean() ? "" : "no memory");
        case 4 -> fleet.ask(requests -> requests.promote(node(number), null, random.nextBoolean()));
        default -> fleet.ask(requests -> requests.demote(node(number)));
      }
      fleet.run(random.nextInt(15));
    }
    for (int number = 1; number <= places.length; number++) {
      fleet.start(number, places[number - 1]);
    }
    int events = fleet.run(600).log.size();
    assertThat(fleet.run(600).log).hasSize(events);

    FleetState replayed = FleetState.EMPTY;
    for (FleetEvent event : fleet.log) {
      replayed = replayed.after(event);
      assertThat(replayed.sclerotia()).hasSizeLessThanOrEqualTo(3);
    }
    assertThat(fleet.events(FleetEvent.SclerotiumPromoted.class)).hasSizeGreaterThan(20);
  }

  @Test
  void settings_outOfRange_areRefusedByName() {
    for (String bad : List.of("sclerotia = 4", "sclerotia = 9", "sclerotia = -1", "settle = 0s")) {
      Config config =
          ConfigFactory.parseString("mycelium.promotion." + bad)
              .withFallback(ConfigFactory.defaultReference());
      assertThatThrownBy(() -> PromotionSettings.from(config))
          .hasMessageStartingWith("mycelium.promotion." + bad.substring(0, bad.indexOf(' ')));
    }
  }
}
