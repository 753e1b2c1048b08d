package io.mycelium.testbed.deploy;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.mycelium.testbed.Fleet;
import io.mycelium.testbed.FleetException;
import io.mycelium.testbed.FleetExtension;
import io.mycelium.testbed.FleetNode;
import io.mycelium.testbed.FleetPlan;
import io.mycelium.testbed.KubernetesApi;
import io.mycelium.testbed.TestJson;
import io.mycelium.testbed.TestProcesses;
import io.mycelium.testbed.TestPrograms;
import io.mycelium.testbed.Verbs;
import io.mycelium.testbed.Waiting;
import io.mycelium.testbed.support.Tutorial;
import io.mycelium.testbed.support.Tutorial.Block;
import io.mycelium.testbed.support.WrittenComponent;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.List;
import java.util.function.Consumer;
import java.util.function.Predicate;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.junit.jupiter.api.MethodOrderer;
import org.junit.jupiter.api.Order;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestMethodOrder;
import org.junit.jupiter.api.extension.RegisterExtension;

/** A k3s server, an agent and an attached node, with a script in place of k3s. */
@Tag("kubernetes")
@TestMethodOrder(MethodOrderer.OrderAnnotation.class)
final class KubernetesEndToEnd {
  private static final Path HOME =
      Path.of(System.getProperty("mycelium.home", "..")).toAbsolutePath().normalize();
  private static final Path RESOURCES = HOME.resolve("multi-jvm-tests/src/test/resources");
  private static final List<Block> PAGE = blocks("docs/operating/kubernetes.md");

  @RegisterExtension
  static final FleetExtension FLEET =
      FleetExtension.of(
          FleetPlan.aFleet()
              .withSetting(
                  "mycelium.kubernetes", block("hocon", "k3s").replace("mycelium.kubernetes ", ""))
              .withSetting(
                  "mycelium.kubernetes.program", "\"" + RESOURCES.resolve("k3s-stand-in") + "\"")
              .withSetting("mycelium.kubernetes.api-port", "26443")
              .withSetting("mycelium.nodes.node-2.kubernetes.mode", "k3s")
              .withSetting("mycelium.nodes.node-3.isolation.minimum", "process")
              .withSetting("mycelium.promotion.sclerotia", "1")
              .withSetting("mycelium.promotion.pressure-for", "1h")
              .publishing("distributed-ram", "1h")
              .publishing("vm-manager", "1h"));

  private final Fleet fleet = FLEET.fleet();

  private static List<Block> blocks(String page) {
    try {
      return Tutorial.read(HOME.resolve(page)).blocks();
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  private static String block(String language, String argument) {
    return PAGE.stream()
        .filter(it -> it.language().equals(language) && it.argument().equals(argument))
        .findFirst()
        .orElseThrow()
        .text();
  }

  private Verbs.Ended run(String line) {
    String command =
        line.strip()
            .replace("$FLEET", fleet.directory().toString())
            .replace("--file ", "--file " + fleet.work() + "/");
    if (command.startsWith("./mycelium ")) {
      return fleet.verbs().run(command.substring("./mycelium ".length()).split(" ", -1));
    }
    ProcessBuilder builder = TestPrograms.builder(List.of(command.split(" ", -1)));
    builder.environment().put("HOME", fleet.work().toString());
    return TestPrograms.run(builder);
  }

  private String done(String line) {
    Verbs.Ended ended = run(line);
    assertThat(ended.code()).as("%s: %s", line, ended.output()).isZero();
    return ended.output();
  }

  private String kubectl(String arguments) {
    return done("kubectl --kubeconfig $FLEET/nodes/node-1/k3s/kubeconfig " + arguments);
  }

  private static void await(Supplier<String> text, Predicate<String> condition) {
    try {
      Waiting.awaitTrue("the expected text", Waiting.LIMIT, () -> condition.test(text.get()));
    } catch (FleetException e) {
      throw new FleetException("the text stays: " + text.get(), e);
    }
  }

  /** Empty if the node has the capability. */
  private String remedy(String name) {
    FleetNode node = fleet.node(name);
    JsonNode facts = node.api().get("/v1/nodes/" + node.id()).body().path("facts");
    return facts.path("capabilities").toString().contains("\"kubernetes\"")
        ? ""
        : facts
            .path("missing-capabilities")
            .valueStream()
            .filter(it -> it.path("capability").asText().equals("kubernetes"))
            .map(it -> it.path("remedy").asText())
            .findFirst()
            .orElse("not reported");
  }

  private void awaitRemedy(String node, String part) {
    await(() -> remedy(node), it -> it.contains(part));
  }

  private void awaitCapable(String... nodes) {
    for (String node : nodes) {
      await(() -> remedy(node), String::isEmpty);
    }
  }

  private Path folder(String node) {
    return fleet.node(node).directory().resolve("k3s");
  }

  private JsonNode flags(String node) throws IOException {
    return TestJson.parse(Files.readString(folder(node).resolve("config.yaml")));
  }

  private void restartWith(String name, String settings) throws IOException {
    Files.writeString(
        fleet.directory().resolve("mycelium.conf"), settings + "\n", StandardOpenOption.APPEND);
    restart(
        fleet.node(name),
        node -> {
          long pid = node.pid();
          done("./mycelium node-process end " + name);
          Waiting.awaitTrue("its end", Waiting.LIMIT, () -> ProcessHandle.of(pid).isEmpty());
          assertThat(TestProcesses.of(folder(name))).as("k3s of the stopped node").isEmpty();
          node.release();
        });
  }

  private static void restart(FleetNode node, Consumer<FleetNode> end) {
    long old = node.pid();
    end.accept(node);
    Waiting.awaitTrue("a new process", Waiting.LIMIT, () -> node.pid() != old && node.isReady());
  }

  @Test
  @Order(1)
  void page_startsAServerAndAnAgent_andADrainCordons() throws IOException {
    for (int at = 0; at < PAGE.size(); at++) {
      Block block = PAGE.get(at);
      if (block.argument().equals("repeat")) {
        String expected = PAGE.get(at + 1).text();
        await(
            () -> String.join("", block.text().lines().map(it -> run(it).output()).toList()),
            output -> Tutorial.missing(expected, output).isEmpty());
      } else if (block.language().equals("sh") && block.argument().isEmpty()) {
        done(block.text());
      }
    }

    await(() -> kubectl("get node node-2 -o yaml"), it -> !it.contains("unschedulable"));
    assertThat(kubectl("get nodes -l site=cellar -o name")).isEqualTo("node/node-1\nnode/node-2\n");
    assertThat(flags("node-1").path("cluster-init").asBoolean()).isTrue();
    assertThat(flags("node-2").path("server").asText()).contains(fleet.node("node-1").host());
    assertThat(folder("node-3")).doesNotExist();
  }

  @Test
  @Order(2)
  void joinToken_isOnlyInTheFilesOfK3s() throws IOException {
    Path file = folder("node-2").resolve("token");
    String token = Files.readString(file);
    assertThat(folder("node-1").resolve("data/server/token")).hasContent(token);
    assertThat(PosixFilePermissions.toString(Files.getPosixFilePermissions(file)))
        .isEqualTo("rw-------");
    assertThat(done("./mycelium secret list")).contains("k3s-token", "k3s-kubeconfig");

    String password = token.substring(token.lastIndexOf(':') + 1);
    try (Stream<Path> files = Files.walk(fleet.directory())) {
      for (Path each :
          files
              .filter(it -> it.toString().matches(".*(\\.log|\\.yaml|/journal/.*\\.db)"))
              .toList()) {
        assertThat(Files.readString(each, ISO_8859_1).contains(password)).as("%s", each).isFalse();
      }
    }
    assertThat(TestProcesses.of(Path.of(password))).isEmpty();
  }

  private void publishReader(String name, List<String> permissions) throws IOException {
    String main =
        """
        package demo;
        import io.mycelium.api.*;
        public final class Main implements Component {
          private ComponentContext context;
          public void start(ComponentContext given) { context = given; }
          public byte[] run(TaskContext task) {
            String text = context.kubernetes().kubeconfig().orElse("none");
            return text.replaceAll("(?s).*(https://[0-9.:]+).*", "$1").getBytes();
          }
        }
        """;
    Path prepared =
        new WrittenComponent(name, "1.0.0", main, "", "", "").prepare(HOME, fleet.work());
    Path file = prepared.resolve("declaration.json");
    ObjectNode declaration = (ObjectNode) TestJson.parse(Files.readString(file));
    permissions.forEach(declaration.putArray("permissions")::add);
    declaration.putObject("operations").put("server", "Names the API server.");
    declaration.remove("inputs");
    Files.writeString(file, TestJson.write(declaration));
    done("./mycelium release delegate %s %s/publisher.pub".formatted(name, fleet.work()));
    fleet.publisher().release(fleet.publisher().sign(prepared, "10m", name + ".bundle"));
  }

  private void awaitServer(String node, String server) {
    await(
        () -> run("./mycelium run reader server --on " + node).output(),
        it -> it.contains("https://" + server));
  }

  @Test
  @Order(3)
  void components_getTheClusterWithThePermission_andKubeVirtUsesIt() throws IOException {
    publishReader("reader", List.of("kubernetes"));
    publishReader("stranger", List.of());
    awaitServer("node-3", fleet.node("node-1").host());
    await(
        () -> run("./mycelium run stranger server --on node-2").output(),
        it -> it.contains("lacks the permission 'kubernetes'"));

    kubectl("apply -f " + RESOURCES.resolve("kubevirt-definitions.yaml"));
    kubectl("wait --for=condition=Established crd --all");
    Path spec = fleet.work().resolve("db.yaml");
    Files.writeString(
        spec,
        blocks("components/vm-manager/README.md").stream()
            .filter(it -> it.argument().equals("cluster.yaml"))
            .findFirst()
            .orElseThrow()
            .text());
    assertThat(done("./mycelium vm start " + spec)).contains("machine db is pending");
    assertThat(kubectl("get virtualmachines -o name")).contains("/db");
    done("./mycelium vm stop --force db");
    await(() -> kubectl("get virtualmachines -o name"), it -> !it.contains("/db"));
  }

  private void setReady(String status) {
    kubectl(
        "patch node node-2 --subresource=status --patch={\"status\":{\"conditions\":[{\"type\":\"Ready\",\"status\":\"%s\",\"message\":\"no-network\"}]}}"
            .formatted(status));
  }

  @Test
  @Order(4)
  void agent_thatFails_losesTheCapabilityWithTheReason_andRecovers() throws IOException {
    setReady("False");
    awaitRemedy("node-2", "node-2 is not ready: no-network");
    awaitServer("node-1", fleet.node("node-1").host());
    assertThat(done("./mycelium run reader server --on node-2")).contains("none");
    setReady("True");

    Path broken = Files.writeString(folder("node-2").resolve("data/broken"), "no space left");
    TestProcesses.killGroup(() -> TestProcesses.of(folder("node-2")));
    awaitRemedy("node-2", "no space left");
    assertThat(fleet.verbs().refused("doctor")).containsPattern("BAD +kubernetes .*code 1");
    done("./mycelium node drain node-2");
    await(() -> kubectl("get node node-2"), it -> it.contains("SchedulingDisabled"));
    done("./mycelium node resume node-2");

    try (ServerSocket _ =
        new ServerSocket(10_250, 1, InetAddress.getByName(fleet.node("node-2").host()))) {
      awaitRemedy("node-2", "has a kubelet already");
      Files.delete(broken);
    }
    awaitCapable("node-2");
  }

  @Test
  @Order(5)
  void promotedAgent_becomesAServer_andTakesOverFromOneThatHangs() throws IOException {
    List<ProcessHandle> first = TestProcesses.of(folder("node-1"));
    done("./mycelium node promote node-2 --dedicated");
    Waiting.awaitTrue(
        "a second server",
        Waiting.LIMIT,
        () -> Files.exists(folder("node-2").resolve("kubeconfig")));
    awaitCapable("node-2");
    assertThat(flags("node-2").has("cluster-init")).isFalse();
    assertThat(TestProcesses.of(folder("node-1"))).containsExactlyInAnyOrderElementsOf(first);

    Runnable thaw =
        TestProcesses.freezeGroup(
            () -> TestProcesses.of(folder("node-1").resolve("data/server/serving")));
    try {
      awaitServer("node-3", fleet.node("node-2").host());
      awaitRemedy("node-1", "does not answer within 5 s");
    } finally {
      thaw.run();
    }
    awaitCapable("node-1", "node-3");
  }

  @Test
  @Order(6)
  void killedNode_replacesItsK3s_andStaysAServerAndCordoned() throws IOException {
    done("./mycelium node drain node-1");
    await(() -> kubectl("get node node-1"), it -> it.contains("SchedulingDisabled"));
    List<ProcessHandle> before = TestProcesses.of(folder("node-1"));
    restart(fleet.node("node-1"), FleetNode::kill);

    awaitCapable("node-1");
    assertThat(TestProcesses.of(folder("node-1"))).isNotEmpty().doesNotContainAnyElementsOf(before);
    assertThat(flags("node-1").has("https-listen-port")).isTrue();
    assertThat(kubectl("get node node-1")).contains("SchedulingDisabled");
    done("./mycelium node resume node-1");
  }

  @Test
  @Order(7)
  void server_thatIsDemotedAndRemovedFromEtcd_returnsAsAnAgent_alsoAfterAFailedJoin()
      throws IOException {
    Path etcd = folder("node-2").resolve("data/server/db/etcd");
    Path config = folder("node-2").resolve("config.yaml");
    done("./mycelium node demote node-2");

    Files.createFile(etcd.resolve("tombstone"));

    await(
        () -> TestPrograms.done(TestPrograms.builder(List.of("cat", config.toString()))),
        it -> !it.contains("https-listen-port"));
    awaitCapable("node-2");
    for (String name : List.of("tombstone", "member/wal", "member")) {
      Files.delete(etcd.resolve(name));
    }
    restart(fleet.node("node-2"), FleetNode::kill);
    awaitCapable("node-2");
    assertThat(flags("node-2").has("https-listen-port")).isFalse();
  }

  @Test
  @Order(8)
  void attachedNode_namesWhatIsWrong_andCordonsItsNode() throws IOException {
    try (KubernetesApi api = KubernetesApi.start(fleet.work().resolve("kubernetes"))) {
      String admin = api.done("kubectl", "config", "view", "--minify", "--flatten");
      Path file = fleet.work().resolve("kubeconfig");
      // The certificate of another cluster, with which a client stays anonymous.
      String foreign = Files.readString(folder("node-1").resolve("kubeconfig"));
      Files.writeString(
          file,
          admin.replaceAll(
              "token: .*", foreign.substring(foreign.indexOf("client-certificate-data")).strip()));
      done(block("sh", "attach"));
      restartWith("node-3", block("hocon", "attach"));
      awaitRemedy("node-3", "refuses the credentials");

      Files.writeString(file, "\uFEFF" + admin.replace("\n", "\r\n"));
      done(block("sh", "attach"));
      awaitRemedy("node-3", "nothing at /api/v1/nodes/worker-3");
      Path node =
          Files.writeString(
              fleet.work().resolve("node.yaml"),
              "apiVersion: v1\nkind: Node\nmetadata: {name: worker-3}");
      api.done("kubectl", "create", "-f", node.toString());
      awaitCapable("node-3");
      awaitServer("node-3", api.address().getAuthority());

      done("./mycelium node drain node-3");
      await(() -> api.get("node", "worker-3").toString(), it -> it.contains("unschedulable"));
      done("./mycelium node resume node-3");
      await(() -> api.get("node", "worker-3").toString(), it -> !it.contains("unschedulable"));
      assertThat(api.get("node", "worker-3").toString()).doesNotContain("mycelium.io");
    }
  }

  @Test
  @Order(9)
  void node_withoutK3s_runsAndDoctorSaysWhatIsMissing() throws IOException {
    restartWith("node-1", "mycelium.nodes.node-1.kubernetes.program = no-such-k3s");
    restartWith("node-3", "mycelium.nodes.node-3.kubernetes.mode = off");

    await(
        () -> run("./mycelium doctor").output(),
        it -> it.contains("node-1: the program 'no-such-k3s' is not found: install k3s"));
    assertThat(run("./mycelium doctor").output()).contains("node-3: turned off: set mycelium");
    assertThat(done("./mycelium run reader server --on node-1")).contains("none");
  }
}
