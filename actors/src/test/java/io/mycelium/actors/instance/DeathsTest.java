package io.mycelium.actors.instance;

import static org.assertj.core.api.Assertions.assertThat;

import io.mycelium.actors.event.AuditedKit;
import io.mycelium.api.Version;
import java.time.Duration;
import org.apache.pekko.actor.testkit.typed.javadsl.ActorTestKit;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.Test;

/** A process that dies now and then is no worse after a year than after a day. */
class DeathsTest {
  private static final ActorTestKit ACTORS = AuditedKit.system();

  private final LiveInstance instance = new LiveInstance(ACTORS);

  @AfterAll
  static void stop() {
    ACTORS.shutdownTestKit();
  }

  private int diesAfter(Duration work) {
    instance.acquire("t", instance.state().generation() + 1);
    instance.works();
    instance.granted();
    instance.sweepAfter(work);
    instance.tell(new AgentReport.Died(instance.last().generation(), "137"));
    int deaths = instance.state().conduct(Version.parse("1.0.0")).deaths();
    instance.sweepAfter(LiveInstance.RETRY_MAX);
    return deaths;
  }

  @Test
  void deaths_addUp_untilASlotHasWorkedForLongerThanTheLongestWait() {
    instance.publish("1.0.0");

    assertThat(diesAfter(Duration.ofSeconds(1))).isEqualTo(1);
    assertThat(diesAfter(LiveInstance.RETRY_MAX)).isEqualTo(2);
    assertThat(diesAfter(LiveInstance.RETRY_MAX.plusMillis(1))).isEqualTo(1);
  }
}
