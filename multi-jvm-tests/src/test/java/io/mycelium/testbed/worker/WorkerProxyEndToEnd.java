package io.mycelium.testbed.worker;

import static org.assertj.core.api.Assertions.assertThat;

import io.mycelium.distribution.SparePorts;
import io.mycelium.machine.identity.FleetDirectory;
import io.mycelium.machine.identity.FleetMember;
import io.mycelium.machine.join.CertificateRenewal;
import io.mycelium.testbed.TestPrograms;
import io.mycelium.testbed.Verbs;
import io.mycelium.testbed.Waiting;
import io.mycelium.testbed.support.WorkerFleet;
import io.mycelium.testbed.support.WorkerFleet.Worker;
import java.io.IOException;
import java.lang.ProcessBuilder.Redirect;
import java.net.InetAddress;
import java.net.Socket;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.InstantSource;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** A metered worker behind a real proxy that wants a login and allows only the API's port. */
@Tag("workers")
final class WorkerProxyEndToEnd {
  private static final String PASSWORD = "swordfish";

  private final WorkerFleet fleet = new WorkerFleet();
  private final Verbs verbs = fleet.verbs();
  private final Path proxyLog = fleet.work().resolve("proxy.log");
  private final int port;

  WorkerProxyEndToEnd() throws IOException {
    port = SparePorts.next();
  }

  @AfterEach
  void stop() {
    fleet.close();
  }

  private Path write(String file, String text) throws IOException {
    Path path = fleet.work().resolve(file);
    Files.createDirectories(path.resolveSibling(""));
    return Files.writeString(path, text);
  }

  private Process startProxy() throws IOException {
    TestPrograms.require("tinyproxy", "tinyproxy-bin");
    Path settings =
        write(
            "proxy.conf",
            "Port %d\nListen 127.0.0.1\nLogLevel Connect\nBasicAuth ada %s\nConnectPort 7480\n"
                .formatted(port, PASSWORD));
    Process proxy =
        TestPrograms.builder(List.of("tinyproxy", "-d", "-c", settings.toString()))
            .redirectOutput(Redirect.appendTo(proxyLog.toFile()))
            .start();
    Waiting.awaitTrue("the proxy", Waiting.LIMIT, this::proxyListens);
    return proxy;
  }

  private boolean proxyListens() {
    try (Socket socket = new Socket(InetAddress.getLoopbackAddress(), port)) {
      return socket.isConnected();
    } catch (IOException notYet) {
      return false;
    }
  }

  private long tunnels() throws IOException {
    return Files.readAllLines(proxyLog).stream().filter(line -> line.contains("CONNECT 1")).count();
  }

  private void useProxy(String password) throws IOException {
    write(
        "worker/mycelium.conf",
        "mycelium.link { metered = true, proxy = \"http://ada:%s@127.0.0.1:%d\" }"
            .formatted(password, port));
  }

  private void assertCopies(Worker worker, String text) throws IOException {
    Path out = Files.createTempDirectory(fleet.work(), "out");
    String in = write("in.txt", text).toString();
    verbs.done(
        "run", "copy", "main", "--on", worker.name(), "--file", in, "--output-dir", out.toString());
    assertThat(Files.readString(out.resolve("in.txt")).equals(text)).isTrue();
  }

  private static void awaitLinks(Worker worker, String to, int count) {
    Waiting.awaitTrue(
        "link %d to %s".formatted(count, to),
        Waiting.LIMIT,
        () ->
            worker
                    .log()
                    .lines()
                    .filter(line -> line.contains("connected to node-1 at " + to + ":"))
                    .count()
                >= count);
  }

  @Test
  void worker_joinsWorksAndRenews_outlastsTheProxysRestart_andFollowsItsMember()
      throws IOException {
    Process proxy = startProxy();
    verbs.done("up", "--advertise", fleet.address(), "--detach");
    useProxy("wrong" + PASSWORD);
    String token =
        verbs
            .done("join-token", "create")
            .lines()
            .filter(line -> line.matches("\\S+"))
            .findFirst()
            .orElseThrow();
    assertThat(fleet.verbsIn("worker").refused("join", fleet.address(), "--token", token))
        .contains("the proxy 127.0.0.1:%d refuses the login".formatted(port))
        .doesNotContain(PASSWORD);
    useProxy(PASSWORD);
    Worker worker = fleet.join("worker");
    write(
        "copy/component.yaml",
        """
        component: copy
        memory: 16 MiB
        operations:
          main: {command: [sh, -c, 'cp "$MYCELIUM_INPUTS/in.txt" "$MYCELIUM_OUTPUTS"']}
        """);
    verbs.done("publish", fleet.work().resolve("copy").toString());
    assertCopies(worker, "0123456789abcdef".repeat(400_000));

    long before = tunnels();
    FleetDirectory directory = FleetDirectory.open(worker.directory()).orElseThrow();
    assertThat(
            new CertificateRenewal(directory, worker.name(), "due", InstantSource.system())
                .renewIfDue(FleetMember.readCopy(directory.node(worker.name()))))
        .isPresent();
    assertThat(tunnels()).isGreaterThan(before);

    proxy.destroyForcibly().onExit().join();
    var _ = startProxy();
    awaitLinks(worker, fleet.address(), 2);
    assertCopies(worker, "after the proxy's restart");
    assertThat(fleet.facts(worker).path("incarnation").asLong()).isEqualTo(1);

    String moved = fleet.address().replace("127.47.", "127.48.");
    verbs.done("down");
    verbs.done("up", "--advertise", moved, "--detach");
    assertThat(worker.verbs().done("join", moved, "--detach"))
        .contains("node-1 is now at https://%s:7480".formatted(moved));
    awaitLinks(worker, moved, 1);
    try (Stream<Path> files = Files.walk(worker.directory())) {
      for (Path log : files.filter(file -> file.toString().endsWith(".log")).toList()) {
        assertThat(Files.readString(log, StandardCharsets.ISO_8859_1)).doesNotContain(PASSWORD);
      }
    }
  }
}
