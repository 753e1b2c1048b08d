package io.mycelium.fleet.client;

import io.mycelium.fleet.api.ApiRecord;
import io.mycelium.fleet.api.ListPage;
import io.mycelium.fleet.routes.Call;
import io.mycelium.fleet.routes.FleetFile;
import io.mycelium.fleet.routes.FleetFileApi;
import io.mycelium.fleet.routes.FleetFileApi.FleetChangeFacts;
import io.mycelium.fleet.routes.SettingsApi;
import io.mycelium.fleet.routes.SettingsApi.SettingBody;
import io.mycelium.fleet.routes.SettingsApi.SettingChangeFacts;
import io.mycelium.fleet.routes.SettingsApi.SettingFacts;
import java.time.Instant;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Changes live settings, and applies fleet files. Calls block, and fail as those of {@link
 * FleetClient} do.
 */
public final class ConfigClient {
  private final ApiClient api;

  /** A client that sends its requests through this one. */
  public ConfigClient(ApiClient api) {
    this.api = api;
  }

  /** Sets a value on {@code all}, {@code zone=ZONE} or {@code node=NODE}. */
  public SettingFacts set(String key, String on, String value) {
    return api.send(SettingsApi.CHANGE_SETTING.at().body(new SettingBody(key, on, value, false)))
        .as(SettingFacts.class);
  }

  /** Removes a value. */
  public SettingFacts unset(String key, String on) {
    return api.send(SettingsApi.CHANGE_SETTING.at().body(new SettingBody(key, on, "", true)))
        .as(SettingFacts.class);
  }

  /** All live settings. */
  public List<SettingFacts> settings() {
    return all(SettingsApi.LIST_SETTINGS.at(), SettingFacts.class);
  }

  /** The last changes of the keys that begin with a text. */
  public List<SettingChangeFacts> history(String key) {
    return all(SettingsApi.LIST_SETTING_CHANGES.at().query("key", key), SettingChangeFacts.class);
  }

  /** The last changes of the settings of a release, as NAME@VERSION, and of its dependencies. */
  public List<SettingChangeFacts> historyOf(String release) {
    // COMPAT(0.6): the key is for a node of 0.4.0, which ignores the release.
    return all(
        SettingsApi.LIST_SETTING_CHANGES
            .at()
            .query("key", release.split("@", 2)[0] + ":")
            .query("release", release),
        SettingChangeFacts.class);
  }

  /** The fleet at a past time, or with null at present. */
  public FleetFile export(@Nullable Instant at) {
    return api.send(FleetFileApi.EXPORT_FLEET.at().query("at", at));
  }

  /** The changes that {@link #apply} would make, and the entries that it would refuse. */
  public List<FleetChangeFacts> diff(FleetFile file, boolean prune) {
    return all(
        FleetFileApi.DIFF_FLEET.at().query("prune", prune).body(file), FleetChangeFacts.class);
  }

  /** Applies a fleet file; {@code prune} removes the entries that the file lacks. */
  public List<FleetChangeFacts> apply(FleetFile file, boolean prune) {
    return all(
        FleetFileApi.APPLY_FLEET.at().query("prune", prune).body(file), FleetChangeFacts.class);
  }

  private <T extends ApiRecord> List<T> all(Call<?, ListPage> call, Class<T> facts) {
    return api.send(call).items().stream().map(item -> item.as(facts)).toList();
  }
}
