package io.mycelium.runtime.services;

import java.lang.reflect.InvocationTargetException;
import java.lang.reflect.Method;
import java.lang.reflect.Modifier;
import java.time.Duration;
import java.util.Arrays;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletionException;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.RejectedExecutionException;
import java.util.function.Consumer;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/** The implementation of a contract in this JVM. */
public final class LocalTarget implements Target {
  /** Starts threads of the slot. */
  @FunctionalInterface
  public interface Threads {
    /**
     * Runs something.
     *
     * @throws RejectedExecutionException when the slot unloads
     */
    Thread start(String name, Runnable body);
  }

  private static final ServiceAnswer NO_METHOD =
      new ServiceAnswer.Failed(
          "it has no such method with these parameters in its version of the contract");

  private final Threads threads;
  private final Function<Throwable, String> failureText;
  private volatile @Nullable Held held;

  private record Held(Class<?> contract, Object implementation, Map<Signature, Method> methods) {}

  /** A method as a call names it; no class is looked up by a received name. */
  private record Signature(String method, List<String> parameters) {}

  /**
   * @param contract the slot's copy of it
   * @param failureText renders an exception of the component to text
   */
  public LocalTarget(
      Class<?> contract,
      Object implementation,
      Threads threads,
      Function<Throwable, String> failureText) {
    Map<Signature, Method> methods = new HashMap<>();
    for (Method each : contract.getMethods()) {
      if (!Modifier.isStatic(each.getModifiers())) {
        methods.putIfAbsent(new Signature(each.getName(), names(each.getParameterTypes())), each);
      }
    }
    held = new Held(contract, implementation, methods);
    this.threads = threads;
    this.failureText = failureText;
  }

  @Override
  public Running call(ServiceCall call, Duration atMost, Consumer<ServiceAnswer> end) {
    Held open = held;
    if (open == null) {
      end.accept(new ServiceAnswer.Untaken());
      return () -> {};
    }
    Method method = method(open, call);
    if (method == null) {
      end.accept(NO_METHOD);
      return () -> {};
    }
    try {
      Thread thread =
          threads.start(
              "call " + method.getName(),
              () -> end.accept(answer(open, method, call.arguments(), false)));
      return thread::interrupt;
    } catch (RejectedExecutionException unloads) {
      end.accept(new ServiceAnswer.Untaken());
      return () -> {};
    }
  }

  /** Makes a call on the current thread, which has the slot's context class loader meanwhile. */
  ServiceAnswer callDirectly(ServiceCall call) {
    Held open = held;
    if (open == null) {
      return new ServiceAnswer.Untaken();
    }
    Method method = method(open, call);
    if (method == null) {
      return NO_METHOD;
    }
    Thread caller = Thread.currentThread();
    ClassLoader before = caller.getContextClassLoader();
    caller.setContextClassLoader(open.contract().getClassLoader());
    try {
      return answer(open, method, call.arguments(), true);
    } finally {
      caller.setContextClassLoader(before);
    }
  }

  private static @Nullable Method method(Held open, ServiceCall call) {
    return open.methods().get(new Signature(call.method(), call.parameters()));
  }

  /** The types of parameters as a {@link ServiceCall} names them. */
  static List<String> names(Class<?>[] types) {
    String[] names = new String[types.length];
    Arrays.setAll(names, i -> types[i].getName());
    return List.of(names);
  }

  private ServiceAnswer answer(Held open, Method method, byte[] bytes, boolean isDirect) {
    @Nullable Object[] arguments;
    try {
      arguments = ValueReader.arguments(open.contract(), method, bytes);
    } catch (IllegalArgumentException e) {
      return new ServiceAnswer.Refused(String.valueOf(e.getMessage()));
    } catch (Throwable e) {
      return new ServiceAnswer.Failed(failureText.apply(e));
    }
    try {
      Object result = method.invoke(open.implementation(), arguments);
      return new ServiceAnswer.Returned("", ValueWriter.result(open.contract(), result));
    } catch (InvocationTargetException e) {
      Throwable thrown = ValueReader.thrown(e);
      if (isDirect && isInterrupt(thrown)) {
        // The caller gets no such exception, and must still see its interrupt.
        Thread.currentThread().interrupt();
      }
      return new ServiceAnswer.Failed(failureText.apply(thrown));
    } catch (IllegalArgumentException e) {
      return new ServiceAnswer.Failed("its answer: " + e.getMessage());
    } catch (Throwable e) {
      return new ServiceAnswer.Failed(failureText.apply(e));
    }
  }

  /** The failure of a future has the interrupt of another thread. */
  private static boolean isInterrupt(Throwable thrown) {
    if (thrown instanceof ExecutionException || thrown instanceof CompletionException) {
      return false;
    }
    try {
      return thrown instanceof InterruptedException
          || thrown.getCause() instanceof InterruptedException;
    } catch (Throwable brokenGetCause) {
      return false;
    }
  }

  @Override
  public void close() {
    held = null;
  }
}
