package io.mycelium.host;

/** How far a host moves to newer releases by itself. It never leaves the range of a request. */
public enum UpdatePolicy {
  /** Only by {@link ComponentHost#update}, or away from a yanked or revoked version. */
  MANUAL,
  /** Within the same major and minor number. */
  PATCH,
  /** Within the same major number; below 1.0.0, as {@link #PATCH}. */
  MINOR,
  /** To the newest release. */
  ALWAYS
}
