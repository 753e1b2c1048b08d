package io.mycelium.fleet.api;

import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.Map;

/**
 * A node, a task or another object of the fleet, as the API shows it.
 *
 * @param name the name that identifies it in requests
 * @param facts its facts in the order in which they are shown; values are text, numbers, booleans,
 *     lists and maps
 */
public record Resource(String name, Map<String, Object> facts) {
  /** Keeps the order of the facts. */
  public Resource {
    facts = Collections.unmodifiableMap(new LinkedHashMap<>(facts));
  }

  /** The fact as text, empty when there is none. */
  public String text(String key) {
    Object value = facts.get(key);
    return value == null ? "" : value.toString();
  }

  /** A resource with the fields of a record as its facts. */
  public static Resource of(String name, ApiRecord facts) {
    return new Resource(name, facts.fields());
  }

  /** The same resource with more facts; one that it has keeps its position. */
  public Resource with(ApiRecord more) {
    Map<String, Object> all = new LinkedHashMap<>(facts);
    all.putAll(more.fields());
    return new Resource(name, all);
  }

  /** The facts as a record; see {@link Records#read}. */
  public <T extends ApiRecord> T as(Class<T> type) {
    return Records.read(Json.MAPPER.valueToTree(facts), type);
  }
}
