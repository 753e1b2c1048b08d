package io.mycelium.runtime.loader;

import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.lang.module.InvalidModuleDescriptorException;
import java.lang.module.ModuleDescriptor;
import java.lang.module.ModuleReader;
import java.lang.module.ModuleReference;
import java.net.URI;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;
import java.util.jar.JarEntry;
import java.util.jar.JarFile;
import java.util.stream.Stream;
import java.util.zip.ZipFile;

/**
 * A jar on a slot's class path. It has the form of a module so that {@link SlotLoader} reads both
 * alike, but it is never defined as one: its classes are in the loader's unnamed module.
 *
 * <p>A jar's own signatures are not checked, because the bundle's signature covers the jar.
 */
final class ClassPathJar extends ModuleReference {
  private static final String SERVICES = "META-INF/services/";

  private final Path jar;

  ClassPathJar(int position, Path jar) {
    super(ModuleDescriptor.newAutomaticModule("jar" + position).build(), jar.toUri());
    this.jar = jar;
  }

  @Override
  public ModuleReader open() throws IOException {
    try {
      return new Reader(
          jar.toUri(), new JarFile(jar.toFile(), false, ZipFile.OPEN_READ, Runtime.version()));
    } catch (IOException e) {
      throw new IOException("%s is not a readable jar: %s".formatted(jar, e.getMessage()), e);
    }
  }

  private static final class Reader implements ModuleReader {
    private final URI location;
    private final JarFile file;
    private final Map<String, byte[]> declaredServices;

    Reader(URI location, JarFile file) {
      this.location = location;
      this.file = file;
      declaredServices = declaredServices(file);
    }

    /** The {@code provides} clauses as service files, since a class path ignores the former. */
    private static Map<String, byte[]> declaredServices(JarFile file) {
      Map<String, byte[]> services = new HashMap<>();
      JarEntry descriptor = file.getJarEntry("module-info.class");
      if (descriptor == null) {
        return services;
      }
      try (InputStream in = file.getInputStream(descriptor)) {
        for (ModuleDescriptor.Provides each : ModuleDescriptor.read(in).provides()) {
          byte[] lines = String.join("\n", each.providers()).getBytes(StandardCharsets.UTF_8);
          services.put(SERVICES + each.service(), lines);
        }
        return services;
      } catch (IOException | InvalidModuleDescriptorException notNeededOnAClassPath) {
        return services;
      }
    }

    @Override
    public Optional<URI> find(String name) throws IOException {
      return entry(name).isPresent() || declaredServices.containsKey(name)
          ? Optional.of(location)
          : Optional.empty();
    }

    @Override
    public Optional<InputStream> open(String name) throws IOException {
      Optional<JarEntry> entry = entry(name);
      return entry.isPresent()
          ? Optional.of(file.getInputStream(entry.get()))
          : Optional.ofNullable(declaredServices.get(name)).map(ByteArrayInputStream::new);
    }

    private Optional<JarEntry> entry(String name) throws IOException {
      try {
        return Optional.ofNullable(file.getJarEntry(name));
      } catch (IllegalStateException closed) {
        throw new IOException(location + " is closed", closed);
      }
    }

    @Override
    public Stream<String> list() {
      return file.versionedStream().map(JarEntry::getName);
    }

    @Override
    public void close() throws IOException {
      file.close();
    }
  }
}
