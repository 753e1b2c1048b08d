package io.mycelium.runtime.process.host;

import java.util.List;

/** The agents, such as a debugger or JaCoCo, that a developer wants in each JVM of a fleet. */
public final class JvmAgents {
  private JvmAgents() {}

  /** The argument of {@code java} that reads the file {@code MYCELIUM_AGENTS}, if that is set. */
  public static List<String> arguments() {
    String file = System.getenv("MYCELIUM_AGENTS");
    return file == null || file.isEmpty() ? List.of() : List.of("@" + file);
  }
}
