package io.mycelium.distribution.source;

import io.mycelium.api.json.Json;
import io.mycelium.distribution.source.HttpExchange.Request;
import io.mycelium.distribution.source.access.Challenge;
import io.mycelium.distribution.source.access.Credentials;
import io.mycelium.distribution.source.access.Login;
import java.net.URI;
import java.net.URLEncoder;
import java.net.http.HttpRequest.BodyPublishers;
import java.net.http.HttpResponse;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicReference;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Answers a server's authentication challenge (RFC 9110, 11): with name and password (RFC 7617), or
 * with a token (RFC 6750) from the service that a registry names. Without credentials the token is
 * fetched anonymously, as registries allow for public content.
 */
final class WebLogin {
  /** The longest answer with a token. */
  static final int MAX_BYTES = 64 << 10;

  /** Fetches a small document from a token service. */
  @FunctionalInterface
  interface Documents {
    byte[] get(Request request, Optional<String> authorization);
  }

  private final Login login;
  private final boolean pushes;
  private final AtomicReference<@Nullable String> current = new AtomicReference<>();

  /**
   * A login that nobody has asked for yet.
   *
   * @param pushes whether each token is requested for uploads too
   */
  WebLogin(Login login, boolean pushes) {
    this.login = login;
    this.pushes = pushes;
  }

  /** The authorization to send with a request; empty until the source has asked for one. */
  Optional<String> authorization() {
    return Optional.ofNullable(current.get());
  }

  /** Remembers an authorization that the source has not refused. */
  void keep(String authorization) {
    current.set(authorization);
  }

  /** Discards a refused login, unless another thread has already replaced it. */
  void forget(String refused) {
    current.updateAndGet(now -> refused.equals(now) ? null : now);
  }

  /** The name and password as the login file has them now. */
  Optional<String> basic() {
    return basic(credentials());
  }

  private static Optional<String> basic(Optional<Credentials> credentials) {
    return credentials.filter(each -> !each.isIdentityToken()).map(Credentials::basic);
  }

  private Optional<Credentials> credentials() {
    try {
      return login.read();
    } catch (IllegalArgumentException e) {
      throw new SourceException(String.valueOf(e.getMessage()), e);
    }
  }

  /**
   * The authorization for the first challenge of a 401 that can be answered.
   *
   * @throws SourceException if there is none
   */
  String answer(HttpResponse<?> refusal, HostRules rules, Documents documents) {
    List<Challenge> challenges = Challenge.parse(refusal.headers().allValues("WWW-Authenticate"));
    Optional<Credentials> credentials = credentials();
    Optional<String> basic = basic(credentials);
    for (Challenge challenge : challenges) {
      if (challenge.namesTokenService()) {
        URI service =
            rules.follow(refusal.uri(), challenge.parameter("realm"), "directs token requests");
        Request request = tokenRequest(service, challenge, credentials);
        return "Bearer " + token(service, documents.get(request, basic));
      }
      if (challenge.scheme().equals("basic") && basic.isPresent()) {
        return basic.get();
      }
    }
    if (challenges.isEmpty() && basic.isPresent()) {
      return basic.get();
    }
    throw new SourceException(
        "%s wants a login %s: %s"
            .formatted(
                refusal.uri(),
                ServerError.printable(
                    challenges.stream().map(Challenge::scheme).toList().toString()),
                basic.isEmpty()
                    ? login.remedy()
                    : "only Basic and the tokens of registries are supported"));
  }

  private Request tokenRequest(
      URI service, Challenge challenge, Optional<Credentials> credentials) {
    List<String> scopes =
        Stream.of(challenge.parameter("scope").split(" "))
            .filter(scope -> !scope.isEmpty())
            .map(
                scope -> pushes ? scope.replaceFirst("^(repository:.+):.*", "$1:pull,push") : scope)
            .toList();
    List<String> fields = new ArrayList<>();
    if (!challenge.parameter("service").isEmpty()) {
      fields.add(field("service", challenge.parameter("service")));
    }
    Optional<Credentials> identity = credentials.filter(Credentials::isIdentityToken);
    if (identity.isEmpty()) {
      scopes.forEach(scope -> fields.add(field("scope", scope)));
      return Request.get(WebSite.withQuery(service, String.join("&", fields)), Map.of());
    }
    fields.add(field("scope", String.join(" ", scopes)));
    fields.add("grant_type=refresh_token&client_id=mycelium");
    fields.add(field("refresh_token", identity.get().secret()));
    return new Request(
        "POST",
        service,
        Map.of("Content-Type", "application/x-www-form-urlencoded"),
        BodyPublishers.ofString(String.join("&", fields)));
  }

  private static String field(String name, String value) {
    return name + "=" + URLEncoder.encode(value, StandardCharsets.UTF_8);
  }

  @SuppressWarnings("UnusedException") // The parser's message can quote the token.
  private static String token(URI service, byte[] answer) {
    Map<String, @Nullable Object> fields;
    try {
      fields = Json.object(answer);
    } catch (IllegalArgumentException e) {
      throw new SourceException("%s gave no token: its answer is not JSON".formatted(service));
    }
    return Stream.of("token", "access_token")
        .map(name -> fields.get(name) instanceof String text ? text : "")
        .filter(text -> text.matches("\\p{Graph}+"))
        .findFirst()
        .orElseThrow(() -> new SourceException("%s gave no token".formatted(service)));
  }
}
