package io.mycelium.runtime.lifecycle;

import io.mycelium.runtime.lifecycle.ComponentEvent.StaleRefused;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** The events drafted so far in one decision, and the state after them. */
public final class PendingEvents {
  private final List<ComponentEvent> events = new ArrayList<>();
  private ComponentState state;

  public PendingEvents(ComponentState state) {
    this.state = state;
  }

  public ComponentState state() {
    return state;
  }

  public List<ComponentEvent> events() {
    return List.copyOf(events);
  }

  public void add(ComponentEvent event) {
    events.add(event);
    state = state.after(event);
  }

  /** Records a refusal, unless the same one was recorded lately. */
  public void refuse(
      String command, String number, long given, long known, @Nullable LeaseHolder holder) {
    StaleRefused stale = new StaleRefused(command, number, given, known, holder);
    if (!state.refused().contains(stale)) {
      add(stale);
    }
  }
}
