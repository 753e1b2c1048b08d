package io.mycelium.distribution.trust;

import io.mycelium.distribution.Digest;
import io.mycelium.distribution.cbor.CborReader;
import io.mycelium.distribution.cbor.CborWriter;
import java.io.IOException;
import java.nio.file.Path;
import java.security.AuthProvider;
import java.security.GeneralSecurityException;
import java.security.InvalidParameterException;
import java.security.Key;
import java.security.KeyStore;
import java.security.Provider;
import java.security.ProviderException;
import java.security.SecureRandom;
import java.security.Security;
import javax.crypto.Cipher;
import javax.crypto.KeyGenerator;
import javax.crypto.SecretKey;
import javax.crypto.spec.GCMParameterSpec;

/**
 * A PKCS #11 token, such as a smart card or a hardware security module. No token that the JDK can
 * speak to makes the two signatures of a hybrid key, so the token holds an AES key that never
 * leaves it, one for each key file, and the file is worth nothing without the token and its PIN.
 * During signing, the signing key is in the memory of this process.
 */
public final class KeyToken implements AutoCloseable {
  private static final int VERSION = 1;
  private static final int NONCE_BYTES = 12;
  private static final int TAG_BITS = 128;
  private static final int MAX_BYTES = 1024;
  private static final String TRANSFORMATION = "AES/GCM/NoPadding";

  private final Provider provider;
  private final KeyStore keys;

  private KeyToken(Provider provider, KeyStore keys) {
    this.provider = provider;
    this.keys = keys;
  }

  /**
   * Logs in.
   *
   * @param configuration says which library and slot; a file as the JDK's provider SunPKCS11 reads
   * @throws IOException if there is no such token, or the PIN is wrong
   */
  public static KeyToken open(Path configuration, char[] pin) throws IOException {
    Provider pkcs11 = Security.getProvider("SunPKCS11");
    if (pkcs11 == null) {
      throw new IOException("this Java has no SunPKCS11; use a JDK with the module of that name");
    }
    try {
      Provider provider = pkcs11.configure(configuration.toString());
      KeyStore keys = KeyStore.getInstance("PKCS11", provider);
      keys.load(null, pin);
      return new KeyToken(provider, keys);
    } catch (InvalidParameterException
        | ProviderException
        | GeneralSecurityException
        | IOException e) {
      throw new IOException(
          "the token of %s can't be used; check library, slot and PIN: %s"
              .formatted(configuration, rootMessage(e)),
          e);
    }
  }

  /** The signing key under a new key of the token, which has the signing key's id as its label. */
  byte[] encrypt(SigningKey key, SecureRandom random) throws IOException {
    byte[] nonce = new byte[NONCE_BYTES];
    random.nextBytes(nonce);
    Sealed sealed = new Sealed(key.id(), nonce);
    try {
      KeyGenerator generator = KeyGenerator.getInstance("AES", provider);
      generator.init(256);
      SecretKey made = generator.generateKey();
      keys.setKeyEntry(key.id().hex(), made, null, null);
      byte[] encrypted = crypt(Cipher.ENCRYPT_MODE, made, sealed, key.encodedSecret());
      return new CborWriter().array(2).bytes(sealed.encoded()).bytes(encrypted).toBytes();
    } catch (ProviderException | GeneralSecurityException e) {
      throw new IOException("the token can't generate a key: " + rootMessage(e), e);
    }
  }

  /** The signing key of a file. */
  SigningKey decrypt(byte[] encoded) throws IOException {
    CborReader reader = new CborReader(encoded, MAX_BYTES);
    reader.array(2);
    Sealed sealed = Sealed.decode(reader.bytes(MAX_BYTES));
    byte[] encrypted = reader.bytes(MAX_BYTES);
    reader.end();
    try {
      Key key = keys.getKey(sealed.id().hex(), null);
      if (key == null) {
        throw new IOException(
            "the token has no key with the label %s: it is another token, or the key was deleted"
                .formatted(sealed.id()));
      }
      return SigningKey.decodeSecret(crypt(Cipher.DECRYPT_MODE, key, sealed, encrypted));
    } catch (ProviderException | GeneralSecurityException e) {
      throw new IOException("the token can't decrypt the key file: " + rootMessage(e), e);
    }
  }

  private byte[] crypt(int mode, Key key, Sealed sealed, byte[] input)
      throws GeneralSecurityException {
    Cipher cipher = Cipher.getInstance(TRANSFORMATION, provider);
    cipher.init(mode, key, new GCMParameterSpec(TAG_BITS, sealed.nonce()));
    cipher.updateAAD(sealed.encoded());
    return cipher.doFinal(input);
  }

  private static String rootMessage(Throwable e) {
    Throwable cause = e;
    while (cause.getCause() != null) {
      cause = cause.getCause();
    }
    return String.valueOf(cause.getMessage());
  }

  /** Logs out. */
  @Override
  public void close() throws IOException {
    try {
      if (provider instanceof AuthProvider login) {
        login.logout();
      }
    } catch (GeneralSecurityException e) {
      throw new IOException("the token's session can't be closed: " + rootMessage(e), e);
    }
  }

  /** The unencrypted fields of the file. */
  private record Sealed(KeyId id, byte[] nonce) {
    byte[] encoded() {
      return new CborWriter().array(3).integer(VERSION).bytes(id.bytes()).bytes(nonce).toBytes();
    }

    static Sealed decode(byte[] encoded) {
      CborReader reader = new CborReader(encoded, MAX_BYTES);
      reader.array(3);
      reader.literal(VERSION);
      KeyId id = KeyId.of(Digest.ofRaw(reader.bytes(Digest.BYTES)));
      byte[] nonce = reader.bytes(NONCE_BYTES);
      reader.end();
      return new Sealed(id, nonce);
    }
  }
}
