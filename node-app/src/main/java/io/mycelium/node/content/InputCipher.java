package io.mycelium.node.content;

import java.security.GeneralSecurityException;
import java.security.SecureRandom;
import javax.crypto.Cipher;
import javax.crypto.spec.IvParameterSpec;
import javax.crypto.spec.SecretKeySpec;

/** AES-256-CTR under a random key that encrypts one input only, which keeps its length. */
final class InputCipher {
  static final int KEY_BYTES = 32;

  private static final int COUNTER_BYTES = 16;
  private static final SecureRandom RANDOM = new SecureRandom();

  private InputCipher() {}

  /** So many new keys, one after the other. */
  static byte[] newKeys(int count) {
    byte[] keys = new byte[count * KEY_BYTES];
    RANDOM.nextBytes(keys);
    return keys;
  }

  /** Encrypts or decrypts with the key at an index. */
  static byte[] run(byte[] keys, int index, byte[] input) {
    try {
      Cipher cipher = Cipher.getInstance("AES/CTR/NoPadding");
      cipher.init(
          Cipher.ENCRYPT_MODE,
          new SecretKeySpec(keys, index * KEY_BYTES, KEY_BYTES, "AES"),
          new IvParameterSpec(new byte[COUNTER_BYTES]));
      return cipher.doFinal(input);
    } catch (GeneralSecurityException e) {
      throw new IllegalStateException("this Java has no AES-CTR", e);
    }
  }
}
