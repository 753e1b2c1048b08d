package io.mycelium.runtime.confinement;

import java.util.List;

/** The confinement of a system that can't limit processes. */
record NoConfinement(String describe) implements Confinement {
  private static final class Free implements Held {
    @Override
    public void kill() {
      // The processes are killed one by one.
    }

    @Override
    public void close() {
      // There is no group to remove.
    }
  }

  @Override
  public Confinement within(String name, Limits together) {
    return this;
  }

  @Override
  public void endLeftovers(String names, List<String> spared) {
    // No process is confined here.
  }

  @Override
  public Held hold(String name, long pid, Limits limits) {
    return new Free();
  }
}
