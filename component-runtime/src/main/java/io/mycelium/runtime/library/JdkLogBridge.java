package io.mycelium.runtime.library;

import io.mycelium.runtime.NodeFacilities;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.WeakHashMap;
import java.util.logging.ConsoleHandler;
import java.util.logging.Formatter;
import java.util.logging.Handler;
import java.util.logging.Level;
import java.util.logging.LogRecord;
import java.util.logging.Logger;
import java.util.logging.SimpleFormatter;
import org.jspecify.annotations.Nullable;

/**
 * The handler on the JDK's root logger that passes the records of components to their logs. {@code
 * System.Logger} writes to the same loggers. Records of other code are left to the other handlers.
 */
final class JdkLogBridge extends Handler {
  private static final JdkLogBridge INSTANCE = new JdkLogBridge();
  private static final Formatter MESSAGES = new SimpleFormatter();
  private static final StackWalker STACK =
      StackWalker.getInstance(StackWalker.Option.RETAIN_CLASS_REFERENCE);
  private static final Map<ClassLoader, LibraryLog> SLOTS =
      Collections.synchronizedMap(new WeakHashMap<>());

  private JdkLogBridge() {}

  /** Routes the records of a slot until its loader is collected. */
  static synchronized void open(ClassLoader loader, LibraryLog log) {
    SLOTS.put(loader, log);
    // Checked at each load, because any code in the JVM can reset the root logger.
    Logger root = Logger.getLogger("");
    List<Handler> handlers = List.of(root.getHandlers());
    if (!handlers.contains(INSTANCE)) {
      root.addHandler(INSTANCE);
    }
    for (Handler handler : handlers) {
      if (handler instanceof ConsoleHandler && handler.getFilter() == null) {
        handler.setFilter(record -> caller() == null);
      }
    }
  }

  /** The log of the slot that is nearest on the stack, or of the slot that owns the thread. */
  private static @Nullable LibraryLog caller() {
    return STACK
        .walk(
            frames ->
                frames
                    .map(frame -> SLOTS.get(frame.getDeclaringClass().getClassLoader()))
                    .filter(Objects::nonNull)
                    .findFirst())
        .orElseGet(() -> SLOTS.get(Thread.currentThread().getContextClassLoader()));
  }

  @Override
  public void publish(LogRecord record) {
    LibraryLog log = caller();
    if (log != null) {
      String name = record.getLoggerName();
      String prefix = name == null || name.isEmpty() ? "" : name + ": ";
      log.write(level(record), prefix + MESSAGES.formatMessage(record), record.getThrown());
    }
  }

  private static NodeFacilities.Level level(LogRecord record) {
    int value = record.getLevel().intValue();
    if (value >= Level.SEVERE.intValue()) {
      return NodeFacilities.Level.ERROR;
    }
    if (value >= Level.WARNING.intValue()) {
      return NodeFacilities.Level.WARN;
    }
    return value >= Level.INFO.intValue() ? NodeFacilities.Level.INFO : NodeFacilities.Level.DEBUG;
  }

  @Override
  public void flush() {}

  @Override
  public void close() {}
}
