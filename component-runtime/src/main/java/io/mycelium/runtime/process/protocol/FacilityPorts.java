package io.mycelium.runtime.process.protocol;

import io.mycelium.api.KeyValueStore.Entry;
import io.mycelium.api.KeyValueStore.WriteResult;
import io.mycelium.api.Members.Member;
import io.mycelium.api.NotAvailableException.Facility;
import io.mycelium.api.TaskId;
import io.mycelium.runtime.port.SlotPorts;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/**
 * The ports that carry, as values, the facilities whose API has callbacks or live objects. Numbers
 * stand for watches, metrics and programs, and the node reports changes through {@link Child}.
 */
public final class FacilityPorts {
  /** The most bytes of the arguments, and of the result, of any call. */
  static final int MAX_VALUE_BYTES = FrameReader.MAX_FRAME_BYTES - 512;

  private static final int MAX_SLOT_PORT_VALUE_BYTES = 128 * 1024;

  private FacilityPorts() {}

  /** The key-value store. */
  public interface Store {
    /** The entry of a key. */
    Optional<Entry> get(String key);

    /** The entries under a prefix; those that don't fit arrive first, as changes of the watch. */
    List<Entry> list(long watch, String prefix);

    /** Writes a key. */
    WriteResult put(String key, byte[] value, long expectedVersion);

    /** Deletes a key. */
    WriteResult delete(String key, long expectedVersion);

    /** Starts a watch of the entries under a prefix. */
    void watch(long watch, String prefix);

    /** Ends a watch. */
    void unwatch(long watch);
  }

  /** The members of the fleet. */
  public interface Nodes {
    /** This node. */
    Member self();

    /** All nodes. */
    List<Member> all();

    /** Starts a watch of the members. */
    void watchMembers(long watch);

    /** Ends a watch. */
    void unwatch(long watch);
  }

  /** The slot's metrics. */
  public interface Figures {
    /** The kinds of metrics. */
    enum Kind {
      COUNTER,
      GAUGE,
      TIMER
    }

    /** Registers a metric under a number. */
    void register(int figure, Kind kind, String name);

    /** Adds to a counter. */
    void count(int figure, long amount);

    /** Sets a gauge. */
    void level(int figure, double value);

    /** Records a duration. */
    void time(int figure, long nanos);
  }

  /** The programs that the node runs for the component. */
  public interface Launcher {
    /** A running program, and the number by which the node knows it. */
    record Started(long program, TaskId task, long pid) {}

    /** Starts a program; empty if there is no room yet. */
    Optional<Started> start(
        TaskId task,
        List<String> command,
        Map<String, String> environment,
        String directory,
        long memoryBytes);

    /** Takes the programs that earlier slots have left. */
    List<Started> adopt();

    /** The state that is kept for a program. */
    byte[] state(long program);

    /** Replaces that state. */
    void keep(long program, byte[] state);

    /** Asks for {@link Child#exited}. */
    void watchExit(long program);

    /** Stops a program, and kills it after the grace period. */
    void stop(long program, Duration grace);
  }

  /** The child's own port. Its calls are one-way, and run in order on the child's reader. */
  public interface Child {
    /** All settings of the component; called before the load and after each change. */
    void settings(Map<String, String> values);

    /** A watched entry has changed. */
    void entryChanged(long watch, Entry entry);

    /** The members have changed. */
    void membersChanged(long watch, List<Member> members);

    /** A program has exited. */
    void exited(long program, int status);
  }

  /** The interface of a facility's port. */
  public static Class<?> typeOf(Facility facility) {
    return switch (facility) {
      case KEY_VALUE -> Store.class;
      case MEMBERS -> Nodes.class;
      case METRICS -> Figures.class;
      case PROCESSES -> Launcher.class;
      default -> SlotPorts.typeOf(facility);
    };
  }

  /** Whether the facility's port is declared here, as opposed to one that a layer uses too. */
  public static boolean declares(Facility facility) {
    return switch (facility) {
      case KEY_VALUE, MEMBERS, METRICS, PROCESSES -> true;
      default -> false;
    };
  }

  /** The most bytes of the arguments, and of the result, of a call of this facility. */
  public static int maxValueBytes(Facility facility) {
    return declares(facility) ? MAX_VALUE_BYTES : MAX_SLOT_PORT_VALUE_BYTES;
  }
}
