package io.mycelium.ram;

import static io.mycelium.ram.TestRegion.WAIT;
import static io.mycelium.ram.TestRegion.assertHolds;
import static io.mycelium.ram.TestRegion.epoch;
import static org.assertj.core.api.Assertions.assertThat;

import io.mycelium.ram.contract.DistributedRam.Checkpoint;
import io.mycelium.ram.contract.DistributedRam.Replica;
import io.mycelium.ram.contract.DistributedRam.Source;
import java.io.IOException;
import java.lang.foreign.Arena;
import java.lang.foreign.MemorySegment;
import java.nio.file.Path;
import java.util.BitSet;
import java.util.Map;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** A replica that is killed in the middle of an epoch holds exactly a committed one. */
@Tag("slow")
class KilledReplicaTest {
  private static final int PAGES = 2048;

  enum Moment {
    AMID_THE_PAGES,
    AFTER_THE_RECORD
  }

  @TempDir Path directory;

  @ParameterizedTest
  @EnumSource
  void replica_killedInMidEpoch_holdsExactlyACommittedEpoch(Moment moment) throws IOException {
    try (LoopbackNode host = new LoopbackNode(directory);
        TestRegion region = new TestRegion(directory, PAGES)) {
      Replica replica = region.replica("replica", 1);
      ReplicaFiles files = new ReplicaFiles(Path.of(replica.file()), replica.bytes(), "one boot");
      byte[] first;
      try (ChildJvm child = new ChildJvm("replica", replica.file(), replica.bytes(), Map.of())) {
        Source source = region.source(1, child.readLine());
        region.rewrite(PAGES);
        first = region.content();
        epoch(host.ram, source, (byte) 1);
        region.rewrite(PAGES);
        AtomicInteger frames = new AtomicInteger();
        host.tap =
            (type, _) -> {
              if (moment == Moment.AMID_THE_PAGES && frames.incrementAndGet() == 100) {
                child.process.destroyForcibly().onExit().join();
              } else if (type == Wire.COMMIT) {
                while (child.process.isAlive() && files.read().checkpoint().epoch() == 1) {
                  Thread.onSpinWait();
                }
                child.process.destroyForcibly();
              }
            };
        host.ram.capture(source);
        host.ram.commit(source, new byte[] {2}, WAIT);
      }

      Checkpoint held = host.ram.takeOver(replica.withFence(2)).orElseThrow();

      int expected = moment == Moment.AMID_THE_PAGES ? 1 : 2;
      assertThat(held.epoch()).isEqualTo(expected);
      assertThat(held.attachment()).containsExactly(expected);
      assertHolds(replica, expected == 1 ? first : region.content());
    }
  }

  // A kill hits the copy into the region only by luck, so this test sets that state up.
  @Test
  void takeOver_ofAnEpochThatIsHalfCopied_finishesTheCopy() throws IOException {
    try (LoopbackNode node = new LoopbackNode(directory);
        TestRegion region = new TestRegion(directory, 8);
        Arena arena = Arena.ofConfined()) {
      Replica replica = region.replica("replica", 1);
      node.ram.openReplica(replica);
      ReplicaFiles files = new ReplicaFiles(Path.of(replica.file()), replica.bytes(), "one boot");
      region.rewrite(4);
      MemorySegment staging = files.mapNewStaging(arena).copyFrom(region.memory);
      staging.asSlice(Pages.bytes(4)).fill((byte) 9);
      BitSet staged = new BitSet();
      staged.set(0, 4);
      files.write(files.read().with(new Checkpoint(5, 1, new byte[0]), staged));
      Pages.copy(staging, 0, files.mapRegion(arena), 0);

      assertThat(node.ram.takeOver(replica.withFence(2))).map(Checkpoint::epoch).contains(5L);
      assertHolds(replica, region.content());
    }
  }
}
