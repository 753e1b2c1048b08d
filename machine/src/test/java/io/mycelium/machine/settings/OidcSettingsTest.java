package io.mycelium.machine.settings;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.typesafe.config.ConfigFactory;
import io.mycelium.fleet.api.ApiException;
import io.mycelium.fleet.api.Principal;
import io.mycelium.fleet.api.Role;
import java.nio.file.Path;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

final class OidcSettingsTest {
  private static final String USUAL =
      "issuer = \"https://id.example\", client-id = fleet, roles { viewer = [staff], admin = [ops] }, ";

  private static OidcSettings settings(String more) {
    return OidcSettings.from(
            ConfigFactory.parseString(USUAL + more)
                .atPath("mycelium.oidc")
                .withFallback(ConfigFactory.defaultReference()),
            Path.of("/"))
        .orElseThrow();
  }

  @Test
  void person_getsTheHighestRoleOfTheirGroups_untilTheLoginEnds() {
    assertThat(
            settings("login-ttl = 1h")
                .person(
                    Map.of("email", "ada@example.org", "groups", List.of("ops", "staff")),
                    Instant.EPOCH))
        .isEqualTo(
            new Principal("oidc:ada@example.org", Role.ADMIN, List.of(), "1970-01-01T01:00:00Z"));
    assertThat(
            settings("name-claim = sub")
                .person(Map.of("sub", "7", "groups", "staff"), Instant.EPOCH)
                .role())
        .isEqualTo(Role.VIEWER);
  }

  @Test
  void person_withoutAGroupAVerifiedAddressOrAPlainName_isRefused() {
    for (Map<String, Object> claims :
        List.<Map<String, Object>>of(
            Map.of("email", "a@example.org"),
            Map.of("email", "a@example.org", "email_verified", false, "groups", "ops"),
            Map.of("email", "a\nb", "groups", "ops"),
            Map.of("groups", "ops"))) {
      assertThatThrownBy(() -> settings("").person(claims, Instant.EPOCH))
          .as("%s", claims)
          .isInstanceOf(ApiException.class);
    }
  }

  @Test
  void person_withoutARole_isToldWhatTheProviderSent() {
    Map.<Map<String, Object>, String>of(
            Map.of("email", "a", "groups", List.of("/staff", "b\u001b\n", "c", "d", "e", "f")),
            "('/staff', 'b??', 'c', 'd', 'e' and 1 more), and none has a role",
            Map.of("email", "a", "_claim_names", Map.of("groups", "src1")),
            "only the groups that are assigned",
            Map.of("email", "a", "hd", "example.org"),
            "no groups in the claim 'groups'")
        .forEach(
            (claims, words) ->
                assertThatThrownBy(() -> settings("").person(claims, Instant.EPOCH))
                    .hasMessageContaining(words));
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "issuer = \"http://id.example\"",
        "issuer = \"http://localhost.example\"",
        "client-id = \"\"",
        "login-ttl = 90d",
        "roles { viewer = [], admin = [] }"
      })
  void from_aWrongValue_namesItsKey(String wrong) {
    assertThatThrownBy(() -> settings(wrong))
        .hasMessageStartingWith("mycelium.oidc." + wrong.substring(0, wrong.indexOf(' ')));
  }
}
