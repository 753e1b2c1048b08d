package io.mycelium.actors.instance;

import static org.assertj.core.api.Assertions.assertThat;

import io.mycelium.actors.event.AuditedKit;
import io.mycelium.distribution.bundle.Isolation;
import io.mycelium.runtime.lifecycle.LoadStage;
import org.apache.pekko.actor.testkit.typed.javadsl.ActorTestKit;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/**
 * An attempt of which it is feared that it ends its node gets a process, and others keep theirs.
 */
class SuspicionTest {
  private static final ActorTestKit ACTORS = AuditedKit.system();
  private static final String WHY = "attempt 1 of task t was running on node d when the node died";

  private final LiveInstance instance = new LiveInstance(ACTORS);

  @AfterAll
  static void stop() {
    ACTORS.shutdownTestKit();
  }

  @BeforeEach
  void aLayerWorks() {
    instance.publish("1.0.0");
    instance.acquire("other", 1);
    instance.works();
    assertThat(instance.granted().generation()).isEqualTo(1);
    instance.hands.clear();
    instance.acquire("t", 2, WHY);
  }

  private AgentCommand.Ensure ordered() {
    return instance.hands.orders(AgentCommand.Ensure.class).getLast();
  }

  @Test
  void suspect_getsAProcess_besideTheLayerOfTheOthers() {
    assertThat(ordered().isolation()).isEqualTo(Isolation.PROCESS);
    assertThat(instance.last().isolationReason()).isEqualTo(WHY);
    instance.acquire("suspect-too", 2, WHY);

    instance.loaded();
    assertThat(instance.granted().generation()).isEqualTo(2);
    assertThat(instance.granted().generation()).isEqualTo(2);
    instance.acquire("another", 1);
    assertThat(instance.granted().generation()).isEqualTo(1);
  }

  @Test
  void process_underWayAtARecovery_isOrderedAgainAsOne() {
    instance.hands.clear();
    instance.restartsWith("1.0.0");

    assertThat(ordered().isolation()).isEqualTo(Isolation.PROCESS);
  }

  @Test
  void suspect_whereThereCanBeNoProcess_runsAsTheOthersDo() {
    instance.fails(LoadStage.LOAD, "asks for more memory than a process may have");

    assertThat(instance.granted().generation()).isEqualTo(1);
    assertThat(instance.state().bundles().getFirst().failures()).isZero();
  }
}
