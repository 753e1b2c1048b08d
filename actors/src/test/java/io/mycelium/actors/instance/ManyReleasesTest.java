package io.mycelium.actors.instance;

import static org.assertj.core.api.Assertions.assertThat;

import io.mycelium.actors.event.AuditedKit;
import io.mycelium.api.Version;
import io.mycelium.runtime.lifecycle.Bundle;
import io.mycelium.runtime.lifecycle.ComponentState;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.apache.pekko.actor.testkit.typed.javadsl.ActorTestKit;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** More releases than an instance remembers were loaded, and the disk still has them all. */
class ManyReleasesTest {
  private static final ActorTestKit ACTORS = AuditedKit.system();
  private static final int RELEASES = ComponentState.MAX_BUNDLES + 3;
  private static final Version FIRST = Version.parse("1.0.0");

  private final LiveInstance instance = new LiveInstance(ACTORS);

  @AfterAll
  static void stop() {
    ACTORS.shutdownTestKit();
  }

  @BeforeEach
  void allWereUsed() {
    versions().forEach(instance::usedOnce);
  }

  private static Stream<String> versions() {
    return IntStream.range(0, RELEASES).mapToObj("1.%d.0"::formatted);
  }

  @Test
  void oldest_isForgottenAndComesBackFromTheDisk() {
    assertThat(instance.state().bundles()).hasSize(ComponentState.MAX_BUNDLES);
    assertThat(instance.state().bundle(FIRST)).isEmpty();

    instance.hands.clear();
    instance.releases.pin(FIRST);
    instance.acquire("t", 1);
    instance.loaded();
    instance.release(instance.granted());
    assertThat(instance.state().bundle(FIRST).orElseThrow().phase()).isEqualTo(Bundle.Phase.CACHED);

    instance.leaves();
    assertThat(instance.hands.orders(AgentCommand.Remove.class))
        .extracting(AgentCommand.Remove::version)
        .as("after the repeated orders for other bundles")
        .containsOnlyOnce(FIRST)
        .endsWith(FIRST);
    assertThat(instance.state().busy()).isFalse();
  }

  @Test
  void forgotten_leaveTheDiskAfterANewStartToo() {
    instance.hands.clear();
    instance.restartsWith(versions().toArray(String[]::new));

    assertThat(instance.hands.orders(AgentCommand.Remove.class))
        .extracting(is -> is.version().toString())
        .containsExactlyInAnyOrderElementsOf(versions().toList());
  }
}
