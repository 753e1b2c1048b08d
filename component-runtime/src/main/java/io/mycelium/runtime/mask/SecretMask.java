package io.mycelium.runtime.mask;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.mycelium.distribution.Digest;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.nio.ByteBuffer;
import java.security.MessageDigest;
import java.security.SecureRandom;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collection;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/**
 * Replaces the {@link SecretForms} of some values by {@link #STARS}. It holds only salted digests,
 * so it may be stored for longer than the values. Immutable.
 */
public final class SecretMask {
  /** The text in place of a secret. */
  public static final String STARS = "***";

  /** Masks nothing. */
  public static final SecretMask NONE = new SecretMask(0, Map.of());

  /** A shorter form would match ordinary text everywhere, and so give itself away. */
  static final int MIN_BYTES = Integer.BYTES;

  /** A longer form is found in pieces, so that a stream needs little look-ahead. */
  private static final int MAX_PIECE_BYTES = 64;

  private static final int STORED_PIECE_BYTES = 13;
  private static final int WORD_SHIFT = Integer.numberOfTrailingZeros(Long.SIZE);
  private static final int BLOCK_BYTES = 64 << 10;

  /**
   * A part of a form. The two small hashes spare nearly all positions of a text the digest.
   *
   * @param head the hash of its first bytes
   * @param middle the hash of the bytes in its middle
   */
  private record Piece(char head, byte middle, byte length, long digest) {}

  private record Match(int from, int to) {}

  private final long salt;

  /** Each piece, and whether it belongs to a credential. */
  private final Map<Piece, Boolean> pieces;

  private final Map<Character, List<Piece>> byHead;

  /** A bit for each key of {@link #byHead}. */
  private final long[] heads = new long[(Character.MAX_VALUE + 1) / Long.SIZE];

  private SecretMask(long salt, Map<Piece, Boolean> pieces) {
    this.salt = salt;
    this.pieces = pieces;
    this.byHead = pieces.keySet().stream().collect(Collectors.groupingBy(Piece::head));
    pieces.keySet().forEach(piece -> heads[piece.head() >>> WORD_SHIFT] |= 1L << piece.head());
  }

  /** The mask of these values. */
  public static SecretMask of(Collection<byte[]> values) {
    if (values.isEmpty()) {
      return NONE;
    }
    long salt = new SecureRandom().nextLong();
    Map<Piece, Boolean> pieces = new HashMap<>();
    for (byte[] value : values) {
      if (SecretForms.compared(value).length >= MIN_BYTES) {
        pieces(SecretForms.of(value), salt).forEach(piece -> pieces.putIfAbsent(piece, false));
        pieces(SecretForms.ofCredentials(value), salt).forEach(piece -> pieces.put(piece, true));
      }
    }
    return new SecretMask(salt, pieces);
  }

  /** The mask of these values as they are, and not of the parts within them. */
  public static SecretMask ofWhole(Collection<byte[]> values) {
    long salt = new SecureRandom().nextLong();
    return new SecretMask(
        salt,
        pieces(values.stream().flatMap(SecretForms::ofWhole), salt)
            .distinct()
            .collect(Collectors.toMap(piece -> piece, _ -> true)));
  }

  /**
   * The mask without the harmless parts of the values, such as {@code localhost} in a file of
   * settings. Masking those costs nothing, but refusing a text for them would.
   */
  public SecretMask ofCredentials() {
    Map<Piece, Boolean> kept = new HashMap<>(pieces);
    kept.values().removeIf(isCredential -> !isCredential);
    return new SecretMask(salt, kept);
  }

  private static Stream<Piece> pieces(Stream<byte[]> forms, long salt) {
    return forms
        .filter(form -> form.length >= MIN_BYTES)
        .flatMap(form -> pieces(ByteBuffer.wrap(form), salt));
  }

  private static Stream<Piece> pieces(ByteBuffer form, long salt) {
    int count = Math.ceilDiv(form.limit(), MAX_PIECE_BYTES);
    return IntStream.range(0, count)
        .mapToObj(
            number -> {
              int from = number * form.limit() / count;
              int length = (number + 1) * form.limit() / count - from;
              return new Piece(
                  hash(form.getInt(from)),
                  middle(form, from, length),
                  (byte) length,
                  digest(form, from, length, salt));
            });
  }

  private static char hash(int fourBytes) {
    return (char) ((fourBytes * 0x9e3779b1) >>> Character.SIZE);
  }

  private static byte middle(ByteBuffer text, int from, int length) {
    return (byte) hash(text.getInt(from + (length - MIN_BYTES) / 2));
  }

  private static long digest(ByteBuffer text, int from, int length, long salt) {
    MessageDigest sha256 = Digest.sha256();
    sha256.update(ByteBuffer.allocate(Long.BYTES).putLong(0, salt));
    sha256.update(text.slice(from, length));
    return ByteBuffer.wrap(sha256.digest()).getLong();
  }

  /** Whether it masks nothing. */
  public boolean isEmpty() {
    return byHead.isEmpty();
  }

  /** Whether a text has any of the secrets. */
  public boolean isIn(byte[] text) {
    return !isEmpty() && !find(text).isEmpty();
  }

  /** The text without the secrets. */
  public String apply(String text) {
    if (isEmpty()) {
      return text;
    }
    byte[] bytes = text.getBytes(UTF_8);
    List<Match> matches = find(bytes);
    return matches.isEmpty() ? text : new String(replace(bytes, matches), UTF_8);
  }

  /** Copies a stream without the secrets, and returns whether it had any. */
  public boolean copy(InputStream from, OutputStream to) throws IOException {
    boolean hasSecrets = false;
    byte[] block = new byte[BLOCK_BYTES];
    int length = from.readNBytes(block, 0, BLOCK_BYTES);
    while (length > 0) {
      int end = length < BLOCK_BYTES ? length : safeEnd(block);
      byte[] part = Arrays.copyOf(block, end);
      List<Match> matches = find(part);
      hasSecrets |= !matches.isEmpty();
      to.write(replace(part, matches));
      length -= end;
      System.arraycopy(block, end, block, 0, length);
      length += from.readNBytes(block, length, BLOCK_BYTES - length);
    }
    return hasSecrets;
  }

  /**
   * The position at which the beginning of a text can be cut off without splitting a secret or a
   * character, whatever follows. It lies in the second half.
   */
  public int safeEnd(byte[] beginning) {
    if (isEmpty()) {
      return beginning.length;
    }
    int least = beginning.length / 2;
    int latest = beginning.length;
    for (int held = 0; held < MAX_PIECE_BYTES && latest > least; ) {
      held += SecretForms.counts(beginning[--latest]) ? 1 : 0;
    }
    int end = startOfCharacter(beginning, latest);
    for (Match match : find(beginning).reversed()) {
      if (match.from() < end && end < match.to()) {
        end = match.from() >= least ? match.from() : match.to();
      }
    }
    return end;
  }

  /** The pieces in a text, in the order of their beginnings. They may overlap. */
  private List<Match> find(byte[] text) {
    byte[] compared = SecretForms.compared(text);
    List<Match> matches = new ArrayList<>();
    // This runs for each logged byte, and must be fast without the optimizing compiler too.
    long[] known = heads;
    int window = 0;
    for (int last = 0; last < compared.length; last++) {
      window = window << Byte.SIZE | (compared[last] & 0xff);
      char head = hash(window);
      if ((known[head >>> WORD_SHIFT] & (1L << head)) != 0 && last + 1 >= MIN_BYTES) {
        addMatches(ByteBuffer.wrap(compared), last + 1 - MIN_BYTES, head, matches);
      }
    }
    return matches.isEmpty() ? matches : placed(matches, text);
  }

  private void addMatches(ByteBuffer compared, int at, char head, List<Match> matches) {
    for (Piece piece : Objects.requireNonNull(byHead.get(head))) {
      if (isAt(compared, at, piece)) {
        matches.add(new Match(at, at + piece.length()));
      }
    }
  }

  private boolean isAt(ByteBuffer compared, int at, Piece piece) {
    return at + piece.length() <= compared.limit()
        && middle(compared, at, piece.length()) == piece.middle()
        && digest(compared, at, piece.length(), salt) == piece.digest();
  }

  /** Turns positions among the compared bytes into those of whole characters of the text. */
  private static List<Match> placed(List<Match> matches, byte[] text) {
    int[] positions =
        IntStream.range(0, text.length).filter(at -> SecretForms.counts(text[at])).toArray();
    return matches.stream()
        .map(
            match ->
                new Match(
                    startOfCharacter(text, positions[match.from()]),
                    endOfCharacter(text, positions[match.to() - 1])))
        .toList();
  }

  private static int startOfCharacter(byte[] text, int within) {
    int at = within;
    while (at > Math.max(0, within - 3) && continuesCharacter(text[at])) {
      at--;
    }
    return at;
  }

  private static int endOfCharacter(byte[] text, int within) {
    int at = within + 1;
    while (at < Math.min(text.length, within + 4) && continuesCharacter(text[at])) {
      at++;
    }
    return at;
  }

  private static boolean continuesCharacter(byte each) {
    return (each & 0xc0) == 0x80;
  }

  private static byte[] replace(byte[] text, List<Match> matches) {
    ByteArrayOutputStream masked = new ByteArrayOutputStream(text.length);
    int done = 0;
    for (Match match : matches) {
      if (match.from() > done || done == 0) {
        masked.write(text, done, match.from() - done);
        masked.writeBytes(STARS.getBytes(UTF_8));
      }
      done = Math.max(done, match.to());
    }
    masked.write(text, done, text.length - done);
    return masked.toByteArray();
  }

  /** The stored form. */
  byte[] encode() {
    ByteBuffer stored =
        ByteBuffer.allocate(Long.BYTES + pieces.size() * STORED_PIECE_BYTES).putLong(salt);
    pieces.forEach(
        (piece, isCredential) -> {
          stored.putChar(piece.head()).put(piece.middle()).put(piece.length());
          stored.putLong(piece.digest()).put((byte) (isCredential ? 1 : 0));
        });
    return stored.array();
  }

  /** Reads the stored form; throws if it is damaged. */
  static SecretMask decode(byte[] bytes) throws IOException {
    if (bytes.length % STORED_PIECE_BYTES != Long.BYTES) {
      throw new IOException("the mask of the secrets is incomplete");
    }
    ByteBuffer stored = ByteBuffer.wrap(bytes);
    long salt = stored.getLong();
    Map<Piece, Boolean> pieces = new HashMap<>();
    while (stored.hasRemaining()) {
      Piece piece = new Piece(stored.getChar(), stored.get(), stored.get(), stored.getLong());
      pieces.put(piece, stored.get() != 0);
      if (piece.length() < MIN_BYTES) {
        throw new IOException("the mask of the secrets is damaged");
      }
    }
    return new SecretMask(salt, pieces);
  }
}
