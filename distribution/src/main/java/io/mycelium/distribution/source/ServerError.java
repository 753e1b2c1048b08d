package io.mycelium.distribution.source;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.mycelium.api.json.Json;
import java.net.http.HttpRequest;
import java.util.ArrayList;
import java.util.Base64;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** The code and text in the body of an error: a registry's JSON, or a cloud storage's XML. */
final class ServerError {
  /** The longest body that is read. */
  static final int MAX_BYTES = 16 << 10;

  private static final int MAX_SHOWN_CHARS = 300;

  /** Shorter values of a query are flags and dates, and would match ordinary words. */
  private static final int MIN_SECRET_CHARS = 12;

  private static final Pattern XML = Pattern.compile("<(?:Code|Message)>([^<]*)<");
  private static final String BASIC = "Basic ";

  private ServerError() {}

  /** One printable line without the secrets of the request; empty if the body has no error. */
  static String of(byte[] body, HttpRequest request) {
    String text = text(body);
    for (String secret : secrets(request)) {
      text = secret.isEmpty() ? text : text.replace(secret, "***");
    }
    return printable(text);
  }

  /** A server's text as one short line without control characters. */
  static String printable(String text) {
    String line = text.replaceAll("[\\s\\p{Cc}\\p{Cf}]+", " ").strip();
    return line.length() > MAX_SHOWN_CHARS ? line.substring(0, MAX_SHOWN_CHARS) + "..." : line;
  }

  private static String text(byte[] body) {
    try {
      Map<String, @Nullable Object> json = Json.object(body);
      return json.get("errors") instanceof List<?> errors
          ? errors.stream().map(ServerError::describe).collect(Collectors.joining("; "))
          : describe(json);
    } catch (IllegalArgumentException e) {
      return XML.matcher(new String(body, UTF_8))
          .results()
          .map(found -> found.group(1))
          .collect(Collectors.joining(": "));
    }
  }

  /** Token services use the fields of OAuth 2, and Docker Hub's uses {@code details}. */
  private static String describe(@Nullable Object error) {
    return error instanceof Map<?, ?> fields
        ? Stream.of("code", "error", "message", "error_description", "details")
            .map(name -> fields.get(name) instanceof String text ? text : "")
            .filter(text -> !text.isEmpty())
            .collect(Collectors.joining(": "))
        : "";
  }

  private static List<String> secrets(HttpRequest request) {
    List<String> secrets = new ArrayList<>();
    for (String header : request.headers().allValues("Authorization")) {
      String value = header.substring(header.indexOf(' ') + 1);
      secrets.add(value);
      if (header.startsWith(BASIC)) {
        String pair = new String(Base64.getDecoder().decode(value), UTF_8);
        secrets.add(pair.substring(pair.indexOf(':') + 1));
      }
    }
    Stream.of(request.uri().getRawQuery(), request.uri().getQuery())
        .filter(Objects::nonNull)
        .flatMap(query -> Stream.of(query.split("&")))
        .map(pair -> pair.substring(pair.indexOf('=') + 1))
        .filter(value -> value.length() >= MIN_SECRET_CHARS)
        .forEach(secrets::add);
    return secrets;
  }
}
