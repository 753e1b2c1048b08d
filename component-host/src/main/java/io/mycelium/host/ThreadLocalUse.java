package io.mycelium.host;

import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.Collections;
import java.util.List;
import java.util.Optional;
import java.util.regex.Pattern;
import java.util.zip.ZipEntry;
import java.util.zip.ZipFile;

/**
 * Finds thread locals in a component's jars. One that is set during a direct call would stay on the
 * application's thread, where no public API can find it, and keep the component in memory.
 */
final class ThreadLocalUse {
  /** The name in a constant pool, also in a descriptor or in a string for reflection. */
  private static final Pattern NAME = Pattern.compile("java[/.]lang[/.](Inheritable)?ThreadLocal");

  private ThreadLocalUse() {}

  /** The first class file that names {@link ThreadLocal}, with its jar. */
  static Optional<String> in(List<Path> jars) {
    for (Path jar : jars) {
      try (ZipFile zip = new ZipFile(jar.toFile())) {
        for (ZipEntry entry : Collections.list(zip.entries())) {
          if (entry.getName().endsWith(".class") && namesThreadLocal(zip, entry)) {
            return Optional.of(entry.getName() + " in " + jar.getFileName());
          }
        }
      } catch (IOException e) {
        throw new UncheckedIOException(jar.getFileName() + " can't be read", e);
      }
    }
    return Optional.empty();
  }

  private static boolean namesThreadLocal(ZipFile zip, ZipEntry entry) throws IOException {
    try (InputStream in = zip.getInputStream(entry)) {
      return NAME.matcher(new String(in.readAllBytes(), StandardCharsets.ISO_8859_1)).find();
    }
  }
}
