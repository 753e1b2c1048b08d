package io.mycelium.node.api.view;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.fasterxml.jackson.core.JsonProcessingException;
import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.MissingNode;
import io.mycelium.actors.keyvalue.KeyValueEntry;
import io.mycelium.actors.keyvalue.KeyValueReply;
import io.mycelium.audit.views.EventView;
import io.mycelium.fleet.api.Json;
import io.mycelium.fleet.api.ListPage;
import io.mycelium.fleet.api.Resource;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Function;

/**
 * The rows of a table over a component's key-value store. A cursor is the last key of its page.
 *
 * @param entriesAfter reads the next entries with the prefix, in the order of their keys
 */
record StoreTable(String prefix, Function<String, KeyValueReply.Entries> entriesAfter) {
  /** A deeper value is shown as text, so that clients can parse the answer that contains it. */
  private static final int MAX_DEPTH = 16;

  ListPage page(DeclaredTables.Query query) {
    List<Resource> rows = new ArrayList<>();
    String after = query.page().cursor();
    KeyValueReply.Entries some;
    do {
      some = entriesAfter.apply(after);
      for (KeyValueEntry entry : some.entries()) {
        after = entry.key();
        String name = after.substring(prefix.length());
        if (query.selects(name)) {
          if (!rows.isEmpty() && rows.size() == query.page().limit()) {
            return new ListPage(rows, prefix + rows.getLast().name());
          }
          rows.add(new Resource(name, facts(entry.value())));
        }
      }
    } while (some.more() && !some.entries().isEmpty());
    return ListPage.of(rows);
  }

  private static Map<String, Object> facts(byte[] value) {
    JsonNode json = parsed(value);
    if (json.isMissingNode() || depth(json) > MAX_DEPTH) {
      return Map.of("value", EventView.ofBytes(value));
    }
    Map<String, Object> facts = new LinkedHashMap<>();
    (json.isObject() ? json.properties() : Map.of("value", json).entrySet())
        .stream()
            .filter(field -> !field.getValue().isNull())
            .forEach(
                field ->
                    facts.put(
                        field.getKey(), Json.MAPPER.convertValue(field.getValue(), Object.class)));
    return facts;
  }

  private static JsonNode parsed(byte[] value) {
    try {
      return Json.MAPPER.readTree(new String(value, UTF_8));
    } catch (JsonProcessingException _) {
      return MissingNode.getInstance();
    }
  }

  private static int depth(JsonNode json) {
    return 1 + json.valueStream().mapToInt(StoreTable::depth).max().orElse(0);
  }
}
