package io.mycelium.audit.saved;

/** A view of the event log that keeps a copy of itself in files. */
public interface SavedView {
  /** The index of the last event in the newest usable copy; 0 without one. */
  long savedIndex();

  /** The approximate maximum heap that {@link #save} uses. */
  long heapBytes();

  /** Folds the events after the copy and saves a new one. Blocks. */
  void save();
}
