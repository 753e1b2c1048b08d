package io.mycelium.node.api.http;

import io.mycelium.fleet.api.Access;
import io.mycelium.fleet.api.ApiError;
import io.mycelium.fleet.api.ApiException;
import io.mycelium.fleet.api.AuditException;
import io.mycelium.fleet.routes.Operation;
import java.net.URLDecoder;
import java.nio.charset.StandardCharsets;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.BiFunction;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * A method and path that the server answers.
 *
 * @param method the HTTP method
 * @param template the path, with placeholders in braces
 * @param access the role that its caller needs
 * @param maxBodyBytes the largest body, 0 when it takes none
 * @param handler answers its requests
 * @param operation its declaration; null outside the API, as for the pages of the dashboard
 */
public record Route(
    String method,
    String template,
    Access access,
    int maxBodyBytes,
    Handler handler,
    @Nullable Operation<?, ?> operation) {

  /** The method of a route that takes all methods. */
  static final String ANY_METHOD = "*";

  /** Ends a template that matches whatever follows. The handler reads the body itself. */
  static final String ANY_REST = "/**";

  /** Answers the requests of a route; runs on a virtual thread and may block. */
  @FunctionalInterface
  public interface Handler {
    /** Answers, or throws {@code ApiException}. */
    ApiResponse handle(ApiRequest request);
  }

  /** A route outside the API. */
  public Route(String method, String template, Access access, int maxBodyBytes, Handler handler) {
    this(method, template, access, maxBodyBytes, handler, null);
  }

  /** Binds a handler to an operation without a body. */
  public static <A> Route of(Operation<Void, A> operation, Function<ApiRequest, A> handler) {
    return responding(operation, request -> ApiResponse.ok(handler.apply(request)));
  }

  /** Binds a handler to an operation with a body. */
  public static <B, A> Route of(Operation<B, A> operation, BiFunction<ApiRequest, B, A> handler) {
    return responding(
        operation,
        request ->
            ApiResponse.ok(handler.apply(request, operation.request().read(request.body()))));
  }

  /** Binds a handler that chooses the form of its answer: a stream, a file, a status or a wait. */
  public static Route responding(Operation<?, ?> operation, Handler handler) {
    Handler refusing =
        request -> {
          try {
            return handler.handle(request);
          } catch (AuditException e) {
            throw new ApiException(ApiError.of(e.reason()), String.valueOf(e.getMessage()));
          }
        };
    Operation.Name name = operation.name();
    return new Route(
        name.method(),
        name.path(),
        operation.access(),
        operation.maxBodyBytes(),
        refusing,
        operation);
  }

  /** The same route with another handler. */
  public Route with(Handler other) {
    return new Route(method, template, access, maxBodyBytes, other, operation);
  }

  /** The values of the placeholders where the path matches; they are decoded after the split. */
  Optional<Map<String, String>> match(String rawPath) {
    if (!rawPath.regionMatches(0, template, 0, literalLength())) {
      return Optional.empty();
    }
    List<String> expected = List.of(template.split("/", -1));
    List<String> actual = List.of(rawPath.split("/", -1));
    if (template.endsWith(ANY_REST)) {
      expected = expected.subList(0, expected.size() - 1);
      actual = actual.subList(0, Math.min(actual.size(), expected.size()));
    }
    if (expected.size() != actual.size()) {
      return Optional.empty();
    }
    Map<String, String> values = new HashMap<>();
    for (int i = 0; i < expected.size(); i++) {
      String part = expected.get(i);
      if (part.startsWith("{")) {
        values.put(
            part.substring(1, part.length() - 1),
            URLDecoder.decode(actual.get(i).replace("+", "%2B"), StandardCharsets.UTF_8));
      } else if (!part.equals(actual.get(i))) {
        return Optional.empty();
      }
    }
    return Optional.of(values);
  }

  /** The length of the template's beginning that every matching path has too. */
  private int literalLength() {
    int placeholder = template.indexOf('{');
    return placeholder >= 0
        ? placeholder
        : template.length() - (template.endsWith(ANY_REST) ? ANY_REST.length() : 0);
  }
}
