package io.mycelium.sheet;

/** What a row that begins with {@code #} is. Only its author knows, so there is no default. */
public enum HashRows {
  /** It is a comment. */
  SKIP,
  /** It is data, such as a colour. */
  KEEP
}
