package io.mycelium.fleet.operator;

import io.mycelium.api.Component;
import io.mycelium.api.Version;
import org.jspecify.annotations.Nullable;

/** The version of the program. The component API and each component have their own. */
public final class ProgramVersion {
  /** The version that this process runs. */
  public static final Version CURRENT = Version.parse("0.5.0");

  /** The previous minor version, which is the oldest that may run in one fleet with this one. */
  public static final Version PREVIOUS =
      new Version(CURRENT.major(), Math.max(0, CURRENT.minor() - 1), 0, "");

  private ProgramVersion() {}

  /** The answer to {@code --version}. */
  public static String described(@Nullable String commit) {
    return "mycelium %s (commit %s, component API %s)"
        .formatted(
            CURRENT,
            commit == null || commit.isBlank() ? "unknown" : commit,
            Component.API_VERSION);
  }
}
