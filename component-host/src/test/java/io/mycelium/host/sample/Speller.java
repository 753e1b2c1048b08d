package io.mycelium.host.sample;

/** The contract of a dependency of {@link Sample}. */
public interface Speller {
  /** The name with the provider's version. */
  String spell(String name);
}
