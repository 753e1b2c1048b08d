package io.mycelium.storage.volume;

import io.mycelium.api.KeyValueStore;
import io.mycelium.api.NodeId;
import io.mycelium.api.json.Json;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.function.Consumer;

/**
 * For each node, the ids of the files that it is to delete. A file that merely has no record is
 * kept, since the store may have been restored from an older backup.
 */
public record Trash(KeyValueStore store) {
  /** The oldest entries are forgotten beyond this, as for a node that never returns. */
  private static final int MAX_IDS = 800;

  /** The key of a node's entry. */
  public static String keyOf(NodeId node) {
    return "trash/" + node;
  }

  /** Marks a file; it is deleted once no record lists it for that node. */
  public void add(NodeId node, String id) {
    change(
        node,
        ids -> {
          ids.remove(id);
          ids.add(id);
          ids.subList(0, Math.max(0, ids.size() - MAX_IDS)).clear();
        });
  }

  /** The marked ids of a node. */
  public List<String> of(NodeId node) {
    return Records.answered(() -> store.get(keyOf(node)))
        .map(entry -> Fields.of(entry.value()).texts("ids"))
        .orElse(List.of());
  }

  /** Forgets ids whose files are deleted. */
  public void remove(NodeId node, List<String> deleted) {
    change(node, ids -> ids.removeAll(deleted));
  }

  private void change(NodeId node, Consumer<List<String>> change) {
    while (true) {
      var before = Records.answered(() -> store.get(keyOf(node)));
      List<String> ids = new ArrayList<>();
      before.ifPresent(entry -> ids.addAll(Fields.of(entry.value()).texts("ids")));
      change.accept(ids);
      long version = before.map(KeyValueStore.Entry::version).orElse(0L);
      if (Records.answered(() -> store.put(keyOf(node), Json.bytes(Map.of("ids", ids)), version))
          instanceof KeyValueStore.WriteResult.Written) {
        return;
      }
    }
  }
}
