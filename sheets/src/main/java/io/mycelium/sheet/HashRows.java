package io.mycelium.sheet;

/** The meaning of a row that begins with {@code #}. Only its author knows, so it has no default. */
public enum HashRows {
  /** It is a comment. */
  SKIP,
  /** It is data, such as a colour. */
  KEEP
}
