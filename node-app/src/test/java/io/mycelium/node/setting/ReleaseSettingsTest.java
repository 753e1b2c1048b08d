package io.mycelium.node.setting;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.mycelium.api.ComponentId;
import io.mycelium.api.VersionRange;
import io.mycelium.distribution.bundle.Dependency;
import io.mycelium.fleet.api.Principal;
import io.mycelium.fleet.api.Resource;
import io.mycelium.fleet.api.Role;
import io.mycelium.fleet.routes.SettingsApi;
import io.mycelium.fleet.routes.SettingsApi.SettingChangeFacts;
import io.mycelium.node.api.http.ApiRequest;
import io.mycelium.node.api.http.ApiResponse;
import io.mycelium.node.api.http.ComponentScope;
import io.mycelium.node.api.http.Route;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.junit.jupiter.api.Test;

final class ReleaseSettingsTest {
  private static final Principal LIMITED = new Principal("team", Role.OPERATOR, List.of("app"), "");
  private static final List<String> KEYS = List.of("base:a", "apple:b", "app:c", "other:d");
  private static final Map<String, String> NEEDS =
      Map.of("app", "lib", "lib", "base", "base", "lib");

  private final ReleaseSettings settings =
      new ReleaseSettings(
          prefix ->
              KEYS.stream().filter(key -> key.startsWith(prefix)).map(this::changeOf).toList(),
          release ->
              List.of(
                  new Dependency(
                      new ComponentId(NEEDS.getOrDefault(release.component().value(), "base")),
                      VersionRange.parse("*"))));

  private Resource changeOf(String key) {
    return Resource.of(
        key,
        new SettingChangeFacts(KEYS.indexOf(key), Instant.EPOCH, "ada", "set", key, "all", "7"));
  }

  @Test
  void changes_includeThoseOfIndirectDependencies() {
    assertThat(settings.changes("app@1.0.0", new Principal("olga", Role.VIEWER)))
        .extracting(change -> change.text("key") + "=" + change.text("value"))
        .containsExactly("base:a=7", "app:c=7");
  }

  @Test
  void limitedToken_learnsKeysWithoutValues() {
    assertThat(settings.changes("app@1.0.0", LIMITED))
        .extracting(change -> change.text("key") + change.text("value") + change.text("principal"))
        .containsExactly("base:a", "app:c");
  }

  @Test
  void limitedToken_mayAskOnlyForItsOwnReleases() {
    assertThat(ask(Map.of("release", "app@1.0.0"))).isNotNull();
    assertThatThrownBy(() -> ask(Map.of("release", "lib@1.0.0"))).hasMessageContaining("another");
    assertThatThrownBy(() -> ask(Map.of("key", "app:"))).hasMessageContaining("whole fleet");
    assertThatThrownBy(() -> ask(Map.of("release", ""))).hasMessageContaining("whole fleet");
  }

  private static ApiResponse ask(Map<String, String> query) {
    return new ComponentScope((_, _) -> Optional.empty(), _ -> false, _ -> new byte[0])
        .over(List.of(Route.responding(SettingsApi.LIST_SETTING_CHANGES, _ -> ApiResponse.ok(""))))
        .getFirst()
        .handler()
        .handle(new ApiRequest(Map.of(), query, new byte[0], false, LIMITED));
  }
}
