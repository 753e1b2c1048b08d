package io.mycelium.node.secret;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.mycelium.distribution.Digest;
import io.mycelium.machine.identity.SecretKeyFile;
import java.nio.ByteBuffer;
import java.security.GeneralSecurityException;
import java.security.SecureRandom;
import java.util.Arrays;
import javax.crypto.Cipher;
import javax.crypto.spec.GCMParameterSpec;
import javax.crypto.spec.SecretKeySpec;

/** The stored form of a secret: the key's digest, a nonce, and the ciphertext with its tag. */
final class SecretCipher {
  static final int KEY_BYTES = SecretKeyFile.KEY_BYTES;
  private static final int NONCE_BYTES = 12;
  private static final int HEAD_BYTES = Digest.BYTES + NONCE_BYTES;
  private static final int TAG_BITS = 128;

  private SecretCipher() {}

  /** Encrypts a value so that it decrypts only under the same path. */
  static byte[] seal(byte[] key, String path, byte[] value, SecureRandom random) {
    byte[] nonce = new byte[NONCE_BYTES];
    random.nextBytes(nonce);
    byte[] encrypted = run(Cipher.ENCRYPT_MODE, key, nonce, path, value);
    return ByteBuffer.allocate(HEAD_BYTES + encrypted.length)
        .put(Digest.of(key).bytes())
        .put(nonce)
        .put(encrypted)
        .array();
  }

  /** The digest of the key that a stored value needs. */
  static Digest keyOf(byte[] sealed) {
    return Digest.ofRaw(Arrays.copyOf(sealed, Digest.BYTES));
  }

  static byte[] open(byte[] key, String path, byte[] sealed) {
    return run(
        Cipher.DECRYPT_MODE,
        key,
        Arrays.copyOfRange(sealed, Digest.BYTES, HEAD_BYTES),
        path,
        Arrays.copyOfRange(sealed, HEAD_BYTES, sealed.length));
  }

  private static byte[] run(int mode, byte[] key, byte[] nonce, String path, byte[] input) {
    try {
      Cipher cipher = Cipher.getInstance("AES/GCM/NoPadding");
      cipher.init(mode, new SecretKeySpec(key, "AES"), new GCMParameterSpec(TAG_BITS, nonce));
      cipher.updateAAD(path.getBytes(UTF_8));
      return cipher.doFinal(input);
    } catch (GeneralSecurityException e) {
      throw new IllegalStateException("secret %s is damaged: set it again".formatted(path), e);
    }
  }
}
