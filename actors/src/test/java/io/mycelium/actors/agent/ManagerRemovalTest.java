package io.mycelium.actors.agent;

import static io.mycelium.actors.agent.FakeBundles.ONE;
import static io.mycelium.actors.agent.FakeBundles.RETENTION;
import static io.mycelium.actors.agent.FakeBundles.ROOT;
import static org.assertj.core.api.Assertions.assertThat;

import io.mycelium.actors.instance.AgentCommand;
import io.mycelium.actors.instance.AgentReport;
import io.mycelium.distribution.bundle.Isolation;
import io.mycelium.runtime.fetch.BundleException;
import java.time.Duration;
import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;
import org.apache.pekko.actor.typed.ActorRef;
import org.junit.jupiter.api.Test;

class ManagerRemovalTest extends ManagerFixture {
  @Test
  void remove_waitsForTheRetention() {
    bundles.cached = true;
    remove();
    time.timePasses(RETENTION.minusSeconds(1));
    brain.expectNoMessage();
    time.timePasses(Duration.ofSeconds(1));
    brain.expectMessage(new AgentReport.Removed(ONE, ROOT, 10, Removals.RETENTION_IS_OVER));
  }

  @Test
  void remove_withMoreTimeThanATimerCanCount_asksAgainEachDay() {
    bundles.cached = true;
    bundles.left = Duration.ofDays(3_650);
    remove();
    time.timePasses(Duration.ofDays(1));
    brain.expectNoMessage();
    bundles.left = Duration.ofHours(1);
    time.timePasses(Duration.ofDays(1));
    brain.expectNoMessage();
    time.timePasses(Duration.ofHours(1));
    brain.expectMessage(new AgentReport.Removed(ONE, ROOT, 10, Removals.RETENTION_IS_OVER));
  }

  @Test
  void remove_whenTheTimeLeftIsNotKnown_isTriedAgain() {
    bundles.cached = true;
    bundles.failure = new BundleException(BundleException.Kind.UNAVAILABLE, "the disk is gone");
    remove();
    time.timePasses(RETENTION);
    brain.expectNoMessage();
    assertThat(bundles.cached).isTrue();
    bundles.failure = null;
    time.timePasses(Duration.ofSeconds(30));
    time.timePasses(RETENTION);
    brain.expectMessage(new AgentReport.Removed(ONE, ROOT, 10, Removals.RETENTION_IS_OVER));
  }

  @Test
  void ensure_beforeTheTimeLeftIsKnown_callsOffTheRemoval() {
    Queue<Runnable> work = new ConcurrentLinkedQueue<>();
    ActorRef<DynamicComponentManager.Message> slow = manager(work::add);
    bundles.cached = true;
    slow.tell(new DynamicComponentManager.Order(removal()));
    slow.tell(
        new DynamicComponentManager.Order(
            new AgentCommand.Ensure(COUNTER, ONE, ROOT, 1, Isolation.LAYER, 1, brain.ref())));

    brain.awaitAssert(
        () -> {
          Runnable next = work.poll();
          if (next != null) {
            next.run();
          }
          return brain.expectMessageClass(AgentReport.Loaded.class, Duration.ofMillis(50));
        });
    time.timePasses(RETENTION.multipliedBy(2));
    brain.expectNoMessage();
    assertThat(bundles.cached).isTrue();
    assertThat(bundles.asked).containsExactly("retention", "fetch");
  }

  @Test
  void ensure_callsOffTheRemoval() {
    bundles.cached = true;
    remove();
    ensure(1, 1);
    brain.expectMessageClass(AgentReport.Loaded.class);
    time.timePasses(RETENTION.multipliedBy(2));
    brain.expectNoMessage();
    assertThat(bundles.cached).isTrue();
  }

  private void remove() {
    manager.tell(new DynamicComponentManager.Order(removal()));
    // The second answer comes after the timer is set: time may pass then.
    for (int i = 0; i < 2; i++) {
      AgentCommand question = new AgentCommand.AskDefer(COUNTER, 9, ONE, 1, brain.ref());
      manager.tell(new DynamicComponentManager.Order(question));
      brain.expectMessageClass(AgentReport.DeferAnswered.class);
    }
  }

  private AgentCommand.Remove removal() {
    return new AgentCommand.Remove(COUNTER, ONE, ROOT, 1, brain.ref());
  }
}
