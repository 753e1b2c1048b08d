package io.mycelium.services.network;

import io.mycelium.api.KeyValueStore;
import io.mycelium.api.json.Json;
import io.mycelium.support.Fields;
import io.mycelium.support.StoredValue;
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

  private static Map<String, Overlay> overlaysOf(Fields stored) {
    Map<String, Overlay> overlays = new TreeMap<>();
    for (String name : stored.values().keySet()) {
      overlays.put(name, Overlay.of(stored.object(name)));
    }
    return overlays;
  }

  private static Fields read(Optional<KeyValueStore.Entry> entry) {
    return Fields.of(entry.map(KeyValueStore.Entry::value).orElse(new byte[0]));
  }

  /** Writes nothing if the value stays the same. */
  private Fields change(String key, Function<Fields, Map<String, @Nullable Object>> change) {
    UnaryOperator<byte[]> changed =
        stored -> {
          Map<String, @Nullable Object> after = change.apply(Fields.of(stored));
          return after.equals(Json.object(stored)) ? stored : Json.bytes(after);
        };
    return Fields.of(
        new StoredValue(store, key)
            .update(MAX_TRIES, changed)
            .orElseThrow(
                () ->
                    new IllegalStateException(
                        "key '%s' was changed by others %d times in a row: try again"
                            .formatted(key, MAX_TRIES))));
  }
}
