package io.mycelium.node.api.entity;

import io.mycelium.fleet.api.ApiError;
import io.mycelium.fleet.api.ApiException;
import io.mycelium.fleet.api.ResourceKind;
import java.util.List;

/** The refusals that all kinds of resource share. */
public final class KindRefusals {
  private KindRefusals() {}

  /** The refusal of a name that no resource has. */
  public static ApiException missing(ResourceKind kind, Object name) {
    return new ApiException(
        ApiError.NOT_FOUND,
        "there is no %s '%s'; 'mycelium get %s' lists them"
            .formatted(kind.singular(), name, kind.path()));
  }

  /** Refuses a new name if the fleet has as many as the limit allows. */
  public static void requireRoom(ResourceKind kind, List<String> names, String name, int limit) {
    if (names.size() >= limit && !names.contains(name)) {
      throw new ApiException(
          ApiError.CONFLICT,
          "the fleet has %d %s, which is the limit; remove one".formatted(limit, kind.path()));
    }
  }
}
