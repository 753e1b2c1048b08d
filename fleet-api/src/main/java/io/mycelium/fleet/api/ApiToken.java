package io.mycelium.fleet.api;

import java.nio.charset.StandardCharsets;
import java.security.MessageDigest;
import java.security.NoSuchAlgorithmException;
import java.util.HexFormat;

/**
 * A token as the fleet stores it. A token has 256 random bits, so a plain SHA-256 can't be
 * searched.
 *
 * @param principal its owner
 * @param sha256 the hash of its text, in lower-case hexadecimal digits
 */
public record ApiToken(Principal principal, String sha256) {
  /** The hash that is stored instead of a token's text. */
  public static String hash(String text) {
    try {
      MessageDigest sha256 = MessageDigest.getInstance("SHA-256");
      return HexFormat.of().formatHex(sha256.digest(text.getBytes(StandardCharsets.UTF_8)));
    } catch (NoSuchAlgorithmException e) {
      throw new IllegalStateException("this Java has no SHA-256", e);
    }
  }
}
