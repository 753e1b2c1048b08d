package io.mycelium.machine.join;

import io.mycelium.distribution.TextFile;
import io.mycelium.fleet.operator.WardenException;
import java.nio.charset.StandardCharsets;
import java.security.SecureRandom;
import java.util.HexFormat;
import java.util.Locale;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * The text of a join token: {@code mycelium1.AUTHORITY.SECRET}.
 *
 * @param authority the SHA-256 of the fleet's authority, by which a new machine verifies the server
 * @param secret 128 random bits, by which the server verifies the new machine
 */
public record JoinToken(String authority, String secret) {
  /** The environment variable that may hold a token. */
  public static final String VARIABLE = "MYCELIUM_JOIN_TOKEN";

  private static final String PREFIX = "mycelium1";
  private static final Pattern FORM =
      Pattern.compile(PREFIX + "\\.([0-9a-f]{64})\\.([0-9a-f]{32})");
  private static final int SECRET_BYTES = 16;

  static JoinToken generate(String authority, SecureRandom random) {
    byte[] secret = new byte[SECRET_BYTES];
    random.nextBytes(secret);
    return new JoinToken(authority, HexFormat.of().formatHex(secret));
  }

  /** Parses a token. The error never repeats it. */
  public static JoinToken parse(String text) {
    String bare = TextFile.lenient(text.getBytes(StandardCharsets.UTF_8)).strip();
    Matcher parts = FORM.matcher(bare.toLowerCase(Locale.ROOT));
    if (!parts.matches()) {
      throw new WardenException(
          "the join token (%d characters) is not one: it has 107 characters and begins with '%s.'; copy the whole output of 'mycelium join-token create'"
              .formatted(bare.length(), PREFIX));
    }
    return new JoinToken(parts.group(1), parts.group(2));
  }

  /** The text, with the secret. */
  public String text() {
    return String.join(".", PREFIX, authority, secret);
  }

  @Override
  public String toString() {
    return "JoinToken[" + JoinTokens.idOf(secret) + "]";
  }
}
