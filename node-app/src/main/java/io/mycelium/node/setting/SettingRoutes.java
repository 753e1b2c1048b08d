package io.mycelium.node.setting;

import io.mycelium.actors.registry.ComponentRegistry;
import io.mycelium.audit.setting.SettingChange;
import io.mycelium.fleet.api.ListPage;
import io.mycelium.fleet.routes.SettingsApi;
import io.mycelium.node.api.http.Route;
import java.util.List;

/** Binds the routes of live settings. */
public final class SettingRoutes {
  private SettingRoutes() {}

  /** The routes. */
  public static List<Route> over(FleetSettingStore settings, ComponentRegistry registry) {
    ReleaseSettings ofReleases =
        new ReleaseSettings(
            settings::history,
            need ->
                registry
                    .log()
                    .newestFirst(need.component())
                    .filter(release -> need.range().contains(release.version()))
                    .findFirst()
                    .map(release -> release.verified().manifest().dependencies())
                    .orElse(List.of()));
    return List.of(
        Route.of(
            SettingsApi.LIST_SETTINGS,
            request -> ListPage.of(settings.list(request.query("key", "")))),
        Route.of(
            SettingsApi.LIST_SETTING_CHANGES,
            request ->
                ListPage.of(
                    request.query("release", "").isEmpty()
                        ? settings.history(request.query("key", ""))
                        : ofReleases.changes(request.query("release", ""), request.who()))),
        Route.of(
            SettingsApi.CHANGE_SETTING,
            (request, body) ->
                settings.change(
                    new SettingChange(
                        settings.id(body.key(), body.on()), body.unset() ? null : body.value()),
                    request.who())));
  }
}
