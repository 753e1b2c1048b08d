package io.mycelium.image;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.io.IOException;
import java.io.OutputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.zip.GZIPOutputStream;
import org.apache.commons.compress.archivers.tar.TarArchiveEntry;
import org.apache.commons.compress.archivers.tar.TarArchiveOutputStream;

/**
 * Writes layers from a text. They are separated by {@code ;}, and have {@code folder/}, {@code
 * file=text}, {@code link>target}, {@code hard+target} and {@code device!}.
 */
final class Layers {
  private Layers() {}

  static List<Path> of(Path temp, String layers) throws IOException {
    List<Path> files = new ArrayList<>();
    for (String layer : layers.split("; ", -1)) {
      files.add(gzipped(tar(temp, layer)));
    }
    return files;
  }

  static Path tar(Path temp, String layer) throws IOException {
    Path file = Files.createTempFile(temp, "layer", ".tar");
    try (TarArchiveOutputStream tar =
        new TarArchiveOutputStream(Files.newOutputStream(file), UTF_8.name())) {
      tar.setLongFileMode(TarArchiveOutputStream.LONGFILE_POSIX);
      for (String word : layer.split(" ", -1)) {
        String[] parts = word.split("[=>+!]", 2);
        char type =
            word.contains(">")
                ? '2'
                : word.contains("+")
                    ? '1'
                    : word.endsWith("/") ? '5' : word.endsWith("!") ? '3' : '0';
        byte[] content = word.contains("=") ? parts[1].getBytes(UTF_8) : new byte[0];
        TarArchiveEntry entry = new TarArchiveEntry(parts[0], (byte) type, true);
        entry.setLinkName(type == '1' || type == '2' ? parts[1] : "");
        entry.setSize(content.length);
        entry.setMode(List.of(0, 0644, 04755).get(Math.floorMod(word.hashCode(), 3)));
        entry.setModTime(1_000L * word.length());
        tar.putArchiveEntry(entry);
        tar.write(content);
        tar.closeArchiveEntry();
      }
    }
    return file;
  }

  static Path gzipped(Path tar) throws IOException {
    Path file = Path.of(tar + ".gz");
    try (OutputStream out = new GZIPOutputStream(Files.newOutputStream(file))) {
      Files.copy(tar, out);
    }
    return file;
  }
}
