package io.mycelium.storage.replication;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatNoException;
import static org.assertj.core.api.Assertions.fail;

import io.mycelium.storage.replication.Nbd.Request;
import io.mycelium.storage.volume.Checksums;
import io.mycelium.storage.volume.Label;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.BitSet;
import java.util.List;
import java.util.Optional;
import java.util.SplittableRandom;
import java.util.concurrent.Semaphore;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Random requests to a copy with checksums, and a power loss after each write and force. */
class ChecksumCrashTest {
  private static final int PAGE = Checksums.PAGE_BYTES;
  private static final long SIZE = Checksums.REGION_BYTES + (1 << 20);

  /** The requests stay within the pages on both sides of the border between two regions. */
  private static final int PAGES = 8;

  private static final long START = Checksums.REGION_BYTES - PAGES / 2 * PAGE;

  private SplittableRandom random = new SplittableRandom(0);
  private final byte[] expected = new byte[PAGES * PAGE];

  /** The pages that must fail, and those of the present request, which may. */
  private final BitSet damaged = new BitSet();

  private final BitSet changing = new BitSet();
  private VolatileDisk data = new VolatileDisk(SIZE + Label.BYTES);
  private VolatileDisk sums = new VolatileDisk(Checksums.fileBytes(SIZE));
  private Label label = new Label("id", SIZE, 7, 6);
  private CheckedCopy copy;
  private int losses;

  ChecksumCrashTest() throws IOException {
    var _ = data.execute(Labels.request(label));
    copy = checked(data, Checksums.create(sums, label, true));
  }

  private static CheckedCopy checked(VolatileDisk disk, Checksums checksums) {
    return new CheckedCopy(
        disk, checksums, new Semaphore(1), e -> fail("the checksums have failed", e));
  }

  private static Label labelOf(VolatileDisk disk) {
    return Label.of(disk.read(SIZE, Label.BYTES)).orElseThrow();
  }

  private static BitSet failing(Disk disk) throws InterruptedException {
    BitSet failing = new BitSet();
    for (int page = 0; page < PAGES; page++) {
      failing.set(page, disk.readChecked(START + (long) page * PAGE, PAGE).error() != 0);
    }
    return failing;
  }

  @ParameterizedTest
  @ValueSource(longs = {1, 2, 3, 4, 5, 6})
  void powerLoss_atAnyStep_raisesNoFalseAlarm_andForgetsNoDamage(long seed) throws Exception {
    random = new SplittableRandom(seed);
    watch();
    for (int step = 0; step < 120; step++) {
      switch (random.nextInt(20)) {
        case 0, 1 -> damage();
        case 2 -> restart();
        case 3, 4 -> clean();
        case 5 -> assertThat(copy.execute(Request.of(Nbd.FLUSH, 0, 0, 0)).error()).isZero();
        default -> write();
      }
      changing.clear();
      assertThat(failing(copy)).isEqualTo(damaged);
    }
    assertThat(losses).isGreaterThan(300);
  }

  private void watch() {
    data.afterStep = () -> assertThatNoException().isThrownBy(this::losePower);
    sums.afterStep = data.afterStep;
  }

  private void losePower() throws Exception {
    losses++;
    for (boolean sectorsTear : List.of(false, true)) {
      VolatileDisk dataLeft = data.afterPowerLoss(random, sectorsTear);
      VolatileDisk sumsLeft = sums.afterPowerLoss(random, sectorsTear);
      Optional<Label> stored = Label.of(dataLeft.read(SIZE, Label.BYTES));
      Optional<Checksums> opened =
          stored.isEmpty() ? Optional.empty() : Checksums.open(sumsLeft, stored.get(), false);
      if (opened.isEmpty()) {
        assertThat(sectorsTear).as("the checksums are given up only after torn sectors").isTrue();
        continue;
      }
      BitSet wrong = failing(checked(dataLeft, opened.get()));
      wrong.xor(damaged);
      wrong.andNot(changing);
      assertThat(wrong.stream()).as("pages after power loss %d", losses).isEmpty();
      assertThat(!changing.isEmpty() || opened.get().takeRestored() == 0).isTrue();
    }
  }

  private void write() throws InterruptedException {
    while (!label.isWritable()) {
      writeLabel();
    }
    boolean isWhole = random.nextBoolean();
    int from = isWhole ? random.nextInt(PAGES) * PAGE : random.nextInt(PAGES * PAGE);
    int length =
        Math.min(
            expected.length - from,
            isWhole ? random.nextInt(1, 4) * PAGE : random.nextInt(1, 3 * PAGE));
    byte[] bytes = new byte[length];
    boolean isZero = random.nextInt(4) == 0;
    boolean asDamaged = isWhole && !isZero && random.nextInt(12) == 0;
    if (!isZero) {
      random.nextBytes(bytes);
    }
    int first = from / PAGE;
    int end = Math.ceilDiv(from + length, PAGE);
    changing.or(damaged);
    changing.clear(0, first);
    changing.clear(end, PAGES);
    if (asDamaged) {
      changing.set(first, end);
    }
    boolean fails = changing.isEmpty() && random.nextInt(15) == 0;
    data.nextError = fails ? Nbd.ENOSPC : 0;
    int flags = (random.nextInt(4) == 0 ? Nbd.FUA : 0) | (asDamaged ? Nbd.AS_DAMAGED : 0);
    Request request =
        isZero
            ? Request.of(Nbd.WRITE_ZEROES, flags, START + from, length)
            : new Request(Nbd.WRITE, flags, START + from, length, ByteBuffer.wrap(bytes));
    assertThat(copy.execute(request).error()).isEqualTo(fails ? Nbd.ENOSPC : 0);
    System.arraycopy(bytes, 0, expected, from, fails ? length / 2 : length);
    for (int page = Math.ceilDiv(from, PAGE); page < (from + length) / PAGE; page++) {
      damaged.set(page, asDamaged);
    }
    if (!damaged.intersects(changing)) {
      assertThat(copy.readChecked(START + from, length).payload())
          .isEqualTo(ByteBuffer.wrap(expected, from, length));
    }
  }

  private void writeLabel() throws InterruptedException {
    label = label.at(label.branch(), label.generation() + 1);
    assertThat(copy.execute(Labels.request(label)).error()).isZero();
  }

  private void clean() throws InterruptedException {
    while (!label.isClean()) {
      writeLabel();
    }
  }

  /** Damage to a copy at rest is found even if a power loss comes first. */
  private void damage() throws Exception {
    copy.complete();
    clean();
    int page = random.nextInt(PAGES);
    changing.set(page);
    data.damage(START + (long) page * PAGE + random.nextInt(PAGE));
    damaged.set(page);
    Checksums left = Checksums.open(sums.afterPowerLoss(random, true), label, false).orElseThrow();
    assertThat(failing(checked(data.afterPowerLoss(random, true), left))).isEqualTo(damaged);
    assertThat(failing(copy)).isEqualTo(damaged);
  }

  private void restart() throws IOException {
    data = data.afterPowerLoss(random, false);
    sums = sums.afterPowerLoss(random, false);
    watch();
    label = labelOf(data);
    data.read(START, expected.length).get(expected);
    copy = checked(data, Checksums.open(sums, label, false).orElseThrow());
  }

  @Test
  void migration_thatLosesPowerAtAnyStep_goesOn() throws Exception {
    data.damage(START);
    sums = new VolatileDisk(Checksums.fileBytes(SIZE));
    copy = checked(data, Checksums.create(sums, label, false));
    watch();
    copy.complete();
    assertThat(losses).isPositive();

    data.afterStep = () -> {};
    sums.afterStep = () -> {};
    data.damage(START);
    assertThat(failing(copy).stream()).containsExactly(0);
  }

  @Test
  void damage_inARegionThatWasDirtyAtACrash_isNotProven_untilItIsWritten() throws Exception {
    Request write =
        new Request(
            Nbd.WRITE,
            0,
            START,
            2 * PAGE,
            ByteBuffer.wrap("x".repeat(2 * PAGE).getBytes(StandardCharsets.UTF_8)));
    var _ = copy.execute(write);
    data.damage(START);
    Checksums reopened = Checksums.open(sums, label, false).orElseThrow();
    copy = checked(data, reopened);
    copy.complete();

    assertThat(failing(copy).stream()).isEmpty();
    assertThat(reopened.takeRestored()).isZero();
    assertThat(copy.isProven(START)).isFalse();
    assertThat(copy.isProven(START + PAGE)).isTrue();
    var _ = copy.execute(write);
    assertThat(copy.isProven(START)).isTrue();
  }

  @Test
  void damage_toEitherHalfOfTheChecksums_isRestored() throws Exception {
    var _ = copy.execute(new Request(Nbd.WRITE, 0, START, 1, ByteBuffer.wrap(new byte[] {1})));
    writeLabel();
    clean();
    for (long half : List.of(0L, sums.length() / 2)) {
      sums.write(half, ByteBuffer.allocate((int) sums.length() / 2));
      Checksums opened = Checksums.open(sums, label, false).orElseThrow();
      assertThat(failing(checked(data, opened)).stream()).isEmpty();
      assertThat(opened.takeRestored()).isOne();
    }
  }

  @Test
  void checksums_afterAnEarlierVersion_countOnlyIfItCantHaveWritten() throws Exception {
    assertThat(Checksums.open(sums, label, true)).isPresent();
    assertThat(Checksums.open(sums, label.at(7, 9), false)).isEmpty();
    assertThat(Checksums.open(sums, label.at(8, 6), false)).isEmpty();
    write();
    assertThat(Checksums.open(sums, label, true)).isEmpty();
  }
}
