package io.mycelium.testbed.support;

import io.mycelium.api.Version;
import io.mycelium.testbed.Internals;
import io.mycelium.testbed.TestJson;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;

/** The versions of the first-party components as this build has prepared them. */
public final class Bundled {
  private Bundled() {}

  public static String version(String component) {
    Path file =
        Internals.home().resolve("components/" + component + "/target/bundle/declaration.json");
    try {
      return TestJson.parse(Files.readString(file)).path("version").asText();
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  /** A version that is so many patches above the prepared one. */
  public static String newer(String component, int patches) {
    Version own = Version.parse(version(component));
    return new Version(own.major(), own.minor(), own.patch() + patches, "").toString();
  }
}
