package io.mycelium.runtime.port;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.mycelium.api.HttpRoutes;
import io.mycelium.api.json.Json;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.Function;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/**
 * The heads of an HTTP exchange as JSON. The request's is the name of the stream, and the
 * response's is its first chunk; the bodies are the other chunks.
 */
public final class HttpHeads {
  /** How long either side waits for the other's next chunk. */
  public static final Duration TIMEOUT = Duration.ofSeconds(60);

  private static final Pattern HEADER_NAME = Pattern.compile("[a-z0-9!#$%&'*+.^_`|~-]+");
  private static final Pattern HEADER_VALUE = Pattern.compile("[\\t\\x20-\\x7e]*");
  private static final Set<String> CREDENTIALS =
      Set.of("authorization", "proxy-authorization", "cookie", "cookie2");

  /** These headers control the connection, or would affect the API, which has the same origin. */
  private static final Set<String> RESERVED =
      Set.of(
          "set-cookie",
          "set-cookie2",
          "clear-site-data",
          "service-worker-allowed",
          "strict-transport-security",
          "alt-svc",
          "connection",
          "content-length",
          "keep-alive",
          "te",
          "trailer",
          "transfer-encoding",
          "upgrade");

  private HttpHeads() {}

  /**
   * The head of a request; credentials are removed from its headers.
   *
   * @param path below the component's prefix, not decoded
   */
  public record Request(
      String method,
      String path,
      Map<String, List<String>> query,
      Map<String, List<String>> headers,
      String principal,
      HttpRoutes.Role role) {
    public Request {
      Map<String, List<String>> kept = new TreeMap<>();
      headers.forEach(
          (name, values) ->
              kept.computeIfAbsent(lower(name), _ -> new ArrayList<>()).addAll(values));
      kept.keySet().removeAll(CREDENTIALS);
      headers = Collections.unmodifiableMap(kept);
    }

    public String encode() {
      Map<String, Object> fields =
          Map.of(
              "method", method,
              "path", path,
              "query", query,
              "headers", headers,
              "principal", principal,
              "role", role);
      return new String(Json.bytes(fields), UTF_8);
    }

    public static Request decode(String text) {
      Map<String, @Nullable Object> fields = Json.object(text.getBytes(UTF_8));
      return new Request(
          String.valueOf(fields.get("method")),
          String.valueOf(fields.get("path")),
          map(fields.get("query"), HttpHeads::texts),
          map(fields.get("headers"), HttpHeads::texts),
          String.valueOf(fields.get("principal")),
          HttpRoutes.Role.valueOf(String.valueOf(fields.get("role"))));
    }
  }

  /** The head of a response; refuses what HTTP does not allow, and drops reserved headers. */
  public record Response(int status, Map<String, String> headers) {
    public Response {
      if (status < 200 || status > 599) {
        throw new IllegalArgumentException("status %d is not from 200 to 599".formatted(status));
      }
      Map<String, String> kept = new TreeMap<>();
      headers.forEach(
          (name, value) -> {
            if (!HEADER_NAME.matcher(lower(name)).matches()
                || !HEADER_VALUE.matcher(value).matches()) {
              throw new IllegalArgumentException(
                  "header '%s' has characters that HTTP does not allow".formatted(name));
            }
            kept.put(lower(name), value);
          });
      kept.keySet().removeAll(RESERVED);
      headers = Collections.unmodifiableMap(kept);
    }

    public byte[] encode() {
      return Json.bytes(Map.of("status", status, "headers", headers));
    }

    public static Response decode(byte[] bytes) {
      Map<String, @Nullable Object> fields = Json.object(bytes);
      return new Response(
          fields.get("status") instanceof Long status ? status.intValue() : 0,
          map(fields.get("headers"), String::valueOf));
    }
  }

  private static String lower(String name) {
    return name.toLowerCase(Locale.ROOT);
  }

  private static List<String> texts(Object value) {
    return value instanceof List<?> list ? list.stream().map(String::valueOf).toList() : List.of();
  }

  private static <V> Map<String, V> map(@Nullable Object value, Function<Object, V> convert) {
    Map<String, V> result = new TreeMap<>();
    if (value instanceof Map<?, ?> map) {
      map.forEach((key, each) -> result.put(String.valueOf(key), convert.apply(each)));
    }
    return result;
  }
}
