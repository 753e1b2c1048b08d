package io.mycelium.distribution.trust;

import io.mycelium.distribution.DurableFile;
import io.mycelium.distribution.TextFile;
import io.mycelium.distribution.cbor.CborException;
import java.io.IOException;
import java.io.InputStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermission;
import java.nio.file.attribute.PosixFilePermissions;
import java.security.SecureRandom;
import java.util.ArrayList;
import java.util.Base64;
import java.util.EnumSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * Keys as files of text, framed as PEM. A private key lies in a file that only its owner can read,
 * and is encrypted if a passphrase or a token is given. A file that others can read is refused: it
 * may have been copied already.
 */
public final class KeyFiles {
  /** The environment variable that programs take the passphrase of a private key from. */
  public static final String PASSPHRASE_VARIABLE = "MYCELIUM_PASSPHRASE";

  /**
   * The environment variable that programs take the token of private keys from: a file that says
   * which library and slot, as {@link KeyToken#open} reads it.
   */
  public static final String TOKEN_VARIABLE = "MYCELIUM_PKCS11";

  private static final String PUBLIC = "MYCELIUM PUBLIC KEY";
  private static final String PRIVATE = "MYCELIUM PRIVATE KEY";
  private static final String ENCRYPTED = "MYCELIUM ENCRYPTED PRIVATE KEY";
  private static final String IN_TOKEN = "MYCELIUM TOKEN PRIVATE KEY";
  private static final String GROUP_PUBLIC = "MYCELIUM GROUP PUBLIC KEY";
  private static final String GROUP_PRIVATE = "MYCELIUM GROUP PRIVATE KEY";
  private static final int MAX_GROUPS = 64;
  private static final int LINE_LENGTH = 64;
  private static final int MAX_FILE_BYTES = 16 << 10;
  private static final Set<PosixFilePermission> OWNER_ONLY =
      PosixFilePermissions.fromString("rw-------");

  private KeyFiles() {}

  /** Writes a public key; refuses to replace a file. */
  public static void writePublic(Path file, PublicKeySet key) throws IOException {
    writeOpen(file, frame(PUBLIC, key.encoded()));
  }

  /** Reads a public key. */
  public static PublicKeySet readPublic(Path file) throws IOException {
    return PublicKeySet.decode(unframe(file, PUBLIC, read(file)));
  }

  /** Writes a private key that is not encrypted; refuses to replace a file. */
  public static void writePrivate(Path file, SigningKey key) throws IOException {
    writeOwnerOnly(file, frame(PRIVATE, key.encodedSecret()));
  }

  /** Writes a private key encrypted by a passphrase; refuses to replace a file. */
  public static void writePrivate(Path file, SigningKey key, char[] passphrase, SecureRandom random)
      throws IOException {
    byte[] encoded = EncryptedKey.encrypt(key.encodedSecret(), passphrase, random);
    writeOwnerOnly(file, frame(ENCRYPTED, encoded));
  }

  /** Writes a private key that only a token can decrypt; refuses to replace a file. */
  public static void writePrivate(Path file, SigningKey key, KeyToken token, SecureRandom random)
      throws IOException {
    writeOwnerOnly(file, frame(IN_TOKEN, token.encrypt(key, random)));
  }

  /** Whether reading this private key needs a token. */
  public static boolean needsToken(Path file) throws IOException {
    return read(file).startsWith(begin(IN_TOKEN));
  }

  /** Whether this file is framed as one with a key. */
  public static boolean isKey(Path file) throws IOException {
    try (InputStream in = Files.newInputStream(file)) {
      return TextFile.lenient(in.readNBytes(MAX_FILE_BYTES))
          .strip()
          .startsWith("-----BEGIN MYCELIUM");
    }
  }

  /** Whether this file holds a private key, protected or not. */
  public static boolean isPrivate(Path file) throws IOException {
    String text = read(file);
    return Stream.of(PRIVATE, ENCRYPTED, IN_TOKEN, GROUP_PRIVATE)
        .anyMatch(each -> text.startsWith(begin(each)));
  }

  /** Whether reading this private key needs a passphrase. */
  public static boolean isEncrypted(Path file) throws IOException {
    return read(file).startsWith(begin(ENCRYPTED));
  }

  /** Reads a private key that is not encrypted; refuses a file that others can read. */
  public static SigningKey readPrivate(Path file) throws IOException {
    String text = read(file);
    // Checked before the file's mode, since a public key may be readable by others.
    if (text.startsWith(begin(PUBLIC))) {
      throw new IOException(
          file + " is a public key; the private one is needed, in a file like publisher.key");
    }
    checkOwnerOnly(file);
    if (text.startsWith(begin(ENCRYPTED))) {
      throw new IOException(file + " is encrypted; give its passphrase");
    }
    if (text.startsWith(begin(IN_TOKEN))) {
      throw new IOException(
          "%s needs its PKCS #11 token, which 'mycelium' commands take from %s"
              .formatted(file, TOKEN_VARIABLE));
    }
    try {
      return SigningKey.decodeSecret(unframe(file, PRIVATE, text));
    } catch (CborException | VerificationException | IllegalArgumentException e) {
      throw new IOException(file + " is not a private key: " + e.getMessage(), e);
    }
  }

  /** Reads a private key encrypted by a passphrase; refuses a file that others can read. */
  public static SigningKey readPrivate(Path file, char[] passphrase) throws IOException {
    checkOwnerOnly(file);
    try {
      byte[] encoded = unframe(file, ENCRYPTED, read(file));
      return SigningKey.decodeSecret(EncryptedKey.decrypt(encoded, passphrase));
    } catch (CborException | VerificationException | IllegalArgumentException e) {
      throw new IOException(file + " cannot be decrypted: " + e.getMessage(), e);
    }
  }

  /** Reads a private key that a token decrypts; refuses a file that others can read. */
  public static SigningKey readPrivate(Path file, KeyToken token) throws IOException {
    checkOwnerOnly(file);
    try {
      return token.decrypt(unframe(file, IN_TOKEN, read(file)));
    } catch (CborException | VerificationException | IllegalArgumentException e) {
      throw new IOException(file + " cannot be decrypted: " + e.getMessage(), e);
    }
  }

  /** Writes both halves of the key of a group of nodes; refuses to replace a file. */
  public static void writeGroup(Path secret, Path open, GroupKey key) throws IOException {
    writeOwnerOnly(secret, frame(GROUP_PRIVATE, key.encoded()));
    writeOpen(open, frame(GROUP_PUBLIC, key.publicKey().encoded()));
  }

  /** Reads the public half of the key of a group of nodes. */
  public static GroupKey.Public readGroup(Path file) throws IOException {
    try {
      return GroupKey.Public.decode(unframe(file, GROUP_PUBLIC, read(file)));
    } catch (CborException | IllegalArgumentException e) {
      throw new IOException(file + " is not a group's public key: " + e.getMessage(), e);
    }
  }

  /** The id of a group of nodes, if this file holds either half of its key. */
  public static Optional<KeyId> groupId(Path file) throws IOException {
    String text = read(file);
    if (text.startsWith(begin(GROUP_PUBLIC))) {
      return Optional.of(readGroup(file).id());
    }
    return text.startsWith(begin(GROUP_PRIVATE))
        ? Optional.of(readGroupSecret(file).publicKey().id())
        : Optional.empty();
  }

  private static GroupKey readGroupSecret(Path file) throws IOException {
    checkOwnerOnly(file);
    try {
      return GroupKey.decode(unframe(file, GROUP_PRIVATE, read(file)));
    } catch (CborException | IllegalArgumentException e) {
      throw new IOException(file + " is not a group's private key: " + e.getMessage(), e);
    }
  }

  /**
   * Reads the private halves of all groups in a folder, {@code *.key}; none if there is no folder.
   */
  public static List<GroupKey> readGroups(Path folder) throws IOException {
    if (Files.notExists(folder)) {
      return List.of();
    }
    List<Path> files;
    try (Stream<Path> all = Files.list(folder)) {
      files = all.filter(KeyFiles::isNamedKey).sorted().toList();
    }
    if (files.size() > MAX_GROUPS) {
      throw new IOException(
          "%s has %d keys; a node belongs to at most %d groups"
              .formatted(folder, files.size(), MAX_GROUPS));
    }
    List<GroupKey> keys = new ArrayList<>();
    for (Path file : files) {
      keys.add(readGroupSecret(file));
    }
    return keys;
  }

  /** Whether a file in the folder of a node's groups is read as the private key of one. */
  public static boolean isNamedKey(Path file) {
    return file.toString().endsWith(".key");
  }

  private static void checkOwnerOnly(Path file) throws IOException {
    Set<PosixFilePermission> others = EnumSet.noneOf(PosixFilePermission.class);
    others.addAll(Files.getPosixFilePermissions(file));
    others.removeAll(
        EnumSet.of(
            PosixFilePermission.OWNER_READ,
            PosixFilePermission.OWNER_WRITE,
            PosixFilePermission.OWNER_EXECUTE));
    if (!others.isEmpty()) {
      throw new IOException(
          ("%s can be used by others (%s); a private key needs mode 0600: "
                  + "make a new key, or chmod 600 if nobody read it")
              .formatted(file, others));
    }
  }

  private static void writeOwnerOnly(Path file, String text) throws IOException {
    DurableFile.create(
        file,
        text.getBytes(StandardCharsets.US_ASCII),
        PosixFilePermissions.asFileAttribute(OWNER_ONLY));
  }

  private static void writeOpen(Path file, String text) throws IOException {
    DurableFile.create(file, text.getBytes(StandardCharsets.US_ASCII));
  }

  private static String read(Path file) throws IOException {
    long size = Files.size(file);
    if (size > MAX_FILE_BYTES) {
      throw new IOException(
          "%s has %d bytes; a key file has at most %d".formatted(file, size, MAX_FILE_BYTES));
    }
    // Copying a key by hand adds or drops blank lines and spaces.
    return TextFile.read(file)
        .lines()
        .map(String::strip)
        .filter(line -> !line.isEmpty())
        .collect(Collectors.joining("\n", "", "\n"));
  }

  private static String begin(String label) {
    return "-----BEGIN " + label + "-----\n";
  }

  private static String end(String label) {
    return "\n-----END " + label + "-----\n";
  }

  private static String frame(String label, byte[] content) {
    Base64.Encoder encoder = Base64.getMimeEncoder(LINE_LENGTH, new byte[] {'\n'});
    return begin(label) + encoder.encodeToString(content) + end(label);
  }

  private static byte[] unframe(Path file, String label, String text) throws IOException {
    if (!text.startsWith(begin(label)) || !text.endsWith(end(label))) {
      throw new IOException(
          "%s does not hold a '%s' between its BEGIN and END lines".formatted(file, label));
    }
    String body = text.substring(begin(label).length(), text.length() - end(label).length());
    try {
      return Base64.getDecoder().decode(body.replace("\n", ""));
    } catch (IllegalArgumentException e) {
      throw new IOException(file + " is not base64: " + e.getMessage(), e);
    }
  }
}
