package io.mycelium.runtime;

import java.io.IOException;
import java.io.InputStream;
import java.net.JarURLConnection;
import java.net.URISyntaxException;
import java.net.URL;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Collections;
import java.util.Objects;
import java.util.jar.JarEntry;
import java.util.jar.JarFile;
import java.util.jar.JarOutputStream;

/** Finds the code of this library for the class path of a child JVM. */
public final class OwnCode {
  private OwnCode() {}

  /**
   * The jar or folder of a class.
   *
   * @param copy receives a copy of code that is inside another jar, as in a Spring Boot application
   */
  public static Path of(Class<?> type, Path copy) throws IOException {
    URL home = type.getProtectionDomain().getCodeSource().getLocation();
    if (home.getProtocol().equals("file")) {
      try {
        return Path.of(home.toURI());
      } catch (URISyntaxException e) {
        throw new IOException(e);
      }
    }
    if (!(home.openConnection() instanceof JarURLConnection nested)) {
      throw new IOException(
          "%s comes from %s, which is neither a file nor in a jar".formatted(type.getName(), home));
    }
    // The class loader shares this object, so it stays open.
    JarFile jar = nested.getJarFile();
    String prefix = Objects.requireNonNullElse(nested.getEntryName(), "");
    try (JarOutputStream out = new JarOutputStream(Files.newOutputStream(copy))) {
      for (JarEntry entry : Collections.list(jar.entries())) {
        if (!entry.isDirectory() && entry.getName().startsWith(prefix)) {
          out.putNextEntry(new JarEntry(entry.getName().substring(prefix.length())));
          try (InputStream in = jar.getInputStream(entry)) {
            in.transferTo(out);
          }
        }
      }
    }
    return copy.toAbsolutePath();
  }
}
