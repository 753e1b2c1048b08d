package io.mycelium.fleet.routes;

import io.mycelium.fleet.api.Protocol;
import java.util.Map;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/**
 * One request of an operation, as a client sends it.
 *
 * @param target the path with the query
 */
public record Call<B, A>(Operation<B, A> operation, String target, byte[] bytes) {
  /** The same with a query parameter that the operation declares; null adds none. */
  public Call<B, A> query(String name, @Nullable Object value) {
    if (operation.all(Detail.Parameter.class).stream().noneMatch(is -> is.name().equals(name))) {
      throw new IllegalArgumentException(
          "%s has no parameter '%s'".formatted(operation.name().id(), name));
    }
    String start = target + (target.contains("?") ? "&" : "?") + name + "=";
    return value == null
        ? this
        : new Call<>(operation, start + Protocol.encode(value.toString()), bytes);
  }

  /** The same with these query parameters. */
  public Call<B, A> query(Map<String, String> parameters) {
    Call<B, A> call = this;
    for (Map.Entry<String, String> parameter : new TreeMap<>(parameters).entrySet()) {
      call = call.query(parameter.getKey(), parameter.getValue());
    }
    return call;
  }

  /** The same with a body. */
  public Call<B, A> body(B body) {
    return new Call<>(operation, target, operation.request().write(body));
  }
}
