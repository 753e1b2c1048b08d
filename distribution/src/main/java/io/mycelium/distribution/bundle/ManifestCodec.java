package io.mycelium.distribution.bundle;

import io.mycelium.api.ComponentId;
import io.mycelium.api.Version;
import io.mycelium.api.VersionRange;
import io.mycelium.distribution.Digest;
import io.mycelium.distribution.cbor.CborException;
import io.mycelium.distribution.cbor.CborReader;
import io.mycelium.distribution.cbor.CborWriter;
import io.mycelium.distribution.extension.Extension;
import io.mycelium.distribution.trust.KeyId;
import io.mycelium.distribution.trust.VerificationException;
import io.mycelium.distribution.trust.VerificationException.Reason;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * The manifest as deterministic CBOR: a map with all the keys below, always, and the last four only
 * if they differ from their defaults. One manifest has one encoding, so a text that could be
 * written in two ways, such as a range, must be in its one form.
 */
public final class ManifestCodec {
  /** The content type that keeps a manifest from being taken for another signed message. */
  public static final String CONTENT_TYPE = "application/vnd.mycelium.manifest+cbor";

  private static final int HASH_SHA_256 = 1;
  private static final int FIELDS = 20;
  private static final int ISOLATION_KEY = 20;
  private static final int RESTRICTED_KEY = 21;
  private static final int RESTRICTED = 1;
  private static final int EXTRAS_KEY = 22;
  private static final int UNPACKED_KEY = 23;
  private static final int OPTIONAL_FIELDS = 4;
  private static final int MAX_TEXT_BYTES = 4 * BundleLimits.MAX_PATH_LENGTH;

  private ManifestCodec() {}

  /** The one encoding of a manifest. */
  public static byte[] encode(Manifest manifest) {
    Declaration declaration = manifest.declaration();
    boolean isolated = declaration.isolation() != Isolation.LAYER;
    boolean restricted = declaration.restricted();
    boolean extras = !declaration.extras().withUnpacked(null).equals(Extras.NONE);
    Unpacked unpacked = declaration.extras().unpacked();
    int optional = (isolated ? 1 : 0) + (restricted ? 1 : 0) + (extras ? 1 : 0);
    CborWriter out = new CborWriter().map(FIELDS + optional + (unpacked == null ? 0 : 1));
    out.integer(0).integer(manifest.layout().cutting().manifestVersion());
    out.integer(1).text(manifest.component().value());
    out.integer(2).text(manifest.version().toString());
    out.integer(3).bytes(manifest.publisher().bytes());
    out.integer(4).text(declaration.mainClass());
    out.integer(5).text(declaration.moduleName());
    out.integer(6).text(declaration.api().toString());
    out.integer(7).text(declaration.platform());
    out.integer(8).array(declaration.dependencies().size());
    declaration
        .dependencies()
        .forEach(one -> pair(out, one.component().value(), one.range().toString()));
    out.integer(9).array(declaration.provides().size());
    declaration.provides().forEach(one -> pair(out, one.contract(), one.range().toString()));
    out.integer(10).array(declaration.requires().size());
    declaration.requires().forEach(one -> pair(out, one.contract(), one.range().toString()));
    out.integer(11).integer(declaration.retention().toSeconds());
    out.integer(12).integer(declaration.memoryBytes());
    writeOperations(out.integer(13), declaration.operations());
    writeLayout(out, manifest.layout());
    if (isolated) {
      out.integer(ISOLATION_KEY).text(declaration.isolation().text());
    }
    if (restricted) {
      out.integer(RESTRICTED_KEY).integer(RESTRICTED);
    }
    if (extras) {
      writeExtras(out.integer(EXTRAS_KEY), declaration.extras());
    }
    if (unpacked != null) {
      out.integer(UNPACKED_KEY).array(2).integer(unpacked.bytes()).integer(unpacked.paths());
    }
    byte[] encoded = out.toBytes();
    if (encoded.length > BundleLimits.MAX_MANIFEST_BYTES) {
      throw new VerificationException(
          Reason.LIMIT_EXCEEDED,
          ("the manifest has %d bytes for %d entries and %d chunks; at most %d are allowed: "
                  + "put small files into one archive, or split the component")
              .formatted(
                  encoded.length,
                  manifest.entries().size(),
                  manifest.chunks().size(),
                  BundleLimits.MAX_MANIFEST_BYTES));
    }
    return encoded;
  }

  /** Reads a manifest; refuses every other encoding and every part that is not allowed. */
  public static Manifest decode(byte[] encoded) {
    try {
      CborReader in = new CborReader(encoded, BundleLimits.MAX_MANIFEST_BYTES);
      int fields = in.map(Integer.MAX_VALUE);
      key(in, 0);
      Cutting cutting = cutting(in.integer(0, Long.MAX_VALUE));
      if (fields < FIELDS || fields > FIELDS + OPTIONAL_FIELDS) {
        throw malformed(
            "%d fields, not %d to %d".formatted(fields, FIELDS, FIELDS + OPTIONAL_FIELDS), null);
      }
      Manifest manifest = readFields(in, cutting, fields - FIELDS);
      in.end();
      return manifest;
    } catch (CborException e) {
      throw e.reason() == CborException.Reason.TOO_LARGE
          ? new VerificationException(Reason.LIMIT_EXCEEDED, "the manifest " + e.getMessage(), e)
          : malformed(String.valueOf(e.getMessage()), e);
    } catch (IllegalArgumentException e) {
      throw malformed(String.valueOf(e.getMessage()), e);
    }
  }

  private static Manifest readFields(CborReader in, Cutting cutting, int optional) {
    ComponentId component = new ComponentId(text(in, 1));
    Version version = Version.parse(text(in, 2));
    KeyId publisher = KeyId.of(digest(in, 3));
    Declaration declaration =
        new Declaration(
            component,
            version,
            text(in, 4),
            text(in, 5),
            range(text(in, 6)),
            text(in, 7),
            pairs(in, 8, pair -> new Dependency(new ComponentId(pair.name()), pair.range())),
            pairs(in, 9, pair -> new Service(pair.name(), pair.range())),
            pairs(in, 10, pair -> new Service(pair.name(), pair.range())),
            Duration.ofSeconds(number(in, 11, Declaration.MAX_RETENTION.toSeconds())),
            number(in, 12, Long.MAX_VALUE),
            readOperations(in));
    Layout layout = readLayout(in, cutting);
    return new Manifest(readOptional(in, declaration, optional), publisher, layout);
  }

  private static Cutting cutting(long version) {
    for (Cutting each : Cutting.values()) {
      if (each.manifestVersion() == version) {
        return each;
      }
    }
    throw new VerificationException(
        Reason.UNSUPPORTED_VERSION,
        "manifest version %d; this program reads 1 to %d"
            .formatted(version, Cutting.EACH_ENTRY.manifestVersion()));
  }

  /** Reads the optional fields, in the order of their keys. */
  private static Declaration readOptional(CborReader in, Declaration plain, int count) {
    Declaration declaration = plain;
    long lowest = ISOLATION_KEY;
    for (int i = 0; i < count; i++) {
      long key = in.integer(lowest, UNPACKED_KEY);
      lowest = key + 1;
      if (key == ISOLATION_KEY) {
        declaration = declaration.withIsolation(isolation(in.text(MAX_TEXT_BYTES)));
      } else if (key == EXTRAS_KEY) {
        declaration = declaration.withExtras(readExtras(in));
      } else if (key == UNPACKED_KEY) {
        exactly(in.array(2), 2, "parts of the unpacked size");
        Unpacked size = new Unpacked(in.integer(0, Long.MAX_VALUE), in.integer(0, Long.MAX_VALUE));
        declaration = declaration.withExtras(declaration.extras().withUnpacked(size));
      } else {
        in.literal(RESTRICTED);
        declaration = declaration.asRestricted();
      }
    }
    return declaration;
  }

  private static void writeExtras(CborWriter out, Extras extras) {
    Program program = extras.program();
    boolean extended = program != null || !extras.extension().isEmpty();
    out.array(program != null ? 6 : extended ? 5 : 4)
        .integer(extras.dataBytes())
        .integer(extras.scratchBytes());
    out.array(extras.permissions().size());
    extras.permissions().forEach(out::text);
    writeOperations(out, extras.inputs());
    if (extended) {
      out.text(extras.extension());
    }
    if (program != null) {
      ProgramCodec.write(out, program);
    }
  }

  private static Extras readExtras(CborReader in) {
    int parts = in.array(6);
    exactly(Math.min(parts, 4), 4, "parts of the extras");
    long data = in.integer(0, Long.MAX_VALUE);
    long scratch = in.integer(0, Long.MAX_VALUE);
    List<String> permissions = new ArrayList<>();
    for (int left = in.array(Extras.PERMISSIONS.size()); left > 0; left--) {
      permissions.add(in.text(MAX_TEXT_BYTES));
    }
    Map<String, String> inputs = readTexts(in);
    String extension = parts == 4 ? "" : in.text(Extension.MAX_BYTES);
    if (parts == 5 && extension.isEmpty()) {
      throw malformed("an empty extension is written by leaving it out", null);
    }
    Program program = parts == 6 ? ProgramCodec.read(in) : null;
    Extras extras = new Extras(data, scratch, permissions, inputs, extension, program, null);
    if (extras.equals(Extras.NONE) || !extras.permissions().equals(permissions)) {
      throw malformed("the extras are empty, or their permissions are not sorted", null);
    }
    return extras;
  }

  private static Isolation isolation(String text) {
    Isolation isolation = Isolation.parse(text);
    if (isolation == Isolation.LAYER) {
      throw malformed("isolation 'layer' is written by leaving it out", null);
    }
    return isolation;
  }

  private static void pair(CborWriter out, String name, String range) {
    out.array(2).text(name).text(range);
  }

  private static <T> List<T> pairs(CborReader in, int key, Function<Pair, T> make) {
    key(in, key);
    int count = in.array(BundleLimits.MAX_LINKS);
    List<T> all = new ArrayList<>();
    for (int i = 0; i < count; i++) {
      exactly(in.array(2), 2, "parts of a pair");
      all.add(make.apply(new Pair(in.text(MAX_TEXT_BYTES), range(in.text(MAX_TEXT_BYTES)))));
    }
    return all;
  }

  private static void writeOperations(CborWriter out, Map<String, String> operations) {
    ProgramCodec.writeMap(out, operations, out::text);
  }

  private static Map<String, String> readOperations(CborReader in) {
    key(in, 13);
    return readTexts(in);
  }

  private static Map<String, String> readTexts(CborReader in) {
    int count = in.map(BundleLimits.MAX_OPERATIONS);
    Map<String, String> operations = new TreeMap<>();
    for (int i = 0; i < count; i++) {
      String name = in.text(MAX_TEXT_BYTES);
      operations.put(name, in.text(MAX_TEXT_BYTES));
    }
    return operations;
  }

  private static void writeLayout(CborWriter out, Layout layout) {
    out.integer(14).integer(HASH_SHA_256);
    out.integer(15).integer(layout.contentBytes());
    out.integer(16).integer(layout.chunkBytes());
    out.integer(17).array(layout.entries().size());
    layout.entries().forEach(one -> out.array(2).text(one.path()).integer(one.lengthBytes()));
    out.integer(18).array(layout.chunks().size());
    layout.chunks().forEach(one -> out.bytes(one.digest().bytes()));
    out.integer(19).bytes(layout.root().bytes());
  }

  private static Layout readLayout(CborReader in, Cutting cutting) {
    key(in, 14);
    long hash = in.integer(0, Long.MAX_VALUE);
    if (hash != HASH_SHA_256) {
      throw new VerificationException(
          Reason.UNSUPPORTED_VERSION,
          "hash algorithm %d; this program reads %d".formatted(hash, HASH_SHA_256));
    }
    long contentBytes = number(in, 15, Long.MAX_VALUE);
    int chunkBytes = (int) number(in, 16, BundleLimits.MAX_CHUNK_BYTES);
    List<Entry> entries = readEntries(in);
    List<Chunk> chunks = Layout.chunks(cutting, entries, readDigests(in));
    Digest root = digest(in, 19);
    long inEntries = entries.stream().mapToLong(Entry::lengthBytes).sum();
    if (inEntries != contentBytes) {
      throw new VerificationException(
          Reason.INCONSISTENT_LAYOUT,
          "content length %d, but the entries have %d bytes".formatted(contentBytes, inEntries));
    }
    return new Layout(cutting, entries, chunkBytes, chunks, root);
  }

  private static List<Entry> readEntries(CborReader in) {
    key(in, 17);
    int count = in.array(BundleLimits.MAX_ENTRIES);
    List<Entry> entries = new ArrayList<>();
    for (int i = 0; i < count; i++) {
      exactly(in.array(2), 2, "parts of an entry");
      entries.add(new Entry(in.text(MAX_TEXT_BYTES), in.integer(0, Long.MAX_VALUE)));
    }
    return entries;
  }

  private static List<Digest> readDigests(CborReader in) {
    key(in, 18);
    int count = in.array(BundleLimits.MAX_CHUNKS);
    List<Digest> digests = new ArrayList<>();
    for (int i = 0; i < count; i++) {
      digests.add(Digest.ofRaw(in.bytes(Digest.BYTES)));
    }
    return digests;
  }

  private static void key(CborReader in, int key) {
    in.literal(key);
  }

  private static String text(CborReader in, int key) {
    key(in, key);
    return in.text(MAX_TEXT_BYTES);
  }

  private static long number(CborReader in, int key, long highest) {
    key(in, key);
    return in.integer(0, highest);
  }

  private static Digest digest(CborReader in, int key) {
    key(in, key);
    return Digest.ofRaw(in.bytes(Digest.BYTES));
  }

  private static VersionRange range(String text) {
    VersionRange range = VersionRange.parse(text);
    if (!range.toString().equals(text)) {
      throw malformed("range '%s' must be written '%s'".formatted(text, range), null);
    }
    return range;
  }

  static void exactly(int actual, int expected, String what) {
    if (actual != expected) {
      throw malformed("%d %s, not %d".formatted(actual, what, expected), null);
    }
  }

  private static VerificationException malformed(String message, @Nullable Throwable cause) {
    return new VerificationException(
        Reason.MALFORMED_MANIFEST, "the manifest is malformed: " + message, cause);
  }

  private record Pair(String name, VersionRange range) {}
}
