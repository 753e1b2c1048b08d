package io.mycelium.cli.client;

import io.mycelium.distribution.trust.KeyFiles;
import io.mycelium.distribution.trust.KeyId;
import io.mycelium.distribution.trust.PublicKeySet;
import io.mycelium.fleet.operator.RefusedException;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;

/** Public keys as arguments of commands. */
public final class PublicKeys {
  private PublicKeys() {}

  /** The id of a key, given as the id itself or as the file of the public key. */
  public static KeyId id(String text) {
    return Files.exists(Path.of(text)) ? read(Path.of(text)).id() : new KeyId(text);
  }

  /** Reads the file of a public key. */
  public static PublicKeySet read(Path file) {
    try {
      return KeyFiles.readPublic(file);
    } catch (IOException e) {
      throw new RefusedException(
          "key %s can't be read: %s".formatted(file, RefusedException.reason(e)), e);
    }
  }
}
