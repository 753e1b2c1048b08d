package io.mycelium.machine.identity;

import io.mycelium.distribution.Digest;
import io.mycelium.fleet.operator.WardenException;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.LinkedHashMap;
import java.util.Map;

/** The file with a node's keys for secrets, which holds one key after the other. */
public final class SecretKeyFile {
  /** The length of a key. */
  public static final int KEY_BYTES = 32;

  private SecretKeyFile() {}

  /**
   * The keys by their digests, the oldest first; none without the file. A damaged key has another
   * digest.
   */
  public static Map<Digest, byte[]> read(Path file) {
    try {
      byte[] stored = Files.exists(file) ? Files.readAllBytes(file) : new byte[0];
      Map<Digest, byte[]> keys = new LinkedHashMap<>();
      for (int at = 0; at + KEY_BYTES <= stored.length; at += KEY_BYTES) {
        byte[] key = Arrays.copyOfRange(stored, at, at + KEY_BYTES);
        keys.put(Digest.of(key), key);
      }
      return keys;
    } catch (IOException e) {
      throw new WardenException("%s can't be read: %s".formatted(file, e), e);
    }
  }
}
