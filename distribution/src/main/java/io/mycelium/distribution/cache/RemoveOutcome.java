package io.mycelium.distribution.cache;

/** The result of a request to remove a bundle. */
public enum RemoveOutcome {
  /** The bundle was removed. */
  REMOVED,
  /** The bundle was not in the cache. */
  ABSENT,
  /** The bundle stays, because a loaded slot uses it. */
  LOADED,
  /** The bundle stays, because it is pinned. */
  PINNED,
  /** The bundle stays, because it is being downloaded. */
  BUSY
}
