package io.mycelium.ram;

import static java.lang.foreign.ValueLayout.JAVA_BYTE;
import static org.assertj.core.api.Assertions.assertThat;

import io.mycelium.ram.contract.DistributedRam.Limits;
import io.mycelium.ram.contract.DistributedRam.Replica;
import io.mycelium.ram.contract.DistributedRam.Source;
import io.mycelium.ram.contract.DistributedRam.Tracking;
import java.io.IOException;
import java.nio.file.Path;
import java.util.BitSet;
import java.util.List;
import java.util.Map;
import java.util.SplittableRandom;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Needs Linux 6.7 on x86-64, with userfaultfd allowed. */
@Tag("write-tracking")
class PagemapScanTest {
  private static final int PAGES = 8192;

  @TempDir Path directory;
  private LoopbackNode node;
  private TestRegion region;

  @BeforeEach
  void open() throws IOException {
    node = new LoopbackNode(directory);
    region = new TestRegion(directory, PAGES);
    assertThat(node.trackers.scanProblem()).isEmpty();
  }

  @AfterEach
  void close() throws IOException {
    node.close();
    region.close();
  }

  @Test
  void scan_ofThisProcess_findsExactlyTheWrittenPages() throws IOException {
    long pid = ProcessHandle.current().pid();
    try (DirtyPageTracker tracker = node.trackers.best(region.file, region.memory, pid)) {
      assertThat(tracker.kind()).isEqualTo(Tracking.PAGEMAP_SCAN);
      SplittableRandom random = new SplittableRandom(3);
      for (int round = 0; round < 3; round++) {
        BitSet written = new BitSet();
        random.ints(3000, 0, PAGES).forEach(written::set);
        written.stream().forEach(page -> region.memory.set(JAVA_BYTE, Pages.bytes(page), (byte) 1));

        assertThat(tracker.collect()).isEqualTo(written);
      }
    }
  }

  @Test
  void program_withTheWriterEnvironment_isScannedUntilItEnds() throws IOException {
    String file = region.file.toString();
    Replica replica = region.replica("replica", 1);
    node.ram.openReplica(replica);
    Source source;
    try (ChildJvm writer = new ChildJvm("writer", file, 0, node.ram.writerEnvironment(file))) {
      writer.readLine();
      long pid = writer.process.pid();
      source = new Source(TestRegion.NAME, file, 1, pid, List.of(node.id()), Limits.defaults());
      TestRegion.epoch(node.ram, source);
      writer.write(77);
      TestRegion.epoch(node.ram, source);

      assertThat(node.ram.preCopy(source, TestRegion.WAIT).tracking())
          .isEqualTo(Tracking.PAGEMAP_SCAN);
      TestRegion.assertHolds(replica, region.content());
      writer.write(78);
    }
    TestRegion.epoch(node.ram, source);

    TestRegion.assertHolds(replica, region.content());
    assertThat(node.warnings).singleElement().asString().contains("is hashed");
  }

  @Test
  void program_withoutTheWriterEnvironment_isHashed() throws IOException {
    try (ChildJvm writer = new ChildJvm("writer", region.file.toString(), 0, Map.of())) {
      writer.readLine();
      try (var tracker = node.trackers.best(region.file, region.memory, writer.process.pid())) {
        assertThat(tracker.kind()).isEqualTo(Tracking.HASH_SWEEP);
        assertThat(node.warnings).singleElement().asString().contains("writerEnvironment");
      }
    }
  }
}
