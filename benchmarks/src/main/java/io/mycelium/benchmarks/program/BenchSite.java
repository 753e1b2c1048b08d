package io.mycelium.benchmarks.program;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.fasterxml.jackson.databind.JsonNode;
import io.mycelium.benchmarks.fixture.HttpLoad;
import io.mycelium.cli.startup.RunFailedException;
import io.mycelium.cli.startup.TemporaryFleet;
import io.mycelium.distribution.Deadline;
import io.mycelium.distribution.SparePorts;
import io.mycelium.fleet.api.Json;
import java.io.IOException;
import java.net.ConnectException;
import java.net.InetAddress;
import java.net.Socket;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.function.Predicate;

/** A file server with one page of 1 KiB, as a component and a service of the same name. */
record BenchSite(TemporaryFleet fleet, String name, String command, int port) {
  /** The JDK's server keeps connections alive. */
  static final String JDK =
      "$MYCELIUM_JAVA -XX:TieredStopAtLevel=1 -Dsun.net.httpserver.nodelay=true -m jdk.httpserver -o none -b 127.0.0.1 -p $PORT";

  /** Python's server takes one connection for each request. */
  static final String PYTHON = "/usr/bin/python3 -m http.server -b 127.0.0.1 $PORT";

  private static final Duration LIMIT = Duration.ofMinutes(1);

  static BenchSite published(TemporaryFleet fleet, String name, String command) throws IOException {
    BenchSite site = new BenchSite(fleet, name, command, SparePorts.next());
    site.publish("1.0.0");
    return site;
  }

  void publish(String version) throws IOException {
    Path folder = Files.createDirectories(fleet.file(name));
    Files.writeString(folder.resolve("index.html"), "%1024s".formatted(version));
    Files.writeString(
        folder.resolve("component.yaml"),
        """
        component: %s
        version: %s
        memory: 128 MiB
        operations:
          serve: {command: %s, health: {http: /}}
        """
            .formatted(name, version, Json.write(command.split(" "))));
    fleet.run("publish", folder.toString());
  }

  /** Adds or replaces the service, and waits for this state. */
  void serve(String replicas, String state) {
    fleet.run(
        "service add %s --component %s --operation serve --port %d --replicas %s --replace"
            .formatted(name, name, port, replicas)
            .split(" "));
    await(state);
  }

  JsonNode facts() {
    return Json.readObject(
            fleet.output("describe", "service", name, "-o", "json").getBytes(UTF_8), "the service")
        .path("facts");
  }

  void await(String state) {
    await(facts -> facts.path("state").asText().equals(state));
  }

  /** Waits until the facts match, and no replica starts or stops. */
  void await(Predicate<JsonNode> wanted) {
    Deadline deadline = Deadline.after(LIMIT);
    for (JsonNode facts = facts();
        !wanted.test(facts) || !facts.path("others").isEmpty();
        facts = facts()) {
      if (deadline.isOver()) {
        throw new RunFailedException(
            "the service has not settled within %s: %s".formatted(LIMIT, facts));
      }
      HttpLoad.pause(Duration.ofMillis(250));
    }
  }

  /** The time of one request to the service. */
  double answerMs() throws IOException {
    long begun = System.nanoTime();
    get(port);
    return (System.nanoTime() - begun) / 1e6;
  }

  /** The time from a start of the program outside the fleet to its first answer. */
  double ownStartMs() throws IOException, InterruptedException {
    int own = SparePorts.next();
    Deadline deadline = Deadline.after(LIMIT);
    long begun = System.nanoTime();
    Process process =
        new ProcessBuilder(command.replace("$PORT", Integer.toString(own)).split(" "))
            .directory(fleet.file(name).toFile())
            .start();
    try {
      while (process.isAlive() && !deadline.isOver()) {
        try {
          get(own);
          return (System.nanoTime() - begun) / 1e6;
        } catch (ConnectException notYet) {
          Deadline.pause(Duration.ofMillis(2));
        }
      }
      throw new RunFailedException("'%s' does not answer".formatted(command));
    } finally {
      process.destroyForcibly().waitFor();
    }
  }

  private static void get(int port) throws IOException {
    try (Socket socket = new Socket(InetAddress.ofLiteral("127.0.0.1"), port)) {
      socket.setSoTimeout(Math.toIntExact(LIMIT.toMillis()));
      socket.getOutputStream().write("GET / HTTP/1.0\r\n\r\n".getBytes(UTF_8));
      String answer = new String(socket.getInputStream().readAllBytes(), UTF_8);
      if (!answer.contains(" 200 OK")) {
        throw new RunFailedException("the server answered: " + answer);
      }
    }
  }
}
