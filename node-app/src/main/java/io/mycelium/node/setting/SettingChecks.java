package io.mycelium.node.setting;

import io.mycelium.audit.setting.SettingId;
import io.mycelium.fleet.routes.SettingsApi;
import io.mycelium.runtime.mask.Credentials;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;

/** Checks any number of settings among all that there would be, each in bounded time. */
final class SettingChecks {
  /** More than a component or a node can have in one scope, so further ones change no verdict. */
  private static final int MAX_GROUP = 128;

  private final Map<SettingId, String> all;
  private final EffectiveSettings base;
  private final long characters;
  private final Map<Group, SortedMap<SettingId, String>> groups = new HashMap<>();
  private final Map<Group, EffectiveSettings> fullGroups = new HashMap<>();

  private record Group(String component, String on) {}

  SettingChecks(Map<SettingId, String> all, EffectiveSettings base) {
    this.all = all;
    this.base = base;
    this.characters = SettingRules.characters(all);
    all.forEach(
        (id, value) -> {
          SortedMap<SettingId, String> group = group(new Group(id.component(), id.on()));
          if (group.size() < MAX_GROUP) {
            group.put(id, value);
          }
        });
  }

  private SortedMap<SettingId, String> group(Group group) {
    return groups.computeIfAbsent(group, _ -> new TreeMap<>());
  }

  /** Checks one of the settings, together with those that each of its nodes has too. */
  void check(SettingId id) {
    String value = Objects.requireNonNull(all.get(id));
    if (!id.component().isEmpty()
        && (Credentials.isName(id.name()) || Credentials.hasLogin(value))) {
      throw new IllegalArgumentException(
          "'%s' looks like a secret, and live settings stay in the event log for ever; set it in mycelium.conf, or with 'mycelium secret set' if the component reads secrets"
              .formatted(id.key()));
    }
    if (all.size() > SettingRules.MAX_SETTINGS || characters > SettingRules.MAX_CHARACTERS) {
      throw new IllegalArgumentException(
          "there would be %d live settings with %d characters, the limits are %d and %d; remove some with 'mycelium config unset'"
              .formatted(
                  all.size(), characters, SettingRules.MAX_SETTINGS, SettingRules.MAX_CHARACTERS));
    }
    Group own = new Group(id.component(), id.on());
    EffectiveSettings others =
        group(own).containsKey(id)
            ? without(id, own)
            : fullGroups.computeIfAbsent(own, _ -> without(id, own));
    var _ = others.with(id, value);
  }

  private EffectiveSettings without(SettingId id, Group own) {
    SortedMap<SettingId, String> others = new TreeMap<>(group(own));
    others.putAll(group(new Group(own.component(), SettingsApi.ALL)));
    others.remove(id);
    return base.with(others, List.of(own.on(), SettingsApi.ALL), Set.of());
  }
}
