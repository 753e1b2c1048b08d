package io.mycelium.runtime.loader;

import io.mycelium.api.Component;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.lang.module.ModuleReader;
import java.lang.module.ModuleReference;
import java.net.URL;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.security.CodeSource;
import java.security.ProtectionDomain;
import java.security.cert.Certificate;
import java.time.InstantSource;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Enumeration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.UnaryOperator;
import java.util.jar.Attributes;
import java.util.jar.JarFile;
import java.util.jar.Manifest;
import org.jspecify.annotations.Nullable;

/**
 * The one class loader of a slot. It has the slot's name, so that each frame of a stack trace shows
 * its slot. It sees its own modules, the platform and the packages that its modules read from the
 * boot layer, but never the node's class path. It closes all its files when the slot unloads.
 *
 * <p>A slot has either modules or a class path. On a class path, the first jar with a class wins,
 * and no jar can replace a package of the JDK or of the API.
 *
 * <p>Resources are read through this loader and not through {@code jar:} URLs: the JDK caches the
 * files of those for ever.
 */
public final class SlotLoader extends ClassLoader implements UnaryOperator<String> {
  static {
    registerAsParallelCapable();
  }

  private static final String API = Component.class.getPackageName();
  private static final Map<String, ClassLoader> BORROWED_BY_CLASS_PATHS = borrowedByClassPaths();

  private final List<ModuleReference> classPath = new CopyOnWriteArrayList<>();
  private final Map<String, ModuleReference> modules = new ConcurrentHashMap<>();
  private final Map<String, ModuleReference> packages;
  private final Map<String, ClassLoader> borrowed;
  private final Map<String, ModuleReader> readers = new ConcurrentHashMap<>();
  private final AtomicLong definedBytes = new AtomicLong();
  private final long number = SlotUrls.open(this);
  private final NativeLibraries natives = new NativeLibraries(InstantSource.system());
  private volatile boolean closed;

  /**
   * Makes a loader.
   *
   * @param packages the slot's own packages
   * @param borrowed the packages of the boot layer that the slot reads
   */
  public SlotLoader(
      String name, Map<String, ModuleReference> packages, Map<String, ClassLoader> borrowed) {
    super(name, ClassLoader.getPlatformClassLoader());
    this.packages = Map.copyOf(packages);
    this.borrowed = Map.copyOf(borrowed);
  }

  private static Map<String, ClassLoader> borrowedByClassPaths() {
    ClassLoader api = Component.class.getClassLoader();
    Map<String, ClassLoader> borrowed = new HashMap<>();
    for (Module module : ModuleLayer.boot().modules()) {
      if (module.getName().startsWith("java.") || module.getName().startsWith("jdk.")) {
        module.getPackages().forEach(each -> borrowed.put(each, getPlatformClassLoader()));
      }
    }
    borrowed.put(API, api);
    borrowed.put(API + ".json", api);
    return Map.copyOf(borrowed);
  }

  /** A loader whose classes come from these jars, in this order, into its unnamed module. */
  public static SlotLoader ofClassPath(String name, List<Path> jars) {
    SlotLoader loader = new SlotLoader(name, Map.of(), BORROWED_BY_CLASS_PATHS);
    for (Path jar : jars) {
      ModuleReference entry = new ClassPathJar(loader.classPath.size(), jar);
      loader.classPath.add(entry);
      loader.add(entry);
    }
    return loader;
  }

  /** Adds a module for the look-up of its resources. */
  public void add(ModuleReference module) {
    modules.put(module.descriptor().name(), module);
  }

  /** Different for each loader of this JVM; a heap dump is searched for it. */
  public long number() {
    return number;
  }

  /** The bytes of the class files that were defined. */
  public long definedBytes() {
    return definedBytes.get();
  }

  /** Whether the code in this loader may know a module of the platform. */
  public boolean mayUse(String platformModule) {
    return ModuleLayer.boot().findModule(platformModule).isPresent()
        && modules.values().stream()
            .map(ModuleReference::descriptor)
            .anyMatch(
                own ->
                    own.isAutomatic()
                        || own.requires().stream()
                            .anyMatch(each -> each.name().equals(platformModule)));
  }

  /** Defines a class of the core here, outside of the slot's modules. */
  public Class<?> define(String name, byte[] bytes) {
    return defineClass(name, bytes, 0, bytes.length);
  }

  /** Adds a resource of the core, outside of the slot's modules. */
  public void addResource(String name, byte[] bytes) {
    ModuleReference resource = new AddedResource(name, bytes);
    add(resource);
    if (!classPath.isEmpty()) {
      classPath.add(resource);
    }
  }

  /** Maps the argument of {@code System.load} to the file to load; see {@link NativeCalls}. */
  @Override
  public String apply(String library) {
    return natives.fileFor(library);
  }

  @Override
  protected @Nullable String findLibrary(String name) {
    return natives.find(name);
  }

  /** Opens every module once, so that an unreadable one is seen at load. */
  public void openAll() throws IOException {
    for (ModuleReference module : modules.values()) {
      reader(module);
    }
  }

  /** Closes all files; classes that were not yet loaded can't be loaded any more. */
  public void close() {
    synchronized (readers) {
      closed = true;
      SlotUrls.close(number);
      for (ModuleReader reader : readers.values()) {
        try {
          reader.close();
        } catch (IOException e) {
          throw new UncheckedIOException(e);
        }
      }
      readers.clear();
    }
    natives.deleteTemporaryFiles();
  }

  private ModuleReader reader(ModuleReference module) throws IOException {
    String name = module.descriptor().name();
    ModuleReader reader = readers.get(name);
    if (reader != null) {
      return reader;
    }
    synchronized (readers) {
      if (closed) {
        throw new IOException("slot " + getName() + " is unloaded");
      }
      ModuleReader opened = readers.get(name);
      if (opened == null) {
        opened = module.open();
        readers.put(name, opened);
      }
      return opened;
    }
  }

  @Override
  protected Class<?> loadClass(String name, boolean resolve) throws ClassNotFoundException {
    synchronized (getClassLoadingLock(name)) {
      Class<?> loaded = findLoadedClass(name);
      if (loaded == null) {
        loaded = find(name);
      }
      if (resolve) {
        resolveClass(loaded);
      }
      return loaded;
    }
  }

  private Class<?> find(String name) throws ClassNotFoundException {
    String packageName = packageOf(name);
    ModuleReference own = home(name);
    if (own != null) {
      return define(own, name);
    }
    ClassLoader other = borrowed.get(packageName);
    return (other != null ? other : getParent()).loadClass(name);
  }

  /** The module or jar of the slot that a class must come from; null if it is not the slot's. */
  private @Nullable ModuleReference home(String name) throws ClassNotFoundException {
    String packageName = packageOf(name);
    if (classPath.isEmpty() || borrowed.containsKey(packageName)) {
      return packages.get(packageName);
    }
    String file = name.replace('.', '/') + ".class";
    try {
      for (ModuleReference jar : classPath) {
        if (reader(jar).find(file).isPresent()) {
          return jar;
        }
      }
      return null;
    } catch (IOException e) {
      throw new ClassNotFoundException(name, e);
    }
  }

  @Override
  protected @Nullable Class<?> findClass(@Nullable String moduleName, String name) {
    try {
      ModuleReference own = home(name);
      if (own == null
          || !Objects.equals(moduleName, classPath.isEmpty() ? own.descriptor().name() : null)) {
        return null;
      }
      synchronized (getClassLoadingLock(name)) {
        Class<?> loaded = findLoadedClass(name);
        return loaded != null ? loaded : define(own, name);
      }
    } catch (ClassNotFoundException absent) {
      return null;
    }
  }

  /** Gives a package of the class path the titles and versions in its jar's manifest. */
  private void describePackage(ModuleReference jar, String name) throws IOException {
    if (name.isEmpty() || getDefinedPackage(name) != null) {
      return;
    }
    byte[] manifest = read(jar, JarFile.MANIFEST_NAME).orElse(new byte[0]);
    try {
      Attributes main = new Manifest(new ByteArrayInputStream(manifest)).getMainAttributes();
      var _ =
          definePackage(
              name,
              main.getValue(Attributes.Name.SPECIFICATION_TITLE),
              main.getValue(Attributes.Name.SPECIFICATION_VERSION),
              main.getValue(Attributes.Name.SPECIFICATION_VENDOR),
              main.getValue(Attributes.Name.IMPLEMENTATION_TITLE),
              main.getValue(Attributes.Name.IMPLEMENTATION_VERSION),
              main.getValue(Attributes.Name.IMPLEMENTATION_VENDOR),
              null);
    } catch (IOException | IllegalArgumentException malformedOrDefinedMeanwhile) {
      return;
    }
  }

  private Class<?> define(ModuleReference module, String name) throws ClassNotFoundException {
    try {
      byte[] bytes = read(module, name.replace('.', '/') + ".class").orElse(null);
      if (bytes == null) {
        throw new ClassNotFoundException(name);
      }
      if (!classPath.isEmpty()) {
        describePackage(module, packageOf(name));
      }
      URL location = module.location().orElseThrow().toURL();
      CodeSource source = new CodeSource(location, (Certificate[]) null);
      byte[] code = NativeCalls.redirect(bytes);
      Class<?> defined =
          defineClass(name, code, 0, code.length, new ProtectionDomain(source, null));
      definedBytes.addAndGet(bytes.length);
      return defined;
    } catch (IOException e) {
      throw new ClassNotFoundException(name, e);
    }
  }

  private Optional<byte[]> read(ModuleReference module, String resource) throws IOException {
    ModuleReader reader = reader(module);
    Optional<ByteBuffer> buffer = reader.read(resource);
    if (buffer.isEmpty()) {
      return Optional.empty();
    }
    try {
      byte[] bytes = new byte[buffer.get().remaining()];
      buffer.get().get(bytes);
      return Optional.of(bytes);
    } finally {
      reader.release(buffer.get());
    }
  }

  @Override
  protected @Nullable URL findResource(@Nullable String moduleName, String name)
      throws IOException {
    if (moduleName == null) {
      return classPath.isEmpty() ? null : findResource(name);
    }
    ModuleReference module = modules.get(moduleName);
    return module == null ? null : url(module, name);
  }

  @Override
  protected @Nullable URL findResource(String name) {
    List<URL> found = ownResources(name);
    return found.isEmpty() ? null : found.getFirst();
  }

  @Override
  protected Enumeration<URL> findResources(String name) {
    return Collections.enumeration(ownResources(name));
  }

  private List<URL> ownResources(String name) {
    List<URL> found = new ArrayList<>();
    for (ModuleReference module : classPath.isEmpty() ? modules.values() : classPath) {
      try {
        URL url = url(module, name);
        if (url != null) {
          found.add(url);
        }
      } catch (IOException unreadable) {
        return found;
      }
    }
    return found;
  }

  private @Nullable URL url(ModuleReference module, String name) throws IOException {
    if (reader(module).find(name).isEmpty()) {
      return null;
    }
    return SlotUrls.of(number, module.descriptor().name(), name);
  }

  /** Opens a resource of one of the slot's modules. The unload closes the stream's file. */
  Optional<InputStream> resource(String moduleName, String name) throws IOException {
    ModuleReference module = modules.get(moduleName);
    return module == null ? Optional.empty() : reader(module).open(name);
  }

  private static String packageOf(String className) {
    int dot = className.lastIndexOf('.');
    return dot < 0 ? "" : className.substring(0, dot);
  }
}
