package io.mycelium.runtime;

import io.mycelium.api.Configuration;
import io.mycelium.api.KeyValueStore;
import io.mycelium.api.Members;
import io.mycelium.api.Metrics;
import io.mycelium.runtime.port.SlotPorts;
import org.jspecify.annotations.Nullable;

/**
 * The services that the node provides to one slot. A null facility is refused to the component by
 * name. The component's listeners never get here: the node sees the runtime's wrappers.
 *
 * @param log takes the component's lines
 * @param keyValue the component's part of the fleet-wide store
 * @param configuration the component's settings on this node
 * @param metrics the slot's metrics; closed at unload when it is {@link AutoCloseable}
 * @param members the nodes of the fleet
 * @param programs the external programs; passed to the next slot at unload
 * @param ports the other facilities; closed at unload
 */
public record NodeFacilities(
    LogSink log,
    @Nullable KeyValueStore keyValue,
    @Nullable Configuration configuration,
    @Nullable Metrics metrics,
    @Nullable Members members,
    @Nullable SlotPrograms programs,
    SlotPorts ports) {
  /** A node that provides no ports. */
  public NodeFacilities(
      LogSink log,
      @Nullable KeyValueStore keyValue,
      @Nullable Configuration configuration,
      @Nullable Metrics metrics,
      @Nullable Members members,
      @Nullable SlotPrograms programs) {
    this(log, keyValue, configuration, metrics, members, programs, SlotPorts.NONE);
  }

  /** A node that runs no programs beside the JVM. */
  public NodeFacilities(
      LogSink log,
      @Nullable KeyValueStore keyValue,
      @Nullable Configuration configuration,
      @Nullable Metrics metrics,
      @Nullable Members members) {
    this(log, keyValue, configuration, metrics, members, null);
  }

  /** Takes lines of text, already cut and cleaned. */
  @FunctionalInterface
  public interface LogSink {
    /** Appends a line. */
    void line(Level level, String line);

    /**
     * Whether it also takes the component's records of the JDK's loggers, by a JVM-wide handler.
     */
    default boolean takesJdkRecords() {
      return true;
    }
  }

  /** The severity of a line. */
  public enum Level {
    /** For the component's author. */
    DEBUG,
    /** May be of interest to an operator. */
    INFO,
    /** An operator should look. */
    WARN,
    /** Something has failed. */
    ERROR
  }

  /** Gives back the metrics, programs and ports of a slot that has no context to do so. */
  public void close() {
    ports.close();
    if (programs != null) {
      programs.close();
    }
    if (metrics instanceof AutoCloseable closeable) {
      try {
        closeable.close();
      } catch (Exception e) {
        log.line(Level.ERROR, "the slot's metrics could not be closed: " + e);
      }
    }
  }

  /** A node that only has a log. */
  public static NodeFacilities logOnly(LogSink log) {
    return new NodeFacilities(log, null, null, null, null);
  }
}
