package io.mycelium.storage.volume;

import java.util.regex.Pattern;

/** The rule for the names of volumes and snapshots. No name is ever part of a path. */
public final class Names {
  private static final Pattern NAME = Pattern.compile("[a-z0-9]([a-z0-9-]{0,61}[a-z0-9])?");

  private Names() {}

  /** Whether a volume or snapshot can have this name. */
  public static boolean isValid(String name) {
    return NAME.matcher(name).matches();
  }

  /** Returns the name if it is valid. */
  public static String checked(String name) {
    if (!isValid(name)) {
      throw new VolumeException(
          VolumeException.Reason.INVALID,
          "the name '%.80s' must be 1 to 63 lower-case letters, digits and inner hyphens"
              .formatted(name));
    }
    return name;
  }
}
