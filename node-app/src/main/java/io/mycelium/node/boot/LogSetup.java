package io.mycelium.node.boot;

import ch.qos.logback.classic.Level;
import ch.qos.logback.classic.LoggerContext;
import ch.qos.logback.classic.encoder.PatternLayoutEncoder;
import ch.qos.logback.classic.spi.Configurator;
import ch.qos.logback.classic.spi.ConfiguratorRank;
import ch.qos.logback.classic.spi.ILoggingEvent;
import ch.qos.logback.core.ConsoleAppender;
import ch.qos.logback.core.spi.ContextAwareBase;
import java.util.List;
import org.slf4j.Logger;

/**
 * Configures the logging of every process. It is done in code, because reading a configuration file
 * took a twentieth of a node's start.
 */
@ConfiguratorRank(ConfiguratorRank.CUSTOM_HIGH_PRIORITY)
public final class LogSetup extends ContextAwareBase implements Configurator {
  /** The environment variable with the lowest level that is logged. */
  private static final String LEVEL = "MYCELIUM_LOG";

  private static final String PATTERN =
      "%d{yyyy-MM-dd'T'HH:mm:ss.SSS'Z',UTC} %-5level %logger{20} %msg%n";

  /** Libraries that log each of their steps; only the benchmarks use PF4J. */
  private static final List<String> TALKATIVE =
      List.of(
          "org.eclipse.jetty",
          "org.pf4j",
          "org.apache.pekko.cluster.sharding",
          "org.apache.pekko.cluster.singleton");

  @Override
  public ExecutionStatus configure(LoggerContext context) {
    PatternLayoutEncoder encoder = new PatternLayoutEncoder();
    encoder.setContext(context);
    encoder.setPattern(PATTERN);
    encoder.start();

    // Standard output is for answers.
    ConsoleAppender<ILoggingEvent> appender = new ConsoleAppender<>();
    appender.setContext(context);
    appender.setName("log");
    appender.setTarget("System.err");
    appender.setEncoder(encoder);
    appender.start();

    TALKATIVE.forEach(name -> context.getLogger(name).setLevel(Level.WARN));
    // These would quote malformed requests, which any client of a service can send.
    context.getLogger("org.eclipse.jetty.http.HttpParser").setLevel(Level.ERROR);
    context.getLogger("org.eclipse.jetty.util.HostPort").setLevel(Level.ERROR);
    // The journal reports each failure of the Cassandra driver once, in its own words.
    context.getLogger("com.datastax.oss.driver").setLevel(Level.ERROR);
    var root = context.getLogger(Logger.ROOT_LOGGER_NAME);
    root.setLevel(Level.toLevel(System.getenv(LEVEL), Level.INFO));
    root.addAppender(appender);
    return ExecutionStatus.DO_NOT_INVOKE_NEXT_IF_ANY;
  }
}
