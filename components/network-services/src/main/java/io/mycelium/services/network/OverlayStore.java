package io.mycelium.services.network;

import io.mycelium.api.KeyValueStore;
import io.mycelium.api.json.Json;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.UnaryOperator;
import org.jspecify.annotations.Nullable;

/**
 * Overlays in the fleet's store. All declarations are one value, so that compare-and-set keeps
 * their subnets apart; the members of an overlay are another, so that no address is given twice.
 */
record OverlayStore(KeyValueStore store) {
  static final String PREFIX = "network/";

  private static final String OVERLAYS = PREFIX + "overlays";
  private static final String MEMBERS = PREFIX + "members/";

  /** In each round one writer wins, and all members may write at once. */
  private static final int MAX_TRIES = 2 * Allocation.MAX_MEMBERS;

  Map<String, Overlay> overlays() {
    return overlaysOf(read(store.get(OVERLAYS)));
  }

  /** Applies a change to the declarations, again if another writer came first. */
  Map<String, Overlay> changeOverlays(Consumer<Map<String, Overlay>> change) {
    return overlaysOf(
        change(
            OVERLAYS,
            stored -> {
              Map<String, Overlay> overlays = overlaysOf(stored);
              change.accept(overlays);
              Map<String, @Nullable Object> fields = new TreeMap<>();
              overlays.forEach((name, overlay) -> fields.put(name, overlay.fields()));
              return fields;
            }));
  }

  Allocation members(String overlay) {
    return Allocation.of(read(store.get(MEMBERS + overlay)));
  }

  Allocation changeMembers(String overlay, UnaryOperator<Allocation> change) {
    return Allocation.of(
        change(MEMBERS + overlay, stored -> change.apply(Allocation.of(stored)).fields()));
  }

  private static Map<String, Overlay> overlaysOf(Input stored) {
    Map<String, Overlay> overlays = new TreeMap<>();
    for (String name : stored.fields().keySet()) {
      overlays.put(name, Overlay.of(new Input(stored.object(name))));
    }
    return overlays;
  }

  private static Input read(Optional<KeyValueStore.Entry> entry) {
    return Input.of(entry.map(KeyValueStore.Entry::value).orElse(new byte[0]));
  }

  /** Writes nothing if the value stays the same. */
  private Input change(String key, Function<Input, Map<String, @Nullable Object>> change) {
    for (int i = 0; i < MAX_TRIES; i++) {
      Optional<KeyValueStore.Entry> entry = store.get(key);
      Input before = read(entry);
      Input after = new Input(change.apply(before));
      long version = entry.map(KeyValueStore.Entry::version).orElse(0L);
      if (after.equals(before)
          || store.put(key, Json.bytes(after.fields()), version)
              instanceof KeyValueStore.WriteResult.Written) {
        return after;
      }
    }
    throw new IllegalStateException(
        "key '%s' was changed by others %d times in a row: try again".formatted(key, MAX_TRIES));
  }
}
