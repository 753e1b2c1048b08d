package io.mycelium.actors.instance;

import static org.assertj.core.api.Assertions.assertThat;

import io.mycelium.actors.event.AuditedKit;
import io.mycelium.api.Version;
import io.mycelium.runtime.lifecycle.Download;
import java.util.List;
import org.apache.pekko.actor.testkit.typed.javadsl.ActorTestKit;
import org.apache.pekko.actor.typed.ActorRef;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.Test;

class LoadCausesTest {
  private static final ActorTestKit ACTORS = AuditedKit.system();

  private final LiveInstance instance = new LiveInstance(ACTORS);

  @AfterAll
  static void stop() {
    ACTORS.shutdownTestKit();
  }

  @Test
  void reportsOfALoad_nameTheTaskThatStartedIt_andEachGrantItsOwn() {
    instance.publish("1.0.0");
    instance.acquire("first", 1);
    instance.acquire("second", 1);
    Download download = Download.begun(Version.parse("1.0.0"), 10, List.of());
    ActorRef<RunnerCommand> runner = ACTORS.<RunnerCommand>createTestProbe().getRef();

    assertThat(instance.causes(new AgentReport.Downloading(1, download)))
        .containsExactly("component.download-started first");
    assertThat(instance.causes(new AgentReport.Loaded(1, runner, 7, 1_000)))
        .containsExactly(
            "component.slot-activated first",
            "component.lease-granted first",
            "component.lease-granted second");
  }
}
