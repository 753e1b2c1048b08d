package io.mycelium.actors.agent.peer;

import static org.assertj.core.api.Assertions.assertThat;

import io.mycelium.api.NodeId;
import io.mycelium.distribution.Digest;
import java.util.concurrent.atomic.AtomicLong;
import org.junit.jupiter.api.Test;

class RecentRequestersTest {
  private static final Digest ROOT = Digest.of(new byte[] {1});

  private final AtomicLong nanos = new AtomicLong();
  private final RecentRequesters seekers = new RecentRequesters(nanos::get);

  private static NodeId node(int number) {
    return new NodeId("%064x".formatted(number));
  }

  @Test
  void besides_namesThoseWhoAskedForTheSame_notTheAsker() {
    seekers.met(ROOT, node(1));
    seekers.met(ROOT, node(2));
    seekers.met(Digest.of(new byte[] {2}), node(3));

    assertThat(seekers.besides(ROOT, node(2))).containsExactly(node(1));
  }

  @Test
  void besides_forgetsWhoDidNotAskAgain() {
    seekers.met(ROOT, node(1));
    seekers.met(ROOT, node(2));
    nanos.addAndGet(RecentRequesters.KEPT.toNanos() - 1);
    seekers.met(ROOT, node(2));
    nanos.addAndGet(1);

    assertThat(seekers.besides(ROOT, node(9))).containsExactly(node(2));
  }

  @Test
  void met_beyondTheLimits_keepsTheLatest() {
    for (int i = 0; i <= RecentRequesters.MAX_NODES; i++) {
      seekers.met(ROOT, node(i));
    }
    assertThat(seekers.besides(ROOT, node(999)))
        .hasSize(RecentRequesters.MAX_NODES)
        .doesNotContain(node(0));

    for (int i = 0; i < RecentRequesters.MAX_BUNDLES; i++) {
      seekers.met(Digest.of(new byte[] {3, (byte) i}), node(1));
    }
    assertThat(seekers.besides(ROOT, node(999))).isEmpty();
  }
}
