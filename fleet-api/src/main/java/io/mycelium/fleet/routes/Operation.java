package io.mycelium.fleet.routes;

import io.mycelium.fleet.api.Access;
import io.mycelium.fleet.api.ApiError;
import io.mycelium.fleet.api.Protocol;
import io.mycelium.fleet.api.ResourceKind;
import io.mycelium.fleet.operator.RefusedException;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/**
 * The declaration of one route.
 *
 * @param <B> the body of its request
 * @param <A> its answer
 */
public record Operation<B, A>(
    Name name,
    Access access,
    Body<B> request,
    int maxBodyBytes,
    Body<A> answer,
    List<Detail> details) {
  /** Identifies an operation; {@code path} has its placeholders in braces. */
  public record Name(String tag, String method, String path, String id, String summary) {}

  /** The same for another role. */
  public Operation<B, A> needs(Access other) {
    return new Operation<>(name, other, request, maxBodyBytes, answer, details);
  }

  /** The same with a request body. */
  public <T> Operation<T, A> takes(Body<T> body, int maxBytes) {
    return new Operation<>(name, access, body, maxBytes, answer, details);
  }

  /** The same with more details. */
  public Operation<B, A> with(Detail... more) {
    List<Detail> all = Stream.concat(details.stream(), Stream.of(more)).toList();
    return new Operation<>(name, access, request, maxBodyBytes, answer, all);
  }

  /** The same with more errors. */
  public Operation<B, A> fails(ApiError... errors) {
    return with(Stream.of(errors).map(Detail.Failure::new).toArray(Detail[]::new));
  }

  /** The operation's details of one kind. */
  public <T extends Detail> List<T> all(Class<T> kind) {
    return details.stream().filter(kind::isInstance).map(kind::cast).toList();
  }

  /** The kind of resource that the operation adds, if it is marked with {@link Detail.Adds}. */
  public Optional<ResourceKind> addedKind() {
    return all(Detail.Adds.class).stream().map(Detail.Adds::kind).findFirst();
  }

  /** The names of the placeholders in its path. */
  public List<String> placeholders() {
    return Stream.of(name.path().split("/"))
        .filter(part -> part.startsWith("{"))
        .map(part -> part.substring(1, part.length() - 1))
        .toList();
  }

  /** A call with a value for each placeholder. */
  public Call<B, A> at(Object... values) {
    List<String> names = placeholders();
    if (values.length != names.size()) {
      throw new IllegalArgumentException(
          "%s takes %s, not %s".formatted(name.id(), names, List.of(values)));
    }
    String path = name.path();
    for (int i = 0; i < values.length; i++) {
      if (values[i].toString().isBlank()) {
        throw new RefusedException("a name is required, but '%s' was given".formatted(values[i]));
      }
      path = path.replace("{" + names.get(i) + "}", Protocol.encode(values[i].toString()));
    }
    return new Call<>(this, path, new byte[0]);
  }
}
