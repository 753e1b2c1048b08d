package io.mycelium.testbed;

import java.util.Collection;

/** A fault that lasts until it is undone. Faults may overlap, and be undone in any order. */
public final class Fault implements AutoCloseable {
  private final String description;
  private final Runnable reverse;
  private final Collection<Fault> active;

  Fault(String description, Runnable reverse, Collection<Fault> active) {
    this.description = description;
    this.reverse = reverse;
    this.active = active;
  }

  /** Ends the fault; does nothing if it has ended. */
  public void undo() {
    if (active.remove(this)) {
      reverse.run();
    }
  }

  /** The same as {@link #undo}, for {@code try}. */
  @Override
  public void close() {
    undo();
  }

  @Override
  public String toString() {
    return description;
  }
}
