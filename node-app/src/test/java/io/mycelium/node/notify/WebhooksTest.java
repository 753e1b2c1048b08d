package io.mycelium.node.notify;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.mycelium.distribution.Digest;
import io.mycelium.fleet.api.Json;
import io.mycelium.fleet.api.Principal;
import io.mycelium.fleet.api.Role;
import io.mycelium.fleet.routes.FleetFile.WebhookEntry;
import io.mycelium.fleet.routes.NotifyApi.WebhookBody;
import io.mycelium.node.apply.ApplyPlan;
import io.mycelium.node.secret.Encrypted;
import io.mycelium.node.secret.SecretsKeyReplacement;
import java.net.URI;
import java.nio.file.Path;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

final class WebhooksTest {
  private static final Principal OPERATOR = new Principal("olga", Role.OPERATOR);
  private static final String OTHER = FakeFleet.URL + "2";

  private FakeFleet fleet;

  @BeforeEach
  void start(@TempDir Path folder) {
    fleet = new FakeFleet(folder);
  }

  private Webhook add(String name, String url, boolean replace) {
    return fleet.webhooks.add(
        new WebhookBody(name, url, null, null, replace, null), FakeFleet.ADMIN);
  }

  private ApplyPlan plan(Map<String, WebhookEntry> file, Principal who) {
    return new ApplyPlan(true, () -> true)
        .with("notify", new WebhookSection(fleet.webhooks, file, Map.of(), who), file);
  }

  private static Map<String, WebhookEntry> file(String name, String url, String format) {
    return Map.of(name, new WebhookEntry(url, "", format, true, null));
  }

  @Test
  void add_storesTheUrlEncrypted_andChangesOnlyOnRequest() {
    Webhook first = fleet.add("ops", "text");

    assertThat(new String(fleet.hooks.get("ops").orElseThrow().value(), UTF_8))
        .doesNotContain("s3cret", "chat.invalid");
    assertThat(add("ops", FakeFleet.URL, false)).isEqualTo(first);
    assertThatThrownBy(() -> add("ops", OTHER, false)).hasMessageContaining("--replace");
    Webhook changed = add("ops", OTHER, true);
    assertThat(fleet.webhooks.url(changed)).contains(URI.create(OTHER));
    assertThat(changed.key()).isEqualTo(first.key());
    assertThat(changed.format()).isEqualTo("text");
  }

  @Test
  void add_withBadInput_isRefusedWithoutTheUrl() {
    for (String url :
        List.of(
            "ftp://h/s3cret",
            "https://h/s3cret x",
            "h/s3cret",
            "http://h:99999/s3cret",
            "http://h/" + "s3cret".repeat(400))) {
      assertThatThrownBy(() -> add("ops", url, false))
          .hasMessageContaining("the URL")
          .hasMessageNotContaining("s3cret")
          .hasNoCause();
    }
    assertThatThrownBy(() -> add(FakeFleet.URL, FakeFleet.URL, false))
        .hasMessageNotContaining("s3cret");
    assertThatThrownBy(() -> add("ops", "", true)).hasMessageContaining("needs a URL");
    assertThatThrownBy(() -> fleet.add("ops", "slack")).hasMessageContaining("text for Slack");
    assertThat(fleet.webhooks.all()).isEmpty();
  }

  @Test
  void fleetFile_showsNoUrl_andOnlyAnAdminChangesIt() {
    assertThatThrownBy(() -> plan(file("ops", "", "json"), FakeFleet.ADMIN).run())
        .hasMessageContaining("url-env");
    plan(file("ops", FakeFleet.URL, "json"), FakeFleet.ADMIN).run();

    assertThat(plan(file("ops", FakeFleet.URL, "json"), FakeFleet.ADMIN).changes()).isEmpty();
    assertThat(plan(WebhookSection.entries(fleet.webhooks), OPERATOR).run()).isEmpty();
    assertThat(plan(Map.of(), OPERATOR).run().toString()).contains("keep");
    for (var refused :
        List.of(
            file("ops", FakeFleet.URL, "json"),
            file("ops", "", "text"),
            file("new", OTHER, "json"))) {
      assertThatThrownBy(() -> plan(refused, OPERATOR).run()).hasMessageContaining("role admin");
    }
    assertThat(plan(file("ops", OTHER, "json"), FakeFleet.ADMIN).run().toString())
        .contains("change", "url")
        .doesNotContain("s3cret");
    assertThat(fleet.webhooks.hasUrl(fleet.webhooks.require("ops"), OTHER)).isTrue();
  }

  @Test
  void signature_isThatOfStandardWebhooks() {
    Map<String, String> headers =
        new Message("msg_1", "{\"a\":\"é\"}")
            .headers("key".getBytes(UTF_8), Instant.ofEpochSecond(1_800_000_000));

    assertThat(headers)
        .containsEntry("webhook-timestamp", "1800000000")
        .containsEntry("webhook-signature", "v1,P6GT+m/qt6JxBdvT5z6fIikynMO+pDTokhHv7w9/j3A=");
  }

  @Test
  void replacedKey_encryptsUrlAndSigningKeyAgain_andBothStayTheSame(@TempDir Path keys) {
    FakeFleet own = new FakeFleet(keys);
    Webhook before = own.add("chat", "text");
    SecretsKeyReplacement replacement = own.secrets.replacement(own.webhooks::encrypted);
    Digest key = replacement.begin(FakeFleet.ADMIN, _ -> {});
    assertThat(replacement.isUnfinished()).isTrue();

    assertThat(replacement.round(FakeFleet.ADMIN).left()).isZero();

    Webhook after = own.webhooks.require("chat");
    assertThat(own.webhooks.encrypted()).extracting(Encrypted::key).containsExactly(key, key);
    assertThat(own.webhooks.hasUrl(after, FakeFleet.URL)).isTrue();
    assertThat(own.webhooks.key(after)).hasValue(own.webhooks.key(before).orElseThrow());
  }

  private ApplyPlan heartbeat(String every) {
    return plan(
        Map.of("ops", new WebhookEntry(FakeFleet.URL, "", "json", true, every)), FakeFleet.ADMIN);
  }

  @Test
  void heartbeat_isChecked_keptByAChange_andFollowsTheFleetFile() {
    assertThatThrownBy(() -> heartbeat("1s").run()).hasMessageContaining("5s to 1d");
    assertThatThrownBy(() -> heartbeat("often").run())
        .hasMessageContaining("'often' is not a duration");
    heartbeat("5min").run();
    assertThat(heartbeat("300s").changes()).isEmpty();
    assertThat(add("ops", OTHER, true).heartbeat()).isEqualTo("5m");

    heartbeat("").run();
    assertThat(Json.write(WebhookSection.entries(fleet.webhooks))).doesNotContain("heartbeat");
  }
}
