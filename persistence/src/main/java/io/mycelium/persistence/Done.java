package io.mycelium.persistence;

/** The result of work that has none. */
public enum Done {
  /** It is done. */
  DONE
}
