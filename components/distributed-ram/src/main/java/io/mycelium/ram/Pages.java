package io.mycelium.ram;

import static io.mycelium.ram.contract.DistributedRam.PAGE_BYTES;
import static java.lang.foreign.ValueLayout.JAVA_BYTE;

import java.io.IOException;
import java.lang.foreign.Arena;
import java.lang.foreign.MemorySegment;
import java.nio.channels.FileChannel;
import java.nio.channels.FileChannel.MapMode;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;

/** Access to a memory segment by page number. */
final class Pages {
  private Pages() {}

  static long bytes(int pages) {
    return (long) pages * PAGE_BYTES;
  }

  static int count(MemorySegment segment) {
    return Math.toIntExact(segment.byteSize() / PAGE_BYTES);
  }

  static void read(MemorySegment segment, int page, byte[] into) {
    MemorySegment.copy(segment, JAVA_BYTE, bytes(page), into, 0, PAGE_BYTES);
  }

  static void write(byte[] content, MemorySegment segment, int page) {
    MemorySegment.copy(content, 0, segment, JAVA_BYTE, bytes(page), PAGE_BYTES);
  }

  static void copy(MemorySegment from, int fromPage, MemorySegment to, int toPage) {
    MemorySegment.copy(from, bytes(fromPage), to, bytes(toPage), PAGE_BYTES);
  }

  /** Maps a file for writing, and extends it to this size if it is shorter. */
  static MemorySegment mapWritable(Path file, long bytes, Arena arena) throws IOException {
    try (FileChannel channel =
        FileChannel.open(file, StandardOpenOption.READ, StandardOpenOption.WRITE)) {
      return channel.map(MapMode.READ_WRITE, 0, bytes, arena);
    }
  }
}
