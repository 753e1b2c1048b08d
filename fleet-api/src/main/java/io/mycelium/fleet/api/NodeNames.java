package io.mycelium.fleet.api;

import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.regex.Pattern;
import java.util.stream.Collectors;

/**
 * The names of nodes, such as {@code node-1}. Entities and events know nodes by id only.
 *
 * @param nameOfId the name for each id that has one
 */
public record NodeNames(Map<String, String> nameOfId) {
  /** No node has a name. */
  public static final NodeNames NONE = new NodeNames(Map.of());

  /** A whole id of a node, a key or a bundle. */
  public static final Pattern ID = Pattern.compile("(?<![0-9a-f])[0-9a-f]{64}(?![0-9a-f])");

  private static final int MIN_PREFIX = 4;

  /** Copies the map. */
  public NodeNames {
    nameOfId = Map.copyOf(nameOfId);
  }

  /** The id for a whole id, a name, or a unique prefix of an id. */
  public Optional<String> find(String typed) {
    if (ID.matcher(typed).matches()) {
      return Optional.of(typed);
    }
    List<String> ids =
        nameOfId.entrySet().stream()
            .filter(
                node ->
                    node.getValue().equalsIgnoreCase(typed)
                        || (typed.length() >= MIN_PREFIX && node.getKey().startsWith(typed)))
            .map(Map.Entry::getKey)
            .toList();
    return ids.size() == 1 ? Optional.of(ids.getFirst()) : Optional.empty();
  }

  /**
   * The same for a node that must exist.
   *
   * @throws IllegalArgumentException with the known names
   */
  public String id(String typed) {
    String known = nameOfId.values().stream().sorted().collect(Collectors.joining(", "));
    return find(typed)
        .orElseThrow(
            () ->
                new IllegalArgumentException(
                    "there is no node '%s' here: give its whole id%s"
                        .formatted(typed, known.isEmpty() ? "" : " or one of " + known)));
  }

  /** The name of a resource with its node as an id: {@code node-1/hello} is {@code ID/hello}. */
  public String inResource(ResourceKind kind, String name) {
    return Set.of(ResourceKind.NODES, ResourceKind.INSTANCES, ResourceKind.UPDATES).contains(kind)
        ? expand(name, 0)
        : name;
  }

  /** The same for an entity id or its prefix, such as {@code Component|node-1/hello}. */
  public String inEntity(String entity) {
    return entity.startsWith("Node|") || entity.startsWith("Component|")
        ? expand(entity, entity.indexOf('|') + 1)
        : entity;
  }

  private String expand(String text, int start) {
    int slash = text.indexOf('/', start);
    int end = slash < 0 ? text.length() : slash;
    return find(text.substring(start, end))
        .map(id -> text.substring(0, start) + id + text.substring(end))
        .orElse(text);
  }
}
