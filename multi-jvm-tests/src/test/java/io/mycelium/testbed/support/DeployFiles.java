package io.mycelium.testbed.support;

import com.fasterxml.jackson.databind.JsonNode;
import io.mycelium.testbed.TestJson;
import io.mycelium.testbed.TestPrograms;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;

/** The files in {@code docker/}. */
public final class DeployFiles {
  public static final Path HOME = Path.of("..").toAbsolutePath().normalize();
  public static final Path DOCKER = HOME.resolve("docker");

  private DeployFiles() {}

  /** The compose file with these variables, as Docker Compose has checked and expanded it. */
  public static JsonNode compose(Map<String, String> variables) {
    String file = DOCKER.resolve("compose.yaml").toString();
    ProcessBuilder config =
        TestPrograms.builder(
            List.of("docker-compose", "--file", file, "config", "--format", "json"));
    config.environment().keySet().retainAll(List.of("PATH"));
    config.environment().putAll(variables);
    return TestJson.parse(TestPrograms.done(config));
  }

  /** The tag of the image that the chart uses by default. */
  public static String chartVersion() throws IOException {
    return Files.readString(DOCKER.resolve("helm/mycelium/Chart.yaml"))
        .replaceFirst("(?s).*appVersion: \"?([\\w.-]+).*", "$1");
  }
}
