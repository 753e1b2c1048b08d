package io.mycelium.distribution.ignore;

import io.mycelium.distribution.bundle.PreparedBundle;
import java.io.IOException;
import java.nio.file.FileSystem;
import java.nio.file.FileSystems;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Optional;
import java.util.stream.Stream;
import java.util.zip.ZipException;

/** Searches a prepared bundle for likely secrets: its files, and the jar with its main class. */
public final class PreparedFolder {
  private PreparedFolder() {}

  /** Why the bundle can't be signed; empty if an ignore file beside each secret allows it. */
  public static Optional<String> refusal(Path folder) throws IOException {
    PreparedBundle bundle = PreparedBundle.read(folder);
    Path content = folder.resolve(PreparedBundle.CONTENT);
    Optional<String> refusal = search(content, content, content.toString());
    String mainClass = bundle.declaration().mainClass().replace('.', '/') + ".class";
    for (Path file : bundle.files().values()) {
      if (refusal.isEmpty() && file.toString().endsWith(".jar")) {
        refusal = searchJar(file, mainClass);
      }
    }
    return refusal;
  }

  private static Optional<String> searchJar(Path file, String mainClass) throws IOException {
    try (FileSystem jar = FileSystems.newFileSystem(file)) {
      // The other jars are libraries, and many of those have keys for their tests.
      return Files.exists(jar.getPath(mainClass))
          ? search(jar.getPath("/"), file, "src/main/resources")
          : Optional.empty();
    } catch (ZipException _) {
      // A node reports a jar that it can't load.
      return Optional.empty();
    }
  }

  private static Optional<String> search(Path top, Path shown, String source) throws IOException {
    try (Stream<Path> all = Files.walk(top)) {
      return LikelySecrets.refusal(
          LikelySecrets.among(
              IgnoreFiles.ofInputs(top), all.filter(Files::isRegularFile).sorted().toList()),
          path ->
              "Leave each out of %s, or allow it with a line like '!/%s' in %s/%s"
                  .formatted(shown, IgnorePattern.quote(path), source, IgnoreFiles.FILE));
    }
  }
}
