package io.mycelium.security;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import io.mycelium.api.HttpRoutes.Role;
import io.mycelium.api.json.Json;
import io.mycelium.kit.harness.ComponentHarness;
import io.mycelium.kit.harness.HarnessHttp;
import io.mycelium.kit.harness.HarnessTask;
import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;

/** The harness also verifies the unload, after CEL and BouncyCastle have been used. */
final class SecurityServicesTest {

  @RegisterExtension
  final ComponentHarness node =
      ComponentHarness.of("io.mycelium.security.SecurityServices").withSecret("s", "s".repeat(32));

  private HarnessHttp.Reply post(Role role, String route, Map<String, Object> body) {
    return node.http().as(role).request("POST", route, Json.bytes(body));
  }

  private void grant(String token) {
    Map<String, Object> body = Map.of("token", token, "names", List.of("web"));
    assertThat(post(Role.ADMIN, "/certificates/grants", body).status()).isEqualTo(200);
  }

  @Test
  void routes_checkRoles_andTheirRecordsCanBeFound() {
    Map<String, Object> check =
        Map.of(
            "rules",
            "deny load r: tier == 'layer'",
            "checks",
            List.of(Map.of("action", "load", "tier", "layer")));
    for (String route : List.of("/certificates/init", "/certificates/grants", "/policy/check")) {
      assertThat(post(Role.OPERATOR, route, Map.of()).status()).as(route).isEqualTo(403);
    }
    assertThat(post(Role.ADMIN, "/policy/check", check).text()).contains("\"rule\":\"r\"");
    assertThat(post(Role.ADMIN, "/policy/check", Map.of("digest", "other")).status())
        .isEqualTo(409);
    assertThat(post(Role.ADMIN, "/certificates/init", Map.of("secret", "s")).status())
        .isEqualTo(200);
    Map<String, Object> issue = Map.of("name", "web", "request", "");
    assertThat(post(Role.OPERATOR, "/certificates/issue", issue).text()).contains("has no grant");
    List.of("t1", "t2", "t3", "t4", "t5").forEach(this::grant);

    assertThat(node.run("audit.search", "{\"type\":\"certificate.gr\",\"before\":6,\"limit\":2}"))
        .contains("\"matches\":4", "\"t3\"", "\"t4\"")
        .doesNotContain("\"t2\"", "\"t5\"");
    assertThat(node.run("audit.search", "{\"text\":\"T2\"}")).contains("\"matches\":1");
  }

  @Test
  void forward_repeatsABatchThatWasReset_andContinuesAfterARestart() throws IOException {
    try (ServerSocket syslog = new ServerSocket(0, 1, InetAddress.ofLiteral("127.0.0.1"))) {
      syslog.setSoTimeout(30_000);
      String input = "{\"to\":\"tcp://127.0.0.1:%d\"}".formatted(syslog.getLocalPort());
      grant("first");
      HarnessTask forwarding = node.submit("audit.forward", input);
      try (Socket crashing = syslog.accept()) {
        crashing.setSoLinger(true, 0);
      }
      forwarding.awaitLog("can't forward");

      String[] frame = receive(syslog).split(" ", 2);
      assertThat(frame[1])
          .startsWith("<109>1 ")
          .contains("first")
          .hasSize(Integer.parseInt(frame[0]));
      forwarding.awaitLog("forwarding to");
      node.restart();
      grant("second");
      node.submit("audit.forward", input);

      assertThat(receive(syslog)).contains("second").doesNotContain("first");
    }
  }

  private static String receive(ServerSocket server) throws IOException {
    try (Socket socket = server.accept()) {
      return new String(socket.getInputStream().readAllBytes(), UTF_8);
    }
  }
}
