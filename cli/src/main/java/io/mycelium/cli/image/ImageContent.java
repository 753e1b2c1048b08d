package io.mycelium.cli.image;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.mycelium.audit.replay.Sboms;
import io.mycelium.distribution.Digest;
import io.mycelium.distribution.TextFile;
import io.mycelium.distribution.bundle.Image;
import io.mycelium.distribution.bundle.Unpacked;
import java.io.EOFException;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.DigestInputStream;
import java.security.MessageDigest;
import java.util.Arrays;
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
  private int layerCount;
  private long bytes;
  private long paths;

  ImageContent(List<ImageSource.Layer> layers, Path work, Consumer<String> status)
      throws IOException {
    for (ImageSource.Layer layer : layers) {
      String which = "layer %d of %d".formatted(layerCount + 1, layers.size());
      status.accept("checking " + which);
      try {
        check(layer);
      } catch (EOFException e) {
        throw new IOException(which + " is cut off or damaged: build or save the image again", e);
      } catch (IOException e) {
        throw new IOException(which + ": " + e.getMessage(), e);
      }
      status.accept("compressing " + which);
      add(layer.file(), work);
    }
    if (!packages.isEmpty()) {
      files.put(Sboms.FILE, Files.write(work.resolve(Sboms.FILE), packages.sbom()));
    }
    for (String type : Sboms.SEARCHED) {
      files.put(Sboms.SEARCHED_FOLDER + type, Files.writeString(work.resolve(type + ".txt"), type));
    }
  }

  /** Adds a last layer with {@link Image#ENV_FILE}, unless there are no variables. */
  void addEnv(Map<String, String> env, Path work) throws IOException {
    if (env.isEmpty()) {
      return;
    }
    StringBuilder lines = new StringBuilder();
    env.forEach((name, value) -> lines.append(name).append('=').append(value).append('\0'));
    byte[] text = lines.toString().getBytes(UTF_8);
    Path file = work.resolve("env.tar");
    try (OutputStream out = Files.newOutputStream(file)) {
      out.write(tarHeader(Image.ENV_FILE.replaceFirst("[^/]+$", ""), '5', 0));
      out.write(tarHeader(Image.ENV_FILE, '0', text.length));
      out.write(Arrays.copyOf(text, Math.ceilDiv(text.length, TarReader.BLOCK) * TarReader.BLOCK));
    }
    check(new ImageSource.Layer(file, null));
    add(file, work);
  }

  /** The mode, the owner and the time are 0. */
  private static byte[] tarHeader(String name, char type, int bytes) {
    ByteBuffer header =
        ByteBuffer.allocate(TarReader.BLOCK)
            .put(name.getBytes(UTF_8))
            .put(124, Integer.toOctalString(bytes).getBytes(UTF_8))
            .put(156, (byte) type);
    return header
        .put(148, Long.toOctalString(TarReader.checksum(header.array())).getBytes(UTF_8))
        .array();
  }

  private void add(Path layer, Path work) throws IOException {
    String name = String.format(Locale.ROOT, "%03d", ++layerCount);
    files.put(Image.LAYERS + name, Compression.gzipped(layer, work.resolve(name + ".gz")));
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
      if (in.readNBytes(MAX_TRAILING_BYTES + 1).length > MAX_TRAILING_BYTES) {
        throw new IOException(
            "more than %d bytes follow the end of the archive: build the image again"
                .formatted(MAX_TRAILING_BYTES));
      }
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
