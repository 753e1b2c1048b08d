package io.mycelium.node.kubernetes;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.typesafe.config.ConfigFactory;
import io.mycelium.fleet.api.Json;
import io.mycelium.machine.settings.KubernetesSettings;
import io.mycelium.machine.settings.KubernetesSettings.Mode;
import io.mycelium.machine.settings.NodeAddress;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

final class K3sDecisionsTest {
  private static KubernetesSettings settings(String text, boolean first) {
    return KubernetesSettings.from(
        ConfigFactory.parseString("mycelium { kubernetes { %s } }".formatted(text))
            .withFallback(ConfigFactory.defaultReference()),
        Path.of("/f/nodes/b"),
        first);
  }

  @Test
  void mode_ofAFurtherNodeOfTheMachine_usesTheK3sOfTheFirst() {
    assertThat(settings("", true).mode()).isEqualTo(Mode.OFF);
    assertThat(settings("mode = K3S, node-name = Box", true))
        .extracting(KubernetesSettings::mode, KubernetesSettings::nodeName)
        .containsExactly(Mode.K3S, "box");
    assertThat(settings("mode = k3s, node-name = box", false))
        .extracting(KubernetesSettings::mode, KubernetesSettings::nodeName)
        .containsExactly(Mode.BESIDE_K3S, "");
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      quoteCharacter = '`',
      textBlock =
          """
          mode = yes                         | mode is 'yes', it must be off, k3s or attach
          node-name = "../pods"              | node-name is '../pods'
          cluster-name = ""                  | cluster-name is ''
          api-port = 0                       | api-port is '0'
          data-dir = data                    | data-dir is 'data', it must be an absolute path
          options.token = hunter2            | options has 'token', which the node manages
          server-options { "--disable" = x } | server-options has '--disable'
          options.kubelet-arg.max-pods = 9   | options has 'kubelet-arg'
          """)
  void setting_thatIsWrong_isRefusedByItsKey(String text, String message) {
    assertThatThrownBy(() -> settings(text, true))
        .hasMessageContaining("mycelium.kubernetes." + message)
        .hasMessageNotContaining("hunter2");
  }

  @Test
  void flags_followTheRole() {
    K3sConfiguration configuration =
        new K3sConfiguration(
            "b",
            new NodeAddress("b.example", "192.0.2.2", "192.0.2.2", 1, 2, 3),
            Path.of("/k"),
            settings("mode = k3s, options.debug = true, server-options.tls-san = lb", true));

    assertThat(configuration.flags(false, "https://a", true, "eth1"))
        .isEqualTo(
            Map.of(
                "flannel-iface",
                "eth1",
                "data-dir",
                "/f/nodes/b/k3s/data",
                "debug",
                true,
                "node-ip",
                "192.0.2.2",
                "node-name",
                "b",
                "server",
                "https://a",
                "token-file",
                "/k/token"));
    assertThat(configuration.flags(true, "", false, ""))
        .containsEntry("cluster-init", true)
        .containsEntry("tls-san", List.of("192.0.2.2", "b.example", "lb"))
        .containsEntry("https-listen-port", 6443)
        .doesNotContainKeys("server", "token-file", "node-ip", "flannel-iface");
  }

  @Test
  void cluster_isStartedOnlyByItsFounder_andOnlyOnce() {
    K3sMembers claimed = K3sMembers.NONE.claimedBy("a").claimedBy("b");
    assertThat(claimed.joinable("a", true, false)).isEmpty();
    assertThatThrownBy(() -> claimed.joinable("b", true, true)).hasMessageContaining("waits for a");
    assertThatThrownBy(() -> K3sMembers.NONE.joinable("b", false, false))
        .hasMessageContaining("dedicated sclerotium");

    K3sMembers one = claimed.withServer("a", "https://a");
    assertThat(one.joinable("a", true, true)).isEmpty();
    assertThat(one.joinable("b", true, false)).containsExactly("https://a");
    assertThatThrownBy(() -> one.joinable("a", true, false)).hasMessageContaining("lost its data");
    assertThat(one.withServer("b", "https://b").joinable("a", true, false))
        .containsExactly("https://b");
  }

  @Test
  void record_asItIsStored_isRead() throws IOException {
    String stored = "{\"founder\":\"a\",\"servers\":{\"a\":\"https://a\"}}";
    K3sMembers members = new K3sMembers("a", Map.of("a", "https://a"));

    assertThat(Json.write(members)).isEqualTo(stored);
    assertThat(Json.MAPPER.readValue(stored, K3sMembers.class)).isEqualTo(members);
  }

  @Test
  void cordon_ofAnAdministrator_isNeitherClaimedNorLifted() throws IOException {
    NodeObject cordoned =
        new NodeObject(Json.MAPPER.readTree("{\"spec\":{\"unschedulable\":true}}"));

    assertThat(cordoned.patch(true)).isEmpty();
    assertThat(cordoned.patch(false)).isEmpty();
  }
}
