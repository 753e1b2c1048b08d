package io.mycelium.distribution.source.access;

import java.net.URI;
import java.nio.charset.StandardCharsets;
import java.util.Base64;
import java.util.Optional;

/** A user with a password, or an identity token as Docker stores it. */
public record Credentials(String user, String secret) {
  /** The user by which credential helpers mark an identity token. */
  static final String TOKEN_USER = "<token>";

  /** Splits {@code USER:PASSWORD}. */
  static Credentials of(String pair) {
    String[] parts = pair.split(":", 2);
    return new Credentials(parts[0], parts.length > 1 ? parts[1] : "");
  }

  /** The credentials that are embedded in an address. */
  static Optional<Credentials> in(URI address) {
    return Optional.ofNullable(address.getUserInfo()).map(Credentials::of);
  }

  /** Whether the secret is an OAuth 2 refresh token, which only a token service accepts. */
  public boolean isIdentityToken() {
    return user.equals(TOKEN_USER);
  }

  /** The value of an authorization header (RFC 7617). */
  public String basic() {
    byte[] pair = (user + ":" + secret).getBytes(StandardCharsets.UTF_8);
    return "Basic " + Base64.getEncoder().encodeToString(pair);
  }

  @Override
  public String toString() {
    return "Credentials[hidden]";
  }
}
