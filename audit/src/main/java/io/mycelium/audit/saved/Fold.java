package io.mycelium.audit.saved;

import io.mycelium.persistence.StoredRow;

/** The content of a saved view, which a {@link ViewReader} feeds. Not thread-safe. */
public interface Fold {
  /** The id prefix of the entities whose events it needs; empty for all. */
  default String idPrefix() {
    return "";
  }

  /** Folds the next event. */
  void add(StoredRow row);

  /** Drops entries beyond the view's limits. Called after each page, also an empty one. */
  default void trim() {}

  /** Writes the content. */
  void write(SavedOutput out);
}
