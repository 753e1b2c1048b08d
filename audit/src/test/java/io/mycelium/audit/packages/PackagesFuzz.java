package io.mycelium.audit.packages;

import static java.nio.charset.StandardCharsets.ISO_8859_1;

import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.util.HashSet;
import java.util.Set;
import java.util.zip.ZipEntry;
import java.util.zip.ZipOutputStream;

/**
 * A target for a fuzzer: a file of an image, which is never refused. An input is {@code
 * path|content}. A content that begins with {@code =} has entries {@code name|content} with {@code
 * ~} between them, which the target packs as a jar; it reads that also with one byte changed.
 */
public final class PackagesFuzz {
  private static final int MAX_DEPTH = 6;

  private PackagesFuzz() {}

  /** The signature that the fuzzer looks for. */
  public static void fuzzerTestOneInput(byte[] input) throws IOException {
    String text = new String(input, ISO_8859_1);
    String[] file = text.split("\\|", 2);
    byte[] content = content(file, 0);
    read(file[0], content);
    if (content.length > 0) {
      content[Math.floorMod(text.hashCode(), content.length)] ^= input[input.length - 1];
      read(file[0], content);
    }
  }

  private static void read(String path, byte[] content) throws IOException {
    var _ =
        new PackageFiles()
            .read(path, content.length, out -> out.write(content))
            .map(found -> found.purl(""))
            .toList();
  }

  private static byte[] content(String[] file, int depth) throws IOException {
    String text = file.length > 1 ? file[1] : "";
    if (!text.startsWith("=") || depth == MAX_DEPTH) {
      return text.getBytes(ISO_8859_1);
    }
    ByteArrayOutputStream jar = new ByteArrayOutputStream();
    Set<String> names = new HashSet<>();
    try (ZipOutputStream out = new ZipOutputStream(jar)) {
      for (String entry : text.substring(1).split("~", -1)) {
        String[] inner = entry.split("\\|", 2);
        if (names.add(inner[0])) {
          out.putNextEntry(new ZipEntry(inner[0]));
          out.write(content(inner, depth + 1));
        }
      }
    }
    return jar.toByteArray();
  }
}
