package io.mycelium.kit.harness;

import io.mycelium.api.Component;
import io.mycelium.distribution.bundle.PreparedBundle;
import io.mycelium.runtime.layer.LoadCheck;
import io.mycelium.runtime.loader.ClassPathIndex;
import java.io.BufferedOutputStream;
import java.io.File;
import java.io.IOException;
import java.io.OutputStream;
import java.io.UncheckedIOException;
import java.lang.module.FindException;
import java.lang.module.ModuleDescriptor;
import java.lang.module.ModuleFinder;
import java.lang.module.ModuleReference;
import java.net.URI;
import java.net.URISyntaxException;
import java.net.URL;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.jar.JarEntry;
import java.util.jar.JarOutputStream;
import java.util.stream.Stream;

/**
 * Finds the component and its libraries on the class path and the module path of the test, and
 * packs class folders into jars, because a node loads only jars.
 */
final class ModulesOnPath {
  private static final List<Class<?>> NODE =
      List.of(Component.class, LoadCheck.class, PreparedBundle.class, ModulesOnPath.class);
  private static final String OWN = "component-under-test.jar";

  private final Path folder;

  /** Creates a finder that writes the jars that it packs into the folder. */
  ModulesOnPath(Path folder) {
    this.folder = folder;
  }

  /**
   * The jar of the main class first, then the modules that it needs. If its libraries are not all
   * declared or can't be modules, it gets the path of the test as its class path.
   */
  List<Path> jarsOf(String mainClass) {
    Path home = home(mainClass);
    Path own = packed(home, OWN);
    List<Path> path = path(home);
    return module(own)
        .flatMap(start -> modules(own, start.descriptor(), path))
        .filter(jars -> LoadCheck.moduleProblem(OWN, jars).isEmpty())
        .orElseGet(() -> classPath(own, path));
  }

  /** The required modules' jars; empty if one is automatic, since its own needs are unknown. */
  private Optional<List<Path>> modules(Path own, ModuleDescriptor start, List<Path> path) {
    if (start.isAutomatic()) {
      return Optional.empty();
    }
    Map<String, ModuleReference> known = new LinkedHashMap<>();
    path.forEach(
        entry -> module(entry).ifPresent(it -> known.putIfAbsent(it.descriptor().name(), it)));
    Map<String, Path> jars = new LinkedHashMap<>(Map.of(start.name(), own));
    Deque<ModuleDescriptor> open = new ArrayDeque<>(List.of(start));
    while (!open.isEmpty()) {
      for (ModuleReference found : needed(open.remove(), known)) {
        ModuleDescriptor module = found.descriptor();
        if (module.isAutomatic()) {
          return Optional.empty();
        }
        if (!jars.containsKey(module.name())) {
          Path location = Path.of(found.location().orElseThrow());
          jars.put(module.name(), packed(location, module.name() + ".jar"));
          open.add(module);
        }
      }
    }
    return Optional.of(List.copyOf(jars.values()));
  }

  /** The modules that a module requires, and its service providers, such as a JDBC driver. */
  private static List<ModuleReference> needed(
      ModuleDescriptor module, Map<String, ModuleReference> known) {
    List<ModuleReference> needed = new ArrayList<>();
    Set<String> services = new HashSet<>(module.uses());
    for (ModuleDescriptor.Requires each : module.requires()) {
      if (each.modifiers().contains(ModuleDescriptor.Requires.Modifier.STATIC)
          || each.name().equals("java.base")) {
        continue;
      }
      Optional<ModuleReference> system = ModuleFinder.ofSystem().find(each.name());
      system.ifPresent(it -> services.addAll(it.descriptor().uses()));
      if (system.isEmpty() && known.containsKey(each.name())) {
        needed.add(known.get(each.name()));
      }
    }
    for (ModuleReference each : known.values()) {
      if (each.descriptor().provides().stream().anyMatch(it -> services.contains(it.service()))) {
        needed.add(each);
      }
    }
    return needed;
  }

  private List<Path> classPath(Path own, List<Path> path) {
    List<Path> jars = new ArrayList<>(List.of(own));
    path.forEach(entry -> jars.add(packed(entry, "folder-%d.jar".formatted(jars.size()))));
    try {
      jars.add(ClassPathIndex.write(folder, jars.stream().map(Path::toUri).toList()));
      return jars;
    } catch (IOException e) {
      throw new UncheckedIOException("no class path can be written to " + folder, e);
    }
  }

  /** The path of the test, without the component, the tests, the API and the node's own code. */
  private static List<Path> path(Path own) {
    Set<Path> excluded = new HashSet<>(Set.of(own));
    for (Class<?> type : NODE) {
      excluded.add(home(type.getName()));
    }
    return Stream.of("jdk.module.path", "java.class.path")
        .flatMap(name -> Stream.of(System.getProperty(name, "").split(File.pathSeparator, -1)))
        .filter(entry -> !entry.isEmpty())
        .map(entry -> Path.of(entry).toAbsolutePath().normalize())
        .filter(entry -> Files.isDirectory(entry) || isJar(entry))
        .filter(entry -> !excluded.contains(entry) && !entry.endsWith("test-classes"))
        .distinct()
        .toList();
  }

  private static boolean isJar(Path entry) {
    return Files.isRegularFile(entry) && entry.toString().endsWith(".jar");
  }

  private static Path home(String mainClass) {
    String file = mainClass.replace('.', '/') + ".class";
    URL url = Thread.currentThread().getContextClassLoader().getResource(file);
    if (url == null) {
      throw new IllegalStateException(
          "main class '%s' is not on the path of this test: there is no %s"
              .formatted(mainClass, file));
    }
    try {
      String text = url.toString();
      if (text.startsWith("jar:")) {
        return Path.of(new URI(text.substring("jar:".length(), text.indexOf("!/"))));
      }
      Path home = Path.of(url.toURI());
      for (int i = 0; i < Path.of(file).getNameCount(); i++) {
        home = home.resolveSibling("").toAbsolutePath().normalize();
      }
      return home;
    } catch (URISyntaxException | IllegalArgumentException e) {
      throw new IllegalStateException(
          "main class '%s' is at %s, which is neither a folder nor a jar".formatted(mainClass, url),
          e);
    }
  }

  private static Optional<ModuleReference> module(Path entry) {
    try {
      return ModuleFinder.of(entry).findAll().stream().findFirst();
    } catch (FindException noModule) {
      return Optional.empty();
    }
  }

  private Path packed(Path home, String name) {
    if (Files.isRegularFile(home)) {
      return home;
    }
    try {
      Path jar = Files.createDirectories(folder).resolve(name);
      List<Path> files = new ArrayList<>();
      try (Stream<Path> found = Files.walk(home)) {
        found.filter(Files::isRegularFile).sorted().forEach(files::add);
      }
      try (OutputStream file = new BufferedOutputStream(Files.newOutputStream(jar));
          JarOutputStream out = new JarOutputStream(file)) {
        for (Path each : files) {
          out.putNextEntry(
              new JarEntry(home.relativize(each).toString().replace(File.separatorChar, '/')));
          Files.copy(each, out);
          out.closeEntry();
        }
      }
      return jar;
    } catch (IOException e) {
      throw new UncheckedIOException("no jar can be made of " + home, e);
    }
  }
}
