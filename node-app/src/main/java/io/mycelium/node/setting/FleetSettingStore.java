package io.mycelium.node.setting;

import io.mycelium.api.ComponentId;
import io.mycelium.api.KeyValueStore;
import io.mycelium.audit.setting.SettingChange;
import io.mycelium.audit.setting.SettingId;
import io.mycelium.audit.setting.SettingLog;
import io.mycelium.distribution.extension.Setting;
import io.mycelium.fleet.api.ApiError;
import io.mycelium.fleet.api.ApiException;
import io.mycelium.fleet.api.NodeNames;
import io.mycelium.fleet.api.Principal;
import io.mycelium.fleet.api.Resource;
import io.mycelium.fleet.api.UnavailableException;
import io.mycelium.fleet.operator.Spelling;
import io.mycelium.persistence.JournalUnavailableException;
import java.io.UncheckedIOException;
import java.util.Collection;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeSet;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.Supplier;

/** Lists and changes the live settings. Calls block, and throw their refusals. */
public record FleetSettingStore(SettingLog log, LiveSettings here, Fleet fleet) {
  private static final int MAX_CONFLICTS = 20;

  /**
   * The parts of the fleet that a change needs.
   *
   * @param store the key-value store, written in the name of a principal
   * @param declared the settings that a component declares; refuses one without a release
   */
  public record Fleet(
      Function<String, KeyValueStore> store,
      Supplier<NodeNames> names,
      Function<ComponentId, List<Setting>> declared) {}

  /** The stored settings, which this node uses from now on. */
  public SettingLog.Revision latest() {
    SettingLog.Revision latest = available(log::latest);
    here.use(latest);
    return latest;
  }

  /** The settings whose keys begin with a text. */
  public List<Resource> list(String prefix) {
    return latest().values().keySet().stream()
        .filter(id -> id.key().startsWith(SettingId.shortKey(prefix)))
        .map(here::shown)
        .toList();
  }

  /** The last changes of the settings whose keys begin with a text. */
  public List<Resource> history(String prefix) {
    return available(() -> log.history(SettingId.shortKey(prefix))).stream()
        .map(change -> Resource.of(Long.toString(change.revision()), change))
        .toList();
  }

  /** The id for a key and a scope as they were typed. */
  public SettingId id(String key, String on) {
    return SettingRules.id(key, on, fleet.names().get());
  }

  /** The check of a new value among all the settings that there would be. */
  public Consumer<SettingId> checkAmong(Map<SettingId, String> all) {
    SettingChecks checks = new SettingChecks(all, here.started());
    return id -> {
      checks.check(id);
      checkInFleet(id, all.getOrDefault(id, ""));
    };
  }

  private void checkInFleet(SettingId id, String value) {
    Collection<String> nodes = new TreeSet<>(fleet.names().get().nameOfId().values());
    SettingRules.node(id.on())
        .filter(node -> !nodes.contains(node))
        .ifPresent(
            node -> {
              throw new IllegalArgumentException(
                  "there is no node '%s'; %s".formatted(node, Spelling.advice(node, nodes)));
            });
    if (!id.component().isEmpty()) {
      SettingRules.checkDeclared(
          id, value, fleet.declared().apply(new ComponentId(id.component())));
    }
  }

  /** Stores a change, unless the setting is like that already. */
  public Resource change(SettingChange change, Principal who) {
    for (int conflicts = 0; conflicts < MAX_CONFLICTS; conflicts++) {
      SettingLog.Revision before = latest();
      Map<SettingId, String> after = new HashMap<>(before.values());
      change.applyTo(after);
      if (after.equals(before.values())) {
        return here.shown(change.id());
      }
      if (change.value() != null) {
        checkAmong(after).accept(change.id());
      }
      KeyValueStore store = fleet.store().apply(who.name());
      if (available(() -> store.put(SettingChange.KEY, change.encoded(), before.number()))
          instanceof KeyValueStore.WriteResult.Written) {
        var _ = latest();
        return here.shown(change.id());
      }
    }
    throw new ApiException(ApiError.OVERLOADED, "others are changing the settings too; try again");
  }

  private static <T> T available(Supplier<T> call) {
    try {
      return call.get();
    } catch (JournalUnavailableException | UncheckedIOException e) {
      throw new UnavailableException(
          "the live settings are unavailable; try again: " + e.getMessage(), e);
    }
  }
}
