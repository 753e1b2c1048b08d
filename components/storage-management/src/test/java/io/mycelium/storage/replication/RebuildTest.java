package io.mycelium.storage.replication;

import static org.assertj.core.api.Assertions.assertThat;

import java.nio.channels.ByteChannel;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Arrays;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class RebuildTest {
  private static final int MIB = 1 << 20;
  private static final int PAGE = 4096;

  @Test
  void run_makesTheCopyEqual_andMovesLittleMoreThanTheChanges(@TempDir Path folder)
      throws Exception {
    byte[] old = new byte[17 * MIB];
    Arrays.fill(old, 0, 4 * MIB, (byte) 1);
    byte[] now = old.clone();
    int[] changed = {0, PAGE, 15 * PAGE, MIB + 7 * PAGE, 9 * MIB + PAGE, 17 * MIB - PAGE};
    for (int offset : changed) {
      now[offset + PAGE - 1] = 2;
    }
    Arrays.fill(now, 3 * MIB, 4 * MIB, (byte) 0);
    FakeCopy copy = new FakeCopy(old);

    try (FileChannel ours = FileChannel.open(Files.write(folder.resolve("ours"), now));
        FileChannel theirs = FileChannel.open(Files.write(folder.resolve("theirs"), old));
        ByteChannel digests = FakeCopy.connect(new Digests(theirs)::answer)) {
      long moved =
          new Rebuild(new Digests(ours), digests, copy.link, new RangeLock())
              .run(now.length, _ -> {});

      assertThat(Arrays.mismatch(copy.content, now)).isEqualTo(-1);
      assertThat((double) moved / (changed.length * PAGE)).isBetween(1.0, 1.2);
    } finally {
      copy.link.close("the test is over");
    }
  }
}
