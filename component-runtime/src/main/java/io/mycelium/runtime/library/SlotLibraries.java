package io.mycelium.runtime.library;

import io.mycelium.runtime.FailureText;
import io.mycelium.runtime.context.SlotLog;
import io.mycelium.runtime.loader.SlotLoader;
import java.io.IOException;
import java.sql.Driver;
import java.sql.DriverManager;
import java.util.Iterator;
import java.util.ServiceConfigurationError;
import java.util.ServiceLoader;

/** Prepares logging and JDBC for the libraries of a slot. */
public final class SlotLibraries {
  /** A service loader may report the same fault forever. */
  private static final int MAX_DRIVER_FAILURES = 16;

  private SlotLibraries() {}

  /**
   * Runs on a thread of the slot before the component is created, because drivers are code of the
   * component. A failure is logged and does not stop the load.
   */
  public static void prepare(ClassLoader code, SlotLog log, boolean takesJdkRecords) {
    if (code instanceof SlotLoader loader) {
      LibraryLog lines = new LibraryLog(log.sink());
      if (takesJdkRecords) {
        withSystemLoader(() -> JdkLogBridge.open(loader, lines));
      }
      try {
        Slf4jBinding.install(loader, lines);
      } catch (IOException
          | ReflectiveOperationException
          | LinkageError
          | ServiceConfigurationError e) {
        log.warn("SLF4J is not connected to the component's log: " + FailureText.headline(e));
      }
      registerDrivers(loader, log);
    }
  }

  /** DriverManager searches for drivers once per JVM. A driver registers when it is initialized. */
  private static void registerDrivers(SlotLoader loader, SlotLog log) {
    Iterator<ServiceLoader.Provider<Driver>> drivers =
        ServiceLoader.load(Driver.class, loader).stream().iterator();
    int failures = 0;
    while (failures < MAX_DRIVER_FAILURES) {
      try {
        if (!drivers.hasNext()) {
          return;
        }
        withSystemLoader(DriverManager::getDrivers);
        var _ = drivers.next().get();
      } catch (ServiceConfigurationError | LinkageError e) {
        failures++;
        log.warn("a JDBC driver could not be registered: " + FailureText.full(e));
      }
    }
  }

  /** The JDK initializes a JVM-wide facility with the context class loader of its first user. */
  private static void withSystemLoader(Runnable body) {
    Thread thread = Thread.currentThread();
    ClassLoader before = thread.getContextClassLoader();
    thread.setContextClassLoader(ClassLoader.getSystemClassLoader());
    try {
      body.run();
    } finally {
      thread.setContextClassLoader(before);
    }
  }
}
