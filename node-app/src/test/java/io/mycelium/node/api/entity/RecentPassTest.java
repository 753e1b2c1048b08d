package io.mycelium.node.api.entity;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.Optional;
import java.util.concurrent.atomic.AtomicLong;
import org.junit.jupiter.api.Test;

final class RecentPassTest {
  @Test
  void pass_isRememberedBriefly_andARefusalNever() {
    AtomicLong nanos = new AtomicLong();
    RecentPass pass = new RecentPass(nanos::get);
    assertThat(pass.refusal(() -> Optional.of("old node"))).isPresent();
    assertThat(pass.refusal(Optional::empty)).isEmpty();
    assertThat(pass.refusal(() -> Optional.of("not asked"))).isEmpty();
    nanos.set(RecentPass.VALID.toNanos());
    assertThat(pass.refusal(() -> Optional.of("old node"))).isPresent();
  }
}
