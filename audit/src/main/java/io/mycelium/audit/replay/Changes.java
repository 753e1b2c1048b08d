package io.mycelium.audit.replay;

import io.mycelium.distribution.trust.KeyId;
import io.mycelium.fleet.api.Resource;
import io.mycelium.fleet.api.ResourceKind;
import io.mycelium.fleet.routes.AuditApi.ChangeFacts;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.stream.Collectors;

/** The differences between two lists of resources of one kind. */
final class Changes {
  /** Facts that are not recorded, or that follow from others. */
  private static final Set<String> UNSHOWN = Set.of("address", "progress");

  private Changes() {}

  /** One item for each resource that was added, removed or changed. */
  static List<Resource> between(ResourceKind kind, List<Resource> before, List<Resource> after) {
    Map<String, Map<String, Object>> old = new LinkedHashMap<>();
    before.forEach(resource -> old.put(resource.name(), resource.facts()));
    List<Resource> changes = new ArrayList<>();
    for (Resource resource : after) {
      Map<String, Object> was = Objects.requireNonNullElse(old.remove(resource.name()), Map.of());
      if (!was.equals(resource.facts())) {
        changes.add(change(kind, resource.name(), was, resource.facts()));
      }
    }
    old.forEach((name, was) -> changes.add(change(kind, name, was, Map.of())));
    return changes;
  }

  private static Resource change(
      ResourceKind kind, String name, Map<String, Object> was, Map<String, Object> is) {
    Set<String> keys = new LinkedHashSet<>(is.keySet());
    keys.addAll(was.keySet());
    keys.removeIf(key -> Objects.equals(was.get(key), is.get(key)));
    String change = was.isEmpty() ? "added" : is.isEmpty() ? "removed" : "changed";
    String details =
        kind.columns().stream()
            .skip(1)
            .filter(key -> keys.contains(key) && !UNSHOWN.contains(key))
            .filter(key -> !cell(was, key).equals(cell(is, key)))
            .map(
                key ->
                    was.isEmpty() || is.isEmpty()
                        ? key + " " + cell(is.isEmpty() ? was : is, key)
                        : "%s %s -> %s".formatted(key, cell(was, key), cell(is, key)))
            .collect(Collectors.joining(", "));
    return Resource.of(
        name,
        new ChangeFacts(
            kind.path(),
            name,
            change,
            details.isEmpty() ? String.join(", ", keys) : details,
            only(keys, was),
            only(keys, is)));
  }

  private static String cell(Map<String, Object> facts, String key) {
    String text = String.valueOf(facts.getOrDefault(key, ""));
    return text.isEmpty() ? "none" : key.equals("publisher") ? new KeyId(text).shortForm() : text;
  }

  private static Map<String, Object> only(Set<String> keys, Map<String, Object> facts) {
    Map<String, Object> kept = new LinkedHashMap<>(facts);
    kept.keySet().retainAll(keys);
    return kept;
  }
}
