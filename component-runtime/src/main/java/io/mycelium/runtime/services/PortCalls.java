package io.mycelium.runtime.services;

import java.lang.reflect.InvocationHandler;
import java.lang.reflect.Method;
import java.lang.reflect.Proxy;
import java.util.Arrays;
import java.util.function.BiConsumer;
import java.util.function.BiFunction;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/** Calls a port through its interface, with arguments and results in the form of service values. */
public final class PortCalls {
  private PortCalls() {}

  /** A port whose calls {@code remote} answers, given the method's name and its arguments. */
  public static <P> P proxy(Class<P> type, BiFunction<String, byte[], byte[]> remote) {
    return implement(
        type,
        (_, method, arguments) -> {
          byte[] encoded =
              ValueWriter.arguments(
                  type, method.getName(), arguments == null ? new Object[0] : arguments);
          return ValueReader.result(type, method, remote.apply(method.getName(), encoded));
        });
  }

  /** A port of methods without results, whose calls {@code remote} sends without waiting. */
  public static <P> P oneWay(Class<P> type, BiConsumer<String, byte[]> remote) {
    return proxy(
        type,
        (method, arguments) -> {
          remote.accept(method, arguments);
          return ValueWriter.result(type, null);
        });
  }

  /** Answers a call that {@link #proxy} has encoded. Only methods of the interface can be named. */
  public static byte[] invoke(Class<?> type, Object port, String name, byte[] arguments) {
    Method method =
        Arrays.stream(type.getDeclaredMethods())
            .filter(each -> each.getName().equals(name))
            .findFirst()
            .orElseThrow(
                () ->
                    new IllegalArgumentException(
                        "%s has no method '%s'".formatted(type.getSimpleName(), name)));
    return ValueWriter.result(
        type, call(port, method, ValueReader.arguments(type, method, arguments)));
  }

  /** A port that gets its target before each call; {@code target} may refuse by throwing. */
  public static <P> P guarded(Class<P> type, Supplier<?> target) {
    return implement(type, (_, method, arguments) -> call(target.get(), method, arguments));
  }

  @SuppressWarnings("ReferenceEquality") // A port equals only itself.
  private static <P> P implement(Class<P> type, InvocationHandler calls) {
    Object identity = new Object();
    InvocationHandler handler =
        (proxy, method, arguments) -> {
          if (!method.getDeclaringClass().equals(Object.class)) {
            return calls.invoke(proxy, method, arguments);
          }
          return method.getName().equals("equals")
              ? proxy == arguments[0]
              : call(identity, method, arguments);
        };
    return type.cast(Proxy.newProxyInstance(type.getClassLoader(), new Class<?>[] {type}, handler));
  }

  private static @Nullable Object call(
      Object port, Method method, @Nullable Object @Nullable [] arguments) {
    try {
      return method.invoke(port, arguments);
    } catch (ReflectiveOperationException e) {
      throw ValueReader.thrown(e) instanceof RuntimeException thrown
          ? thrown
          : new IllegalStateException(method.getName() + " has failed: " + ValueReader.text(e), e);
    }
  }
}
