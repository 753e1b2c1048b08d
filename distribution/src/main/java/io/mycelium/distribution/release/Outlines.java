package io.mycelium.distribution.release;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.mycelium.api.ComponentId;
import io.mycelium.api.Version;
import io.mycelium.distribution.Digest;
import io.mycelium.distribution.cbor.CborException;
import io.mycelium.distribution.trust.KeyId;
import io.mycelium.distribution.trust.VerificationException;
import java.nio.BufferUnderflowException;
import java.nio.ByteBuffer;
import java.security.MessageDigest;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.SortedSet;
import java.util.TreeSet;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * The outlines of statements as bytes: all that a log needs of a statement, without signatures and
 * manifests. A summary signs their digest, so the form is fixed; {@code
 * docs/reference/release-statements.md} specifies it. An instance decodes, and lets its entries
 * share equal parts. Not thread-safe.
 */
public final class Outlines {
  /** The largest outline: that of a rotation has the signed statement. */
  public static final int MAX_BYTES = SignedStatement.MAX_BYTES + 4096;

  private static final byte PLAIN = 0;
  private static final byte SIGNED = 1;
  private static final byte PUBLICATION = 2;
  private static final int MAX_SHARED = 8_192;

  /** Stands for the fleet, which is the same in all statements of a log. */
  private static final KeyId NO_FLEET = KeyId.of(Digest.ofRaw(new byte[Digest.BYTES]));

  private final Map<ByteBuffer, SortedSet<KeyId>> keys = new HashMap<>();
  private final Map<ByteBuffer, ComponentId> components = new HashMap<>();
  private final Map<ByteBuffer, Version> versions = new HashMap<>();
  private final Map<ByteBuffer, Traits> traits = new HashMap<>();

  /** The outline of an entry. */
  public static byte[] encode(LogEntry entry) {
    List<byte[]> out = new ArrayList<>();
    out.add(entry.measure().leaf);
    number(out, entry.measure().length);
    number(out, entry.measure().cost);
    field(out, ids(entry.signers()));
    entry.publication().ifPresent(is -> encode(is, entry, out));
    entry
        .other()
        .ifPresent(
            is -> {
              boolean rotates = is instanceof ReleaseStatement.Rotate;
              out.add(new byte[] {rotates ? SIGNED : PLAIN});
              field(out, rotates ? entry.signed().cose() : StatementCodec.encode(is, NO_FLEET));
            });
    return joined(out);
  }

  private static void encode(Publication is, LogEntry entry, List<byte[]> out) {
    out.add(new byte[] {PUBLICATION});
    field(out, text(is.component().value()));
    field(out, text(is.version()));
    field(out, text(is.bundleVersion().equals(is.version()) ? null : is.bundleVersion()));
    out.add(is.root().bytes());
    out.add(is.envelopeDigest().bytes());
    field(out, is.signers().equals(entry.signers()) ? new byte[0] : ids(is.signers()));
    field(out, is.traits().encoded());
    field(out, text(is.replaces()));
  }

  /** The outlines of entries as consecutive fields: as many as fit, and at least one. */
  static byte[] page(List<LogEntry> entries, int maxBytes) {
    List<byte[]> out = new ArrayList<>();
    int length = 0;
    for (LogEntry entry : entries) {
      byte[] outline = encode(entry);
      length += Integer.BYTES + outline.length;
      if (!out.isEmpty() && length > maxBytes) {
        break;
      }
      field(out, outline);
    }
    return joined(out);
  }

  /** The digest that a summary of these entries states. */
  static Digest digest(List<LogEntry> entries) {
    MessageDigest sha256 = Digest.sha256();
    entries.forEach(entry -> sha256.update(page(List.of(entry), 0)));
    return Digest.ofRaw(sha256.digest());
  }

  /**
   * Decodes an outline. A rotation is not verified here.
   *
   * @param body gives the signed bytes
   * @throws VerificationException if it is malformed
   */
  public LogEntry decode(long index, byte[] outline, LogEntry.Body body) {
    ByteBuffer in = ByteBuffer.wrap(outline);
    try {
      var measure = new LogEntry.Measure(take(in, Digest.BYTES), in.getInt(), in.getInt());
      SortedSet<KeyId> signers = shared(keys, field(in), Outlines::keysOf);
      return switch (in.get()) {
        case PUBLICATION -> new LogEntry(index, measure, signers, publication(in, signers), body);
        case SIGNED -> {
          SignedStatement signed = new SignedStatement(field(in));
          yield new LogEntry(index, measure, signers, rotation(signed.claim(), true), _ -> signed);
        }
        default -> {
          ReleaseStatement said = StatementCodec.decode(field(in)).statement();
          yield new LogEntry(index, measure, signers, rotation(said, false), body);
        }
      };
    } catch (BufferUnderflowException | IllegalArgumentException | CborException e) {
      throw new VerificationException(
          VerificationException.Reason.MALFORMED_ENVELOPE,
          "the outline of statement %d is malformed: %s".formatted(index, e),
          e);
    }
  }

  private static ReleaseStatement rotation(ReleaseStatement said, boolean expected) {
    if (said instanceof ReleaseStatement.Publish
        || (said instanceof ReleaseStatement.Rotate) != expected) {
      throw new IllegalArgumentException("it has the form of another kind of statement");
    }
    return said;
  }

  private Publication publication(ByteBuffer in, SortedSet<KeyId> signers) {
    ComponentId component =
        shared(components, field(in), name -> new ComponentId(new String(name, UTF_8)));
    Version version = shared(versions, field(in), Outlines::versionOf);
    byte[] bundle = field(in);
    Digest root = Digest.ofRaw(take(in, Digest.BYTES));
    Digest envelope = Digest.ofRaw(take(in, Digest.BYTES));
    byte[] publishers = field(in);
    Traits known = shared(traits, field(in), Traits::decode);
    byte[] replaces = field(in);
    return new Publication(
        component,
        version,
        bundle.length == 0 ? version : versionOf(bundle),
        root,
        envelope,
        publishers.length == 0 ? signers : shared(keys, publishers, Outlines::keysOf),
        known,
        replaces.length == 0 ? null : shared(versions, replaces, Outlines::versionOf));
  }

  private static <T> T shared(Map<ByteBuffer, T> known, byte[] bytes, Function<byte[], T> decode) {
    if (known.size() > MAX_SHARED) {
      known.clear();
    }
    return known.computeIfAbsent(ByteBuffer.wrap(bytes), _ -> decode.apply(bytes));
  }

  private static Version versionOf(byte[] text) {
    return Version.parse(new String(text, UTF_8));
  }

  private static SortedSet<KeyId> keysOf(byte[] ids) {
    SortedSet<KeyId> all = new TreeSet<>();
    for (ByteBuffer in = ByteBuffer.wrap(ids); in.hasRemaining(); ) {
      all.add(KeyId.of(Digest.ofRaw(take(in, Digest.BYTES))));
    }
    return Collections.unmodifiableSortedSet(all);
  }

  private static byte[] ids(SortedSet<KeyId> signers) {
    ByteBuffer ids = ByteBuffer.allocate(signers.size() * Digest.BYTES);
    signers.forEach(key -> ids.put(key.bytes()));
    return ids.array();
  }

  private static byte[] text(@Nullable Object value) {
    return Objects.toString(value, "").getBytes(UTF_8);
  }

  private static byte[] joined(List<byte[]> parts) {
    ByteBuffer all = ByteBuffer.allocate(parts.stream().mapToInt(part -> part.length).sum());
    parts.forEach(all::put);
    return all.array();
  }

  private static void number(List<byte[]> out, int value) {
    out.add(ByteBuffer.allocate(Integer.BYTES).putInt(value).array());
  }

  private static void field(List<byte[]> out, byte[] bytes) {
    number(out, bytes.length);
    out.add(bytes);
  }

  /** The next field: a length, and so many bytes. */
  static byte[] field(ByteBuffer in) {
    return take(in, in.remaining() < Integer.BYTES ? -1 : in.getInt());
  }

  private static byte[] take(ByteBuffer in, int length) {
    if (length < 0 || length > in.remaining()) {
      throw new IllegalArgumentException("it ends in the middle of a field");
    }
    byte[] bytes = new byte[length];
    in.get(bytes);
    return bytes;
  }
}
