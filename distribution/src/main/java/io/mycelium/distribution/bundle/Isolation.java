package io.mycelium.distribution.bundle;

import java.util.Locale;

/**
 * The isolation tiers, from the weakest to the strongest. {@code docs/authors/isolation.md} says
 * what each protects against.
 */
public enum Isolation {
  /** In the JVM of the node, in a module layer of its own. */
  LAYER,
  /** In a JVM of its own, a child of the node. */
  PROCESS,
  /**
   * In the JVM of the node, as WebAssembly. Code built for this tier can't be loaded in another,
   * and no other code can be loaded in this one, so the tier is always declared and never chosen.
   */
  WASM,
  /**
   * A {@link Program}: one child process for each attempt. This tier is always declared and never
   * chosen.
   */
  PROGRAM;

  /** The name in manifests, settings and listings. */
  public String text() {
    return name().toLowerCase(Locale.ROOT);
  }

  /** The suffix of the files that hold the code of a component in this tier. */
  public String codeSuffix() {
    return this == WASM ? ".wasm" : ".jar";
  }

  /**
   * Reads a name.
   *
   * @throws IllegalArgumentException if there is no such isolation
   */
  public static Isolation parse(String text) {
    for (Isolation each : values()) {
      if (each.text().equals(text)) {
        return each;
      }
    }
    throw new IllegalArgumentException(
        "isolation '%s' is none of 'layer', 'process' and 'wasm'".formatted(Names.shorten(text)));
  }

  /** The stricter of the two. */
  public Isolation atLeast(Isolation other) {
    return compareTo(other) >= 0 ? this : other;
  }
}
