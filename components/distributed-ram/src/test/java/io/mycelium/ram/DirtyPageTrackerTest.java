package io.mycelium.ram;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.mycelium.ram.contract.DistributedRam;
import java.io.IOException;
import java.lang.foreign.Arena;
import java.lang.foreign.MemorySegment;
import java.nio.file.Path;
import java.util.HashSet;
import java.util.Set;
import java.util.SplittableRandom;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class DirtyPageTrackerTest {
  private final PageHash hash = new PageHash(new SplittableRandom(1));

  @Test
  void hash_ofPagesThatDifferInOneBit_differs() {
    byte[] page = new byte[DistributedRam.PAGE_BYTES];
    Set<Long> hashes = new HashSet<>(Set.of(hash.of(page)));
    for (int bit = 0; bit < page.length * 8; bit++) {
      page[bit / 8] = (byte) (1 << bit % 8);
      hashes.add(hash.of(page));
      page[bit / 8] = 0;
    }
    assertThat(hashes).hasSize(page.length * 8 + 1);
  }

  @Test
  @SuppressWarnings("MustBeClosedChecker")
  void selfCheck_ofATrackerThatMissesWrites_fails() {
    Arena arena = Arena.ofConfined();
    MemorySegment region = arena.allocate(Pages.bytes(16));
    DirtyPageTracker halfBlind = new HashSweep(region.asSlice(0, Pages.bytes(8)), hash, arena);

    assertThatThrownBy(() -> Trackers.check(halfBlind, region))
        .hasMessage("HASH_SWEEP failed its self-check: written={3, 6, 9, 12, 15}, found={3, 6}");
  }

  @Test
  void page_thatChangesForItsCopyAndThenBack_isSentAgain(@TempDir Path directory)
      throws IOException {
    try (LoopbackNode node = new LoopbackNode(directory);
        TestRegion region = new TestRegion(directory, 1024)) {
      var replica = region.replica("replica", 1);
      var source = region.source(1, node.id());
      node.ram.openReplica(replica);
      region.memory.fill((byte) 1);
      AtomicInteger frames = new AtomicInteger();
      // Both changes fall between two sweeps, since the first pass has more than 60 frames.
      node.tap =
          (type, _) -> {
            synchronized (frames) {
              int frame = type == Wire.PAGES ? frames.incrementAndGet() : 0;
              if (frame == 1 || frame == 60) {
                region.memory.fill((byte) (frame == 1 ? 2 : 1));
              }
            }
          };

      TestRegion.epoch(node.ram, source);

      assertThat(frames).hasValueGreaterThan(60);
      TestRegion.assertHolds(replica, region.content());
    }
  }
}
