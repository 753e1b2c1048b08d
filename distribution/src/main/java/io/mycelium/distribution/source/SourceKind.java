package io.mycelium.distribution.source;

/** The kind of a source, which decides when it is asked. Chunks of every kind are verified. */
public enum SourceKind {
  /** A node of the same zone that has the bundle or part of it; asked first. */
  PEER,
  /** A node of another zone; asked for what no usable peer of this zone has. */
  DISTANT_PEER,
  /** A folder, a web server or the like; asked for what no usable peer has. */
  TRUSTED;

  /** Whether it is another node. */
  public boolean isPeer() {
    return this != TRUSTED;
  }
}
