package io.mycelium.audit.replay;

import io.mycelium.actors.release.ReleaseState;
import io.mycelium.actors.resident.ResidentState;
import io.mycelium.actors.schedule.ScheduleState;
import io.mycelium.actors.service.ServiceState;
import io.mycelium.audit.replay.History.Kind;
import io.mycelium.audit.setting.SettingId;
import io.mycelium.persistence.JournalReader;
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

  /** The state of a service. */
  public ServiceState service(String name) {
    return history.at(Kind.SERVICE, name, time);
  }

  /** The state of a resident. */
  public ResidentState resident(String name) {
    return history.at(Kind.RESIDENT, name, time);
  }

  /** The state of a schedule. */
  public ScheduleState schedule(String name) {
    return history.at(Kind.SCHEDULE, name, time);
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
