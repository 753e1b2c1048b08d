package io.mycelium.node.setting;

import io.mycelium.audit.setting.SettingChange;
import io.mycelium.audit.setting.SettingId;
import io.mycelium.fleet.api.ApiError;
import io.mycelium.fleet.api.ApiException;
import io.mycelium.fleet.api.Principal;
import io.mycelium.fleet.api.Role;
import io.mycelium.fleet.routes.SettingsApi.SettingBody;
import io.mycelium.node.apply.Section;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.Consumer;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/** The live settings of a fleet file. An entry's name is that of its {@link SettingId}. */
public final class SettingSection implements Section<SettingBody> {
  private final FleetSettingStore store;
  private final Principal who;
  private @Nullable Consumer<SettingId> check;

  /** The section for one plan. */
  public SettingSection(FleetSettingStore store, Principal who) {
    this.store = store;
    this.who = who;
  }

  /** The entries of a file, which has them by scope and key. */
  public static Map<String, SettingBody> entries(Map<String, Map<String, String>> file) {
    Map<String, SettingBody> entries = new TreeMap<>();
    file.forEach(
        (on, values) ->
            values.forEach(
                (key, value) ->
                    entries.put(
                        new SettingId(key, on).toString(),
                        new SettingBody(key, on, value, false))));
    return entries;
  }

  /** Settings as a file has them. */
  public static Map<String, Map<String, String>> byScope(Map<SettingId, String> settings) {
    Map<String, Map<String, String>> file = new TreeMap<>();
    settings.forEach(
        (id, value) -> file.computeIfAbsent(id.on(), _ -> new TreeMap<>()).put(id.key(), value));
    return file;
  }

  @Override
  public Map<String, SettingBody> stored() {
    return entries(byScope(store.latest().values()));
  }

  @Override
  public SettingBody normalized(String name, SettingBody entry) {
    SettingId id = store.id(entry.key(), entry.on());
    if (!id.equals(idOf(entry))) {
      throw new IllegalArgumentException(
          "write it as '%s' below '%s'".formatted(id.key(), id.on()));
    }
    return entry;
  }

  @Override
  public Runnable change(String name, SettingBody entry, Map<String, SettingBody> all) {
    if (check == null) {
      check =
          store.checkAmong(
              all.values().stream()
                  .collect(Collectors.toMap(SettingSection::idOf, SettingBody::value)));
    }
    check.accept(idOf(entry));
    return step(new SettingChange(idOf(entry), entry.value()));
  }

  @Override
  public Runnable removal(String name, SettingBody entry) {
    return step(new SettingChange(idOf(entry), null));
  }

  private Runnable step(SettingChange change) {
    if (!who.role().includes(Role.ADMIN)) {
      throw new ApiException(ApiError.FORBIDDEN, "changing a setting needs the role admin");
    }
    return () -> store.change(change, who);
  }

  private static SettingId idOf(SettingBody entry) {
    return new SettingId(entry.key(), entry.on());
  }
}
