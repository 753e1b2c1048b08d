package io.mycelium.cli.image;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.airlift.compress.v3.MalformedInputException;
import io.mycelium.audit.replay.Sboms;
import io.mycelium.distribution.Digest;
import io.mycelium.distribution.TextFile;
import io.mycelium.distribution.bundle.Image;
import io.mycelium.distribution.bundle.Unpacked;
import java.io.EOFException;
import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.DigestInputStream;
import java.security.MessageDigest;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.Consumer;

/**
 * The entries of an image's bundle: its layers, checked and measured, and the list of its packages.
 */
final class ImageContent {
  private static final int MAX_PATH_BYTES = 2_000;
  private static final int MAX_TRAILING_BYTES = 16 << 20;
  private final Map<String, Path> files = new TreeMap<>();
  private final Packages packages = new Packages();
  private long bytes;
  private long paths;

  ImageContent(List<ImageSource.Layer> layers, Path work, Consumer<String> status)
      throws IOException {
    for (ImageSource.Layer layer : layers) {
      int number = files.size() + 1;
      String which = "layer %d of %d".formatted(number, layers.size());
      status.accept("checking " + which);
      try {
        check(layer);
      } catch (EOFException | MalformedInputException e) {
        throw new IOException(which + " is cut off or damaged: build or save the image again", e);
      } catch (IOException e) {
        throw new IOException(which + ": " + e.getMessage(), e);
      }
      status.accept("compressing " + which);
      String name = String.format(Locale.ROOT, "%03d", number);
      files.put(Image.LAYERS + name, Compression.gzipped(layer.file(), work.resolve(name + ".gz")));
    }
    if (!packages.isEmpty()) {
      files.put(Sboms.FILE, Files.write(work.resolve(Sboms.FILE), packages.sbom()));
    }
  }

  Map<String, Path> files() {
    return files;
  }

  /** The sums over all layers, which the tree does not exceed at any time. */
  Unpacked size() {
    return new Unpacked(bytes, paths);
  }

  private void check(ImageSource.Layer layer) throws IOException {
    MessageDigest sha256 = Digest.sha256();
    try (InputStream in = new Hashed(Compression.open(layer.file()), sha256)) {
      TarReader tar = new TarReader(in);
      for (TarReader.Member member = tar.next(); member != null; member = tar.next()) {
        count(member);
        packages.add(member, tar);
      }
      var _ = in.readNBytes(MAX_TRAILING_BYTES);
    }
    packages.endLayer();
    Digest expected = layer.content();
    if (expected != null) {
      ImageStore.require(expected, Digest.ofRaw(sha256.digest()));
    }
  }

  private void count(TarReader.Member member) throws IOException {
    String path = member.path();
    if ("/%s/%s/".formatted(path, member.isHardLink() ? member.target() : "").contains("/../")) {
      throw new IOException(
          "'%.200s' has '..' in its path or target: build the image without it".formatted(path));
    }
    if ((path + member.target()).indexOf(TextFile.INVALID) >= 0
        || path.getBytes(UTF_8).length > MAX_PATH_BYTES) {
      throw new IOException(
          "the name '%.200s' is not UTF-8 of at most %d bytes: rename the file"
              .formatted(path, MAX_PATH_BYTES));
    }
    if (++paths > Image.MAX_PATHS || member.bytes() > Image.MAX_BYTES - bytes) {
      throw new IOException(
          "with '%.200s' of %d bytes as entry %d, the layers exceed the limit of %d entries or %d GiB: move data to a named folder of the nodes"
              .formatted(path, member.bytes(), paths, Image.MAX_PATHS, Image.MAX_BYTES >> 30));
    }
    bytes += member.bytes();
  }

  /** Also hashes the bytes that are skipped. */
  private static final class Hashed extends DigestInputStream {
    private final byte[] skipped = new byte[Compression.BUFFER_BYTES];

    Hashed(InputStream in, MessageDigest digest) {
      super(in, digest);
    }

    @Override
    public long skip(long count) throws IOException {
      return Math.max(0, read(skipped, 0, Math.clamp(count, 0, skipped.length)));
    }
  }
}
