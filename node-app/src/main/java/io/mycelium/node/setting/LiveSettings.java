package io.mycelium.node.setting;

import com.typesafe.config.Config;
import io.mycelium.api.ComponentId;
import io.mycelium.api.Configuration;
import io.mycelium.audit.setting.SettingId;
import io.mycelium.audit.setting.SettingLog;
import io.mycelium.fleet.api.Resource;
import io.mycelium.fleet.routes.SettingsApi;
import io.mycelium.fleet.routes.SettingsApi.SettingFacts;
import io.mycelium.machine.settings.NodeSettings;
import io.mycelium.runtime.HeldConfiguration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.Supplier;

/**
 * Holds this node's current settings, and passes changes to its parts and components. Thread-safe.
 */
public final class LiveSettings {
  private final String node;
  private final List<String> scopes;
  private final Set<String> local;
  private final EffectiveSettings started;
  private final Map<ComponentId, HeldConfiguration> components = new ConcurrentHashMap<>();
  private final List<Consumer<Config>> listeners = new ArrayList<>();
  private volatile EffectiveSettings current;
  private SettingLog.Revision revision = new SettingLog.Revision(0, new TreeMap<>());

  /** Begins with the settings of the start; {@code local} has the keys of the node's own file. */
  public LiveSettings(String node, Config config, Set<String> local) {
    NodeSettings settings = NodeSettings.from(config);
    this.node = node;
    this.scopes = List.of("node=" + node, "zone=" + settings.zone(), SettingsApi.ALL);
    this.local = Set.copyOf(local);
    this.started = new EffectiveSettings(config, settings.components(), Map.of());
    this.current = started;
  }

  /** Uses these settings from now on, unless newer ones are in use. */
  public synchronized void use(SettingLog.Revision next) {
    if (next.number() > revision.number()) {
      revision = next;
      current = started.with(next.values(), scopes, local);
      listeners.forEach(listener -> listener.accept(current.config()));
      // A component in a frozen process blocks its listener, which must delay no other.
      components.keySet().forEach(component -> Thread.startVirtualThread(() -> update(component)));
    }
  }

  private void update(ComponentId component) {
    Objects.requireNonNull(components.get(component)).replaceWith(() -> valuesOf(component));
  }

  private Map<String, String> valuesOf(ComponentId component) {
    return HeldConfiguration.valuesOf(current.components().of(component));
  }

  /** The stored settings that are in use. */
  public synchronized SettingLog.Revision stored() {
    return revision;
  }

  /** The settings whose keys begin with a text, with their effect on this node. */
  public List<Resource> list(String prefix) {
    return stored().values().keySet().stream()
        .filter(id -> id.key().startsWith(SettingId.shortKey(prefix)))
        .map(this::shown)
        .toList();
  }

  /** The number of changes that are in use. */
  public synchronized long revision() {
    return revision.number();
  }

  /** Calls the listener now and after each change; it must not block. */
  public synchronized void follow(Consumer<Config> listener) {
    listeners.add(listener);
    listener.accept(current.config());
  }

  /** A value that is read again after each change. */
  public <T> Supplier<T> reading(Function<Config, T> reader) {
    AtomicReference<T> value = new AtomicReference<>();
    follow(config -> value.set(reader.apply(config)));
    return () -> Objects.requireNonNull(value.get());
  }

  /** The settings of a component, for all its slots. */
  public synchronized Configuration of(ComponentId component) {
    return components.computeIfAbsent(
        component,
        _ -> new HeldConfiguration(valuesOf(component), live -> valuesWith(component, live)));
  }

  private Map<String, String> valuesWith(ComponentId component, Map<String, String> live) {
    SortedMap<SettingId, String> values = new TreeMap<>();
    live.forEach((id, value) -> values.put(SettingId.parse(id), value));
    return HeldConfiguration.valuesOf(
        started.with(values, scopes, local).components().of(component));
  }

  /** The settings that a component has on this node without the live ones. */
  public Map<String, String> ownValues(ComponentId component) {
    return HeldConfiguration.valuesOf(started.components().of(component));
  }

  /** A component's keys, each with the scope that sets it. */
  public Map<String, String> origins(ComponentId component) {
    return current.components().origins(component);
  }

  EffectiveSettings started() {
    return started;
  }

  synchronized Resource shown(SettingId id) {
    String value = revision.values().get(id);
    String effect =
        value == null ? "not set" : current.unused().getOrDefault(id, SettingFacts.IN_FORCE);
    return Resource.of(
        id.toString(),
        new SettingFacts(id.key(), id.on(), Objects.requireNonNullElse(value, ""), node, effect));
  }
}
