package io.mycelium.distribution.bundle;

import io.mycelium.distribution.AtomicFile;
import io.mycelium.distribution.Digest;
import io.mycelium.distribution.cose.CoseSign;
import io.mycelium.distribution.trust.SigningKey;
import io.mycelium.distribution.trust.VerificationException;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.FileTime;
import java.security.MessageDigest;
import java.util.ArrayList;
import java.util.Iterator;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;

/** Makes bundles. The same declaration, files and key always give the same bytes. */
public final class BundleWriter {
  private static final int BUFFER_BYTES = 64 << 10;

  private BundleWriter() {}

  /**
   * Writes a bundle. The files are read twice, first to cut and hash them; the target appears only
   * when it is complete.
   *
   * @param declaration the author's declaration of the release
   * @param files the content: each path in the bundle with the file to take it from
   * @param key the publisher's key
   * @param target the bundle, replaced if it exists
   * @throws VerificationException if the format does not allow this bundle
   */
  public static Manifest write(
      Declaration declaration, Map<String, Path> files, SigningKey key, Path target)
      throws IOException {
    Map<String, Path> sorted = new TreeMap<>(files);
    Manifest manifest =
        new Manifest(declaration, key.id(), layout(Cutting.of(declaration), sorted));
    byte[] envelope =
        CoseSign.sign(ManifestCodec.CONTENT_TYPE, ManifestCodec.encode(manifest), key);
    replace(target, envelope, out -> writeContent(out, sorted, manifest));
    return manifest;
  }

  /**
   * Adds one more publisher's signature to a bundle. The content is verified against the manifest
   * meanwhile, so that no key signs the digests of content that the file lacks.
   *
   * @param bundle the file, which is replaced
   * @throws VerificationException if the content does not match the manifest, or another signature
   *     does not fit
   */
  public static void sign(Path bundle, SigningKey key) throws IOException {
    try (BundleReader reader = BundleReader.open(bundle)) {
      byte[] envelope =
          CoseSign.parse(
                  reader.envelope(), ManifestCodec.CONTENT_TYPE, BundleLimits.MAX_MANIFEST_BYTES)
              .signedBy(key)
              .toBytes();
      if (envelope.length > BundleLimits.MAX_ENVELOPE_BYTES) {
        throw new VerificationException(
            VerificationException.Reason.LIMIT_EXCEEDED,
            ("%s has no space for another signature: its envelope would have %d bytes; at"
                    + " most %d are allowed")
                .formatted(bundle, envelope.length, BundleLimits.MAX_ENVELOPE_BYTES));
      }
      VerifiedManifest signed = ComponentSignatureVerifier.verify(envelope, key.publicKeys());
      replace(
          bundle,
          envelope,
          out -> {
            for (int i = 0; i < signed.manifest().chunks().size(); i++) {
              out.write(reader.chunk(signed, i));
            }
          });
    }
  }

  /** Replaces the target atomically; after a failure it is unchanged. */
  private static void replace(Path target, byte[] envelope, Content content) throws IOException {
    AtomicFile.replaceShared(
        target,
        draft -> {
          try (OutputStream out = Files.newOutputStream(draft)) {
            out.write(BundleFile.MAGIC);
            out.write(ByteBuffer.allocate(Integer.BYTES).putInt(envelope.length).array());
            out.write(envelope);
            content.writeTo(out);
          }
        });
  }

  static List<Entry> entries(Map<String, Path> files) throws IOException {
    List<Entry> entries = new ArrayList<>();
    for (Map.Entry<String, Path> file : files.entrySet()) {
      entries.add(new Entry(file.getKey(), Files.size(file.getValue())));
    }
    return entries;
  }

  static Layout layout(Cutting cutting, Map<String, Path> files) throws IOException {
    List<Entry> entries = entries(files);
    ChunkHasher hasher = new ChunkHasher(Layout.cuts(cutting, entries));
    for (Entry entry : entries) {
      copy(Objects.requireNonNull(files.get(entry.path())), entry.lengthBytes(), hasher);
    }
    return Layout.of(cutting, entries, hasher.finish());
  }

  private static void writeContent(OutputStream out, Map<String, Path> files, Manifest manifest)
      throws IOException {
    ChunkHasher hasher =
        new ChunkHasher(Layout.cuts(manifest.layout().cutting(), manifest.entries()));
    for (Entry entry : manifest.entries()) {
      copy(
          Objects.requireNonNull(files.get(entry.path())),
          entry.lengthBytes(),
          (bytes, length) -> {
            hasher.accept(bytes, length);
            out.write(bytes, 0, length);
          });
    }
    List<Digest> written = hasher.finish();
    if (!written.equals(manifest.chunks().stream().map(Chunk::digest).toList())) {
      throw new IOException("a file changed while it was bundled for " + manifest.component());
    }
  }

  static void copy(Path file, long expected, Sink sink) throws IOException {
    byte[] buffer = new byte[Math.clamp(expected, 1, BUFFER_BYTES)];
    long left = expected;
    FileTime modified = Files.getLastModifiedTime(file);
    try (InputStream in = Files.newInputStream(file)) {
      for (int length = in.read(buffer); length >= 0; length = in.read(buffer)) {
        left -= length;
        if (left < 0) {
          break;
        }
        sink.accept(buffer, length);
      }
    }
    if (left != 0) {
      throw changed(file, expected, left < 0 ? "more" : Long.toString(expected - left));
    }
    if (!modified.equals(Files.getLastModifiedTime(file))) {
      throw new IOException(file + " was written to: it must not change while it is bundled");
    }
  }

  static IOException changed(Path file, long before, String now) {
    return new IOException(
        "%s had %d bytes and has %s now: it must not change while it is bundled"
            .formatted(file, before, now));
  }

  /** Writes the content, which follows the envelope. */
  private interface Content {
    void writeTo(OutputStream out) throws IOException;
  }

  /** Receives the bytes of the files. */
  interface Sink {
    void accept(byte[] bytes, int length) throws IOException;
  }

  /** Cuts a stream of bytes into chunks and hashes them. */
  private static final class ChunkHasher implements Sink {
    private final Iterator<Integer> lengths;
    private final List<Digest> digests = new ArrayList<>();
    private final MessageDigest sha256 = Digest.sha256();
    private int left;

    ChunkHasher(List<Integer> lengths) {
      this.lengths = lengths.iterator();
    }

    @Override
    public void accept(byte[] bytes, int length) {
      int offset = 0;
      while (offset < length) {
        if (left == 0) {
          left = lengths.next();
        }
        int part = Math.min(length - offset, left);
        sha256.update(bytes, offset, part);
        offset += part;
        left -= part;
        if (left == 0) {
          digests.add(Digest.ofRaw(sha256.digest()));
        }
      }
    }

    List<Digest> finish() {
      return List.copyOf(digests);
    }
  }
}
