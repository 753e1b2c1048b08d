package io.mycelium.actors.agent.fetch;

import static io.mycelium.actors.agent.FakeBundles.ONE;
import static io.mycelium.actors.agent.FakeBundles.ROOT;
import static org.assertj.core.api.Assertions.assertThat;

import io.mycelium.actors.agent.FakeBundles;
import io.mycelium.actors.instance.AgentCommand;
import io.mycelium.actors.instance.AgentReport;
import io.mycelium.api.ComponentId;
import io.mycelium.runtime.fetch.BundleException;
import io.mycelium.runtime.lifecycle.CachedVersion;
import java.util.ArrayList;
import java.util.List;
import org.apache.pekko.actor.testkit.typed.javadsl.ActorTestKit;
import org.apache.pekko.actor.testkit.typed.javadsl.TestProbe;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.Test;

class PreheatsTest {
  private static final ActorTestKit KIT = ActorTestKit.create();
  private static final CachedVersion HOLDING = new CachedVersion(ONE, ROOT, 10);

  private final FakeBundles bundles = new FakeBundles();
  private final TestProbe<AgentReport> brain = KIT.createTestProbe(AgentReport.class);
  private final Preheats preheats = new Preheats(bundles, new KeyedSerialExecutor(Runnable::run));

  @AfterAll
  static void stop() {
    KIT.shutdownTestKit();
  }

  private void order() {
    preheats.order(
        new AgentCommand.Fetch(new ComponentId("counter"), ONE, ROOT, 1, brain.getRef()));
  }

  @Test
  void fetch_ofWhatIsNowhere_reportsItsBytesAndItsEvidence() {
    order();
    brain.expectMessage(new AgentReport.Fetching(bundles.download()));
    brain.expectMessage(new AgentReport.Fetched(HOLDING, bundles.evidence()));
  }

  @Test
  void fetch_ofWhatIsHere_reportsItWithoutEvidence() {
    bundles.cached = true;
    order();
    brain.expectMessage(new AgentReport.Fetched(HOLDING, null));
  }

  @Test
  void fetch_thatIsRepeatedWhileUnderWay_runsOnceForTheNewestSender() {
    List<Runnable> waiting = new ArrayList<>();
    Preheats slow = new Preheats(bundles, new KeyedSerialExecutor(waiting::add));
    TestProbe<AgentReport> before = KIT.createTestProbe(AgentReport.class);
    bundles.cached = true;

    slow.order(new AgentCommand.Fetch(new ComponentId("counter"), ONE, ROOT, 1, before.ref()));
    slow.order(new AgentCommand.Fetch(new ComponentId("counter"), ONE, ROOT, 2, brain.ref()));
    waiting.removeFirst().run();

    assertThat(waiting).isEmpty();
    brain.expectMessage(new AgentReport.Fetched(HOLDING, null));
  }

  @Test
  void fetch_thatFails_saysWhetherItWasForged() {
    bundles.failure = new BundleException(BundleException.Kind.UNAVAILABLE, "no source");
    order();
    brain.expectMessage(new AgentReport.FetchFailed(ONE, "no source", false));
    bundles.failure = new BundleException(BundleException.Kind.FORGED, "a stranger's");
    order();
    assertThat(brain.expectMessageClass(AgentReport.FetchFailed.class).forged()).isTrue();
  }
}
