package io.mycelium.storage.volume;

import static io.mycelium.storage.volume.VolumeException.FIELDS;

import io.mycelium.api.KeyValueStore;
import io.mycelium.api.json.Json;
import io.mycelium.support.StoredValue;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.function.Consumer;
import java.util.function.UnaryOperator;

/** A list of ids under one key of the component's store. */
public record IdList(KeyValueStore store, String key) {
  /** The oldest ids are forgotten beyond this, as for a node that never returns. */
  private static final int MAX_CHARACTERS = 800 * 35;

  /** Writes even if the id is listed, so that watchers are called. */
  public void add(String id) {
    change(
        ids -> {
          ids.remove(id);
          ids.add(id);
          ids.subList(0, Math.max(0, ids.size() - MAX_CHARACTERS / (id.length() + 3))).clear();
        });
  }

  public List<String> load() {
    return Records.answered(() -> store.get(key))
        .map(entry -> FIELDS.read(entry.value()).texts("ids"))
        .orElse(List.of());
  }

  public void remove(List<String> gone) {
    change(ids -> ids.removeAll(gone));
  }

  private void change(Consumer<List<String>> change) {
    UnaryOperator<byte[]> changed =
        stored -> {
          List<String> ids = new ArrayList<>(FIELDS.read(stored).texts("ids"));
          change.accept(ids);
          return Json.bytes(Map.of("ids", ids));
        };
    var _ = Records.answered(() -> new StoredValue(store, key).update(Integer.MAX_VALUE, changed));
  }
}
