package io.mycelium.actors.placement;

import static io.mycelium.actors.task.Tasks.TASK;
import static io.mycelium.actors.task.Tasks.facts;
import static io.mycelium.actors.task.Tasks.node;
import static io.mycelium.actors.task.Tasks.work;
import static org.assertj.core.api.Assertions.assertThat;

import io.mycelium.actors.capability.Capability;
import io.mycelium.actors.event.RecordingEntities;
import io.mycelium.actors.registry.ComponentRegistry;
import io.mycelium.actors.registry.PolicedReleaseView;
import io.mycelium.actors.registry.Published;
import io.mycelium.actors.release.PolicyCache;
import io.mycelium.actors.task.body.NetworkTask;
import io.mycelium.api.VersionRange;
import java.nio.file.Path;
import java.util.List;
import java.util.Set;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Tasks go to the nodes that have a bundle for their platform. */
final class PlatformPlacementTest {
  private static final NetworkTask BODY =
      new NetworkTask.RunComponent(Published.HELLO, VersionRange.ANY, work("main"));

  @TempDir private Path directory;

  /**
   * Places a program for linux-aarch64 on nodes of these platforms; an empty one is not reported.
   */
  private Placement placed(String... platforms) {
    Published published = new Published(directory);
    published.publishProgram("1.0.0", "linux-s390x");
    published.publishProgram("1.0.0", "linux-aarch64");
    FleetView view =
        new FleetView(
            IntStream.range(0, platforms.length).mapToObj(i -> facts(node(i))).toList(),
            new PolicedReleaseView(
                new ComponentRegistry(published.log()),
                new PolicyCache(new RecordingEntities(), () -> 0)));
    IntStream.range(0, platforms.length)
        .filter(i -> !platforms[i].isEmpty())
        .forEach(
            i -> view.capabilities().put(node(i), List.of(Capability.ofPlatform(platforms[i]))));
    return Placement.of(TASK, BODY, view, Set.of());
  }

  @Test
  void task_skipsTheNodesWithoutABundle() {
    assertThat(placed("linux-x86_64", "", "linux-aarch64", "linux-x86_64"))
        .isEqualTo(new Placement.Here(node(2), 1, List.of()));
  }

  @Test
  void task_waitsForANodeThatHasNotReported() {
    assertThat(placed("linux-x86_64", ""))
        .isInstanceOf(Placement.Nowhere.class)
        .asString()
        .contains("this node is linux-x86_64", "has not reported its platform yet");
  }

  @Test
  void task_thatNoNodeCanRun_isRefusedWithThePlatforms() {
    assertThat(placed("linux-x86_64"))
        .isInstanceOf(Placement.NoRelease.class)
        .asString()
        .contains("acme.hello 1.0.0 is for linux-aarch64 and linux-s390x");
  }
}
