package io.mycelium.storage.volume;

/** The first content of a volume. */
public record Source(Kind kind, String name) {
  /** Zeroes. */
  public static final Source EMPTY = new Source(Kind.EMPTY, "");

  /** What the name refers to. */
  public enum Kind {
    EMPTY,
    VOLUME,
    SNAPSHOT
  }
}
