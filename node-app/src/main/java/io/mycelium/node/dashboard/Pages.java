package io.mycelium.node.dashboard;

import io.mycelium.distribution.ignore.LikelySecrets;
import io.mycelium.fleet.api.ApiError;
import io.mycelium.fleet.api.ApiException;
import io.mycelium.fleet.api.Json;
import io.mycelium.fleet.api.ResourceKind;
import io.mycelium.node.api.http.ApiRequest;
import io.mycelium.node.api.http.ApiResponse;
import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.eclipse.jetty.server.Request;
import org.eclipse.jetty.server.Response;
import org.eclipse.jetty.util.Callback;

/** Serves the files of the dashboard from the class path. They hold nothing about a fleet. */
final class Pages {
  /** Trusted types without a policy make every assignment of markup an error. */
  private static final String POLICY =
      "default-src 'none'; script-src 'self'; style-src 'self'; img-src 'self';"
          + " connect-src 'self'; base-uri 'none'; form-action 'none'; frame-ancestors 'none';"
          + " require-trusted-types-for 'script'; trusted-types 'none'";

  private static final Map<String, String> HEADERS =
      Map.of(
          "Content-Security-Policy", POLICY,
          "Cross-Origin-Opener-Policy", "same-origin",
          "Cross-Origin-Resource-Policy", "same-origin",
          "Referrer-Policy", "same-origin",
          "X-Content-Type-Options", "nosniff",
          "Cache-Control", "no-store");

  private static final Map<String, String> TYPES =
      Map.of(
          "html", "text/html", "css", "text/css", "js", "text/javascript", "svg", "image/svg+xml");

  /** The version is that of the dependency in the POM. */
  private static final String PREACT =
      "/META-INF/resources/webjars/preact/10.28.0/dist/preact.module.js";

  record Kind(String name, List<String> columns, boolean work) {}

  private Pages() {}

  static ApiResponse file(ApiRequest request) {
    String name = request.path("file").isEmpty() ? "index.html" : request.path("file");
    String type = TYPES.get(name.replaceFirst("^[a-z-]+\\.", ""));
    if (type == null) {
      throw missing(name);
    }
    byte[] content =
        switch (name) {
          case "kinds.js" -> module("KINDS", kinds());
          case "secret-signs.js" -> module("SECRET_SIGNS", LikelySecrets.signs());
          default -> resource(name);
        };
    return new ApiResponse.Raw(
        (_, response, callback) -> send(response, type + "; charset=utf-8", content, callback));
  }

  private static byte[] resource(String name) {
    try (InputStream in =
        Pages.class.getResourceAsStream(name.equals("preact.js") ? PREACT : name)) {
      if (in == null) {
        throw missing(name);
      }
      return in.readAllBytes();
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  /** The kinds of resource, so that one without a view gets a table. */
  private static List<Kind> kinds() {
    return Stream.of(ResourceKind.values())
        .map(kind -> new Kind(kind.path(), kind.columns(), kind.isWork()))
        .toList();
  }

  private static byte[] module(String constant, Object value) {
    return "export const %s = %s;"
        .formatted(constant, Json.write(value))
        .getBytes(StandardCharsets.UTF_8);
  }

  /** The address is relative, because a proxy may serve the node below a prefix. */
  static void redirect(Request request, Response response, Callback callback) {
    response.setStatus(302);
    response.getHeaders().put("Location", "dashboard/");
    send(response, "text/plain", new byte[0], callback);
  }

  static void send(Response response, String type, byte[] content, Callback callback) {
    HEADERS.forEach(response.getHeaders()::put);
    response.getHeaders().put("Content-Type", type);
    response.write(true, ByteBuffer.wrap(content), callback);
  }

  private static ApiException missing(String name) {
    return new ApiException(ApiError.NOT_FOUND, "the dashboard has no file '%s'".formatted(name));
  }
}
