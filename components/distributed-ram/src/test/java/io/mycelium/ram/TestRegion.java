package io.mycelium.ram;

import static io.mycelium.ram.contract.DistributedRam.PAGE_BYTES;
import static java.lang.foreign.ValueLayout.JAVA_BYTE;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.mycelium.ram.contract.DistributedRam;
import io.mycelium.ram.contract.DistributedRam.Commit;
import io.mycelium.ram.contract.DistributedRam.Limits;
import io.mycelium.ram.contract.DistributedRam.LinkState;
import io.mycelium.ram.contract.DistributedRam.Replica;
import io.mycelium.ram.contract.DistributedRam.Source;
import io.mycelium.ram.contract.DistributedRam.SourceStatus;
import java.io.IOException;
import java.lang.foreign.Arena;
import java.lang.foreign.MemorySegment;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Arrays;
import java.util.List;
import java.util.SplittableRandom;
import java.util.function.Predicate;

/** A mapped file that a test writes to, and the steps of replicating it. */
final class TestRegion implements AutoCloseable {
  static final String NAME = "test/region";
  static final Duration WAIT = Duration.ofSeconds(30);

  private final Arena arena = Arena.ofShared();
  private final SplittableRandom random = new SplittableRandom(28);
  final Path file;
  final MemorySegment memory;

  TestRegion(Path directory, int pages) throws IOException {
    file = Files.createTempFile(directory, "source", "");
    memory = Pages.mapWritable(file, Pages.bytes(pages), arena);
  }

  Source source(long fence, String... replicas) {
    return new Source(NAME, file.toString(), fence, 0, List.of(replicas), Limits.defaults());
  }

  Replica replica(String fileName, long fence) {
    return new Replica(NAME, file.resolveSibling(fileName).toString(), memory.byteSize(), fence);
  }

  /** Fills the first pages with new random bytes. */
  void rewrite(int pages) {
    byte[] content = new byte[PAGE_BYTES];
    for (int page = 0; page < pages; page++) {
      random.nextBytes(content);
      Pages.write(content, memory, page);
    }
  }

  /** Zeroes a random page, changes a few of its bytes, or flips a byte that often flips back. */
  void changeOnePage() {
    long page = Pages.bytes(random.nextInt(Pages.count(memory)));
    switch (random.nextInt(4)) {
      case 0 -> memory.asSlice(page, PAGE_BYTES).fill((byte) 0);
      case 1 -> memory.asSlice(page, PAGE_BYTES).fill((byte) random.nextInt());
      case 2 -> memory.set(JAVA_BYTE, page + random.nextInt(PAGE_BYTES), (byte) random.nextInt());
      default -> memory.set(JAVA_BYTE, page, (byte) ~memory.get(JAVA_BYTE, page));
    }
  }

  byte[] content() {
    return memory.toArray(JAVA_BYTE);
  }

  static SourceStatus preCopyUntil(DistributedRam ram, Source source, Predicate<SourceStatus> end) {
    return await()
        .atMost(Duration.ofMinutes(1))
        .pollInSameThread()
        .pollDelay(Duration.ZERO)
        .pollInterval(Duration.ofMillis(2))
        .until(() -> ram.preCopy(source, Duration.ofMillis(50)), end);
  }

  static SourceStatus preCopyUntil(DistributedRam ram, Source source, LinkState state) {
    return preCopyUntil(
        ram, source, status -> status.links().stream().allMatch(link -> link.state() == state));
  }

  /** Takes an epoch of a region that nobody writes to, and expects every replica to commit it. */
  static long epoch(DistributedRam ram, Source source, byte... attachment) {
    preCopyUntil(ram, source, LinkState.READY);
    assertThat(ram.capture(source)).isEqualTo(source.replicas());
    Commit commit = ram.commit(source, attachment, WAIT);
    assertThat(commit.nodes()).isEqualTo(source.replicas());
    return commit.epoch();
  }

  static void assertHolds(Replica replica, byte[] expected) throws IOException {
    byte[] actual = Files.readAllBytes(Path.of(replica.file()));
    assertThat(Arrays.mismatch(actual, expected)).as("first wrong byte").isEqualTo(-1);
  }

  @Override
  public void close() {
    arena.close();
  }
}
