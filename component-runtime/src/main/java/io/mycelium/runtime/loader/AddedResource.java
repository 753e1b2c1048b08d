package io.mycelium.runtime.loader;

import java.io.ByteArrayInputStream;
import java.io.InputStream;
import java.lang.module.ModuleDescriptor;
import java.lang.module.ModuleReader;
import java.lang.module.ModuleReference;
import java.net.URI;
import java.util.Optional;
import java.util.stream.Stream;

/** One resource in memory, in the form in which a slot's loader reads its jars. */
final class AddedResource extends ModuleReference implements ModuleReader {
  private final String name;
  private final byte[] bytes;

  AddedResource(String name, byte[] bytes) {
    super(ModuleDescriptor.newModule("added_" + name.replaceAll("\\W", "_")).build(), null);
    this.name = name;
    this.bytes = bytes.clone();
  }

  @Override
  public ModuleReader open() {
    return this;
  }

  @Override
  public Optional<InputStream> open(String resource) {
    return find(resource).map(found -> new ByteArrayInputStream(bytes));
  }

  @Override
  public Optional<URI> find(String resource) {
    return resource.equals(name) ? Optional.of(URI.create(name)) : Optional.empty();
  }

  @Override
  public Stream<String> list() {
    return Stream.of(name);
  }

  @Override
  public void close() {}
}
