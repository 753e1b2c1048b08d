package io.mycelium.actors.service;

import static io.mycelium.actors.resident.Residents.ONE;
import static org.assertj.core.api.Assertions.assertThat;

import io.mycelium.actors.service.ServiceReply.Status;
import io.mycelium.actors.task.TaskReply.Phase;
import io.mycelium.api.Version;
import java.util.List;
import org.junit.jupiter.api.Test;

final class RollbacksTest {
  private final ServiceModel web = new ServiceModel("north", "south").set("serve", "2").pass(10);

  @Test
  void withdrawal_skipsAllVersionsThatWereRolledBack_alsoAfterNewRules() {
    web.breaking("1.0.1", "1.0.2").publish("1.0.1").publish("1.0.2");
    web.newest = Version.parse("1.0.3");
    web.set("serve", "2").pass(30).set("other", "2").pass(30).events.clear();

    assertThat(web.withdrawDownTo("1.0.2").versions()).containsExactly("1.0.0", "1.0.0");
    assertThat(web.withdrawDownTo("1.0.1").described().reason()).contains("1.0.1", "boom");
    assertThat(web.events).noneMatch(ServiceEvent.Failed.class::isInstance);
    assertThat(web.state.template(web.endpoints().getFirst().revision()))
        .hasValueSatisfying(rule -> assertThat(rule.work().operation()).isEqualTo("other"));
  }

  @Test
  void withdrawal_withoutAVersionThatWorked_startsNothing_andSaysSo() {
    List<Replica> before = web.breaking("1.0.1").publish("1.0.1").publish("1.0.2").endpoints();
    web.withdrawn.add(ONE);
    web.events.clear();

    assertThat(web.withdrawDownTo("1.0.1").described().status()).isEqualTo(Status.FAILING);
    assertThat(web.described().reason()).contains("no version that has worked");
    assertThat(web.events).isEmpty();
    assertThat(web.endpoints()).isEqualTo(before);
  }

  @Test
  void withdrawal_toAnUntriedVersionThatFails_goesOnToTheLastThatWorked() {
    web.breaking("1.0.1").publish("1.0.2").withdrawDownTo("1.0.1");

    assertThat(web.versions()).containsExactly("1.0.0", "1.0.0");
  }

  @Test
  void rollback_goesBackStepByStep_outlastsScaling_andEndsWithAnUpdate() {
    web.publish("1.0.1").publish("1.0.2").rollBack(null).pass(2).recover();
    assertThat(web.rollBack(null).pass(30).versions()).containsExactly("1.0.1", "1.0.1");
    assertThat(web.described().reason()).contains("1.0.2", "on request", "service update web");
    assertThat(web.set("serve", "1").pass(30).versions()).containsExactly("1.0.1");

    assertThat(web.rollBack(null).pass(30).versions()).containsExactly("1.0.0");
    assertThat(web.requests().earlier(null)).isInstanceOf(ServiceReply.Refused.class);

    assertThat(web.request(RequestDecisions::update).pass(30).versions()).containsExactly("1.0.2");
    assertThat(web.described().status()).isEqualTo(Status.RUNNING);
    assertThat(web.withdrawDownTo("1.0.1").versions()).containsExactly("1.0.0");
  }

  @Test
  void rollback_toAVersion_givesUpThoseBetween_butNotNewerOnes() {
    web.publish("1.0.1").publish("1.0.2");
    assertThat(web.requests().earlier(Version.parse("0.9.0")).toString())
        .contains("1.0.2, 1.0.1, 1.0.0");

    assertThat(web.rollBack(ONE).withdrawDownTo("1.0.1").versions()).containsOnly("1.0.0");
    assertThat(web.publish("1.0.3").versions()).containsOnly("1.0.3");
  }

  @Test
  void rollback_ofARule_andDuringAnUpdate_returnsToWhatRanLast() {
    web.set("other", "2").pass(30).rollBack(null).pass(30);
    assertThat(web.state.template(web.endpoints().getFirst().revision()))
        .hasValueSatisfying(rule -> assertThat(rule.work().operation()).isEqualTo("serve"));

    List<Replica> before = web.endpoints();
    web.starts = _ -> Phase.PREPARING;
    assertThat(web.publish("1.0.1").rollBack(null).pass(5).state.replicas()).isEqualTo(before);
    assertThat(web.described().status()).isEqualTo(Status.ROLLED_BACK);
    assertThat(web.described().onRequest()).isTrue();
  }

  @Test
  void restart_replacesEachReplicaOnce_acrossARecovery_andKeepsARollback() {
    List<Replica> before = web.breaking("1.0.1").publish("1.0.1").endpoints();
    long started = web.state.counters().started();

    web.request(rules -> rules.restart("a")).pass(8).recover();
    assertThat(web.described().status()).isEqualTo(Status.UPDATING);
    web.request(rules -> rules.restart("a")).pass(30);

    assertThat(web.endpoints()).hasSize(2).doesNotContainAnyElementsOf(before);
    assertThat(web.state.counters().started()).isEqualTo(started + 2);
    assertThat(web.versions()).containsOnly("1.0.0");
  }

  @Test
  void restart_whoseReplicasFail_keepsTheOldOnes_andCanBeRepeated() {
    List<Replica> before = web.endpoints();
    web.breaking("1.0.0").request(rules -> rules.restart("a")).pass(30);

    assertThat(web.state.replicas()).isEqualTo(before);
    assertThat(web.described().reason()).contains("the restart has failed", "boom");
    assertThat(web.state.stopped()).hasSize(2).allMatch(Replica.Stopped::failed);

    web.breaking().request(rules -> rules.restart("b")).pass(30);
    assertThat(web.endpoints()).doesNotContainAnyElementsOf(before);
    assertThat(web.described().status()).isEqualTo(Status.RUNNING);
    assertThat(web.mark(1, "drained").mark(2, "drained").requests().restart("c").refusal())
        .isNotNull();
  }
}
