package io.mycelium.node.api.http;

import io.mycelium.node.api.Principal;
import java.nio.charset.StandardCharsets;
import java.security.MessageDigest;
import java.security.NoSuchAlgorithmException;
import java.util.HexFormat;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.Semaphore;
import java.util.function.Predicate;
import java.util.function.Supplier;

/**
 * The named bearer tokens of a fleet. Only hashes are kept: a token has 256 random bits, so that a
 * plain SHA-256 can't be searched.
 */
public final class Tokens {
  /** The most requests that wait for a refresh, so that wrong tokens can't use up the server. */
  private static final int MAX_REFRESHING = 8;

  private final Supplier<List<Token>> known;
  private final Runnable refresh;
  private final BrowserLogins logins;
  private final Supplier<Optional<Token>> machine;
  private final Semaphore refreshing = new Semaphore(MAX_REFRESHING);

  /**
   * One token.
   *
   * @param principal who it stands for
   * @param sha256 the hash of its text, in lower-case hexadecimal digits
   */
  public record Token(Principal principal, String sha256) {}

  /** Those that are known at the time of a request. */
  public Tokens(Supplier<List<Token>> known) {
    this(known, () -> {}, BrowserLogins.NONE, Optional::empty);
  }

  private Tokens(
      Supplier<List<Token>> known,
      Runnable refresh,
      BrowserLogins logins,
      Supplier<Optional<Token>> machine) {
    this.machine = machine;
    this.known = known;
    this.refresh = refresh;
    this.logins = logins;
  }

  /** The same tokens, refreshed before an unknown one is refused; {@code action} may block. */
  public Tokens refreshedBy(Runnable action) {
    return new Tokens(known, action, logins, machine);
  }

  /** The same tokens, except for these. */
  public Tokens without(Predicate<Token> revoked) {
    return new Tokens(
        () -> known.get().stream().filter(revoked.negate()).toList(), refresh, logins, machine);
  }

  /** The same tokens, and these logins of browsers. */
  public Tokens with(BrowserLogins accepted) {
    return new Tokens(known, refresh, accepted, machine);
  }

  /** The same tokens, and that of this machine's own commands, which counts only on loopback. */
  public Tokens withMachine(Supplier<Optional<Token>> own) {
    return new Tokens(known, refresh, logins, own);
  }

  BrowserLogins logins() {
    return logins;
  }

  /** The hash of an owner's token. */
  public Optional<String> hashOf(Principal owner) {
    return known.get().stream()
        .filter(is -> is.principal().equals(owner))
        .map(Token::sha256)
        .findFirst();
  }

  /** The owner of the token with this hash, unless it has been revoked. */
  public Optional<Principal> ownerOf(String sha256) {
    return known.get().stream()
        .filter(is -> is.sha256().equals(sha256))
        .map(Token::principal)
        .findFirst();
  }

  /** The hash that is stored instead of a token. */
  public static String hash(String token) {
    try {
      MessageDigest sha256 = MessageDigest.getInstance("SHA-256");
      return HexFormat.of().formatHex(sha256.digest(token.getBytes(StandardCharsets.UTF_8)));
    } catch (NoSuchAlgorithmException e) {
      throw new IllegalStateException("this Java has no SHA-256", e);
    }
  }

  /** Whom a token stands for, after a refresh if it is unknown. */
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

  /** Whom a token stands for now. */
  Optional<Principal> find(String token, boolean loopback) {
    return find(token, known.get())
        .or(() -> loopback ? find(token, machine.get().stream().toList()) : Optional.empty());
  }

  private static Optional<Principal> find(String token, List<Token> among) {
    byte[] given = hash(token).getBytes(StandardCharsets.US_ASCII);
    Optional<Principal> found = Optional.empty();
    // All are compared, each in constant time, so that the time tells nothing of what is known.
    for (Token each : among) {
      if (MessageDigest.isEqual(given, each.sha256().getBytes(StandardCharsets.US_ASCII))) {
        found = Optional.of(each.principal());
      }
    }
    return found;
  }
}
