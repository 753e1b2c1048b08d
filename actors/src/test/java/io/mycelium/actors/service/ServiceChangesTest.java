package io.mycelium.actors.service;

import static io.mycelium.actors.resident.Residents.ONE;
import static io.mycelium.actors.resident.Residents.TWO;
import static io.mycelium.actors.resident.Residents.node;
import static org.assertj.core.api.Assertions.assertThat;

import io.mycelium.actors.resident.ResidentRule;
import io.mycelium.actors.service.Replica.Stage;
import io.mycelium.actors.task.TaskReply.Phase;
import io.mycelium.api.ComponentId;
import io.mycelium.api.Version;
import io.mycelium.api.VersionRange;
import java.util.List;
import org.junit.jupiter.api.Test;

/** The limits that hold while a service is started, updated, restarted or removed. */
final class ServiceChangesTest {
  private final ServiceModel web = new ServiceModel("north", "south");

  private <T extends ServiceEvent> List<T> stored(Class<T> type) {
    return web.events.stream().filter(type::isInstance).map(type::cast).toList();
  }

  @Test
  void replicas_thatAreMissing_startInOneRound() {
    assertThat(web.set("serve", "4").pass(1).state.in(Stage.STARTING)).hasSize(4);
  }

  @Test
  void update_ofEightReplicas_addsTwoAtATime_andSaysWhy() {
    web.set("serve", "8").pass(10).newest = TWO;
    web.starts = _ -> Phase.PREPARING;

    assertThat(web.pass(10).state.in(Stage.STARTING))
        .extracting(Replica::reason)
        .hasSize(2)
        .containsOnly("a replica has to go, because version 2.0.0 replaces 1.0.0");
  }

  @Test
  void removal_ofAServiceWithConnections_freesTheNameOnlyAfterItsReplicasHaveEnded() {
    web.inUse = List.of(web.set("serve", "1").pass(10).endpoints().getFirst().task());
    web.apply(new ServiceEvent.RemovalRequested());
    assertThat(web.pass(10).state.rule()).isNotNull();

    web.inUse = List.of();
    assertThat(web.pass(2).state.rule()).isNull();
    assertThat(web.state.replicas()).isEmpty();
  }

  @Test
  void scaling_byConnections_recordsTheirNumber() {
    web.connections = 25;
    web.set("serve", "1..5").pass(1);

    assertThat(stored(ServiceEvent.Scaled.class)).containsExactly(new ServiceEvent.Scaled(3, 25));
  }

  @Test
  void restart_repeatedAfterTheNodesWereDrained_isNotRefused() {
    web.set("serve", "1").pass(10).request(rules -> rules.restart("a"));
    web.mark(1, "drained").mark(2, "drained");

    assertThat(web.requests().restart("a"))
        .isEqualTo(new RequestDecisions.Verdict(List.of(), null));
  }

  @Test
  void updateAndRollback_toWhatRunsAlready_storeNothing() {
    Revision running = web.set("serve", "1").pass(10).endpoints().getFirst().revision();

    assertThat(web.requests().update().events()).isEmpty();
    assertThat(web.requests().rollBack(running).events()).isEmpty();
  }

  @Test
  void rollback_whileNoVersionIsOffered_stillGoesBackOneStep() {
    web.set("serve", "1").pass(10).publish("1.0.1").isYanked = true;

    assertThat(((ServiceReply.Earlier) web.requests().earlier(null)).found().revision().version())
        .isEqualTo(ONE);
  }

  @Test
  void rule_setAgain_retriesOnlyTheLastRollback_orAVersionThatItNames() {
    web.set("serve", "1").pass(10).breaking("1.0.1").publish("1.0.1");
    assertThat(web.state.revisions().isRetriedBy(ServiceModel.rule("serve", "1"))).isTrue();

    Revisions afterAnUpdate = web.publish("1.0.2").state.revisions();
    assertThat(afterAnUpdate.isRetriedBy(ServiceModel.rule("serve", "1"))).isFalse();
    assertThat(afterAnUpdate.isRetriedBy(ruleOfVersion("1.0.1"))).isTrue();
  }

  @Test
  void update_onRequest_leavesEarlierVersionsRolledBack() {
    web.set("serve", "1").pass(10).breaking("1.0.1", "1.0.2").publish("1.0.1").publish("1.0.2");
    web.request(RequestDecisions::update);

    assertThat(web.state.rejection(revision("1.0.2"))).isEmpty();
    assertThat(web.state.rejection(revision("1.0.1"))).isPresent();
  }

  @Test
  void provenVersion_thatKeepsFailing_isNotRolledBack_andOnlyItsLastReplicasAreListed() {
    web.set("serve", "1").pass(10).publish("1.0.1").breaking("1.0.1");
    web.answer(web.endpoints().getFirst(), Phase.FAILED);
    web.pass(1_200);

    assertThat(stored(ServiceEvent.RolledBack.class)).isEmpty();
    assertThat(web.state.stopped()).hasSize(20);
  }

  @Test
  void failure_ofOneVersion_doesNotCountTowardsTheRollbackOfTheNext() {
    web.set("serve", "1").pass(10).breaking("1.0.1", "1.0.2").newest = Version.parse("1.0.1");
    web.pass(2).publish("1.0.2");

    assertThat(stored(ServiceEvent.Failed.class))
        .extracting(ServiceEvent.Failed::failures)
        .containsExactly(1, 1, 2);
  }

  @Test
  void earlierRevision_afterSeveralRules_runsItsOwnOperation() {
    Revision second =
        web.set("serve", "1").pass(10).set("other", "1").pass(30).endpoints().getFirst().revision();

    assertThat(web.set("third", "1").state.template(second))
        .hasValueSatisfying(rule -> assertThat(rule.work().operation()).isEqualTo("other"));
  }

  @Test
  void fallback_afterAChangeOfTheComponent_takesNoVersionOfTheFormerOne() {
    ResidentRule former = ServiceModel.rule("serve", "1").tasks();
    ResidentRule present =
        new ResidentRule(
            new ComponentId("acme.other"), former.range(), former.work(), former.selector());
    List<Revisions.Proven> worked =
        List.of(
            new Revisions.Proven(new Revision(1, ONE), former),
            new Revisions.Proven(new Revision(2, TWO), present));
    Revisions revisions = new Revisions(2, worked, null, Rejections.NONE, false);

    assertThat(revisions.fallback(each -> each.revision().version().equals(ONE))).isEmpty();
  }

  @Test
  void spread_whileReplicasAreStarting_isNotEvenedYet() {
    web.starts = _ -> Phase.PREPARING;
    web.mark(2, "unreachable").set("serve", "2").pass(1).mark(2, "up");

    assertThat(web.pass(5).state.replicas()).hasSize(2);
  }

  @Test
  void spread_isNotEvenedOnANodeThatHasJustHadNoRoom() {
    web.starts = each -> each.node().equals(node(2)) ? Phase.SUBMITTED : Phase.RUNNING;

    assertThat(web.set("serve", "2").pass(120).state.counters().started()).isEqualTo(3);
  }

  private Revision revision(String version) {
    return new Revision(web.state.revisions().template(), Version.parse(version));
  }

  private static ServiceRule ruleOfVersion(String version) {
    ServiceRule any = ServiceModel.rule("serve", "1");
    ResidentRule tasks = any.tasks();
    VersionRange range = VersionRange.exactly(Version.parse(version));
    return new ServiceRule(
        new ResidentRule(tasks.component(), range, tasks.work(), tasks.selector()),
        any.scaling(),
        any.port(),
        any.drainTimeout());
  }
}
