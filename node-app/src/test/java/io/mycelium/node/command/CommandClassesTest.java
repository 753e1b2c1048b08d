package io.mycelium.node.command;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import com.sun.net.httpserver.HttpServer;
import io.mycelium.machine.identity.FleetDirectory;
import io.mycelium.machine.identity.PrivateFiles;
import io.mycelium.machine.warden.ControlLine;
import io.mycelium.machine.warden.MemberAddress;
import io.mycelium.machine.warden.OwnProgram;
import io.mycelium.machine.warden.ProcessMark;
import io.mycelium.machine.warden.WardenState;
import java.io.File;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.SecureRandom;
import java.time.InstantSource;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * The classes that the JVM of a short command loads. Each of these libraries would slow its start.
 */
final class CommandClassesTest {
  private static final String[] NOT_NEEDED = {
    "org.apache.pekko.", "scala.", "org.bouncycastle.", "org.h2.", "sun.security.ssl.SSLContextImpl"
  };

  @TempDir private Path temp;

  @Test
  void version_loadsNoLibraryAndNoCommand() throws Exception {
    assertThat(loadedBy("component API", "--version"))
        .doesNotContain(NOT_NEEDED)
        .doesNotContain("com.fasterxml.jackson.", "io.mycelium.cli.fleet.ListOptions");
  }

  @Test
  void getNodes_ofAFleetDirectory_loadsNoActorsCryptographyOrTls() throws Exception {
    Path root = temp.resolve("fleet");
    FleetDirectory fleet =
        FleetDirectory.openOrFound(root, InstantSource.system(), new SecureRandom());
    fleet.admit("node-1", InstantSource.system(), new SecureRandom());
    String id = fleet.identity("node-1").nodeId();
    HttpServer node = serving("{\"items\": [{\"name\": \"%s\", \"facts\": {}}]}".formatted(id));
    try {
      var ready =
          new ControlLine.Ready(
              id, new MemberAddress(FleetDirectory.HOST, 1), 1, node.getAddress().getPort());
      var state = new WardenState.NodeState("node-1", "ready", ProcessMark.current(), ready, "", 0);
      PrivateFiles.write(
          WardenState.file(root),
          new WardenState(root.toString(), ProcessMark.current(), 1, "secret", List.of(state)));

      assertThat(loadedBy("node-1", "get", "nodes", "--data", root.toString()))
          .contains("io.mycelium.cli.fleet.ListOptions")
          .doesNotContain(NOT_NEEDED);
    } finally {
      node.stop(0);
    }
  }

  private static HttpServer serving(String answer) throws IOException {
    HttpServer server =
        HttpServer.create(new InetSocketAddress(InetAddress.ofLiteral(FleetDirectory.HOST), 0), 0);
    server.createContext(
        "/",
        exchange -> {
          try (exchange) {
            exchange.sendResponseHeaders(200, 0);
            exchange.getResponseBody().write(answer.getBytes(UTF_8));
          }
        });
    server.start();
    return server;
  }

  /** The JVM's log of loaded classes, for a command that must print the expected text. */
  private String loadedBy(String expected, String... arguments) throws Exception {
    Path log = temp.resolve("classes.log");
    List<String> command =
        OwnProgram.java(
            "-XX:TieredStopAtLevel=1",
            "-Xlog:class+load:file=" + log,
            "-cp",
            System.getProperty("java.class.path")
                + File.pathSeparator
                + System.getProperty("jdk.module.path", ""),
            OwnProgram.MAIN);
    command.addAll(List.of(arguments));
    Process process = new ProcessBuilder(command).redirectErrorStream(true).start();

    assertThat(new String(process.getInputStream().readAllBytes(), UTF_8)).contains(expected);
    assertThat(process.waitFor()).isZero();
    return Files.readString(log).replaceAll(" source: .*", "");
  }
}
