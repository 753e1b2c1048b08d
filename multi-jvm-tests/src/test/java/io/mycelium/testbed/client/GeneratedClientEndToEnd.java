package io.mycelium.testbed.client;

import static org.assertj.core.api.Assertions.assertThat;

import io.mycelium.testbed.Fleet;
import io.mycelium.testbed.FleetExtension;
import io.mycelium.testbed.FleetPlan;
import io.mycelium.testbed.Internals;
import io.mycelium.testbed.NodeApi;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;

/**
 * Generates a Java client from a node's {@code openapi.json}, compiles it and runs a task with it.
 */
@Tag("openapi-generator")
final class GeneratedClientEndToEnd {
  private static final List<String> ARTIFACTS =
      List.of(
          "org.openapitools:openapi-generator-cli:7.16.0",
          "jakarta.annotation:jakarta.annotation-api:2.1.1");
  private static final String PROGRAM =
      """
      import java.util.Map;
      import org.openapitools.client.ApiClient;
      import org.openapitools.client.api.*;
      import org.openapitools.client.model.*;

      public class Main {
        public static void main(String[] arguments) throws Exception {
          ApiClient client = new ApiClient();
          client.updateBaseUri(arguments[0]);
          client.setRequestInterceptor(to -> to.header("Authorization", "Bearer " + arguments[1]));
          Task task = new Task().id("generated").component("network-services");
          new TasksApi(client).submitTask(task.operation("monitor.sample").inputJson(Map.of()), null, "25s");
          TaskStatusFacts facts = new ResourcesApi(client).getTask("generated", "25s").getFacts();
          System.out.println(facts.getState() + " " + facts.getResult());
        }
      }
      """;

  @RegisterExtension
  static final FleetExtension FLEET =
      FleetExtension.of(FleetPlan.aFleet().withNodes(1).publishing("network-services", "10m"));

  private final Fleet fleet = FLEET.fleet();

  @Test
  void client_fromTheServedDocument_submitsATaskAndReadsItsResult() throws Exception {
    NodeApi api = fleet.anyReady().api();
    Path work = fleet.work();
    Files.writeString(work.resolve("openapi.json"), api.text("/openapi.json"));
    for (String artifact : ARTIFACTS) {
      run(
          "mvn",
          "-B",
          "-q",
          "org.apache.maven.plugins:maven-dependency-plugin:3.11.0:copy",
          "-Dartifact=" + artifact,
          "-DoutputDirectory=" + work,
          "-Dmdep.stripVersion");
    }
    run(
        tool("java"),
        ("-jar openapi-generator-cli.jar generate -i openapi.json -o client -g java --library native"
                + " -p openApiNullable=false,useJakartaEe=true")
            .split(" "));
    Path sources = work.resolve("client/src/main/java");
    Files.writeString(sources.resolve("Main.java"), PROGRAM);
    try (Stream<Path> files = Files.walk(sources)) {
      Files.write(
          work.resolve("sources"),
          files
              .map(file -> work.relativize(file).toString())
              .filter(name -> name.endsWith(".java"))
              .toList());
    }
    // This test's class path supplies Jackson.
    String classes = "classes:jakarta.annotation-api.jar:" + System.getProperty("java.class.path");
    run(tool("javac"), "-proc:none", "-d", "classes", "-cp", classes, "@sources");
    String address = api.get("/v1/nodes").body().at("/items/0/facts/address").asText();

    run(tool("java"), "-cp", classes, "Main", address, Internals.token(fleet));

    String result = api.get("/v1/tasks/generated").body().at("/facts/result").asText();
    assertThat(result).isNotEmpty();
    assertThat(Files.readString(output())).contains("succeeded " + result);
  }

  private static String tool(String name) {
    return Path.of(System.getProperty("java.home"), "bin", name).toString();
  }

  private Path output() {
    return fleet.work().resolve("output.txt");
  }

  private void run(String program, String... arguments) throws IOException, InterruptedException {
    Process process =
        new ProcessBuilder(Stream.concat(Stream.of(program), Stream.of(arguments)).toList())
            .directory(fleet.work().toFile())
            .redirectErrorStream(true)
            .redirectOutput(output().toFile())
            .start();
    try {
      assertThat(process.waitFor(Duration.ofMinutes(5))).as("%s ends", program).isTrue();
      assertThat(process.exitValue()).as("%s", Files.readString(output())).isZero();
    } finally {
      process.destroyForcibly();
    }
  }
}
