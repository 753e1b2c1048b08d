package io.mycelium.cli.fleet;

import io.mycelium.fleet.api.ResourceKind;
import java.util.Arrays;
import java.util.Iterator;
import picocli.CommandLine.ITypeConverter;
import picocli.CommandLine.Parameters;
import picocli.CommandLine.TypeConversionException;

/** A command's first parameter, which names a kind of resource. */
final class KindParameter {
  @Parameters(
      index = "0",
      paramLabel = "KIND",
      description = "One of: ${COMPLETION-CANDIDATES}.",
      completionCandidates = Kinds.class,
      converter = KindConverter.class)
  private ResourceKind kind = ResourceKind.NODES;

  ResourceKind kind() {
    return kind;
  }

  /** Reads a kind in singular or plural. */
  static final class KindConverter implements ITypeConverter<ResourceKind> {
    @Override
    public ResourceKind convert(String value) {
      return ResourceKind.named(value)
          .orElseThrow(
              () ->
                  new TypeConversionException(
                      "'%s' is none of %s".formatted(value, ResourceKind.names())));
    }
  }

  /** The kinds, for people and for shells that complete them. */
  static final class Kinds implements Iterable<String> {
    @Override
    public Iterator<String> iterator() {
      return Arrays.stream(ResourceKind.values()).map(ResourceKind::path).iterator();
    }
  }
}
