package io.mycelium.ram;

import static io.mycelium.ram.TestRegion.WAIT;
import static io.mycelium.ram.TestRegion.assertHolds;
import static io.mycelium.ram.TestRegion.epoch;
import static io.mycelium.ram.TestRegion.preCopyUntil;
import static java.lang.foreign.ValueLayout.JAVA_BYTE;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import io.mycelium.ram.contract.DistributedRam.Checkpoint;
import io.mycelium.ram.contract.DistributedRam.Limits;
import io.mycelium.ram.contract.DistributedRam.LinkState;
import io.mycelium.ram.contract.DistributedRam.Replica;
import io.mycelium.ram.contract.DistributedRam.Source;
import io.mycelium.ram.contract.DistributedRam.SourceStatus;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Arrays;
import java.util.List;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.locks.LockSupport;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class MemoryReplicationEngineTest {
  private static final int PAGES = 512;

  @TempDir Path directory;
  private LoopbackNode host;
  private LoopbackNode backup;
  private TestRegion region;
  private Source source;
  private Replica replica;

  @BeforeEach
  void open() throws IOException {
    host = new LoopbackNode(directory);
    backup = new LoopbackNode(directory);
    region = new TestRegion(directory, PAGES);
    source = region.source(1, backup.id());
    replica = region.replica("replica", 1);
    backup.ram.openReplica(replica);
  }

  @AfterEach
  void close() throws IOException {
    host.close();
    backup.close();
    region.close();
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void replicas_ofARegionThatChangesDuringCopies_areByteForByteEqual(boolean writerNamed)
      throws Exception {
    try (LoopbackNode third = new LoopbackNode(directory)) {
      Replica second = region.replica("second", 1);
      third.ram.openReplica(second);
      long pid = writerNamed ? ProcessHandle.current().pid() : 0;
      List<String> nodes = List.of(backup.id(), third.id());
      Source both = new Source(source.name(), source.file(), 1, pid, nodes, source.limits());
      for (int round = 0; round < 6; round++) {
        AtomicBoolean running = new AtomicBoolean(true);
        Thread writer = Thread.ofPlatform().start(() -> writeWhile(running));
        for (int pass = 0; pass < 4; pass++) {
          host.ram.preCopy(both, Duration.ofMillis(10));
        }
        running.set(false);
        writer.join();
        preCopyUntil(host.ram, both, LinkState.READY);
        region.rewrite(3);
        byte[] paused = region.content();
        assertThat(host.ram.capture(both)).isEqualTo(nodes);
        region.rewrite(5);

        assertThat(host.ram.commit(both, new byte[0], WAIT).nodes()).isEqualTo(nodes);
        assertHolds(replica, paused);
        assertHolds(second, paused);
      }
    }
  }

  private void writeWhile(AtomicBoolean running) {
    do {
      for (int change = 0; change < 200; change++) {
        region.changeOnePage();
      }
    } while (running.get());
  }

  @Test
  void pages_zeroUnchangedOrSlightlyChanged_costFewBytes() {
    epoch(host.ram, source);
    assertThat(sentBytes()).as("zeros, which the new replica has").isZero();

    region.rewrite(PAGES);
    epoch(host.ram, source);
    long raw = sentBytes();
    assertThat(raw).isGreaterThan(region.memory.byteSize());

    for (int page = 0; page < PAGES; page++) {
      region.memory.set(JAVA_BYTE, Pages.bytes(page) + 100, (byte) page);
    }
    epoch(host.ram, source);
    long deltas = sentBytes();
    assertThat(deltas - raw).isBetween(1L, PAGES * 32L);

    region.memory.fill((byte) 0);
    epoch(host.ram, source);
    assertThat(sentBytes() - deltas).isBetween(1L, PAGES * 6L);
  }

  private long sentBytes() {
    return host.ram.preCopy(source, WAIT).links().getFirst().sentBytes();
  }

  @Test
  void capture_neverCommitted_isPartOfTheNextEpoch() throws IOException {
    epoch(host.ram, source);
    region.rewrite(8);
    assertThat(host.ram.capture(source)).containsExactly(backup.id());

    epoch(host.ram, source);

    assertHolds(replica, region.content());
  }

  @Test
  void takeOver_givesTheLastEpoch_andFencesTheOldSource() throws IOException {
    region.rewrite(PAGES);
    long committed = epoch(host.ram, source, (byte) 7);
    byte[] expected = region.content();
    region.rewrite(PAGES);
    preCopyUntil(host.ram, source, LinkState.READY);
    assertThatThrownBy(() -> backup.ram.takeOver(replica)).hasMessageContaining("use at least 2");

    Checkpoint checkpoint = backup.ram.takeOver(replica.withFence(2)).orElseThrow();
    host.ram.capture(source);

    assertThat(host.ram.commit(source, new byte[0], WAIT).nodes()).isEmpty();
    assertThat(preCopyUntil(host.ram, source, LinkState.FENCED).links().getFirst().problem())
        .contains("its fence is 2, and this source has 1");
    assertThat(checkpoint.epoch()).isEqualTo(committed);
    assertThat(checkpoint.attachment()).containsExactly(7);
    assertHolds(replica, expected);
    assertThatThrownBy(() -> backup.ram.takeOver(replica.withFence(3)))
        .hasMessageContaining("may have changed since");
  }

  @Test
  void source_ofAnOlderAttempt_isRefusedOnceANewerHasConnected() throws IOException {
    epoch(host.ram, source);
    try (LoopbackNode next = new LoopbackNode(directory);
        TestRegion newer = new TestRegion(directory, PAGES)) {
      newer.rewrite(10);
      assertThat(epoch(next.ram, newer.source(2, backup.id()))).isEqualTo(2);
      region.memory.fill((byte) 1);

      preCopyUntil(host.ram, source, LinkState.FENCED);

      assertHolds(replica, newer.content());
      assertThat(backup.ram.openReplica(replica).epochFence()).isEqualTo(2);
      assertThat(next.ram.preCopy(source, WAIT).fenced()).as("on the newer one's node").isTrue();
    }
  }

  @Test
  void epoch_arrivingAtAReplacedProviderAfterATakeOver_isRefused() throws IOException {
    epoch(host.ram, source);
    byte[] expected = region.content();
    try (LoopbackNode newVersion = new LoopbackNode(directory)) {
      newVersion.ram.takeOver(replica.withFence(2));
    }
    region.rewrite(4);
    host.ram.capture(source);

    assertThat(host.ram.commit(source, new byte[0], WAIT).nodes()).isEmpty();
    assertHolds(replica, expected);
  }

  @Test
  void link_thatBreaks_reconnectsAndKeepsTheEpochMeanwhile() throws IOException {
    region.rewrite(PAGES);
    epoch(host.ram, source);
    byte[] first = region.content();
    region.memory.fill((byte) 0);
    region.rewrite(100);
    host.tap =
        (type, _) -> {
          if (type == Wire.PAGES) {
            throw new IOException("cable pulled");
          }
        };
    host.ram.capture(source);
    assertThat(host.ram.commit(source, new byte[0], WAIT).nodes()).isEmpty();
    assertThat(host.warnings).last().asString().contains("cable pulled");
    assertHolds(replica, first);

    host.tap = (_, _) -> {};
    epoch(host.ram, source);

    assertHolds(replica, region.content());
  }

  @Test
  void newSession_stagesOnlyChangedPages_andFreesThemAtItsEnd() throws IOException {
    region.rewrite(PAGES);
    epoch(host.ram, source);
    host.ram.closeSource(source);
    region.rewrite(1);
    Path staging = Path.of(replica.file() + ".staging");

    preCopyUntil(host.ram, source, LinkState.READY);

    byte[] expected = new byte[(int) Pages.bytes(PAGES)];
    Pages.read(region.memory, 0, expected);
    assertThat(Arrays.mismatch(Files.readAllBytes(staging), expected)).isEqualTo(-1);
    host.ram.closeSource(source);
    await().atMost(WAIT).until(() -> Files.notExists(staging));
  }

  @Test
  void link_toAReplicaThatLostItsEpoch_reportsNone() {
    epoch(host.ram, source);
    backup.ram.deleteReplica(replica);
    backup.ram.openReplica(replica);
    host.ram.capture(source);
    host.ram.commit(source, new byte[0], WAIT);

    SourceStatus status = preCopyUntil(host.ram, source, LinkState.READY);

    assertThat(status.links().getFirst().committedEpoch()).isZero();
  }

  @Test
  void source_thatNobodyCalls_isClosedAfterTenMinutes() {
    epoch(host.ram, source);

    host.ram.closeIdleSources(host.now());
    assertThat(host.ram.sources()).hasSize(1);

    host.ram.closeIdleSources(host.now() + Duration.ofMinutes(11).toNanos());
    assertThat(host.ram.sources()).isEmpty();
  }

  @Test
  void link_tooSlowForEver_isGivenUpWithTheRemedy() {
    host.tap =
        (type, _) ->
            LockSupport.parkNanos(type == Wire.PAGES ? Duration.ofSeconds(1).toNanos() : 0);
    region.rewrite(PAGES);
    Limits impatient = new Limits(Duration.ofMillis(10), Duration.ofMillis(20), 0);

    SourceStatus status = preCopyUntil(host.ram, source.withLimits(impatient), LinkState.TOO_SLOW);

    assertThat(status.links().getFirst().problem())
        .contains("is too slow", "2048 KiB are to be sent", "use a faster link");
    assertThat(status.throttlePercent()).isZero();
    assertThat(host.ram.capture(source)).isEmpty();
    assertThat(backup.ram.takeOver(replica.withFence(2))).isEmpty();
  }

  @Test
  void writer_fasterThanTheLink_isThrottledAndLetGoAgain() {
    Source capped = source.withLimits(new Limits(Duration.ofMillis(1), WAIT, 20 << 20));
    AtomicBoolean writing = new AtomicBoolean(true);
    region.rewrite(PAGES);
    host.tap =
        (_, _) -> {
          synchronized (writing) {
            for (int page = 0; page < PAGES && writing.get(); page++) {
              region.memory.asSlice(Pages.bytes(page), 4000).fill((byte) System.nanoTime());
            }
          }
        };
    preCopyUntil(host.ram, capped, status -> status.throttlePercent() > 0);

    writing.set(false);

    assertThat(preCopyUntil(host.ram, capped, status -> status.throttlePercent() == 0).anyReady())
        .isTrue();
  }

  @Test
  void replica_afterAReboot_hasNoEpoch() throws IOException {
    epoch(host.ram, source);
    try (LoopbackNode rebooted = new LoopbackNode(directory, "another boot")) {
      assertThat(rebooted.ram.takeOver(replica.withFence(2))).isEmpty();
    }
  }

  @Test
  void deleteReplica_removesAllFiles_unlessANewerOwnerUsesThem() throws IOException {
    epoch(host.ram, source);
    backup.ram.takeOver(replica.withFence(2));

    backup.ram.deleteReplica(replica);
    assertHolds(replica, region.content());

    backup.ram.deleteReplica(replica.withFence(2));
    assertThat(directory).isDirectoryNotContaining("glob:**/replica*");
  }

  @Test
  void badInput_isRefusedWithTheRemedy_andLosesNothing() throws IOException {
    Path notes = Files.writeString(directory.resolve("notes"), "keep me");
    Replica onNotes = region.replica("notes", 1);
    assertThatThrownBy(() -> backup.ram.openReplica(onNotes)).hasMessageContaining("not a replica");
    backup.ram.deleteReplica(onNotes);
    assertThat(notes).hasContent("keep me");

    Source odd = new Source("odd", notes.toString(), 1, 0, List.of(), Limits.defaults());
    assertThatThrownBy(() -> host.ram.preCopy(odd, WAIT))
        .hasMessageContaining("has 7 bytes: use a multiple of 4096");
    assertThatThrownBy(() -> backup.ram.openReplica(region.replica("absent/replica", 1)))
        .hasMessageContaining("does not exist: create it");
    assertThatThrownBy(() -> host.ram.commit(source, new byte[(7 << 20) + 1], WAIT))
        .hasMessageContaining("above the limit");
    try (TestRegion small = new TestRegion(directory, 1)) {
      preCopyUntil(
          host.ram,
          small.source(1, backup.id()),
          status -> status.links().getFirst().problem().contains("the source has 4096 bytes"));
    }
  }
}
