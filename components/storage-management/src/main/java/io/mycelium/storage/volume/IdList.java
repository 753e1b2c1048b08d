package io.mycelium.storage.volume;

import io.mycelium.api.KeyValueStore;
import io.mycelium.api.json.Json;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.function.Consumer;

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
        .map(entry -> Fields.of(entry.value()).texts("ids"))
        .orElse(List.of());
  }

  public void remove(List<String> gone) {
    change(ids -> ids.removeAll(gone));
  }

  private void change(Consumer<List<String>> change) {
    while (true) {
      var before = Records.answered(() -> store.get(key));
      List<String> ids = new ArrayList<>();
      before.ifPresent(entry -> ids.addAll(Fields.of(entry.value()).texts("ids")));
      change.accept(ids);
      long version = before.map(KeyValueStore.Entry::version).orElse(0L);
      if (Records.answered(() -> store.put(key, Json.bytes(Map.of("ids", ids)), version))
          instanceof KeyValueStore.WriteResult.Written) {
        return;
      }
    }
  }
}
