package io.mycelium.node.api.view;

import static org.assertj.core.api.Assertions.assertThat;

import io.mycelium.api.Version;
import io.mycelium.distribution.Digest;
import io.mycelium.runtime.lifecycle.ComponentEvent;
import java.time.Instant;
import java.util.List;
import org.junit.jupiter.api.Test;

final class InstanceLifeTest {
  private static final Version ONE = Version.parse("1.0.0");
  private static final Digest ROOT = Digest.of(new byte[1]);

  /** The stages after events that come a second apart, each as its name and its seconds. */
  private static List<String> stages(ComponentEvent... events) {
    InstanceLife life = new InstanceLife();
    for (int second = 0; second < events.length; second++) {
      life.add(events[second], Instant.ofEpochSecond(second));
    }
    return life.shown(false).stages().stream()
        .map(
            is ->
                "%s %d-%s"
                    .formatted(
                        is.stage(),
                        is.from().getEpochSecond(),
                        is.to() == null ? "" : is.to().getEpochSecond()))
        .toList();
  }

  @Test
  void stages_followFromTheDownloadToTheRemoval() {
    assertThat(
            stages(
                new ComponentEvent.DownloadStarted(ONE, List.of(), 1),
                new ComponentEvent.BundleFound(ONE, ROOT, 1),
                new ComponentEvent.LoadStarted(ONE, 1, ROOT, 1),
                new ComponentEvent.SlotActivated(1, 1, 1),
                new ComponentEvent.UnloadStarted(1, "idle"),
                new ComponentEvent.SlotUnloaded(1, 1, 1, 1),
                new ComponentEvent.RemovalScheduled(ONE, ROOT),
                new ComponentEvent.BundleRemoved(ONE, ROOT, 1, "expired")))
        .containsExactlyInAnyOrder(
            "downloading 0-1",
            "cached 1-7",
            "loading 2-3",
            "loaded 3-4",
            "unloading 4-5",
            "retained 6-7");
  }

  @Test
  void lossOfTheNode_endsItsSlots_butNotItsFiles() {
    assertThat(
            stages(
                new ComponentEvent.BundleFound(ONE, ROOT, 1),
                new ComponentEvent.RemovalScheduled(ONE, ROOT),
                new ComponentEvent.LoadStarted(ONE, 1, ROOT, 1),
                new ComponentEvent.NodeLost(1)))
        .containsExactlyInAnyOrder("cached 0-", "retained 1-2", "loading 2-3");
  }
}
