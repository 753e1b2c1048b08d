package io.mycelium.runtime.library;

import java.lang.reflect.InvocationHandler;
import java.lang.reflect.Method;
import java.lang.reflect.Proxy;
import java.util.Arrays;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.BiConsumer;
import org.jspecify.annotations.Nullable;
import org.slf4j.ILoggerFactory;
import org.slf4j.Logger;
import org.slf4j.Marker;
import org.slf4j.helpers.FormattingTuple;
import org.slf4j.helpers.MessageFormatter;

/**
 * The SLF4J loggers of a component that has no provider. This class is defined in the slot's loader
 * and linked against the component's own SLF4J, so it may use only the JDK and what SLF4J 1.7 and 2
 * have in common. They have no common base class for loggers, hence the proxies.
 */
public class Slf4jLoggers implements ILoggerFactory {
  /** The sink of each enabled level, by the name of its logging method. */
  public static final Map<String, BiConsumer<String, @Nullable Throwable>> LEVELS =
      new ConcurrentHashMap<>();

  private static final Map<String, Logger> LOGGERS = new ConcurrentHashMap<>();

  /** Called by SLF4J. */
  public Slf4jLoggers() {}

  /** The method that both versions of SLF4J call on their provider. */
  public ILoggerFactory getLoggerFactory() {
    return this;
  }

  /** The name that SLF4J 1.7 reports. */
  public String getLoggerFactoryClassStr() {
    return getClass().getName();
  }

  @Override
  public Logger getLogger(String name) {
    return LOGGERS.computeIfAbsent(name, Slf4jLoggers::create);
  }

  private static Logger create(String name) {
    return (Logger)
        Proxy.newProxyInstance(
            Logger.class.getClassLoader(),
            new Class<?>[] {Logger.class},
            (proxy, method, arguments) -> invoke(name, proxy, method, arguments));
  }

  private static @Nullable Object invoke(
      String name, Object proxy, Method method, Object[] arguments) throws Throwable {
    if (method.isDefault()) {
      return InvocationHandler.invokeDefault(proxy, method, arguments);
    }
    return switch (method.getName()) {
      case "getName", "toString" -> name;
      case "hashCode" -> name.hashCode();
      case "equals" -> arguments[0] instanceof Logger other && name.equals(other.getName());
      case "isTraceEnabled", "isDebugEnabled" -> false;
      case "isInfoEnabled", "isWarnEnabled", "isErrorEnabled" -> true;
      default -> {
        BiConsumer<String, @Nullable Throwable> level = LEVELS.get(method.getName());
        if (level != null) {
          FormattingTuple line = format(method, arguments);
          level.accept(name + ": " + line.getMessage(), line.getThrowable());
        }
        yield null;
      }
    };
  }

  private static FormattingTuple format(Method method, Object[] arguments) {
    int pattern = method.getParameterTypes()[0] == Marker.class ? 1 : 0;
    Object[] values =
        method.isVarArgs()
            ? (Object[]) arguments[pattern + 1]
            : Arrays.copyOfRange(arguments, pattern + 1, arguments.length);
    return MessageFormatter.arrayFormat((String) arguments[pattern], values);
  }
}
