package io.mycelium.testbed;

import static java.lang.foreign.ValueLayout.ADDRESS;
import static java.lang.foreign.ValueLayout.JAVA_INT;
import static java.lang.foreign.ValueLayout.JAVA_LONG;

import java.lang.foreign.Arena;
import java.lang.foreign.FunctionDescriptor;
import java.lang.foreign.Linker;
import java.lang.foreign.MemoryLayout;
import java.lang.foreign.MemorySegment;
import java.lang.invoke.MethodHandle;
import java.nio.file.Path;

/** The calls of 64-bit Linux that hosts need and Java has no method for. */
@SuppressWarnings("restricted")
final class SystemCalls {
  static final int READ_ONLY = 0;
  static final int READ_WRITE_NONBLOCKING = 0x802;

  private static final int CLONE_NEWNET = 0x40000000;
  private static final int POLLIN = 1;
  private static final int FIRST_VARIADIC = 2;

  private static final MethodHandle OPEN = variadic("open", ADDRESS, JAVA_INT);
  private static final MethodHandle IOCTL = variadic("ioctl", JAVA_INT, JAVA_LONG, ADDRESS);
  private static final MethodHandle CLOSE = function("close", JAVA_INT, JAVA_INT);
  private static final MethodHandle SETNS = function("setns", JAVA_INT, JAVA_INT, JAVA_INT);
  private static final MethodHandle POLL = function("poll", JAVA_INT, ADDRESS, JAVA_LONG, JAVA_INT);
  private static final MethodHandle READ =
      function("read", JAVA_LONG, JAVA_INT, ADDRESS, JAVA_LONG);
  private static final MethodHandle WRITE =
      function("write", JAVA_LONG, JAVA_INT, ADDRESS, JAVA_LONG);

  private SystemCalls() {}

  /** An open file descriptor. */
  record Descriptor(int number, Path file) implements AutoCloseable {
    static Descriptor open(Path file, int flags) {
      try (Arena arena = Arena.ofConfined()) {
        long number = call(OPEN, arena.allocateFrom(file.toString()), flags);
        return new Descriptor((int) checked("open", file, number), file);
      }
    }

    void control(long request, MemorySegment argument) {
      checked("ioctl", file, call(IOCTL, number, request, argument));
    }

    /** Moves the calling thread into the network namespace that this descriptor names. */
    void enterNetwork() {
      checked("setns", file, call(SETNS, number, CLONE_NEWNET));
    }

    /** Returns when there is something to read, or after the timeout. */
    void awaitInput(int timeoutMs) {
      try (Arena arena = Arena.ofConfined()) {
        call(POLL, arena.allocateFrom(JAVA_INT, number, POLLIN), 1L, timeoutMs);
      }
    }

    /** The number of bytes read; negative if there is nothing to read. */
    long read(MemorySegment buffer) {
      return call(READ, number, buffer, buffer.byteSize());
    }

    void write(MemorySegment bytes) {
      call(WRITE, number, bytes, bytes.byteSize());
    }

    @Override
    public void close() {
      call(CLOSE, number);
    }
  }

  private static long checked(String name, Path file, long result) {
    if (result < 0) {
      throw new FleetException("the system call %s failed for %s".formatted(name, file));
    }
    return result;
  }

  private static long call(MethodHandle function, Object... arguments) {
    try {
      return ((Number) function.invokeWithArguments(arguments)).longValue();
    } catch (Throwable e) {
      throw new FleetException("a system call could not be made", e);
    }
  }

  private static MethodHandle function(String name, MemoryLayout result, MemoryLayout... takes) {
    return link(name, FunctionDescriptor.of(result, takes));
  }

  private static MethodHandle variadic(String name, MemoryLayout... takes) {
    return link(
        name,
        FunctionDescriptor.of(JAVA_INT, takes),
        Linker.Option.firstVariadicArg(FIRST_VARIADIC));
  }

  private static MethodHandle link(String name, FunctionDescriptor type, Linker.Option... options) {
    Linker linker = Linker.nativeLinker();
    return linker.downcallHandle(linker.defaultLookup().findOrThrow(name), type, options);
  }
}
