package io.mycelium.distribution.source;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatExceptionOfType;

import io.mycelium.distribution.download.Fetched;
import io.mycelium.distribution.download.SignedSample;
import io.mycelium.distribution.download.TransferException;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class ByteBudgetTest {
  private static final SourceId LINK = new SourceId("https://far.example/");
  private static final ByteBudget.Limit LIMIT = new ByteBudget.Limit(1_000, Duration.ofHours(1));

  @TempDir Path folder;
  private Instant now = Instant.parse("2026-01-01T10:30:00Z");

  private ByteBudget budget() {
    return new ByteBudget(LINK, LIMIT, folder, () -> now);
  }

  private static void assertUsedUp(ByteBudget budget, int bytes) {
    assertThatExceptionOfType(SourceException.class)
        .isThrownBy(() -> budget.take(bytes))
        .withMessageContainingAll(LINK.value(), "is used up until 2026-01-01T11:00:00Z", "of 1000");
  }

  @Test
  void take_beyondTheBudget_isRefusedUntilTheNextPeriodAndOverRestarts() {
    ByteBudget budget = budget();
    budget.take(600);
    assertUsedUp(budget, 401);
    budget.take(400);
    assertUsedUp(budget(), 1);
    assertThat(budget().usedBytes()).isEqualTo(1_000);

    now = now.minus(Duration.ofHours(2));
    assertUsedUp(budget(), 1);
    now = Instant.parse("2026-01-01T11:00:00Z");
    assertThat(budget().usedBytes()).isZero();
    budget().take(1_000);
  }

  @Test
  void restart_atAnyTime_costsAHundredthAtMostAndGivesNothingBack() {
    ByteBudget budget = budget();
    for (int used = 7; used <= 994; used += 7) {
      budget.take(7);
      assertThat(budget().usedBytes()).isBetween((long) used, Math.min(used + 10L, 1_000));
    }
    budget.take(6);
    assertUsedUp(budget(), 1);
  }

  @Test
  void budget_whoseFileWasEmptiedByAPowerFailure_beginsAnew() throws IOException {
    budget().take(600);
    try (var files = Files.list(folder)) {
      for (Path each : files.toList()) {
        Files.write(each, new byte[0]);
      }
    }
    budget().take(1_000);
    assertUsedUp(budget(), 1);
  }

  @Test
  void share_ofWhoLeaves_isNotFreeBeforeTheNextPeriod() {
    AtomicInteger nodes = new AtomicInteger(2);
    ByteBudget budget = new ByteBudget(LINK, LIMIT, nodes::get, folder, () -> now);
    budget.take(250);
    nodes.set(4);
    assertThat(budget.maxBytes()).isEqualTo(250);
    budget.take(0);
    nodes.set(1);
    ByteBudget restarted = new ByteBudget(LINK, LIMIT, nodes::get, folder, () -> now);
    assertThatExceptionOfType(SourceException.class)
        .isThrownBy(() -> restarted.take(1))
        .withMessageContaining("250 of 250 bytes came");

    now = now.plus(Duration.ofHours(1));
    restarted.take(1_000);
  }

  @Test
  void download_fromAMeteredPeer_takesWhatWasAskedForAndEndsWithTheBudget() throws IOException {
    SignedSample sample = SignedSample.in(folder);
    long half = sample.manifest().manifest().contentBytes() / 2;
    ByteBudget.Limit limit = new ByteBudget.Limit(half + (64 << 10), Duration.ofHours(1));
    ByteBudget budget = new ByteBudget(LINK, limit, folder.resolve("used"), () -> now);
    Source metered = new MeteredPeer(new DirectorySource(folder), budget);
    Path cache = folder.resolve("cache");
    assertThatExceptionOfType(TransferException.class)
        .isThrownBy(() -> Fetched.from(metered, sample, cache))
        .withMessageContaining("is used up until 2026-01-01T11:00:00Z");
    long used = budget.usedBytes();
    assertThat(used).isPositive().isLessThanOrEqualTo(limit.maxBytes());

    now = now.plus(Duration.ofHours(1));
    assertThat(Fetched.from(metered, sample, cache).resumedBytes())
        .as("all that was counted has come")
        .isEqualTo(used);
  }

  @Test
  void download_overAMeteredLink_endsWithTheBudgetAndGoesOnWithTheNext() throws IOException {
    SignedSample sample = SignedSample.in(folder);
    long half = sample.manifest().manifest().contentBytes() / 2;
    Source far = new DirectorySource(folder);
    ByteBudget.Limit limit = new ByteBudget.Limit(half + (64 << 10), Duration.ofHours(1));
    ByteBudget budget = new ByteBudget(far.id(), limit, folder.resolve("used"), () -> now);
    Source metered = new MeteredSource(far, budget);
    Path cache = folder.resolve("cache");
    assertThatExceptionOfType(TransferException.class)
        .isThrownBy(() -> Fetched.from(metered, sample, cache))
        .withMessageContaining("is used up until 2026-01-01T11:00:00Z");
    assertThat(budget.usedBytes()).isPositive().isLessThanOrEqualTo(limit.maxBytes());

    now = now.plus(Duration.ofHours(1));
    assertThat(Fetched.from(metered, sample, cache).resumedBytes()).isPositive();
  }
}
