package io.mycelium.runtime.port;

import io.mycelium.api.Audit;
import io.mycelium.api.ComponentId;
import io.mycelium.api.TaskId;
import java.util.regex.Pattern;

/** The one form of the names of secrets, ports and audit event types. */
public final class PortNames {
  private static final Pattern NAME = Pattern.compile("[a-z0-9][a-z0-9.-]{0,63}");
  private static final int MAX_SHOWN = 80;

  private PortNames() {}

  /** Returns the name, or refuses it as an invalid {@code what}. */
  public static String checked(String what, String name) {
    if (!NAME.matcher(name).matches()) {
      throw new IllegalArgumentException(
          "%s '%s' is not 1 to 64 characters of a-z, 0-9, '.' and '-', starting with a letter or digit"
              .formatted(what, name.substring(0, Math.min(name.length(), MAX_SHOWN))));
    }
    return name;
  }

  /** Refuses an audit event that can't be stored. */
  public static void checkEvent(String type, int version, byte[] event) {
    var _ = checked("event type", type);
    if (version < 1 || event.length > Audit.MAX_EVENT_BYTES) {
      throw new IllegalArgumentException(
          "event '%s' has version %d and %d bytes; versions start at 1, and the limit is %d bytes"
              .formatted(type, version, event.length, Audit.MAX_EVENT_BYTES));
    }
  }

  /** Refuses {@code readAll} to a component that lacks the permission. */
  public static void checkReadsAll(boolean permitted) {
    if (!permitted) {
      throw new IllegalStateException("the component's manifest lacks the permission 'read-audit'");
    }
  }

  /** The id of a component's task. No component id has an underscore, so ids never collide. */
  public static TaskId taskId(ComponentId component, String name) {
    if (name.isEmpty() || name.length() > 60) {
      throw new IllegalArgumentException(
          "a task's name has %d characters, allowed are 1 to 60".formatted(name.length()));
    }
    return new TaskId(component + "__" + name);
  }
}
