package io.mycelium.kit;

import java.io.IOException;
import java.lang.module.FindException;
import java.lang.module.ModuleDescriptor;
import java.lang.module.ModuleDescriptor.Requires;
import java.lang.module.ModuleFinder;
import java.lang.module.ModuleReference;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.jar.JarEntry;
import java.util.jar.JarFile;
import java.util.zip.ZipFile;
import org.jspecify.annotations.Nullable;

/**
 * The classes and the module descriptor of one jar.
 *
 * @param file the jar
 * @param classes the name of each class that this JDK would load, with its checksum
 * @param descriptor its named or automatic module; null if it can't be one
 */
record JarContent(Path file, Map<String, Long> classes, @Nullable ModuleDescriptor descriptor) {
  private static final String CLASS = ".class";

  static JarContent read(Path file) {
    if (!Files.isRegularFile(file)) {
      throw new KitException(
          file + " is not a file: a bundle is made of jars, so that the phase must be 'package'");
    }
    if (!file.toString().endsWith(".jar")) {
      throw new KitException(file + " is not a jar, and a node loads only jars: exclude it");
    }
    Map<String, Long> classes = new TreeMap<>();
    try (JarFile jar = open(file)) {
      for (JarEntry entry : jar.versionedStream().toList()) {
        String name = entry.getName();
        if (name.endsWith(CLASS)
            && !name.endsWith("-info" + CLASS)
            && !name.startsWith("META-INF/")) {
          classes.put(
              name.substring(0, name.length() - CLASS.length()).replace('/', '.'), entry.getCrc());
        }
      }
    } catch (IOException e) {
      throw new KitException(
          "%s is not a readable jar (%s): delete it, so that Maven makes or fetches it again"
              .formatted(file, e.getMessage()),
          e);
    }
    return new JarContent(file, classes, describe(file));
  }

  /** Opens a jar as a node does: for this JDK, and without checking signatures. */
  static JarFile open(Path file) throws IOException {
    return new JarFile(file.toFile(), false, ZipFile.OPEN_READ, Runtime.version());
  }

  private static @Nullable ModuleDescriptor describe(Path file) {
    try {
      return ModuleFinder.of(file).findAll().stream()
          .map(ModuleReference::descriptor)
          .findFirst()
          .orElse(null);
    } catch (FindException noModule) {
      return null;
    }
  }

  String name() {
    return file.getFileName().toString();
  }

  Optional<ModuleDescriptor> module() {
    return Optional.ofNullable(descriptor);
  }

  boolean isExplicitModule() {
    return descriptor != null && !descriptor.isAutomatic();
  }

  /** The names of the modules that the jar requires at run time. */
  List<String> requiredModules() {
    return module().stream()
        .flatMap(module -> module.requires().stream())
        .filter(each -> !each.modifiers().contains(Requires.Modifier.STATIC))
        .map(Requires::name)
        .sorted()
        .toList();
  }
}
