package io.mycelium.audit.replay;

import io.mycelium.actors.event.EntityType;
import io.mycelium.actors.release.ReleaseState;
import io.mycelium.audit.replay.History.Kind;
import io.mycelium.audit.setting.SettingId;
import io.mycelium.persistence.JournalReader;
import io.mycelium.runtime.event.Folding;
import java.time.Instant;
import java.util.Map;

/** The states at a past time of the entities that a fleet file describes. Calls block. */
public final class PastRules {
  private final History history;
  private final Instant time;

  /** Refuses a time before the log began. */
  public PastRules(JournalReader journal, Instant time) {
    this.history = new History(journal, null, _ -> {});
    this.time = time;
    history.requireBegun(time);
  }

  /** The state of an entity, such as a service. */
  public <E, S extends Folding<E, S>> S state(EntityType<?, E, S> type, String name) {
    return history.at(Kind.of(type), name, time);
  }

  /** The state of a component's update rules. */
  public ReleaseState release(String name) {
    return history.at(Kind.RELEASE, name, time);
  }

  /** The live settings. */
  public Map<SettingId, String> settings() {
    return new SettingTrail(history, time).replay((_, _) -> {});
  }
}
