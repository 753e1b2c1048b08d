package io.mycelium.cli;

import java.lang.foreign.Arena;
import java.lang.foreign.FunctionDescriptor;
import java.lang.foreign.Linker;
import java.lang.foreign.MemorySegment;
import java.lang.foreign.ValueLayout;
import java.lang.invoke.MethodHandle;
import java.time.Duration;

/** Detects that the reader of standard output has gone. Java has no call for this but a write. */
final class OutputPipe {
  private static final int STDOUT = 1;
  private static final int POLLFD_BYTES = 8;
  private static final int REVENTS_OFFSET = 6;
  private static final int POLLERR_OR_POLLHUP = 0x8 | 0x10;

  private OutputPipe() {}

  /** Waits for the pipe to close, at most for the limit; true if it has. */
  @SuppressWarnings("restricted")
  static boolean awaitClosed(Duration limit) {
    Linker linker = Linker.nativeLinker();
    MethodHandle poll =
        linker.downcallHandle(
            linker.defaultLookup().findOrThrow("poll"),
            FunctionDescriptor.of(
                ValueLayout.JAVA_INT,
                ValueLayout.ADDRESS,
                ValueLayout.JAVA_LONG,
                ValueLayout.JAVA_INT));
    try (Arena arena = Arena.ofConfined()) {
      MemorySegment pollfd = arena.allocate(POLLFD_BYTES, Integer.BYTES);
      pollfd.set(ValueLayout.JAVA_INT, 0, STDOUT);
      int ready = (int) poll.invokeExact(pollfd, 1L, (int) limit.toMillis());
      return ready > 0
          && (pollfd.get(ValueLayout.JAVA_SHORT, REVENTS_OFFSET) & POLLERR_OR_POLLHUP) != 0;
    } catch (Throwable e) {
      throw new IllegalStateException("poll(2) on standard output failed", e);
    }
  }
}
