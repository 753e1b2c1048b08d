package io.mycelium.persistence;

/** The result of an operation that returns no value. */
public enum Done {
  DONE
}
