package io.mycelium.ram;

import static java.lang.foreign.ValueLayout.JAVA_INT;
import static java.lang.foreign.ValueLayout.JAVA_LONG;

import java.io.IOException;
import java.lang.foreign.Arena;
import java.lang.foreign.FunctionDescriptor;
import java.lang.foreign.Linker;
import java.lang.foreign.MemorySegment;
import java.lang.invoke.MethodHandle;

/** The system calls of write tracking, for Linux on x86-64. */
final class Linux {
  private static final long OPEN = 2;
  private static final long CLOSE = 3;
  private static final long IOCTL = 16;
  private static final long USERFAULTFD = 323;
  private static final long O_CLOEXEC = 0x80000;
  private static final long UFFD_USER_MODE_ONLY = 1;

  private final MethodHandle syscall;

  @SuppressWarnings("restricted")
  Linux() throws IOException {
    String platform = System.getProperty("os.name") + " on " + System.getProperty("os.arch");
    if (!platform.equals("Linux on amd64")) {
      throw new IOException("this is " + platform);
    }
    Linker linker = Linker.nativeLinker();
    syscall =
        linker.downcallHandle(
            linker.defaultLookup().findOrThrow("syscall"),
            FunctionDescriptor.of(JAVA_LONG, JAVA_LONG, JAVA_LONG, JAVA_LONG, JAVA_LONG),
            Linker.Option.firstVariadicArg(1),
            Linker.Option.captureCallState("errno"));
  }

  /** Opens a file for reading. */
  long open(String path) throws IOException {
    try (Arena arena = Arena.ofConfined()) {
      return call("open " + path, OPEN, arena.allocateFrom(path).address(), O_CLOEXEC, 0);
    }
  }

  /** Creates a userfaultfd of the kind that needs no privilege. */
  long userfaultfd() throws IOException {
    return call("userfaultfd", USERFAULTFD, O_CLOEXEC | UFFD_USER_MODE_ONLY, 0, 0);
  }

  long ioctl(String name, long descriptor, long request, MemorySegment argument)
      throws IOException {
    return call(name, IOCTL, descriptor, request, argument.address());
  }

  void close(long descriptor) {
    try {
      call("close", CLOSE, descriptor, 0, 0);
    } catch (IOException theDescriptorIsFreedAnyway) {
      return;
    }
  }

  private long call(String name, long number, long first, long second, long third)
      throws IOException {
    try (Arena arena = Arena.ofConfined()) {
      MemorySegment errno = arena.allocate(Linker.Option.captureStateLayout());
      long result;
      try {
        result = (long) syscall.invokeExact(errno, number, first, second, third);
      } catch (Throwable e) {
        throw new IOException(name + " could not be called", e);
      }
      if (result < 0) {
        throw new IOException("%s failed with errno %d".formatted(name, errno.get(JAVA_INT, 0)));
      }
      return result;
    }
  }
}
