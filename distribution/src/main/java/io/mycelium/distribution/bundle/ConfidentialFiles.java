package io.mycelium.distribution.bundle;

import io.mycelium.distribution.AtomicFile;
import io.mycelium.distribution.Digest;
import io.mycelium.distribution.cbor.CborException;
import io.mycelium.distribution.cbor.CborReader;
import io.mycelium.distribution.cbor.CborWriter;
import io.mycelium.distribution.trust.GroupKey;
import io.mycelium.distribution.trust.KeyId;
import io.mycelium.distribution.trust.VerificationException;
import io.mycelium.distribution.trust.VerificationException.Reason;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.security.SecureRandom;
import java.util.Collection;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import javax.crypto.Cipher;
import javax.crypto.spec.GCMParameterSpec;
import javax.crypto.spec.SecretKeySpec;

/**
 * Encrypts content so that only certain groups of nodes can read it. The files are encrypted once
 * for all groups before they are bundled, so the result is an ordinary bundle: chunks, digests,
 * cache and peers see only ciphertext, and no key is needed to pass it on. One more file, {@value
 * #KEYS}, has the content key, wrapped for each group. The bundle's signatures authenticate the
 * ciphertext.
 */
public final class ConfidentialFiles {
  /** The path of the file with the wrapped keys; no bundle that is not encrypted has it. */
  public static final String KEYS = "META-INF/confidential.keys";

  /** The most groups that one bundle is for. */
  public static final int MAX_GROUPS = 64;

  /** The number of bytes that are encrypted at a time. */
  static final int SEGMENT_BYTES = 1 << 20;

  private static final int KEY_BYTES = 32;
  private static final int TAG_BYTES = 16;
  private static final int NONCE_BYTES = 12;
  private static final int MAX_KEYS_BYTES = MAX_GROUPS * (GroupKey.MAX_WRAPPED_BYTES + 64);

  private ConfidentialFiles() {}

  /**
   * Encrypts files for some groups.
   *
   * @param files each path in the bundle with the file to take it from
   * @param folder the folder for the encrypted files
   * @return the same paths and one more, with encrypted files
   */
  public static Map<String, Path> encrypt(
      Map<String, Path> files, Collection<GroupKey.Public> groups, Path folder, SecureRandom random)
      throws IOException {
    Names.checkCount("groups", groups.size(), MAX_GROUPS);
    byte[] key = new byte[KEY_BYTES];
    random.nextBytes(key);
    Map<String, Path> encrypted = new TreeMap<>();
    int number = 0;
    for (Map.Entry<String, Path> file : new TreeMap<>(files).entrySet()) {
      Path target = folder.resolve(Integer.toString(number));
      crypt(Cipher.ENCRYPT_MODE, key, number, file.getValue(), target);
      encrypted.put(file.getKey(), target);
      number++;
    }
    encrypted.put(KEYS, Files.write(folder.resolve("keys"), wrapped(key, groups)));
    return encrypted;
  }

  private static byte[] wrapped(byte[] key, Collection<GroupKey.Public> groups) {
    Map<KeyId, GroupKey.Public> sorted = new TreeMap<>();
    groups.forEach(group -> sorted.put(group.id(), group));
    CborWriter out = new CborWriter().map(sorted.size());
    sorted.forEach((id, group) -> out.bytes(id.bytes()).bytes(group.wrap(key)));
    return out.toBytes();
  }

  /** Whether the content of a bundle is encrypted. */
  public static boolean isIn(Manifest manifest) {
    return manifest.entries().stream().anyMatch(entry -> entry.path().equals(KEYS));
  }

  /**
   * Replaces each encrypted file by its plaintext; does nothing to a bundle that is not encrypted.
   *
   * @param folder the verified files of the bundle
   * @param keys of the groups that this node belongs to
   * @throws VerificationException if the bundle is encrypted for none of these groups
   */
  public static void decrypt(Manifest manifest, Path folder, Collection<GroupKey> keys)
      throws IOException {
    if (!isIn(manifest)) {
      return;
    }
    Path wrapped = folder.resolve(KEYS);
    byte[] key = contentKey(manifest, Files.readAllBytes(wrapped), keys);
    Files.delete(wrapped);
    int number = 0;
    for (Entry entry : manifest.entries()) {
      if (!entry.path().equals(KEYS)) {
        Path file = folder.resolve(entry.path());
        // Write a new file under a name that no entry has: the encrypted one is linked to the
        // cache.
        crypt(Cipher.DECRYPT_MODE, key, number, file, wrapped);
        AtomicFile.rename(wrapped, file);
        number++;
      }
    }
  }

  /** The groups that the content of the file {@value #KEYS} names. */
  public static List<KeyId> groups(byte[] encoded) {
    return List.copyOf(wrappedKeys(encoded).keySet());
  }

  private static Map<KeyId, byte[]> wrappedKeys(byte[] encoded) {
    Map<KeyId, byte[]> wrapped = new LinkedHashMap<>();
    try {
      CborReader in = new CborReader(encoded, MAX_KEYS_BYTES);
      int groups = in.map(MAX_GROUPS);
      for (int i = 0; i < groups; i++) {
        KeyId group = KeyId.of(Digest.ofRaw(in.bytes(Digest.BYTES)));
        wrapped.put(group, in.bytes(GroupKey.MAX_WRAPPED_BYTES));
      }
      in.end();
    } catch (CborException | IllegalArgumentException e) {
      throw new VerificationException(
          Reason.MALFORMED_MANIFEST, KEYS + " is malformed: " + e.getMessage(), e);
    }
    return wrapped;
  }

  private static byte[] contentKey(Manifest manifest, byte[] encoded, Collection<GroupKey> keys) {
    Map<KeyId, byte[]> wrapped = wrappedKeys(encoded);
    for (GroupKey key : keys) {
      byte[] own = wrapped.get(key.publicKey().id());
      if (own != null) {
        return key.unwrap(own);
      }
    }
    throw new VerificationException(
        Reason.UNKNOWN_KEY,
        "%s %s is encrypted for the groups %s; this node has the keys of %s"
            .formatted(
                manifest.component(),
                manifest.version(),
                wrapped.keySet(),
                keys.stream().map(key -> key.publicKey().id()).toList()));
  }

  /** Each file has its own nonces, so that one key is enough for a bundle. */
  private static void crypt(int mode, byte[] key, int file, Path from, Path to) throws IOException {
    int length = mode == Cipher.ENCRYPT_MODE ? SEGMENT_BYTES : SEGMENT_BYTES + TAG_BYTES;
    try (InputStream in = Files.newInputStream(from);
        OutputStream out = Files.newOutputStream(to)) {
      Cipher cipher = Cipher.getInstance("AES/GCM/NoPadding");
      long segment = 0;
      for (byte[] next = in.readNBytes(length); next.length > 0; next = in.readNBytes(length)) {
        byte[] nonce = ByteBuffer.allocate(NONCE_BYTES).putInt(file).putLong(segment).array();
        cipher.init(
            mode,
            new SecretKeySpec(key, "AES"),
            new GCMParameterSpec(TAG_BYTES * Byte.SIZE, nonce));
        out.write(cipher.doFinal(next));
        segment++;
      }
    } catch (GeneralSecurityException e) {
      throw new IOException("%s can't be decrypted: %s".formatted(from, e.getMessage()), e);
    }
  }
}
