package io.mycelium.cli.client;

import io.mycelium.actors.event.TaskOrigin;
import io.mycelium.cli.output.Table;
import io.mycelium.fleet.api.Protocol;
import io.mycelium.fleet.api.Resource;
import io.mycelium.fleet.api.ResourceKind;
import io.mycelium.fleet.client.ApiClient;
import io.mycelium.fleet.operator.RefusedException;
import io.mycelium.fleet.routes.ResourcesApi;
import java.util.List;
import java.util.stream.Collectors;

/** Resolves the names of resources that users type. */
public final class Names {
  private static final int MAX_SHOWN = 2;

  private Names() {}

  /** The whole name of a resource, given that name or an unambiguous prefix. */
  public static String whole(ApiClient client, ResourceKind kind, String name) {
    List<String> names =
        client.send(ResourcesApi.all(kind)).items().stream().map(Resource::name).toList();
    return whole(names, name);
  }

  /**
   * The name that the typed text means: by its prefix, as a table shows it, or for an instance by
   * its component if only one node has that. Text that matches no name is returned unchanged.
   *
   * @throws RefusedException if several names match
   */
  static String whole(List<String> names, String typed) {
    // An item of a batch is in no list, and its id begins those of other items.
    if (typed.isEmpty()
        || names.contains(typed)
        || TaskOrigin.claimedBy(typed, TaskOrigin.Item.class).isPresent()) {
      return typed;
    }
    List<String> meant =
        names.stream()
            .filter(
                name ->
                    name.startsWith(typed)
                        || Table.shortened(name).startsWith(typed)
                        || name.substring(name.indexOf('/') + 1).equals(typed))
            .toList();
    if (meant.size() > 1) {
      throw new RefusedException(
          "'%s' matches %d names, such as %s; give a longer prefix"
              .formatted(
                  typed,
                  meant.size(),
                  meant.stream()
                      .limit(MAX_SHOWN)
                      .map(Table::shortened)
                      .collect(Collectors.joining(" and "))));
    }
    return meant.isEmpty() ? typed : meant.getFirst();
  }

  /** Encodes a name in a path; refuses an empty one, which would make it another path. */
  public static String part(String name) {
    if (name.isBlank()) {
      throw new RefusedException("a name is required, but '%s' was given".formatted(name));
    }
    return Protocol.encode(name);
  }
}
