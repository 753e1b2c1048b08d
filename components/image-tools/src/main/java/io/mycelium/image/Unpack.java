package io.mycelium.image;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.io.SequenceInputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.Stream;
import java.util.zip.GZIPInputStream;
import org.apache.commons.compress.archivers.tar.TarArchiveEntry;
import org.apache.commons.compress.archivers.tar.TarArchiveInputStream;
import org.apache.commons.io.input.ReadAheadInputStream;

/** Unpacks gzipped layers, in the order of their names, and within the size that was signed. */
public final class Unpack {
  private static final int BUFFER_BYTES = 1 << 20;
  private static final int TAR_BLOCK_BYTES = 512;

  private Unpack() {}

  /** Takes the folder of the layers, an empty folder, and the signed bytes and entries. */
  public static void main(String[] arguments) {
    try (Stream<Path> layers = Files.list(Path.of(arguments[0]))) {
      unpack(
          layers.sorted().toList(),
          Path.of(arguments[1]),
          Long.parseLong(arguments[2]),
          Long.parseLong(arguments[3]));
    } catch (IOException e) {
      System.err.println(e.getMessage());
      System.exit(1);
    }
  }

  static void unpack(List<Path> layers, Path folder, long maxBytes, long maxEntries)
      throws IOException {
    Tree tree = new Tree(folder.toRealPath());
    long bytes = 0;
    long entries = 0;
    for (Path layer : layers) {
      String name = "";
      tree.beginLayer();
      try (TarArchiveInputStream tar = open(layer)) {
        for (TarArchiveEntry entry = tar.getNextEntry();
            entry != null;
            entry = tar.getNextEntry()) {
          name = entry.getName();
          if (++entries > maxEntries || entry.getRealSize() > maxBytes - bytes) {
            throw new IOException(
                "the image has more than the signed %d bytes or %d entries"
                    .formatted(maxBytes, maxEntries));
          }
          bytes += entry.getRealSize();
          tree.apply(entry, tar);
        }
      } catch (IOException | IllegalArgumentException e) {
        throw new IOException(
            "layer %d, at '%.100s': %s".formatted(layers.indexOf(layer) + 1, name, e.getMessage()),
            e);
      }
    }
    if (entries != maxEntries) {
      throw new IOException("the layers end after %d of %d entries".formatted(entries, maxEntries));
    }
    tree.restoreFolderTimes();
  }

  /**
   * A second thread inflates while the first writes files. Some writers do not pad the last file.
   */
  private static TarArchiveInputStream open(Path layer) throws IOException {
    return new TarArchiveInputStream(
        ReadAheadInputStream.builder()
            .setInputStream(
                new SequenceInputStream(
                    new GZIPInputStream(Files.newInputStream(layer), BUFFER_BYTES),
                    new ByteArrayInputStream(new byte[TAR_BLOCK_BYTES])))
            .setBufferSize(BUFFER_BYTES)
            .get(),
        UTF_8.name());
  }
}
