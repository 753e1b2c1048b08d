package io.mycelium.actors.instance;

import static io.mycelium.actors.instance.FakeReleases.rootOf;

import io.mycelium.api.TaskId;
import io.mycelium.api.Version;
import io.mycelium.api.VersionRange;
import io.mycelium.runtime.lifecycle.ComponentEvent;
import io.mycelium.runtime.lifecycle.ComponentState;
import io.mycelium.runtime.lifecycle.Deferring;
import io.mycelium.runtime.lifecycle.Lease;
import io.mycelium.runtime.lifecycle.LeaseDecisions;
import io.mycelium.runtime.lifecycle.LeaseHolder;
import io.mycelium.runtime.lifecycle.LeaseRequest;
import io.mycelium.runtime.lifecycle.LeaseVerdict;
import io.mycelium.runtime.lifecycle.PendingEvents;
import io.mycelium.runtime.lifecycle.Slot;
import java.time.Duration;
import java.util.List;

/** The rules for the leases of one instance, with its events and without its actor. */
final class LeaseModel {
  static final long INCARNATION = 2;
  static final Version ONE = Version.parse("1.0.0");
  static final Version TWO = Version.parse("2.0.0");

  final FakeReleases releases = new FakeReleases();
  final PendingEvents draft =
      new PendingEvents(ComponentState.EMPTY.after(new ComponentEvent.Registered(INCARNATION)));
  final LeaseDecisions rules =
      new LeaseDecisions(
          Histories.ID,
          releases,
          new Deferring(() -> 0, () -> 0),
          () -> false,
          Duration.ofMinutes(5));
  long nowMs;

  static LeaseHolder holder(String task, long attempt) {
    return new LeaseHolder(new TaskId(task), attempt);
  }

  LeaseModel publish(Version version) {
    releases.publish(Histories.ID.component(), version);
    return this;
  }

  /** Publishes a version whose bundle is on disk. */
  LeaseModel cache(Version version) {
    draft.add(new ComponentEvent.BundleFound(version, rootOf(version), 1));
    return publish(version);
  }

  /** Publishes a version that is loaded in the next slot. */
  LeaseModel activate(Version version) {
    long generation = state().generation() + 1;
    cache(version);
    draft.add(new ComponentEvent.LoadStarted(version, generation, rootOf(version), 1));
    draft.add(new ComponentEvent.SlotActivated(generation, 1, 1));
    return this;
  }

  /** Publishes a version whose bundle is quarantined. */
  LeaseModel quarantine(Version version) {
    cache(version);
    draft.add(new ComponentEvent.BundleQuarantined(version, "another digest"));
    return this;
  }

  LeaseVerdict acquire(LeaseHolder holder, VersionRange range, long incarnation, String suspicion) {
    LeaseRequest.Asked asked = new LeaseRequest.Asked(Histories.ID.component(), holder);
    return rules.acquire(
        draft, new LeaseRequest(range, asked, incarnation, suspicion, null), nowMs);
  }

  LeaseVerdict acquire(String task, VersionRange range) {
    return acquire(holder(task, 1), range, INCARNATION, "");
  }

  LeaseVerdict acquire(String task, long attempt) {
    return acquire(holder(task, attempt), VersionRange.ANY, INCARNATION, "");
  }

  LeaseVerdict acquire(String task) {
    return acquire(task, 1);
  }

  static Lease granted(LeaseVerdict verdict) {
    return ((LeaseVerdict.Grant) verdict).lease();
  }

  static LeaseVerdict.Refuse refused(LeaseVerdict verdict) {
    return (LeaseVerdict.Refuse) verdict;
  }

  ComponentState state() {
    return draft.state();
  }

  /** The versions of the slots that are being loaded. */
  List<Version> loading() {
    return state().slots().stream()
        .filter(slot -> slot.phase() == Slot.Phase.LOADING)
        .map(Slot::version)
        .toList();
  }
}
