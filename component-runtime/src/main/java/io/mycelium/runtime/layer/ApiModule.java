package io.mycelium.runtime.layer;

import io.mycelium.api.Component;
import java.lang.module.Configuration;
import java.lang.module.ModuleDescriptor;
import java.lang.module.ModuleFinder;
import java.lang.module.ModuleReader;
import java.lang.module.ModuleReference;
import java.util.List;
import java.util.Optional;
import java.util.Set;

/**
 * The component API as a module that the modules of components can require.
 *
 * <p>A node has it in its boot layer. An application has it on a class path, so there the modules
 * are resolved against a stand-in without classes, and then made to read the real classes.
 */
final class ApiModule {
  static final String NAME = Component.class.getPackageName();
  static final Set<String> PACKAGES = Set.of(NAME, NAME + ".json");

  /** The layer over which the modules of a component are defined. */
  static final ModuleLayer LAYER =
      ModuleLayer.boot().equals(Component.class.getModule().getLayer())
          ? ModuleLayer.boot()
          : standIn();

  private ApiModule() {}

  private static ModuleLayer standIn() {
    ModuleDescriptor.Builder descriptor = ModuleDescriptor.newModule(NAME);
    PACKAGES.forEach(descriptor::exports);
    ModuleReference module =
        new ModuleReference(descriptor.build(), null) {
          @Override
          public ModuleReader open() {
            throw new UnsupportedOperationException("the stand-in for the API has no classes");
          }
        };
    ModuleFinder finder =
        new ModuleFinder() {
          @Override
          public Optional<ModuleReference> find(String name) {
            return name.equals(NAME) ? Optional.of(module) : Optional.empty();
          }

          @Override
          public Set<ModuleReference> findAll() {
            return Set.of(module);
          }
        };
    Configuration resolved =
        ModuleLayer.boot().configuration().resolve(finder, ModuleFinder.of(), List.of(NAME));
    ClassLoader empty = new ClassLoader(ClassLoader.getPlatformClassLoader()) {};
    return ModuleLayer.boot().defineModules(resolved, _ -> empty);
  }
}
