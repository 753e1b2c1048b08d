package io.mycelium.cli.image;

import static java.nio.charset.StandardCharsets.ISO_8859_1;

import io.mycelium.distribution.Digest;
import io.mycelium.distribution.FileTree;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HexFormat;
import java.util.List;
import java.util.zip.GZIPInputStream;
import java.util.zip.GZIPOutputStream;

/**
 * A target for a fuzzer: the layers of an image that is published. They are measured, or refused
 * with an {@link IOException}. An input is a layer's file, unless it begins with {@code =}. Then it
 * has entries {@code name|size|type|link|magic|prefix|content} with {@code ~} between them and
 * {@code ;} between layers, which the target packs with the right checksums.
 */
public final class LayerFuzz {
  private static final int[] FIELDS_AT = {0, 124, 156, 157, 257, 345};
  private static final int CHECKSUM_AT = 148;
  private static final int MAX_LAYERS = 3;
  private static final int MAX_ENTRIES = 20;
  private static final String REFUSED = "refused";

  private LayerFuzz() {}

  /** The signature that the fuzzer looks for. */
  public static void fuzzerTestOneInput(byte[] input) throws IOException {
    String text = new String(input, ISO_8859_1);
    Path temp = Files.createTempDirectory("layer");
    try {
      if (!text.startsWith("=")) {
        var _ = outcome(temp, List.of(input));
        return;
      }
      List<byte[]> gzip = new ArrayList<>();
      List<byte[]> zstd = new ArrayList<>();
      for (String layer : text.substring(1).split(";", MAX_LAYERS)) {
        byte[] tar = tar(layer);
        gzip.add(gzip(tar, input.length % tar.length));
        zstd.add(zstd(tar, 31 * input.length % tar.length));
      }
      if (!outcome(temp, gzip).equals(outcome(temp, zstd))) {
        throw new AssertionError("the compression or its cuts change the result");
      }
    } finally {
      FileTree.delete(temp);
    }
  }

  /** The size, and the digest of the plain content of each entry of the bundle. */
  private static String outcome(Path temp, List<byte[]> files) throws IOException {
    List<ImageSource.Layer> layers = new ArrayList<>();
    for (byte[] file : files) {
      layers.add(
          new ImageSource.Layer(Files.write(temp.resolve("in" + layers.size()), file), null));
    }
    try {
      var _ = new ArchiveStore(layers.getFirst().file(), "").top();
    } catch (IOException expected) {
      // Few inputs are also files of 'docker save'.
    }
    ImageContent content;
    try {
      content = new ImageContent(layers, temp, _ -> {});
    } catch (IOException e) {
      return REFUSED;
    }
    StringBuilder outcome = new StringBuilder().append(content.size());
    for (Path file : content.files().values()) {
      try (InputStream in = Files.newInputStream(file)) {
        InputStream plain =
            file.toString().matches(".*\\.(json|txt)") ? in : new GZIPInputStream(in);
        outcome.append(Digest.of(plain.readNBytes(1 << 20)));
      }
    }
    return outcome.toString();
  }

  /** An empty size stands for that of the content. */
  static byte[] tar(String layer) {
    ByteArrayOutputStream tar = new ByteArrayOutputStream();
    for (String entry : layer.split("~", MAX_ENTRIES)) {
      String[] fields = entry.split("\\|", FIELDS_AT.length + 1);
      byte[] content = bytes(fields.length > FIELDS_AT.length ? fields[FIELDS_AT.length] : "");
      ByteBuffer header = ByteBuffer.allocate(TarReader.BLOCK);
      header.put(FIELDS_AT[1], bytes(Integer.toOctalString(content.length)));
      for (int i = 0; i < Math.min(fields.length, FIELDS_AT.length); i++) {
        byte[] field = bytes(fields[i]);
        header.put(FIELDS_AT[i], field, 0, Math.min(field.length, TarReader.BLOCK - FIELDS_AT[i]));
      }
      header.put(CHECKSUM_AT, bytes("%07o\0".formatted(TarReader.checksum(header.array()))));
      tar.writeBytes(header.array());
      tar.writeBytes(content);
      tar.writeBytes(new byte[Math.floorMod(-content.length, TarReader.BLOCK)]);
    }
    return tar.toByteArray();
  }

  private static byte[] bytes(String text) {
    return text.getBytes(ISO_8859_1);
  }

  private static List<byte[]> halves(byte[] plain, int cut) {
    return List.of(Arrays.copyOf(plain, cut), Arrays.copyOfRange(plain, cut, plain.length));
  }

  private static byte[] gzip(byte[] plain, int cut) throws IOException {
    ByteArrayOutputStream members = new ByteArrayOutputStream();
    for (byte[] half : halves(plain, cut)) {
      try (OutputStream out = new GZIPOutputStream(members)) {
        out.write(half);
      }
    }
    return members.toByteArray();
  }

  /** Each half is a frame of one raw block, after a skippable frame. */
  private static byte[] zstd(byte[] plain, int cut) {
    ByteArrayOutputStream frames = new ByteArrayOutputStream();
    for (byte[] half : halves(plain, cut)) {
      frames.writeBytes(HexFormat.of().parseHex("502a4d180100000007" + "28b52ffd0038"));
      ByteBuffer block = ByteBuffer.allocate(Integer.BYTES).order(ByteOrder.LITTLE_ENDIAN);
      frames.write(block.putInt((half.length << 3) | 1).array(), 0, 3);
      frames.writeBytes(half);
    }
    return frames.toByteArray();
  }
}
