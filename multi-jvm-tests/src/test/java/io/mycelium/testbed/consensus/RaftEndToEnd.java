package io.mycelium.testbed.consensus;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.fasterxml.jackson.databind.JsonNode;
import io.mycelium.testbed.Fleet;
import io.mycelium.testbed.FleetExtension;
import io.mycelium.testbed.FleetNode;
import io.mycelium.testbed.FleetPlan;
import io.mycelium.testbed.Internals;
import io.mycelium.testbed.TaskOrder;
import io.mycelium.testbed.Waiting;
import io.mycelium.testbed.support.Shell;
import io.mycelium.testbed.support.Tutorial;
import io.mycelium.testbed.support.Tutorial.Block;
import java.io.IOException;
import java.net.SocketException;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.security.cert.X509Certificate;
import java.util.Map;
import java.util.Set;
import java.util.stream.Collectors;
import javax.net.ssl.SSLContext;
import javax.net.ssl.SSLException;
import javax.net.ssl.SSLParameters;
import javax.net.ssl.SSLSocket;
import javax.net.ssl.TrustManager;
import javax.net.ssl.X509TrustManager;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;

/**
 * Runs {@code components/advanced-consensus/README.md}, which ends with a promotion and a demotion.
 */
@Tag("consensus")
final class RaftEndToEnd {
  private static final String COMPONENT = "advanced-consensus";

  @RegisterExtension
  static final FleetExtension FLEET =
      FleetExtension.of(
          FleetPlan.aFleet().withNodes(4).withSetting("mycelium.instance.idle-grace", "5s"));

  private final Fleet fleet = FLEET.fleet();

  @Test
  void page_runs_andMembersFollowPromotionAndDemotion() throws Exception {
    followThePage();

    FleetNode promoted = fleet.node("node-4");
    FleetNode demoted = fleet.node("node-3");
    Set<String> members =
        fleet.others(demoted).stream().map(FleetNode::id).collect(Collectors.toSet());
    Waiting.awaitTrue(
        "the new members",
        Waiting.LIMIT,
        () -> Set.copyOf(members(promoted).findValuesAsText("node")).equals(members));
    assertThat(fleet.verbs().done("audit", "why", "node", promoted.name()))
        .contains("preloaded " + COMPONENT);
    String instance = "/v1/instances/" + demoted.id() + "%2F" + COMPONENT;
    Waiting.awaitTrue(
        "the unload on the demoted node",
        Waiting.LIMIT,
        () ->
            demoted
                .api()
                .get(instance)
                .body()
                .at("/facts/slot")
                .asText()
                .equalsIgnoreCase("unloaded"));

    assertThat(
            fleet
                .verbs()
                .refused("run", COMPONENT, "raft.put", "key=colour", "value=" + "x".repeat(40_000)))
        .contains("'value' has 40000 bytes, but the limit is 32768");
    TaskOrder get = TaskOrder.running(COMPONENT, "raft.get").with(Map.of("key", "colour"));
    assertThat(fleet.tasks().run(get.on(demoted)).path("value").asText()).isEqualTo("green");
    assertThat(fleet.described(promoted))
        .as("room for other components")
        .allMatch(node -> node.path("memory-free-bytes").asLong() >= 96 << 20);
    refusesAClientWithoutCertificate(members(promoted).findValue("address").asText());
  }

  /** The installation has only this component, so that nothing else is published. */
  private void followThePage() throws IOException, InterruptedException {
    Path work = Files.createDirectories(fleet.work().resolve("page"));
    Files.createSymbolicLink(
        Files.createDirectories(work.resolve("components")).resolve(COMPONENT),
        fleet.projectHome().resolve("components").resolve(COMPONENT));
    Shell.program(
        work.resolve("mycelium"),
        "MYCELIUM_DATA=%s MYCELIUM_SKIP_BUILD=1 exec %s \"$@\""
            .formatted(fleet.directory(), Internals.launcher(fleet.verbs())));
    Shell shell = new Shell(work, work, work);
    String output = "";
    for (Block block :
        Tutorial.read(fleet.projectHome().resolve("components/advanced-consensus/README.md"))
            .blocks()) {
      if (block.language().equals("text")) {
        assertThat(Tutorial.missing(block.text(), output)).as(output).isEmpty();
      } else if (block.language().equals("sh")) {
        Shell.Ended ended =
            shell.run(block.text().replace("install-bundled", "install-bundled --home " + work));
        output = ended.output();
        System.out.println(block.text() + output);
        assertThat(ended.code()).as("line %d: %s", block.line(), output).isZero();
      }
    }
  }

  private JsonNode members(FleetNode viewer) {
    return fleet
        .tasks()
        .run(TaskOrder.running(COMPONENT, "raft.status").on(viewer))
        .path("members");
  }

  /** A server that accepted the client would send its HTTP/2 settings. */
  private static void refusesAClientWithoutCertificate(String address)
      throws GeneralSecurityException, IOException {
    SSLContext tls = SSLContext.getInstance("TLS");
    tls.init(null, new TrustManager[] {new AnyServer()}, null);
    URI member = URI.create("tcp://" + address);
    try (var socket =
        (SSLSocket) tls.getSocketFactory().createSocket(member.getHost(), member.getPort())) {
      SSLParameters parameters = socket.getSSLParameters();
      parameters.setApplicationProtocols(new String[] {"h2"});
      socket.setSSLParameters(parameters);
      socket.setSoTimeout((int) Waiting.LIMIT.toMillis());
      assertThatThrownBy(() -> socket.getInputStream().read())
          .isInstanceOfAny(SSLException.class, SocketException.class);
    }
  }

  private static final class AnyServer implements X509TrustManager {
    @Override
    public void checkClientTrusted(X509Certificate[] chain, String type) {}

    @Override
    public void checkServerTrusted(X509Certificate[] chain, String type) {}

    @Override
    public X509Certificate[] getAcceptedIssuers() {
      return new X509Certificate[0];
    }
  }
}
