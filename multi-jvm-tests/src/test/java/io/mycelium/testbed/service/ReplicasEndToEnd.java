package io.mycelium.testbed.service;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.fasterxml.jackson.databind.node.ObjectNode;
import io.mycelium.distribution.SparePorts;
import io.mycelium.fleet.api.ApiException;
import io.mycelium.fleet.client.FleetClient;
import io.mycelium.fleet.client.ServiceClient;
import io.mycelium.fleet.routes.ServicesApi.ReplicaFacts;
import io.mycelium.fleet.routes.ServicesApi.ServiceBody;
import io.mycelium.fleet.routes.ServicesApi.ServiceFacts;
import io.mycelium.testbed.Fleet;
import io.mycelium.testbed.FleetExtension;
import io.mycelium.testbed.FleetNode;
import io.mycelium.testbed.FleetPlan;
import io.mycelium.testbed.Internals;
import io.mycelium.testbed.TestJson;
import io.mycelium.testbed.Verbs;
import io.mycelium.testbed.Waiting;
import io.mycelium.testbed.support.IdleService;
import io.mycelium.testbed.support.WrittenComponent;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.function.Predicate;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** The replicas of services on three nodes: health, updates, drains, failures and refusals. */
@Tag("services")
final class ReplicasEndToEnd {
  private static final String JAVA_SERVER =
      """
      package demo;
      import io.mycelium.api.*;
      import java.net.*;
      import java.nio.ByteBuffer;
      import java.nio.channels.*;
      public class Main implements Component {
        public void start(ComponentContext context) {}
        public void stop() {}
        public byte[] run(TaskContext task) throws Exception {
          var address = new InetSocketAddress("127.0.0.1", task.port());
          if (task.operation().equals("check")) {
            try (var own = SocketChannel.open(address)) {
              return own.socket().getInputStream().readAllBytes();
            }
          }
          try (var server = ServerSocketChannel.open().bind(address)) {
            while (true) {
              try (var client = server.accept()) {
                client.write(ByteBuffer.wrap("from Java".getBytes()));
              }
            }
          }
        }
      }
      """;

  @RegisterExtension
  static final FleetExtension FLEET =
      FleetExtension.of(
          FleetPlan.aFleet()
              .withNodes(3)
              .publishing("security-services", "10m")
              .withSetting("mycelium.programs.sandbox", "required"));

  private final Fleet fleet = FLEET.fleet();

  @BeforeAll
  static void publish() throws IOException {
    IdleService.publish(FLEET.fleet());
  }

  @Test
  void program_isUpdated_rolledBack_drained_andOutlivesItsNode() throws IOException {
    int port = SparePorts.next();
    publishSite("1.0.0", "/");
    done("service add web --component site --operation serve --replicas 2 --port " + port);
    assertThat(await("web", is -> is.state().equals("running")).endpoints())
        .extracting(ReplicaFacts::node)
        .hasSize(2)
        .doesNotHaveDuplicates();

    publishSite("1.0.1", "/");
    await("web", is -> serves(is) && is.version().equals("1.0.1") && is.others().isEmpty());
    publishSite("1.0.2", "/missing");
    ServiceFacts back = await("web", is -> serves(is) && is.state().equals("rolled-back"));
    assertThat(back.reason()).contains("1.0.2", "GET /missing got the status 404");

    FleetNode drained = fleet.nodeOfId(back.endpoints().getFirst().node());
    done("node drain " + drained.name());
    ServiceFacts moved = await("web", is -> serves(is) && isOff(is, drained));
    done("node resume " + drained.name());

    FleetNode lost = fleet.nodeOfId(moved.endpoints().getFirst().node()).hold().kill();
    await("web", is -> is.healthy() == 2 && isOff(is, lost) && is.state().equals("rolled-back"));
    assertThat(ask(port, "GET / HTTP/1.0\r\n\r\n")).endsWith("1.0.1");
    assertThat(done("audit why service web"))
        .contains(
            "added service web",
            "rolled back from version 1.0.2 to 1.0.1",
            "(drained)",
            "its connections have ended");
    assertThat(done("audit why task service.web.1")).contains("version 1.0.1 replaces 1.0.0");
    assertThat(refused("task retry service.web.1")).contains("belongs to a service");
    remove("web");
  }

  @Test
  void service_getsASecretByARestart_isRolledBack_andShowsItsLogs() throws IOException {
    int port = SparePorts.next();
    publishShop("1.0.0", "");
    setWord("first");
    done("service add shop --component shop --operation serve --port " + port);
    await("shop", is -> is.state().equals("running"));
    CompletableFuture<Verbs.Ended> followed =
        CompletableFuture.supplyAsync(
            () -> fleet.verbs().run("service", "logs", "shop", "--follow"),
            Thread.ofPlatform()::start);

    assertThat(setWord("broken")).contains("service shop still has", "service restart shop");
    assertThat(refused("service restart shop")).contains("the old replicas go on serving");
    assertThat(ask(port, "GET / HTTP/1.0\r\n\r\n")).endsWith("first");
    assertThat(done("service logs shop"))
        .containsSubsequence(
            "service.shop.1: starts 1.0.0",
            "service.shop.2: bad word",
            "service.shop.2: [failed in version 1.0.0");
    setWord("second");
    done("service restart shop");
    assertThat(ask(port, "GET / HTTP/1.0\r\n\r\n")).endsWith("second");
    assertThat(refused("service rollback shop")).contains("no earlier version");

    publishShop("1.0.1", "exit 1");
    await("shop", is -> is.state().equals("rolled-back"));
    publishShop("1.0.2", "");
    await("shop", is -> is.state().equals("running") && is.version().equals("1.0.2"));
    Path file = Files.writeString(fleet.work().resolve("fleet.yaml"), done("export"));
    assertThat(done("service rollback shop")).contains("version 1.0.0", "service update shop");
    done("apply -f " + file);
    assertThat(services().status("shop").state()).isEqualTo("rolled-back");
    assertThat(done("service update shop")).contains("running", "version 1.0.2");

    done("release yank shop 1.0.2 --reason prices");
    await("shop", is -> is.state().equals("rolled-back") && is.version().equals("1.0.0"));
    assertThat(done("audit why service shop"))
        .contains(
            "asked to restart",
            "gave up the restart",
            "back from version 1.0.2 to 1.0.0",
            "ended the rollback");
    done("release revoke shop 1.0.0 --reason leak");
    await("shop", is -> is.reason().contains("no version that has worked"));
    remove("shop");
    assertThat(followed)
        .succeedsWithin(Waiting.LIMIT)
        .extracting(Verbs.Ended::output)
        .asString()
        .containsOnlyOnce("service.shop.1: starts")
        .contains("[failed in version 1.0.1", ": starts 1.0.2", "service shop was removed");
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void javaComponent_wakesOnAConnection_andStopsWhenIdle(boolean inProcess) throws IOException {
    String name = inProcess ? "in-process" : "in-layer";
    WrittenComponent component =
        new WrittenComponent(name, "1.0.0", JAVA_SERVER, "", "", "", inProcess);
    Path prepared = component.prepare(fleet.projectHome(), fleet.work());
    Path file = prepared.resolve("declaration.json");
    ObjectNode declared = (ObjectNode) TestJson.parse(Files.readString(file));
    declared.putObject("operations").put("serve", "Serves").put("check", "Checks");
    declared
        .putObject("extension")
        .putArray("health")
        .addObject()
        .put("for", "serve")
        .put("run", "check");
    Files.writeString(file, TestJson.write(declared));
    component.publish(fleet, prepared);
    int port = SparePorts.next();
    String add =
        "service add %s --component %s --replicas 0..2 --idle 1s --port %d --operation "
            .formatted(name, name, port);

    assertThat(refused(add + "check")).contains("has no port", "extension.json");
    done(add + "serve");
    await(name, is -> is.state().equals("idle"));
    assertThat(ask(port, "")).isEqualTo("from Java");
    await(name, is -> is.state().equals("idle") && is.healthy() == 0 && is.others().isEmpty());
    remove(name);
  }

  @Test
  void resident_thatTurnsUnhealthy_isRestarted() throws IOException {
    Path folder = Files.createDirectories(fleet.work().resolve("agent"));
    Files.writeString(
        folder.resolve("component.yaml"),
        """
        component: agent
        env: {PORT: 9100}
        operations:
          serve:
            command: [sh, -c, 'touch $MYCELIUM_STATE/well; exec sleep 1d']
            health: {command: [test, $PORT, -eq, 9100, -a, -e, $MYCELIUM_STATE/well], interval: 200ms}
          harm: {command: [rm, $MYCELIUM_STATE/well]}
        """);
    done("publish " + folder);
    done("resident add agent --component agent --operation serve --on node=node-1 --batch 2");
    done("wait resident agent --for state=running");

    done("run agent harm --on node-1");

    done("wait task resident.agent.2 --for state=running");
    assertThat(done("audit why resident agent")).contains("3 health checks in a row have failed");
    assertThat(
            fleet
                .verbs()
                .run("secret", "set", "agent", "word", "--file", folder + "/component.yaml")
                .output())
        .contains("resident restart agent");
    done("resident restart agent");
    done("wait task resident.agent.3 --for state=running");
    done("resident remove agent");
    assertThat(
            refused(
                "service add fixed --component agent --operation serve --port "
                    + SparePorts.next()))
        .contains("sets PORT to 9100");
  }

  @Test
  void wrongRequests_areRefused_andChangeNothing() throws IOException {
    int port = SparePorts.next();
    var _ = services().add(ServiceBody.of("one", "sleeper", "serve", "0..1", port));
    String add = "service add two --component sleeper --operation serve --port ";

    assertThat(refused(add + port)).contains("belongs to service 'one'");
    try (ServerSocket foreign = new ServerSocket(0, 1, InetAddress.getLoopbackAddress())) {
      assertThat(refused(add + foreign.getLocalPort()))
          .contains(Integer.toString(foreign.getLocalPort()));
    }
    assertThat(refused(add + "70000")).contains("1 to 65535");
    assertThat(refused(add + port + " --replicas 3..1")).contains("'3..1'", "0..100");
    assertThat(refused(add + port + " --idle soon")).contains("'soon'");
    assertThat(refused(add.replace(" serve", " srve") + port)).contains("it has: serve");
    assertThat(refused(add.replace("two", "one") + port)).contains("--replace");
    for (String verb : List.of("remove", "restart", "rollback", "update", "logs")) {
      assertThat(refused("service " + verb + " two")).contains("there is no service 'two'");
    }
    ServiceClient viewer =
        services(done("token create onlooker --role viewer").lines().findFirst().orElseThrow());
    ServiceClient other =
        services(
            done("token create other --role operator --components site")
                .lines()
                .findFirst()
                .orElseThrow());
    assertThat(viewer.replicas("one")).isEmpty();
    assertThatThrownBy(() -> viewer.restart("one")).hasMessageContaining("operator");
    assertThatThrownBy(() -> other.rollBack("one", null)).hasMessageContaining("is limited to");
    assertThatThrownBy(() -> other.replicas("one")).hasMessageContaining("is limited to");
    done(
        "policy set "
            + Files.writeString(
                fleet.work().resolve("rules"), "deny task not-two: task.id == 'service.two'"));
    try {
      assertThat(refused(add + SparePorts.next())).contains("rule 'not-two'");
      done(
          "policy set "
              + Files.writeString(
                  fleet.work().resolve("rules"), "deny task not-one: task.id == 'service.one'"));
      assertThat(refused("service restart one")).contains("rule 'not-one'");
      assertThat(refused("service update one")).contains("rule 'not-one'");
    } finally {
      done("policy clear");
    }
    remove("one");
  }

  private void publishSite(String version, String checked) throws IOException {
    Path folder = Files.createDirectories(fleet.work().resolve("site"));
    Files.writeString(folder.resolve("index.html"), version);
    Files.writeString(
        folder.resolve("component.yaml"),
        """
        component: site
        version: %s
        memory: 64 MiB
        operations:
          serve:
            command: [python3, -m, http.server, --bind, 127.0.0.1, $PORT]
            health: {http: %s, start-timeout: %s}
        """
            .formatted(version, checked, checked.equals("/") ? "1m" : "4s"));
    done("publish " + folder);
  }

  private void publishShop(String version, String firstStep) throws IOException {
    Path folder = Files.createDirectories(fleet.work().resolve("shop"));
    Files.writeString(
        folder.resolve("serve.sh"),
        """
        %s
        echo starts %s >&2
        cd "$TMPDIR" && cp "$MYCELIUM_SECRETS/word" index.html
        grep -q broken index.html && echo bad word >&2 && exit 1
        exec python3 -m http.server --bind 127.0.0.1 "$PORT"
        """
            .formatted(firstStep, version));
    Files.writeString(
        folder.resolve("component.yaml"),
        """
        component: shop
        version: %s
        memory: 64 MiB
        operations:
          serve: {command: [sh, serve.sh], health: {http: /}}
        """
            .formatted(version));
    done("publish " + folder);
  }

  private String setWord(String word) throws IOException {
    Path file = Files.writeString(fleet.work().resolve("word"), word);
    return fleet.verbs().run("secret", "set", "shop", "word", "--file", file.toString()).output();
  }

  private static boolean serves(ServiceFacts service) {
    assertThat(service.healthy()).as("%s", service).isGreaterThanOrEqualTo(2);
    assertThat(ask(service.port(), "GET / HTTP/1.0\r\n\r\n"))
        .contains(" 200 ")
        .doesNotEndWith("1.0.2");
    return true;
  }

  private static boolean isOff(ServiceFacts service, FleetNode node) {
    return service.endpoints().stream().noneMatch(each -> each.node().equals(node.id()));
  }

  private static String ask(int port, String request) {
    try (Socket socket = new Socket(InetAddress.getLoopbackAddress(), port)) {
      socket.setSoTimeout((int) Waiting.LIMIT.toMillis());
      socket.getOutputStream().write(request.getBytes(StandardCharsets.UTF_8));
      return new String(socket.getInputStream().readAllBytes(), StandardCharsets.UTF_8);
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  private ServiceFacts await(String name, Predicate<ServiceFacts> wanted) {
    ServiceClient services = services();
    return Awaitility.await()
        .atMost(Waiting.LIMIT)
        .ignoreExceptionsInstanceOf(ApiException.class)
        .until(() -> services.status(name), wanted);
  }

  private void remove(String name) {
    done("service remove " + name);
    Waiting.awaitTrue("the removal", Waiting.LIMIT, () -> !done("get services").contains(name));
  }

  private ServiceClient services() {
    return services(Internals.token(fleet));
  }

  private ServiceClient services(String token) {
    return FleetClient.of(List.of(Internals.base(fleet.anyReady().api())), token, "").services();
  }

  private String done(String command) {
    return fleet.verbs().done(command.split(" "));
  }

  private String refused(String command) {
    Verbs.Ended ended = fleet.verbs().run(command.split(" "));
    assertThat(ended.code()).as("%s", ended.output()).isNotZero();
    return ended.output();
  }
}
