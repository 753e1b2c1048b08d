package io.mycelium.testbed.service;

import static org.assertj.core.api.Assertions.assertThat;

import io.mycelium.testbed.TestProcesses;
import io.mycelium.testbed.Waiting;
import io.mycelium.testbed.Wardens;
import io.mycelium.testbed.support.Guide;
import io.mycelium.testbed.support.Shell;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import org.awaitility.Awaitility;
import org.awaitility.core.ThrowingRunnable;
import org.junit.jupiter.api.function.Executable;

/**
 * Two members at different addresses, and Traefik as {@code docs/operating/host-names.md} sets it
 * up, in a network namespace without a route out.
 */
final class ProxiedFleet {
  static final String FIRST = "127.0.0.11";
  static final String SECOND = "127.0.0.12";

  private static final Path HOME = Path.of(System.getProperty("mycelium.home")).toAbsolutePath();

  /** The server is slow enough that requests are open at each change. */
  private static final String SET_UP =
      """
      mkdir site fleet
      cat >site/serve.py <<'END'
      import http.server, os, time
      class Site(http.server.BaseHTTPRequestHandler):
          protocol_version = "HTTP/1.1"
          def do_GET(self):
              self.rfile.read(int(self.headers.get("Content-Length", 0)))
              time.sleep(0.05)
              self.send_response(200)
              self.send_header("Content-Length", "0")
              self.send_header("Edition", open("edition").read().strip())
              self.end_headers()
          do_POST = do_GET
          def log_message(self, *_): pass
      http.server.ThreadingHTTPServer(("127.0.0.1", int(os.environ["PORT"])), Site).serve_forever()
      END
      echo first >site/edition
      cat >site/component.yaml <<'END'
      component: site
      version: 1.0.0
      memory: 64 MiB
      operations:
        serve: {command: [python3, serve.py], health: {http: /}}
      END
      cat >fleet/mycelium.conf <<'END'
      mycelium.nodes.node-1.api.host = "127.0.0.11"
      mycelium.nodes.node-2.api.host = "127.0.0.12"
      END
      openssl req -x509 -newkey rsa:2048 -nodes -subj /CN=example.org -keyout example.key \
        -addext 'subjectAltName=DNS:example.org,DNS:*.example.org' -out example.crt
      mycelium up --nodes 2 --detach
      mycelium publish site
      cp fleet/authority/authority.crt .
      """;

  private final Path work;
  private final Path programs;
  private final Shell shell;
  private final List<Process> started = new ArrayList<>();
  private final List<Process> traefik = new ArrayList<>();

  ProxiedFleet(Path work) throws IOException {
    this.work = work;
    this.programs = Files.createDirectory(work.resolve("programs"));
    this.shell = new Shell(work, programs, work);
  }

  void start() throws IOException, InterruptedException {
    Process namespace =
        new ProcessBuilder(
                "unshare", "--net", "sh", "-c", "ip link set lo up && echo up && exec cat")
            .start();
    started.add(namespace);
    assertThat(namespace.inputReader().readLine()).isEqualTo("up");
    String inside = "exec nsenter --net --target %d ".formatted(namespace.pid());
    Shell.program(
        programs.resolve("mycelium"),
        "MYCELIUM_SKIP_BUILD=1 MYCELIUM_DATA='%s/fleet' %s'%s/mycelium' \"$@\""
            .formatted(work, inside, HOME));
    for (String name : List.of("traefik", "ss")) {
      Shell.program(programs.resolve(name), "%s'%s' \"$@\"".formatted(inside, Shell.onPath(name)));
    }
    Shell.program(
        programs.resolve("curl"),
        "%s'%s' -s --noproxy '*' --max-time 70 \"$@\"".formatted(inside, Shell.onPath("curl")));
    done(SET_UP);
    Guide.run(HOME.resolve("docs/operating/host-names.md"), shell);
    Path file = work.resolve("traefik.yaml");
    Files.writeString(
        file,
        Files.readString(file)
            .replace("host-1", FIRST)
            .replace("TOKEN", Files.readString(work.resolve("traefik.token")).strip()));
    restartTraefik();
  }

  void restartTraefik() throws IOException {
    traefik.forEach(each -> each.destroyForcibly().onExit().join());
    traefik.add(background("traefik", work.resolve("traefik.log")));
  }

  String traefikLog() throws IOException {
    return Files.readString(work.resolve("traefik.log"));
  }

  void restartNode(String name) throws IOException, InterruptedException {
    ProcessHandle node =
        ProcessHandle.of(Wardens.node(work.resolve("fleet"), name).pid()).orElseThrow();
    done("mycelium node-process end " + name);
    await(() -> assertThat(node.isAlive()).isFalse());
    done("mycelium node-process release " + name);
  }

  void killWarden() {
    TestProcesses.kill(Wardens.pid(work.resolve("fleet")), Waiting.LIMIT);
  }

  String done(String commands) throws IOException, InterruptedException {
    Shell.Ended ended = shell.run(commands);
    assertThat(ended.code()).as("%s", ended.output()).isZero();
    return ended.output().strip();
  }

  String refused(String command) throws IOException, InterruptedException {
    Shell.Ended ended = shell.run(command);
    assertThat(ended.code()).as("%s", ended.output()).isNotZero();
    return ended.output();
  }

  /** The status and the edition of each of so many requests. */
  List<String> ask(String host, int count) throws IOException, InterruptedException {
    return shell.run(requests(host, count)).output().lines().map(String::strip).toList();
  }

  void awaitAnswer(String host, String answer) {
    await(() -> assertThat(ask(host, 1)).containsExactly(answer));
  }

  static void await(ThrowingRunnable assertion) {
    Awaitility.await()
        .atMost(Waiting.LIMIT)
        .pollInterval(Duration.ofMillis(250))
        .untilAsserted(assertion);
  }

  /** The answers that four steady clients get while the step runs, and for 100 requests after. */
  List<String> underLoad(String host, Executable step) throws Throwable {
    Path answers = Files.createTempFile(work, "answers", ".txt");
    List<Process> clients = new ArrayList<>();
    for (int i = 0; i < 4; i++) {
      clients.add(background(requests(host, 100_000), answers));
    }
    try {
      await(() -> assertThat(Files.readAllLines(answers)).hasSizeGreaterThan(20));
      step.execute();
      int during = Files.readAllLines(answers).size();
      await(() -> assertThat(Files.readAllLines(answers).size()).isGreaterThan(during + 100));
      assertThat(clients).allMatch(Process::isAlive);
    } finally {
      clients.forEach(each -> each.destroyForcibly().onExit().join());
    }
    return Files.readAllLines(answers).stream().map(String::strip).distinct().toList();
  }

  /** POST, because Traefik would repeat a failed GET by itself. */
  private static String requests(String host, int count) {
    return "curl --cacert example.crt --resolve %1$s:443:127.0.0.1 -d order -o /dev/null -w '%%{http_code} %%header{edition}\\n' 'https://%1$s/?[1-%2$d]'"
        .formatted(host, count);
  }

  private Process background(String command, Path output) throws IOException {
    Process process =
        new ProcessBuilder("bash", "-c", "exec stdbuf -oL programs/" + command)
            .directory(work.toFile())
            .redirectErrorStream(true)
            .redirectOutput(ProcessBuilder.Redirect.appendTo(output.toFile()))
            .start();
    started.add(process);
    return process;
  }

  void stop() throws IOException, InterruptedException {
    try {
      var _ = shell.run("mycelium down");
    } finally {
      started.forEach(each -> each.destroyForcibly().onExit().join());
      TestProcesses.of(work).forEach(ProcessHandle::destroyForcibly);
    }
  }
}
