package io.mycelium.cli.client;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.mycelium.distribution.TextFile;
import io.mycelium.fleet.operator.RefusedException;
import java.util.Optional;

/** Reads an API token as people save and paste it. No message shows it. */
public final class TokenText {
  private static final String VARIABLE = "MYCELIUM_TOKEN";

  private TokenText() {}

  /** The token in {@code MYCELIUM_TOKEN}, if that is set. */
  public static Optional<String> ofEnvironment() {
    return Optional.ofNullable(System.getenv(VARIABLE))
        .filter(text -> !text.isBlank())
        .map(text -> of(text.getBytes(UTF_8), VARIABLE));
  }

  /** The token in these bytes, which may have a byte order mark and a line end. */
  public static String of(byte[] bytes, String origin) {
    String token = TextFile.lenient(bytes).strip();
    if (token.isEmpty()) {
      throw new RefusedException(origin + " is empty; 'mycelium token create' prints a token");
    }
    if (token.chars().anyMatch(Character::isWhitespace)) {
      throw new RefusedException(
          "%s (%d characters) contains spaces or line breaks, which a token never has"
              .formatted(origin, token.length()));
    }
    if (token.chars().anyMatch(each -> each < ' ' || each > '~')) {
      throw new RefusedException(
          origin
              + " has characters that a token never has; if it comes from a file saved"
              + " as UTF-16, save that as UTF-8");
    }
    return token;
  }
}
