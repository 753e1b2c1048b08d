package io.mycelium.kit;

import io.mycelium.runtime.LoadRequest;
import io.mycelium.runtime.layer.LoadCheck;
import io.mycelium.runtime.loader.ClassPathIndex;
import java.io.IOException;
import java.net.URI;
import java.net.URISyntaxException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.Set;

/**
 * The jars of a component as a node will load them: as modules if the component has a {@code
 * module-info} and its libraries allow it, otherwise on a class path.
 *
 * @param all the component's own jar, then its libraries in Maven's order
 * @param files each path in the bundle with the jar to take it from, in the same order
 * @param classPathReason why the jars go on a class path; empty if they are modules
 */
record ComponentJars(List<JarContent> all, Map<String, Path> files, String classPathReason) {
  private static final String FOLDER = "lib/";
  private static final String API = "io.mycelium.api";

  /** The module name to declare for a jar that has no usable one. */
  private static final String UNNAMED = "unnamed";

  /** Refuses jars that a node could not load together. */
  static ComponentJars of(Path ownJar, List<Path> libraries) {
    List<JarContent> all = new ArrayList<>();
    all.add(JarContent.read(ownJar));
    libraries.forEach(jar -> all.add(JarContent.read(jar)));
    all.forEach(ComponentJars::refuseApi);
    refuseMissingModules(all);
    Map<String, Path> files = new LinkedHashMap<>();
    Set<String> taken = new HashSet<>(Set.of(ClassPathIndex.NAME));
    String reason = "";
    for (JarContent jar : all) {
      String name = jar.name();
      for (int copy = 2; !taken.add(name.toLowerCase(Locale.ROOT)); copy++) {
        reason = "two jars have the file name " + jar.name();
        name = copy + "-" + jar.name();
      }
      files.put(FOLDER + name, jar.file());
    }
    if (!all.getFirst().isExplicitModule()) {
      reason = "it has no module-info.java";
    } else if (reason.isEmpty()) {
      reason = LoadCheck.moduleProblem(all.getFirst().name(), paths(all)).orElse("");
    }
    int most = LoadRequest.MAX_JARS - (reason.isEmpty() ? 0 : 1);
    if (all.size() > most) {
      throw new KitException(
          "%d jars; this component can have at most %d: exclude dependencies that it does not use"
              .formatted(all.size(), most));
    }
    return new ComponentJars(all, files, reason.lines().findFirst().orElse(""));
  }

  JarContent own() {
    return all.getFirst();
  }

  List<Path> paths() {
    return paths(all);
  }

  private static List<Path> paths(List<JarContent> jars) {
    return jars.stream().map(JarContent::file).toList();
  }

  /** Writes the index of the class path, if there is one; returns it by its path in the bundle. */
  Map<String, Path> writeIndex(Path folder) throws IOException {
    if (classPathReason.isEmpty()) {
      return Map.of();
    }
    List<URI> names = new ArrayList<>();
    for (String path : files.keySet()) {
      try {
        names.add(new URI(null, null, path.substring(FOLDER.length()), null));
      } catch (URISyntaxException e) {
        throw new KitException("the file name of %s can't be used: %s".formatted(path, e), e);
      }
    }
    return Map.of(FOLDER + ClassPathIndex.NAME, ClassPathIndex.write(folder, names));
  }

  /** The name of the module that holds the main class. */
  String moduleOf(String mainClass) {
    if (!own().classes().containsKey(mainClass)) {
      throw new KitException(
          "main class '%s' is not in %s, which has no %s.class"
              .formatted(mainClass, own().file(), mainClass.replace('.', '/')));
    }
    return own().module().map(module -> module.name()).orElse(UNNAMED);
  }

  private static void refuseApi(JarContent jar) {
    for (String each : jar.classes().keySet()) {
      if (each.startsWith(API + ".")) {
        throw new KitException(
            ("%s contains the package %s, which the node provides: its dependency needs"
                    + " <scope>provided")
                .formatted(jar.file(), each.substring(0, each.lastIndexOf('.'))));
      }
    }
  }

  /** Refuses a required module that is not bundled, an error that a class path would hide. */
  private static void refuseMissingModules(List<JarContent> jars) {
    if (jars.stream().map(JarContent::module).anyMatch(Optional::isEmpty)) {
      return; // The required module may be the jar whose name is unknown.
    }
    Set<String> present = new HashSet<>(Set.of(API));
    ModuleLayer.boot().modules().forEach(module -> present.add(module.getName()));
    jars.forEach(jar -> present.add(jar.module().orElseThrow().name()));
    for (String name : jars.getFirst().requiredModules()) {
      if (!present.contains(name)) {
        throw new KitException(
            ("module-info.java requires %s, which is neither in the bundle nor on a node: give its"
                    + " dependency the scope 'compile', or write 'requires static'")
                .formatted(name));
      }
    }
  }
}
