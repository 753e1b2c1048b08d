package io.mycelium.fleet.routes;

import io.mycelium.fleet.api.Access;
import io.mycelium.fleet.api.ApiError;
import io.mycelium.fleet.api.ApiRecord;
import io.mycelium.fleet.api.Resource;
import java.util.List;

/**
 * Declares the operations that share a tag. Generated clients use tags and ids, so neither may
 * change.
 */
public record Group(String tag) {
  /** A GET for viewers. */
  public <A> Operation<Void, A> get(String path, String id, Body<A> answer, String summary) {
    return new Operation<>(
        new Operation.Name(tag, "GET", path, id, summary),
        Access.VIEWER,
        Body.NONE,
        0,
        answer,
        List.of());
  }

  /** A POST for operators. */
  public <A> Operation<Void, A> post(String path, String id, Body<A> answer, String summary) {
    return new Operation<>(
        new Operation.Name(tag, "POST", path, id, summary),
        Access.OPERATOR,
        Body.NONE,
        0,
        answer,
        List.of());
  }

  /** A POST for operators that returns a resource with these facts, or any refusal. */
  Operation<Void, Resource> order(
      String path, String id, Class<? extends ApiRecord> facts, String summary) {
    return post(path, id, Body.resource(facts), summary)
        .fails(
            ApiError.INVALID,
            ApiError.NOT_FOUND,
            ApiError.CONFLICT,
            ApiError.OVERLOADED,
            ApiError.UNAVAILABLE);
  }
}
