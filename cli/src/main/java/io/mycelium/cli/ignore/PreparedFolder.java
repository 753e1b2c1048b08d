package io.mycelium.cli.ignore;

import io.mycelium.cli.output.TerminalText;
import io.mycelium.distribution.bundle.PreparedBundle;
import io.mycelium.fleet.operator.RefusedException;
import java.io.IOException;
import java.nio.file.FileSystem;
import java.nio.file.FileSystems;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.Stream;
import java.util.zip.ZipException;

/** Searches a prepared bundle for likely secrets: its files, and the jar with its main class. */
public final class PreparedFolder {
  private PreparedFolder() {}

  /** Reads the bundle, and refuses the likely secrets that no ignore file beside them allows. */
  public static PreparedBundle read(Path folder) throws IOException {
    PreparedBundle bundle = PreparedBundle.read(folder);
    Path content = folder.resolve(PreparedBundle.CONTENT);
    refuseSecrets(content, content, content.toString());
    String mainClass = bundle.declaration().mainClass().replace('.', '/') + ".class";
    for (Path file : bundle.files().values()) {
      if (file.toString().endsWith(".jar")) {
        searchJar(file, mainClass);
      }
    }
    return bundle;
  }

  private static void searchJar(Path file, String mainClass) throws IOException {
    try (FileSystem jar = FileSystems.newFileSystem(file)) {
      // The other jars are libraries, and many of those have keys for their tests.
      if (Files.exists(jar.getPath(mainClass))) {
        refuseSecrets(jar.getPath("/"), file, "src/main/resources");
      }
    } catch (ZipException _) {
      // A node reports a jar that it can't load.
    }
  }

  private static void refuseSecrets(Path top, Path shown, String source) throws IOException {
    List<String> found;
    try (Stream<Path> all = Files.walk(top)) {
      found =
          LikelySecrets.among(
              IgnoreFiles.ofInputs(top), all.filter(Files::isRegularFile).sorted().toList());
    }
    if (!found.isEmpty()) {
      throw new RefusedException(
          TerminalText.line(
              ("these files in %s look like secrets, and others could read them in the fleet: %s."
                      + " Leave each out of the build, or allow it with a line like '!/%s' in"
                      + " %s/%s. To give a component a secret, use 'mycelium secret set'")
                  .formatted(
                      shown,
                      PathList.of(found),
                      LikelySecrets.asPattern(found.getFirst()),
                      source,
                      IgnoreFiles.FILE)));
    }
  }
}
