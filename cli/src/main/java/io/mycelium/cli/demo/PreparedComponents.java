package io.mycelium.cli.demo;

import io.mycelium.cli.client.BundledComponents;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Optional;
import java.util.stream.Stream;

/** The components of the demo, which have the same paths in a checkout and in an installation. */
final class PreparedComponents {
  private PreparedComponents() {}

  static Path folder(Path home, String component) {
    return home.resolve("components/" + component + "/target/bundle");
  }

  /** Names a component that is missing, and how to get it. */
  static Optional<String> missing(Path home) {
    return Stream.of("network-services", "pipelines", "text-search")
        .map(component -> folder(home, component))
        .filter(folder -> !Files.isDirectory(folder))
        .findFirst()
        .map(folder -> "the demo needs %s, which is missing. %s".formatted(folder, remedy(home)));
  }

  private static String remedy(Path home) {
    if (Files.exists(home.resolve("pom.xml"))) {
      return "Build the project first: mvn -DskipTests package";
    }
    return "To get it, " + BundledComponents.remedy(home);
  }
}
