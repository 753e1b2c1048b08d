package io.mycelium.node.dashboard;

import io.mycelium.fleet.api.ApiToken;
import java.time.Duration;
import java.time.InstantSource;
import java.util.ArrayList;
import java.util.Base64;
import java.util.List;
import java.util.Optional;
import java.util.random.RandomGenerator;

/**
 * The one-time codes and the logins of one server. They are not stored beyond its life, because an
 * open page keeps sending its secrets to the port, which any process may have taken meanwhile.
 */
public final class Logins {
  static final Duration CODE_LIFETIME = Duration.ofMinutes(5);
  static final Duration LOGIN_LIFETIME = Duration.ofHours(12);

  /** The most codes, and the most logins, of one token; a new one replaces the oldest. */
  static final int MAX_PER_TOKEN = 32;

  private final InstantSource clock;
  private final RandomGenerator random;
  private final List<Grant> codes = new ArrayList<>();
  private final List<Grant> logins = new ArrayList<>();

  /** Hashes of a secret, of its cookie if it has one, and of the API token that it stands for. */
  record Grant(String secret, String cookie, String token, long endsAtMs) {}

  /** The two secrets of a new login. */
  record Login(String key, String cookie) {}

  /** No logins yet; {@code random} must be a secure generator. */
  public Logins(InstantSource clock, RandomGenerator random) {
    this.clock = clock;
    this.random = random;
  }

  /** A code that gives one login for the token with this hash. */
  synchronized String newCode(String token) {
    String code = secret();
    add(codes, new Grant(ApiToken.hash(code), "", token, endOf(CODE_LIFETIME)));
    return code;
  }

  /** Uses up a code; empty if it is unknown, used or too old. */
  synchronized Optional<Login> logIn(String code) {
    return find(codes, code)
        .map(
            grant -> {
              codes.remove(grant);
              Login login = new Login(secret(), secret());
              add(
                  logins,
                  new Grant(
                      ApiToken.hash(login.key()),
                      ApiToken.hash(login.cookie()),
                      grant.token(),
                      endOf(LOGIN_LIFETIME)));
              return login;
            });
  }

  /** The hash of the token that a login stands for. */
  synchronized Optional<String> token(Login login) {
    return find(logins, login.key())
        .filter(grant -> grant.cookie().equals(ApiToken.hash(login.cookie())))
        .map(Grant::token);
  }

  synchronized void logOut(String key) {
    find(logins, key).ifPresent(logins::remove);
  }

  // The timing of a comparison reveals only parts of a hash, which does not help an attacker.
  private Optional<Grant> find(List<Grant> grants, String secret) {
    String hash = ApiToken.hash(secret);
    long nowMs = clock.millis();
    return grants.stream()
        .filter(grant -> grant.secret().equals(hash) && nowMs < grant.endsAtMs())
        .findFirst();
  }

  private void add(List<Grant> grants, Grant added) {
    long nowMs = clock.millis();
    grants.removeIf(grant -> grant.endsAtMs() <= nowMs);
    List<Grant> own = grants.stream().filter(is -> is.token().equals(added.token())).toList();
    if (own.size() >= MAX_PER_TOKEN) {
      grants.remove(own.getFirst());
    }
    grants.add(added);
  }

  private long endOf(Duration lifetime) {
    return clock.millis() + lifetime.toMillis();
  }

  private String secret() {
    byte[] bytes = new byte[32];
    random.nextBytes(bytes);
    return Base64.getUrlEncoder().withoutPadding().encodeToString(bytes);
  }
}
