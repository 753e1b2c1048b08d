package io.mycelium.distribution;

import static java.lang.foreign.ValueLayout.JAVA_INT;

import java.lang.foreign.FunctionDescriptor;
import java.lang.foreign.Linker;
import java.lang.foreign.MemoryLayout;
import java.lang.invoke.MethodHandle;

/** A function of the C library that returns an {@code int}. */
public record NativeFunction(MethodHandle handle) {
  private static final int FIRST_VARIADIC = 2;

  /**
   * Links a function. Arguments after the second are variadic, as for {@code open} and {@code
   * ioctl}.
   */
  @SuppressWarnings("restricted") // Java has no methods for these calls.
  public static NativeFunction of(String name, MemoryLayout... arguments) {
    Linker linker = Linker.nativeLinker();
    return new NativeFunction(
        linker.downcallHandle(
            linker.defaultLookup().findOrThrow(name),
            FunctionDescriptor.of(JAVA_INT, arguments),
            arguments.length < FIRST_VARIADIC
                ? new Linker.Option[0]
                : new Linker.Option[] {Linker.Option.firstVariadicArg(FIRST_VARIADIC)}));
  }

  /** Calls the function. */
  public int call(Object... arguments) {
    try {
      return (int) handle.invokeWithArguments(arguments);
    } catch (RuntimeException | Error e) {
      throw e;
    } catch (Throwable e) {
      throw new IllegalStateException("a native call failed", e);
    }
  }
}
