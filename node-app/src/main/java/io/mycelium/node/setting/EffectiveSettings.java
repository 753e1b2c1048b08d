package io.mycelium.node.setting;

import com.typesafe.config.Config;
import io.mycelium.api.ComponentId;
import io.mycelium.audit.setting.SettingId;
import io.mycelium.fleet.routes.SettingsApi.SettingFacts;
import io.mycelium.machine.settings.ComponentValues;
import io.mycelium.machine.settings.LiveKeys;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.SortedMap;

/**
 * The settings of one node: those of its start, with the live ones that apply to it.
 *
 * @param unused the live settings that the node does not use, each with the reason
 */
record EffectiveSettings(Config config, ComponentValues components, Map<SettingId, String> unused) {
  /**
   * Lays live settings over these. The node's own file wins, then the narrowest scope.
   *
   * @param scopes the scopes that include the node, narrowest first
   * @param local the keys that its file sets
   */
  EffectiveSettings with(
      SortedMap<SettingId, String> live, List<String> scopes, Set<String> local) {
    EffectiveSettings result = this;
    Map<SettingId, String> reasons = new HashMap<>();
    for (Map.Entry<SettingId, String> each : live.entrySet()) {
      SettingId id = each.getKey();
      String narrowest =
          scopes.stream()
              .filter(on -> live.containsKey(new SettingId(id.key(), on)))
              .findFirst()
              .orElse("");
      if (!scopes.contains(id.on())) {
        reasons.put(id, SettingFacts.FOR_OTHERS);
      } else if (local.contains(id.key())) {
        reasons.put(id, "mycelium.conf wins");
      } else if (!narrowest.equals(id.on())) {
        reasons.put(id, narrowest + " wins");
      } else {
        try {
          result = result.with(id, each.getValue());
        } catch (IllegalArgumentException e) {
          // A value that another node accepted must not keep this one from starting.
          reasons.put(id, "ignored: " + e.getMessage());
        }
      }
    }
    return new EffectiveSettings(result.config, result.components, reasons);
  }

  /** The same with one value; refuses a wrong one. */
  EffectiveSettings with(SettingId id, String value) {
    return id.component().isEmpty()
        ? new EffectiveSettings(LiveKeys.with(config, id.key(), value), components, unused)
        : new EffectiveSettings(
            config,
            components.with(
                new ComponentId(id.component()),
                id.name(),
                value,
                "the live settings, on " + id.on()),
            unused);
  }
}
