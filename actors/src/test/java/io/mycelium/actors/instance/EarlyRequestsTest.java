package io.mycelium.actors.instance;

import static org.assertj.core.api.Assertions.assertThat;

import io.mycelium.actors.event.AuditedKit;
import io.mycelium.runtime.lifecycle.Lease;
import java.util.List;
import org.apache.pekko.actor.testkit.typed.javadsl.ActorTestKit;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.Test;

/** Requests for leases while the node lacks recent update rules. */
final class EarlyRequestsTest {
  private static final ActorTestKit ACTORS = AuditedKit.system();

  private final LiveInstance instance = new LiveInstance(ACTORS);
  private final Lease held;

  EarlyRequestsTest() {
    instance.publish("1.0.0");
    instance.acquire("running", 1);
    instance.works();
    held = instance.granted();
    instance.releases.lacksRules = true;
  }

  @AfterAll
  static void stop() {
    ACTORS.shutdownTestKit();
  }

  @Test
  void request_forAHeldLease_doesNotWait() {
    instance.acquire("running", 1);

    assertThat(instance.granted()).isEqualTo(held);
  }

  @Test
  void request_thatIsRepeated_waitsOnce() {
    List.of("a", "a", "b").forEach(task -> instance.acquire(task, 1));
    assertThat(instance.state().leases()).containsExactly(held);

    instance.releases.lacksRules = false;
    instance.tell(new ComponentCommand.Sweep());

    assertThat(instance.granted().task().value()).isEqualTo("a");
    assertThat(instance.granted().task().value()).isEqualTo("b");
  }
}
