package io.mycelium.simulation;

import ch.qos.logback.classic.Level;
import ch.qos.logback.classic.Logger;
import ch.qos.logback.classic.LoggerContext;
import ch.qos.logback.classic.turbo.TurboFilter;
import ch.qos.logback.core.spi.FilterReply;
import io.mycelium.fleet.operator.WardenException;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.slf4j.LoggerFactory;
import org.slf4j.Marker;

/** Silences the log of simulated nodes, and reports an actor that fails without a store's fault. */
final class CrashWatch extends TurboFilter {
  static void install() {
    ((LoggerContext) LoggerFactory.getILoggerFactory()).addTurboFilter(new CrashWatch());
  }

  @Override
  public FilterReply decide(
      @Nullable Marker marker,
      Logger logger,
      Level level,
      @Nullable String format,
      Object @Nullable [] arguments,
      @Nullable Throwable failure) {
    if (!World.CURRENT.isBound()) {
      return FilterReply.NEUTRAL;
    }
    if (failure != null) {
      Throwable root = failure;
      while (root.getCause() != null) {
        root = root.getCause();
      }
      // The refresh of the tokens logs the second for an entity that does not answer.
      if (!(root instanceof SimulatedJournal.StoreFault || root instanceof WardenException)) {
        World.current().safety.broken(of(root));
      }
    }
    // Without a format, the caller only asks whether the level is enabled.
    return format == null && level.equals(Level.ERROR) ? FilterReply.ACCEPT : FilterReply.DENY;
  }

  static Violation of(Throwable crash) {
    return new Violation(
        "NO_CRASH", crash + " at " + Stream.of(crash.getStackTrace()).limit(4).toList());
  }
}
