package io.mycelium.distribution.source;

import io.mycelium.api.json.Json;
import io.mycelium.distribution.TextFile;
import java.io.IOException;
import java.net.URI;
import java.net.URLEncoder;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Base64;
import java.util.HashMap;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.function.Function;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/**
 * Answers a server that asks who we are (RFC 7235): by name and password (RFC 7617), or by a token
 * (RFC 6750) that a registry has us fetch elsewhere. Without a login file a token is fetched
 * without a name, as registries allow for public content.
 */
final class WebLogin {
  /** The longest login file and the longest answer with a token. */
  static final int MAX_BYTES = 64 << 10;

  private static final Pattern PARAMETER = Pattern.compile("([A-Za-z_]+)=\"([^\"]*)\"");

  /** Fetches a small document. */
  @FunctionalInterface
  interface Documents {
    byte[] get(URI address, Optional<String> authorization);
  }

  private final @Nullable Path file;
  private volatile @Nullable String current;

  /**
   * A login that nobody has asked for yet.
   *
   * @throws IllegalArgumentException if the file can't be used as it is now
   */
  WebLogin(Optional<Path> file) {
    this.file = file.orElse(null);
    file.ifPresent(WebLogin::read);
  }

  /** What the file says now: a login that ends is renewed there. */
  private Optional<String> basic() {
    try {
      return Optional.ofNullable(file).map(WebLogin::read);
    } catch (IllegalArgumentException e) {
      throw new SourceException(String.valueOf(e.getMessage()), e);
    }
  }

  private static String read(Path file) {
    try {
      long length = Files.size(file);
      if (length > MAX_BYTES) {
        throw new IllegalArgumentException(
            "the login file %s has %d bytes, the limit is %d".formatted(file, length, MAX_BYTES));
      }
      String line = TextFile.read(file).strip();
      if (line.indexOf(':') < 1 || line.lines().count() != 1) {
        throw new IllegalArgumentException(
            "the login file %s must have one line, USER:PASSWORD".formatted(file));
      }
      return "Basic " + Base64.getEncoder().encodeToString(line.getBytes(StandardCharsets.UTF_8));
    } catch (IOException e) {
      throw new IllegalArgumentException("the login file can't be read: " + e, e);
    }
  }

  /** What to send with a request to the source now; empty until it has asked. */
  Optional<String> authorization() {
    return Optional.ofNullable(current);
  }

  /** Lets go of a login that was refused, unless another thread has a new one already. */
  void forget(String refused) {
    if (refused.equals(current)) {
      current = null;
    }
  }

  /**
   * Finds an answer to a challenge.
   *
   * @param from who asks
   * @param challenge the header {@code WWW-Authenticate}
   * @throws SourceException if there is none
   */
  void answer(URI from, String challenge, HostRules rules, Documents documents) {
    String scheme = challenge.split(" ", 2)[0].toLowerCase(Locale.ROOT);
    Optional<String> basic = basic();
    if (scheme.equals("bearer")) {
      current =
          "Bearer " + token(from, parameters(challenge), rules, at -> documents.get(at, basic));
    } else if (scheme.equals("basic") && basic.isPresent()) {
      current = basic.get();
    } else {
      throw new SourceException(
          "%s wants a login ('%s'): name a file with USER:PASSWORD as 'login' of the source"
              .formatted(from, challenge));
    }
  }

  private static Map<String, String> parameters(String challenge) {
    Map<String, String> parameters = new HashMap<>();
    Matcher matcher = PARAMETER.matcher(challenge);
    while (matcher.find()) {
      parameters.put(matcher.group(1).toLowerCase(Locale.ROOT), matcher.group(2));
    }
    return parameters;
  }

  private String token(
      URI from, Map<String, String> parameters, HostRules rules, Function<URI, byte[]> documents) {
    String realm = parameters.getOrDefault("realm", "");
    URI desk = rules.follow(from, realm, "directs token requests");
    StringBuilder query = new StringBuilder(realm.contains("?") ? "&" : "?");
    for (String name : new String[] {"service", "scope"}) {
      String value = parameters.get(name);
      if (value != null) {
        query.append(name).append('=').append(URLEncoder.encode(value, StandardCharsets.UTF_8));
        query.append('&');
      }
    }
    query.setLength(query.length() - 1);
    byte[] answer = documents.apply(URI.create(desk + query.toString()));
    try {
      Map<String, @Nullable Object> fields = Json.object(answer);
      Object token = fields.getOrDefault("token", fields.get("access_token"));
      if (token instanceof String text && !text.isBlank()) {
        return text;
      }
      throw new SourceException("%s gave no token".formatted(desk));
    } catch (IllegalArgumentException e) {
      throw new SourceException("%s gave no token: %s".formatted(desk, e.getMessage()), e);
    }
  }
}
