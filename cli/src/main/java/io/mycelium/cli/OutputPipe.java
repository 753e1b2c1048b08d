package io.mycelium.cli;

import java.io.IOException;
import java.lang.foreign.Arena;
import java.lang.foreign.FunctionDescriptor;
import java.lang.foreign.Linker;
import java.lang.foreign.MemorySegment;
import java.lang.foreign.ValueLayout;
import java.lang.invoke.MethodHandle;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;

/** Asks the C library about standard output, where Java has no call of its own. */
final class OutputPipe {
  private static final int STDOUT = 1;
  private static final int POLLFD_BYTES = 8;
  private static final int REVENTS_OFFSET = 6;
  private static final int POLLERR_OR_POLLHUP = 0x8 | 0x10;
  private static final int FILE_TYPE = 0xf000;
  private static final int CHARACTER_DEVICE = 0x2000;

  private OutputPipe() {}

  /** Whether standard output is a terminal. {@code System.console()} also checks standard input. */
  @SuppressWarnings("restricted")
  static boolean isTerminal() {
    if (!mayBeDevice()) {
      return false;
    }
    Linker linker = Linker.nativeLinker();
    MethodHandle isatty =
        linker.downcallHandle(
            linker.defaultLookup().findOrThrow("isatty"),
            FunctionDescriptor.of(ValueLayout.JAVA_INT, ValueLayout.JAVA_INT));
    try {
      return (int) isatty.invokeExact(STDOUT) == 1;
    } catch (Throwable e) {
      throw new IllegalStateException("isatty(3) on standard output failed", e);
    }
  }

  /** Spares files and pipes the time that the first native call takes. */
  private static boolean mayBeDevice() {
    try {
      int mode = (int) Files.getAttribute(Path.of("/dev/stdout"), "unix:mode");
      return (mode & FILE_TYPE) == CHARACTER_DEVICE;
    } catch (IOException unknown) {
      return true;
    }
  }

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
