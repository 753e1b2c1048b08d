package io.mycelium.node.boot;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.mycelium.machine.warden.MemberAddress;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Test;

final class JoiningTest {
  private static final MemberAddress A = new MemberAddress("a", 1);
  private static final MemberAddress B = new MemberAddress("b", 1);

  @Test
  void seed_countsByItsLastAnswer_whileItIsProbedAgain() {
    Map<MemberAddress, CompletableFuture<Boolean>> last = new HashMap<>();
    SeedProbes probes =
        new SeedProbes(
            seed -> last.compute(seed, (_, _) -> new CompletableFuture<>()), Duration.ZERO);
    List<MemberAddress> both = List.of(A, B);
    assertThat(probes.round(both)).isEqualTo(new SeedProbes.Result(List.of(), List.of()));

    last.forEach((seed, answer) -> answer.complete(seed.equals(A)));
    assertThat(probes.round(both)).isEqualTo(new SeedProbes.Result(List.of(A), List.of(B)));
    assertThat(probes.round(both)).isEqualTo(new SeedProbes.Result(List.of(A), List.of(B)));

    Objects.requireNonNull(last.get(B)).complete(true);
    assertThat(probes.round(both)).isEqualTo(new SeedProbes.Result(both, List.of()));
  }

  @Test
  void startLimit_doesNotEndANodeThatStaysOutOnPurpose() {
    CompletableFuture<Void> up = new CompletableFuture<>();
    assertThatThrownBy(() -> BootstrapAgent.awaitUp(Duration.ZERO, up, "there", () -> false))
        .hasMessageContaining("did not join the cluster there");

    BootstrapAgent.awaitUp(Duration.ZERO, up, "there", () -> up.complete(null));
  }
}
