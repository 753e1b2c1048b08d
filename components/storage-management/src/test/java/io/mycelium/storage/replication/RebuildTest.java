package io.mycelium.storage.replication;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIOException;

import io.mycelium.storage.replication.Rebuild.Safeguard;
import java.io.IOException;
import java.nio.channels.ByteChannel;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.BitSet;
import java.util.HashMap;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class RebuildTest {
  private static final int MIB = 1 << 20;
  private static final int PAGE = 4096;
  private static final Rebuild.Mender UNDAMAGED = (_, _) -> new BitSet();

  @Test
  void run_makesTheCopyEqual_andMovesLittleMoreThanTheChanges(@TempDir Path folder)
      throws Exception {
    byte[] old = new byte[17 * MIB];
    Arrays.fill(old, 0, 4 * MIB, (byte) 1);
    byte[] now = old.clone();
    int[] changed = {0, PAGE, 15 * PAGE, MIB + 7 * PAGE, 9 * MIB + PAGE, 17 * MIB - PAGE};
    MissedWrites missed = new MissedWrites();
    missed.add(3 * MIB, MIB);
    for (int offset : changed) {
      missed.add(offset, PAGE);
      now[offset + PAGE - 1] = 2;
    }
    Arrays.fill(now, 3 * MIB, 4 * MIB, (byte) 0);
    Map<Long, byte[]> kept = new HashMap<>();

    long moved =
        rebuild(folder, now, new FakeCopy(old), new Safeguard(missed, kept::putAll, UNDAMAGED));

    assertThat(Arrays.mismatch(old, now)).isEqualTo(-1);
    assertThat((double) moved / (changed.length * PAGE)).isBetween(1.0, 1.2);
    assertThat(kept).isEmpty();
  }

  @Test
  void run_keepsThePagesThatNoWriteExplains(@TempDir Path folder) throws Exception {
    byte[] old = new byte[2 * MIB];
    Arrays.fill(old, 0, MIB + PAGE, (byte) 1);
    byte[] now = old.clone();
    Arrays.fill(now, 0, 2 * PAGE, (byte) 2);
    Arrays.fill(now, MIB, 2 * MIB, (byte) 0);
    MissedWrites missed = new MissedWrites();
    missed.add(0, PAGE + 512);
    Map<Long, byte[]> kept = new HashMap<>();

    var _ = rebuild(folder, now, new FakeCopy(old), new Safeguard(missed, kept::putAll, UNDAMAGED));

    assertThat(kept).containsOnlyKeys((long) PAGE, (long) MIB);
    assertThat(kept.values()).allSatisfy(it -> assertThat(it).hasSize(PAGE).containsOnly(1));
  }

  @Test
  void run_whenAPageCantBeKept_leavesIt(@TempDir Path folder) throws Exception {
    byte[] old = new byte[MIB];
    old[0] = 1;
    Rebuild.Keeper full =
        _ -> {
          throw new IOException("no room");
        };
    Safeguard safeguard = new Safeguard(new MissedWrites(), full, UNDAMAGED);

    assertThatIOException()
        .isThrownBy(() -> rebuild(folder, new byte[MIB], new FakeCopy(old), safeguard));
    assertThat(old[0]).isOne();
  }

  private static long rebuild(Path folder, byte[] now, FakeCopy copy, Safeguard safeguard)
      throws IOException, InterruptedException {

    try (FileChannel ours = FileChannel.open(Files.write(folder.resolve("ours"), now));
        FileChannel theirs = FileChannel.open(Files.write(folder.resolve("theirs"), copy.content));
        ByteChannel digests = FakeCopy.connect(new Digests(theirs)::answer)) {
      return new Rebuild(new Digests(ours), digests, copy.link, new RangeLock())
          .run(now.length, safeguard, _ -> {});
    } finally {
      copy.link.close("the test is over");
    }
  }
}
