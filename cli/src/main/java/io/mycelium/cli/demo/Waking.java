package io.mycelium.cli.demo;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.mycelium.cli.bundle.ProgramFolder;
import io.mycelium.distribution.SparePorts;
import java.io.IOException;
import java.net.InetAddress;
import java.net.Socket;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.LinkedHashMap;
import java.util.Map;

/** A service without replicas starts one for its first request. */
final class Waking {
  private static final String PAGE = "Hello from a service!";
  private static final int ANSWER_LIMIT_MS = 60_000;

  /** The JDK's file server, which every machine with a node has. */
  private static final String COMPONENT =
      """
      component: site
      memory: 128 MiB
      operations:
        serve:
          command: [$MYCELIUM_JAVA, -m, jdk.httpserver, -b, 127.0.0.1, -p, $PORT]
          health: {http: /}
      """;

  private final Shell shell;
  private final Path folder;

  Waking(Shell shell, MainJob.Places places) {
    this.shell = shell;
    this.folder = places.work().resolve("site");
  }

  Map<String, Object> fromZero() throws IOException {
    Files.createDirectories(folder);
    Files.writeString(folder.resolve(ProgramFolder.FILE), COMPONENT);
    Files.writeString(folder.resolve("index.html"), PAGE);
    shell.run("publish", folder.toString());
    int port = SparePorts.next();
    shell.run(
        ("service add web --component site --operation serve --replicas 0..2 --idle 2s --port "
                + port)
            .split(" "));
    shell.run("wait", "service", "web", "--for", "state=idle");
    shell.run("get", "services").lines().forEach(shell::say);
    Map<String, Object> figures = new LinkedHashMap<>();
    figures.put("first-answer-ms", get(port));
    figures.put("second-answer-ms", get(port));
    shell.run("get", "services").lines().forEach(shell::say);
    shell.run("service", "remove", "web");
    return figures;
  }

  /** Returns the milliseconds until the page has come. */
  private long get(int port) throws IOException {
    long begun = System.nanoTime();
    try (Socket socket = new Socket(InetAddress.ofLiteral("127.0.0.1"), port)) {
      socket.setSoTimeout(ANSWER_LIMIT_MS);
      socket.getOutputStream().write("GET / HTTP/1.0\r\n\r\n".getBytes(UTF_8));
      String answer = new String(socket.getInputStream().readAllBytes(), UTF_8);
      StepFailedException.require(answer.endsWith(PAGE), "the service answered " + answer);
    }
    long millis = Duration.ofNanos(System.nanoTime() - begun).toMillis();
    shell.say("GET http://127.0.0.1:%d/ after %d ms: %s".formatted(port, millis, PAGE));
    return millis;
  }
}
