package io.mycelium.testbed;

import com.fasterxml.jackson.databind.JsonNode;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;

/** The files in {@code docker/}. */
final class DeployFiles {
  static final Path HOME = Path.of("..").toAbsolutePath().normalize();
  static final Path DOCKER = HOME.resolve("docker");

  private DeployFiles() {}

  /** The compose file with these variables, as Docker Compose has checked and expanded it. */
  static JsonNode compose(Map<String, String> variables) {
    String file = DOCKER.resolve("compose.yaml").toString();
    ProcessBuilder config =
        Programs.builder(List.of("docker-compose", "--file", file, "config", "--format", "json"));
    config.environment().keySet().retainAll(List.of("PATH"));
    config.environment().putAll(variables);
    return Json.parse(Programs.done(config));
  }

  /** The tag of the image that the chart uses by default. */
  static String chartVersion() throws IOException {
    return Files.readString(DOCKER.resolve("helm/mycelium/Chart.yaml"))
        .replaceFirst("(?s).*appVersion: \"?([\\w.-]+).*", "$1");
  }
}
