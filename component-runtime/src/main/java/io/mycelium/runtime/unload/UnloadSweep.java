package io.mycelium.runtime.unload;

import io.mycelium.runtime.loader.SlotLoader;
import io.mycelium.runtime.services.DirectCall;
import java.io.IOException;
import java.io.InputStream;
import java.lang.management.ManagementFactory;
import java.lang.reflect.Field;
import java.util.Map;
import java.util.Objects;
import java.util.ResourceBundle;
import java.util.Set;
import javax.management.JMException;
import javax.management.MBeanServer;
import javax.management.MBeanServerFactory;
import javax.management.ObjectName;
import org.jspecify.annotations.Nullable;

/**
 * Removes the JVM-wide state that a component has created outside its context, as far as the core
 * can find it: threads and their context class loaders, MBeans, JDBC drivers, bean caches, and the
 * defaults in {@link JvmDefaults}. Shutdown hooks are found only when the JVM was started with
 * {@code --add-opens java.base/java.lang=ALL-UNNAMED}.
 */
public final class UnloadSweep {
  private final SlotLoader loader;

  public UnloadSweep(SlotLoader loader) {
    this.loader = loader;
  }

  public void sweep() {
    threads();
    mBeans();
    drivers();
    shutdownHooks();
    new JvmDefaults(this::isOurs).restore();
    flushBeanCaches();
    ResourceBundle.clearCache(loader);
  }

  private boolean isOurs(@Nullable Object object) {
    return object != null && loader.equals(object.getClass().getClassLoader());
  }

  /** Interrupts the component's threads; frees all others from its loader. */
  private void threads() {
    Map<Thread, StackTraceElement[]> stacks = stacks();
    interruptThreadsOf(Set.of(loader.getName()), stacks);
    for (Thread thread : stacks.keySet()) {
      // Threads of a component's own class may throw when they are asked for their loader.
      if (isOurs(thread)) {
        thread.interrupt();
      } else if (!(thread.getClass().getClassLoader() instanceof SlotLoader)
          && loader.equals(thread.getContextClassLoader())) {
        thread.setContextClassLoader(ClassLoader.getSystemClassLoader());
      }
    }
  }

  /** The platform threads, without those that an application has lent for a direct call. */
  static Map<Thread, StackTraceElement[]> stacks() {
    Map<Thread, StackTraceElement[]> stacks = Thread.getAllStackTraces();
    stacks.values().removeIf(DirectCall::isIn);
    return stacks;
  }

  /** Interrupts every platform thread in code of these class loaders. */
  static void interruptThreadsOf(Set<String> loaderNames) {
    interruptThreadsOf(loaderNames, stacks());
  }

  private static void interruptThreadsOf(
      Set<String> loaderNames, Map<Thread, StackTraceElement[]> stacks) {
    stacks.forEach(
        (thread, frames) -> {
          for (StackTraceElement frame : frames) {
            String name = frame.getClassLoaderName();
            if (name != null && loaderNames.contains(name)) {
              thread.interrupt();
              return;
            }
          }
        });
  }

  private void mBeans() {
    // Creating the platform's server takes long, and starts the JDK's logging in an application.
    if (MBeanServerFactory.findMBeanServer(null).isEmpty()) {
      return;
    }
    MBeanServer server = ManagementFactory.getPlatformMBeanServer();
    for (ObjectName name : server.queryNames(null, null)) {
      unregister(server, name);
    }
  }

  private void unregister(MBeanServer server, ObjectName name) {
    try {
      if (loader.equals(server.getClassLoaderFor(name))) {
        server.unregisterMBean(name);
      }
    } catch (JMException alreadyGone) {
      return;
    }
  }

  private void drivers() {
    if (!loader.mayUse("java.sql")) {
      return;
    }
    try (InputStream code = DriverSweep.class.getResourceAsStream("DriverSweep.class")) {
      byte[] bytes = Objects.requireNonNull(code).readAllBytes();
      if (loader.define(DriverSweep.class.getName(), bytes).getConstructor().newInstance()
          instanceof Runnable sweep) {
        sweep.run();
      }
    } catch (IOException | ReflectiveOperationException e) {
      throw new IllegalStateException(e);
    }
  }

  private void shutdownHooks() {
    if (!Object.class.getModule().isOpen("java.lang", UnloadSweep.class.getModule())) {
      return;
    }
    try {
      var field = Class.forName("java.lang.ApplicationShutdownHooks").getDeclaredField("hooks");
      field.setAccessible(true);
      if (field.get(null) instanceof Map<?, ?> hooks) {
        for (Object hook : hooks.keySet().toArray()) {
          if (hook instanceof Thread thread && (isOurs(thread) || isOurs(body(thread)))) {
            Runtime.getRuntime().removeShutdownHook(thread);
          }
        }
      }
    } catch (ReflectiveOperationException | IllegalStateException otherJdkOrShuttingDown) {
      return;
    }
  }

  /** The task that a thread runs; its context class loader may be a component's by chance. */
  private static @Nullable Object body(Thread thread) throws ReflectiveOperationException {
    Field holders = Thread.class.getDeclaredField("holder");
    holders.setAccessible(true);
    Object holder = holders.get(thread);
    Field task = holder.getClass().getDeclaredField("task");
    task.setAccessible(true);
    return task.get(holder);
  }

  private static void flushBeanCaches() {
    // By name: a node may run on a runtime image without java.desktop.
    ModuleLayer.boot()
        .findModule("java.desktop")
        .ifPresent(
            desktop -> {
              Class<?> introspector = Class.forName(desktop, "java.beans.Introspector");
              try {
                if (introspector != null) {
                  introspector.getMethod("flushCaches").invoke(null);
                }
              } catch (ReflectiveOperationException e) {
                throw new IllegalStateException(e);
              }
            });
  }
}
