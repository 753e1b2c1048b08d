package io.mycelium.distribution.source.access;

import java.util.Optional;
import org.jspecify.annotations.Nullable;

/** Environment variables. */
@FunctionalInterface
public interface Environment {
  /** The environment of this process. */
  Environment SYSTEM = System::getenv;

  /** The value of a variable, or null. */
  @Nullable String get(String name);

  /** The value of a variable that is set and not blank. */
  default Optional<String> find(String name) {
    return Optional.ofNullable(get(name)).map(String::strip).filter(value -> !value.isEmpty());
  }
}
