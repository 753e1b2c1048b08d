package io.mycelium.kit.harness;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.mycelium.api.ComponentId;
import io.mycelium.api.HttpRoutes;
import io.mycelium.runtime.port.HttpHeads;
import io.mycelium.runtime.stream.HttpCall;
import io.mycelium.runtime.stream.StreamExchange;
import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.net.URI;
import java.net.URLDecoder;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/**
 * Calls the component's HTTP routes as the node's server would.
 *
 * <p>The caller is an administrator until {@link #as} says otherwise.
 */
public final class HarnessHttp {
  private final StreamExchange exchange;
  private final ComponentId component;
  private final HttpRoutes.Role role;
  private final Map<String, List<String>> headers;

  /**
   * A complete response.
   *
   * @param headers by lower-case name
   */
  public record Reply(int status, Map<String, String> headers, byte[] body) {
    /** The body as UTF-8. */
    public String text() {
      return new String(body, UTF_8);
    }
  }

  HarnessHttp(
      StreamExchange exchange,
      ComponentId component,
      HttpRoutes.Role role,
      Map<String, List<String>> headers) {
    this.exchange = exchange;
    this.component = component;
    this.role = role;
    this.headers = headers;
  }

  /** A copy that calls with a token of another role; the token's name is {@code test}. */
  public HarnessHttp as(HttpRoutes.Role other) {
    return new HarnessHttp(exchange, component, other, headers);
  }

  /** A copy that sends one more header. */
  public HarnessHttp withHeader(String name, String value) {
    Map<String, List<String>> more = new HashMap<>(headers);
    more.put(name, List.of(value));
    return new HarnessHttp(exchange, component, role, more);
  }

  /** Gets a path below the component's prefix, which may have a query. */
  public Reply get(String target) {
    return request("GET", target, new byte[0]);
  }

  /** Sends a request; fails the test if the component has no routes or aborts the response. */
  public Reply request(String method, String target, byte[] body) {
    URI uri = URI.create(target);
    HttpHeads.Request head =
        new HttpHeads.Request(method, uri.getRawPath(), query(uri), headers, "test", role);
    try (HttpCall call =
        HttpCall.start(exchange, component, head, new ByteArrayInputStream(body))
            .orElseThrow(() -> new AssertionError("the component serves no routes"))) {
      ByteArrayOutputStream out = new ByteArrayOutputStream();
      call.writeTo(out);
      return new Reply(call.head().status(), call.head().headers(), out.toByteArray());
    } catch (IOException e) {
      throw new AssertionError(
          "%s %s was aborted: %s".formatted(method, target, e.getMessage()), e);
    }
  }

  private static Map<String, List<String>> query(URI uri) {
    Map<String, List<String>> query = new HashMap<>();
    for (String pair :
        uri.getRawQuery() == null ? new String[0] : uri.getRawQuery().split("&", -1)) {
      String[] parts = pair.split("=", 2);
      query
          .computeIfAbsent(URLDecoder.decode(parts[0], UTF_8), _ -> new ArrayList<>())
          .add(parts.length == 1 ? "" : URLDecoder.decode(parts[1], UTF_8));
    }
    return query;
  }
}
