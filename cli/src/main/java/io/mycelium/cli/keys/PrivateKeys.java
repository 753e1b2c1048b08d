package io.mycelium.cli.keys;

import io.mycelium.distribution.trust.KeyFiles;
import io.mycelium.distribution.trust.KeyToken;
import io.mycelium.distribution.trust.SigningKey;
import io.mycelium.fleet.operator.RefusedException;
import java.io.Console;
import java.io.IOException;
import java.nio.file.Path;
import java.security.SecureRandom;
import java.util.Arrays;
import java.util.function.UnaryOperator;
import org.jspecify.annotations.Nullable;

/**
 * Reads and writes files of private keys. The passphrase of an encrypted key comes from the
 * environment, or else from the terminal; never from an option, which every user of the machine can
 * read.
 */
public final class PrivateKeys {
  private final UnaryOperator<@Nullable String> environment;
  private final Terminal terminal;

  /** Prompts the user for a secret. */
  @FunctionalInterface
  public interface Terminal {
    /** The answer, which is not echoed; null if there is no terminal. */
    char @Nullable [] ask(String question);
  }

  public PrivateKeys(UnaryOperator<@Nullable String> environment, Terminal terminal) {
    this.environment = environment;
    this.terminal = terminal;
  }

  /** With the environment and the terminal of this process. */
  public static PrivateKeys ofProcess() {
    return new PrivateKeys(System::getenv, PrivateKeys::askAtConsole);
  }

  // Without a terminal JDK 25 has no console, as long as jdk.console is not set.
  @SuppressWarnings("SystemConsoleNull")
  private static char @Nullable [] askAtConsole(String question) {
    Console console = System.console();
    return console == null || !console.isTerminal() ? null : console.readPassword("%s ", question);
  }

  /** Whether the user confirms at the terminal. */
  boolean agrees(String question) {
    char[] answer = terminal.ask(question);
    return answer != null && Arrays.equals(answer, new char[] {'y', 'e', 's'});
  }

  /** Reads a private key, encrypted or not. */
  public SigningKey read(Path file) {
    try {
      if (KeyFiles.needsToken(file)) {
        try (KeyToken token = token("PIN of the token of " + file + ":")) {
          return KeyFiles.readPrivate(file, token);
        }
      }
      return KeyFiles.isEncrypted(file)
          ? KeyFiles.readPrivate(file, passphrase("passphrase of " + file + ":"))
          : KeyFiles.readPrivate(file);
    } catch (IOException e) {
      throw new RefusedException(
          "key %s can't be read: %s".formatted(file, RefusedException.reason(e)), e);
    }
  }

  /** Whether the environment has a passphrase, with which new keys are then encrypted. */
  boolean hasPassphrase() {
    return fromEnvironment() != null;
  }

  /** Writes a new private key that only the token can decrypt. */
  void writeForToken(Path file, SigningKey key) throws IOException {
    try (KeyToken token = token("PIN of the token:")) {
      KeyFiles.writePrivate(file, key, token, new SecureRandom());
    }
  }

  private KeyToken token(String question) throws IOException {
    String configuration = environment.apply(KeyFiles.TOKEN_VARIABLE);
    if (configuration == null || configuration.isEmpty()) {
      throw new RefusedException(
          "no PKCS #11 token is configured: set %s to a file that names its library and slot"
              .formatted(KeyFiles.TOKEN_VARIABLE));
    }
    return KeyToken.open(Path.of(configuration), passphrase(question));
  }

  /**
   * Writes a new private key, encrypted if the environment has a passphrase or if one is asked for.
   */
  void write(Path file, SigningKey key, boolean encrypt) throws IOException {
    if (encrypt || hasPassphrase()) {
      KeyFiles.writePrivate(file, key, newPassphrase(), new SecureRandom());
    } else {
      KeyFiles.writePrivate(file, key);
    }
  }

  private char[] newPassphrase() {
    char[] given = fromEnvironment();
    if (given != null) {
      return given;
    }
    char[] first = passphrase("new passphrase:");
    if (!Arrays.equals(first, passphrase("repeat the passphrase:"))) {
      throw new RefusedException("the passphrases do not match; no key was generated");
    }
    return first;
  }

  private char[] passphrase(String question) {
    char[] given = fromEnvironment();
    if (given == null) {
      given = terminal.ask(question);
    }
    if (given == null || given.length == 0) {
      throw new RefusedException(
          "a passphrase or PIN is needed: set %s, or answer at a terminal"
              .formatted(KeyFiles.PASSPHRASE_VARIABLE));
    }
    return given;
  }

  private char @Nullable [] fromEnvironment() {
    String given = environment.apply(KeyFiles.PASSPHRASE_VARIABLE);
    return given == null || given.isEmpty() ? null : given.toCharArray();
  }
}
