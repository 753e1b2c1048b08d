package io.mycelium.node.api.http;

import io.mycelium.fleet.api.ApiToken;
import io.mycelium.fleet.api.Principal;
import java.nio.charset.StandardCharsets;
import java.security.MessageDigest;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.Semaphore;
import java.util.function.Predicate;
import java.util.function.Supplier;

/** Authenticates requests by the fleet's tokens. */
public final class Tokens {
  /** The most requests that wait for a refresh, so that wrong tokens can't use up the server. */
  private static final int MAX_REFRESHING = 8;

  private final Supplier<List<ApiToken>> known;
  private final Runnable refresh;
  private final BrowserLogins logins;
  private final Supplier<Optional<ApiToken>> machine;
  private final Runnable gate;
  private final Semaphore refreshing = new Semaphore(MAX_REFRESHING);

  /** Accepts the tokens that are known at the time of a request. */
  public Tokens(Supplier<List<ApiToken>> known) {
    this(known, () -> {}, BrowserLogins.NONE, Optional::empty, () -> {});
  }

  private Tokens(
      Supplier<List<ApiToken>> known,
      Runnable refresh,
      BrowserLogins logins,
      Supplier<Optional<ApiToken>> machine,
      Runnable gate) {
    this.gate = gate;
    this.machine = machine;
    this.known = known;
    this.refresh = refresh;
    this.logins = logins;
  }

  /** The same tokens, refreshed before an unknown one is refused; {@code action} may block. */
  public Tokens refreshedBy(Runnable action) {
    return new Tokens(known, action, logins, machine, gate);
  }

  /** The same tokens, except for these. */
  public Tokens without(Predicate<ApiToken> revoked) {
    return new Tokens(
        () -> known.get().stream().filter(revoked.negate()).toList(),
        refresh,
        logins,
        machine,
        gate);
  }

  /** The same tokens, and these logins of browsers. */
  public Tokens with(BrowserLogins accepted) {
    return new Tokens(known, refresh, accepted, machine, gate);
  }

  /** The same tokens, and that of this machine's own commands, which counts only on loopback. */
  public Tokens withMachine(Supplier<Optional<ApiToken>> own) {
    return new Tokens(known, refresh, logins, own, gate);
  }

  /** The same tokens, of which only the machine's own counts while {@code check} throws. */
  public Tokens gatedBy(Runnable check) {
    return new Tokens(known, refresh, logins, machine, check);
  }

  BrowserLogins logins() {
    return logins;
  }

  /** The hash of an owner's token. */
  public Optional<String> hashOf(Principal owner) {
    gate.run();
    return known.get().stream()
        .filter(is -> is.principal().equals(owner))
        .map(ApiToken::sha256)
        .findFirst();
  }

  /** The owner of the token with this hash, unless it has been revoked. */
  public Optional<Principal> ownerOf(String sha256) {
    gate.run();
    return known.get().stream()
        .filter(is -> is.sha256().equals(sha256))
        .map(ApiToken::principal)
        .findFirst();
  }

  /** The owner of a token, after a refresh if the token is unknown. */
  Optional<Principal> principal(String token, boolean loopback) {
    Optional<Principal> found = find(token, loopback);
    if (found.isPresent() || !refreshing.tryAcquire()) {
      return found;
    }
    try {
      refresh.run();
    } finally {
      refreshing.release();
    }
    return find(token, loopback);
  }

  /** The owner of a token, without a refresh. */
  Optional<Principal> find(String token, boolean loopback) {
    Optional<Principal> named = find(token, known.get());
    if (named.isPresent()) {
      gate.run();
    }
    return named.or(
        () -> loopback ? find(token, machine.get().stream().toList()) : Optional.empty());
  }

  private static Optional<Principal> find(String token, List<ApiToken> among) {
    byte[] given = ApiToken.hash(token).getBytes(StandardCharsets.US_ASCII);
    Optional<Principal> found = Optional.empty();
    // All hashes are compared, each in constant time, so that the timing reveals nothing.
    for (ApiToken each : among) {
      if (MessageDigest.isEqual(given, each.sha256().getBytes(StandardCharsets.US_ASCII))) {
        found = Optional.of(each.principal());
      }
    }
    return found;
  }

  /** Whether this node knows a token of this name. */
  public boolean hasName(String name) {
    return known.get().stream().anyMatch(token -> token.principal().name().equals(name));
  }
}
