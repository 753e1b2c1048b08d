package io.mycelium.runtime.loader;

import java.io.IOException;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.LocalDateTime;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.jar.Attributes;
import java.util.jar.JarFile;
import java.util.jar.Manifest;
import java.util.stream.Collectors;
import java.util.zip.ZipEntry;
import java.util.zip.ZipOutputStream;

/**
 * The jar whose presence puts a component on a class path instead of into modules. Its manifest
 * lists the other jars in the attribute {@code Class-Path}, in the order of look-up.
 */
public final class ClassPathIndex {
  /** The file name of the index. */
  public static final String NAME = "mycelium-classpath.jar";

  /** A fixed time, so that the same jars give the same bundle. */
  private static final LocalDateTime ENTRY_TIME = LocalDateTime.of(2000, 1, 1, 0, 0);

  private ClassPathIndex() {}

  /**
   * Writes an index into a folder.
   *
   * @param jars absolute, or relative to where the index will be when it is read
   */
  public static Path write(Path folder, List<URI> jars) throws IOException {
    Manifest manifest = new Manifest();
    Attributes attributes = manifest.getMainAttributes();
    attributes.put(Attributes.Name.MANIFEST_VERSION, "1.0");
    attributes.put(
        Attributes.Name.CLASS_PATH,
        jars.stream().map(URI::toASCIIString).collect(Collectors.joining(" ")));
    Path index = Files.createDirectories(folder).resolve(NAME);
    try (ZipOutputStream out = new ZipOutputStream(Files.newOutputStream(index))) {
      ZipEntry entry = new ZipEntry(JarFile.MANIFEST_NAME);
      entry.setTimeLocal(ENTRY_TIME);
      out.putNextEntry(entry);
      manifest.write(out);
    }
    return index;
  }

  /** The index among a component's jars. */
  public static Optional<Path> find(List<Path> jars) {
    return jars.stream().filter(jar -> jar.endsWith(NAME)).findFirst();
  }

  /**
   * The component's jars in the order of the index; those that it does not list come last.
   *
   * @throws IOException if the index names a file that is not among the jars
   */
  public static List<Path> order(Path index, List<Path> jars) throws IOException {
    Map<Path, Path> known = new HashMap<>();
    jars.forEach(jar -> known.put(jar.toAbsolutePath().normalize(), jar));
    List<Path> ordered = new ArrayList<>();
    for (String entry : entries(index)) {
      Path jar = known.get(resolve(index, entry));
      if (jar == null) {
        throw new IOException("%s lists '%s', which is not in the bundle".formatted(NAME, entry));
      }
      ordered.add(jar);
    }
    ordered.addAll(jars);
    return ordered.stream().distinct().filter(jar -> !jar.equals(index)).toList();
  }

  private static Path resolve(Path index, String entry) throws IOException {
    try {
      return Path.of(index.toUri().resolve(entry)).normalize();
    } catch (RuntimeException e) {
      throw new IOException("%s lists '%s', which is not a file's URL".formatted(NAME, entry), e);
    }
  }

  private static List<String> entries(Path index) throws IOException {
    try (JarFile file = new JarFile(index.toFile(), false)) {
      Manifest manifest = file.getManifest();
      String entries =
          manifest == null
              ? null
              : manifest.getMainAttributes().getValue(Attributes.Name.CLASS_PATH);
      return entries == null || entries.isBlank()
          ? List.of()
          : List.of(entries.strip().split(" +"));
    }
  }
}
