package io.mycelium.runtime.layer;

import io.mycelium.runtime.LoadException;
import java.lang.module.Configuration;
import java.lang.module.ModuleDescriptor;
import java.lang.module.ModuleFinder;
import java.lang.module.ModuleReader;
import java.lang.module.ModuleReference;
import java.nio.file.Path;
import java.util.Collection;
import java.util.List;
import java.util.Optional;
import java.util.Set;

/**
 * Tries the steps of a load that run no code of the component, with the code that a node uses. The
 * JVM does not need the API in its boot layer, so that a build can call it.
 */
public final class LoadCheck {
  private static final String API = "io.mycelium.api";

  private LoadCheck() {}

  /** Why the jars can't be loaded as modules; empty if they can. */
  public static Optional<String> moduleProblem(String component, List<Path> jars) {
    try {
      Configuration modules =
          SlotLayer.resolve(component, SlotLayer.finder(component, jars), bootWithApi());
      var _ = SlotLayer.packages(component, modules);
      return Optional.empty();
    } catch (LoadException e) {
      return Optional.of(String.valueOf(e.getMessage()));
    }
  }

  /**
   * Links the main class, without initializing it, and looks for other classes.
   *
   * @return the names in {@code classNames} that neither the jars, the API nor the JDK have
   * @throws LoadException if a node would refuse the jars or the main class
   */
  public static List<String> missingClasses(
      String component, List<Path> jars, String mainClass, Collection<String> classNames) {
    SlotLayer code = SlotLayer.onClassPath(component, jars, mainClass);
    try {
      return classNames.stream().filter(name -> isMissing(code.loader(), name)).toList();
    } finally {
      code.close();
    }
  }

  private static boolean isMissing(ClassLoader loader, String name) {
    try {
      var _ = loader.loadClass(name);
      return false;
    } catch (ClassNotFoundException | LinkageError e) {
      return true;
    }
  }

  private static Configuration bootWithApi() {
    Configuration boot = ModuleLayer.boot().configuration();
    ModuleReference api =
        new ModuleReference(ModuleDescriptor.newModule(API).exports(API).build(), null) {
          @Override
          public ModuleReader open() {
            throw new UnsupportedOperationException("only resolved, never read");
          }
        };
    ModuleFinder finder =
        new ModuleFinder() {
          @Override
          public Optional<ModuleReference> find(String name) {
            return name.equals(API) ? Optional.of(api) : Optional.empty();
          }

          @Override
          public Set<ModuleReference> findAll() {
            return Set.of(api);
          }
        };
    return boot.resolve(ModuleFinder.of(), finder, Set.of(API));
  }
}
