package io.mycelium.runtime.layer;

import io.mycelium.api.Component;
import io.mycelium.runtime.FailureText;
import io.mycelium.runtime.LoadException;
import io.mycelium.runtime.LoadException.Reason;
import io.mycelium.runtime.loader.ClassPathIndex;
import io.mycelium.runtime.loader.SlotLoader;
import io.mycelium.runtime.unload.UnloadSweep;
import java.io.IOException;
import java.lang.module.Configuration;
import java.lang.module.FindException;
import java.lang.module.ModuleFinder;
import java.lang.module.ModuleReference;
import java.lang.module.ResolutionException;
import java.lang.module.ResolvedModule;
import java.lang.reflect.Constructor;
import java.lang.reflect.InvocationTargetException;
import java.lang.reflect.Modifier;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Supplier;

/**
 * The code of a slot: modules resolved over the boot layer, or a class path if the jars include a
 * {@link ClassPathIndex}.
 *
 * @param loader their one class loader
 * @param main the component's constructor
 */
record SlotLayer(SlotLoader loader, Constructor<? extends Component> main) implements SlotCode {
  private static final String API = ApiModule.NAME;

  /** Resolves the jars and finds the main class; no code of the component runs yet. */
  static SlotLayer open(String slot, List<Path> jars, String mainClass) {
    Optional<Path> index = ClassPathIndex.find(jars);
    if (index.isEmpty()) {
      return asModules(slot, jars, mainClass);
    }
    try {
      return onClassPath(slot, ClassPathIndex.order(index.get(), jars), mainClass);
    } catch (IOException e) {
      throw new LoadException(Reason.JARS_UNREADABLE, slot + ": " + FailureText.headline(e));
    }
  }

  static SlotLayer onClassPath(String slot, List<Path> jars, String mainClass) {
    SlotLoader loader = SlotLoader.ofClassPath(slot, jars);
    return link(slot, loader, () -> constructor(slot, mainType(slot, loader, mainClass)));
  }

  private static SlotLayer asModules(String slot, List<Path> jars, String mainClass) {

    Configuration configuration =
        resolve(slot, finder(slot, jars), ApiModule.LAYER.configuration());
    Map<String, ClassLoader> borrowed = new HashMap<>();
    configuration.modules().forEach(module -> borrow(module, configuration, borrowed));
    SlotLoader loader = new SlotLoader(slot, packages(slot, configuration), borrowed);
    configuration.modules().forEach(module -> loader.add(module.reference()));
    return link(
        slot,
        loader,
        () -> {
          ModuleLayer.Controller layer =
              ModuleLayer.defineModules(configuration, List.of(ApiModule.LAYER), name -> loader);
          enableNativeAccess(layer);
          layer
              .layer()
              .modules()
              .forEach(module -> layer.addReads(module, Component.class.getModule()));
          Class<?> type = mainType(slot, loader, mainClass);
          layer.addOpens(type.getModule(), type.getPackageName(), SlotLayer.class.getModule());
          return constructor(slot, type);
        });
  }

  /**
   * Gives modules native access, as a class path has; the JDK warns otherwise, and plans to refuse.
   */
  @SuppressWarnings("restricted")
  private static void enableNativeAccess(ModuleLayer.Controller layer) {
    if (SlotLayer.class.getModule().isNativeAccessEnabled()) {
      layer.layer().modules().forEach(layer::enableNativeAccess);
    }
  }

  /** Each package with its module; refuses a package that is in two. */
  static Map<String, ModuleReference> packages(String slot, Configuration configuration) {
    Map<String, ModuleReference> packages = new HashMap<>();
    for (ResolvedModule module : configuration.modules()) {
      for (String name : module.reference().descriptor().packages()) {
        ModuleReference before = packages.put(name, module.reference());
        if (before != null) {
          throw new LoadException(
              Reason.SPLIT_PACKAGE,
              "package %s of %s is in module %s and in module %s"
                  .formatted(name, slot, before.descriptor().name(), module.name()));
        }
      }
    }
    return packages;
  }

  /** Opens the jars and finds the constructor; closes the loader if either fails. */
  private static SlotLayer link(
      String slot, SlotLoader loader, Supplier<Constructor<? extends Component>> main) {
    try {
      loader.openAll();
      return new SlotLayer(loader, main.get());
    } catch (IOException e) {
      loader.close();
      throw new LoadException(Reason.JARS_UNREADABLE, slot + ": " + FailureText.headline(e));
    } catch (LayerInstantiationException | LinkageError e) {
      loader.close();
      throw new LoadException(Reason.MODULES_UNRESOLVABLE, slot + ": " + FailureText.headline(e));
    } catch (LoadException e) {
      loader.close();
      throw e;
    }
  }

  @Override
  public long number() {
    return loader.number();
  }

  @Override
  public long classBytes() {
    return loader.definedBytes();
  }

  @Override
  public Component make() throws Exception {
    try {
      return main.newInstance();
    } catch (InvocationTargetException e) {
      throw e.getCause() instanceof Exception cause ? cause : e;
    }
  }

  @Override
  public void sweep() {
    new UnloadSweep(loader).sweep();
  }

  @Override
  public void close() {
    loader.close();
  }

  static ModuleFinder finder(String slot, List<Path> jars) {
    for (Path jar : jars) {
      if (!Files.isRegularFile(jar)) {
        throw new LoadException(
            Reason.JARS_UNREADABLE, "jar '%s' of %s is not a file".formatted(jar, slot));
      }
    }
    ModuleFinder finder = ModuleFinder.of(jars.toArray(Path[]::new));
    try {
      Set<String> names = new HashSet<>();
      for (ModuleReference module : finder.findAll()) {
        names.add(module.descriptor().name());
        if (module.descriptor().packages().contains(API)) {
          throw new LoadException(
              Reason.API_BUNDLED,
              "module %s of %s contains package %s, which the node provides: use scope 'provided'"
                  .formatted(module.descriptor().name(), slot, API));
        }
      }
      if (names.size() != jars.size()) {
        throw new LoadException(
            Reason.JARS_UNREADABLE,
            "the %d jars of %s hold %d modules: two jars hold the same module"
                .formatted(jars.size(), slot, names.size()));
      }
    } catch (FindException e) {
      throw new LoadException(Reason.JARS_UNREADABLE, slot + ": " + FailureText.full(e));
    }
    return finder;
  }

  static Configuration resolve(String slot, ModuleFinder finder, Configuration parent) {
    Set<String> roots = new HashSet<>();
    finder.findAll().forEach(module -> roots.add(module.descriptor().name()));
    try {
      return parent.resolve(finder, ModuleFinder.of(), roots);
    } catch (FindException e) {
      throw new LoadException(Reason.MODULES_UNRESOLVABLE, slot + ": " + FailureText.headline(e));
    } catch (ResolutionException e) {
      String text = FailureText.headline(e);
      // The resolver has one exception for cycles, clashing packages and unreadable hashes.
      Reason reason = text.contains("ackage") ? Reason.SPLIT_PACKAGE : Reason.MODULES_UNRESOLVABLE;
      throw new LoadException(reason, slot + ": " + text);
    }
  }

  private static void borrow(
      ResolvedModule module, Configuration own, Map<String, ClassLoader> borrowed) {
    for (ResolvedModule read : module.reads()) {
      if (read.name().equals(API)) {
        ApiModule.PACKAGES.forEach(name -> borrowed.put(name, Component.class.getClassLoader()));
      } else if (!read.configuration().equals(own)) {
        ClassLoader loader = ModuleLayer.boot().findLoader(read.name());
        if (ClassLoader.getSystemClassLoader().equals(loader)) {
          read.reference().descriptor().packages().forEach(name -> borrowed.put(name, loader));
        }
      }
    }
  }

  private static Class<?> mainType(String slot, SlotLoader loader, String mainClass) {
    Class<?> type;
    try {
      type = loader.loadClass(mainClass);
    } catch (ClassNotFoundException | LinkageError e) {
      throw new LoadException(
          Reason.MAIN_CLASS_MISSING,
          "main class '%s' of %s can't be loaded: %s"
              .formatted(mainClass, slot, FailureText.headline(e)));
    }
    if (!loader.equals(type.getClassLoader())) {
      throw new LoadException(
          Reason.MAIN_CLASS_MISSING,
          "main class '%s' of %s is not in its bundle".formatted(mainClass, slot));
    }
    if (!Component.class.isAssignableFrom(type)) {
      throw new LoadException(
          Reason.MAIN_CLASS_WRONG_TYPE,
          "main class '%s' of %s does not implement %s%s"
              .formatted(
                  mainClass,
                  slot,
                  Component.class.getName(),
                  type.getModule().isNamed() ? ": its module must require " + API : ""));
    }
    return type;
  }

  private static Constructor<? extends Component> constructor(String slot, Class<?> type) {
    try {
      if (!Modifier.isPublic(type.getModifiers()) || Modifier.isAbstract(type.getModifiers())) {
        throw new NoSuchMethodException();
      }
      return type.asSubclass(Component.class).getConstructor();
    } catch (NoSuchMethodException e) {
      throw new LoadException(
          Reason.NO_PUBLIC_CONSTRUCTOR,
          "main class '%s' of %s must be public and have a public constructor without arguments"
              .formatted(type.getName(), slot));
    }
  }
}
