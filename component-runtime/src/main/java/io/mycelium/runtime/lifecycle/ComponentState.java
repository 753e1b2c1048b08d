package io.mycelium.runtime.lifecycle;

import io.mycelium.api.TaskId;
import io.mycelium.api.Version;
import io.mycelium.distribution.bundle.Isolation;
import io.mycelium.runtime.event.EventType;
import io.mycelium.runtime.event.Folding;
import io.mycelium.runtime.lifecycle.ComponentEvent.StaleRefused;
import java.util.List;
import java.util.Objects;
import java.util.Optional;

/**
 * The state of an instance. A slot's reference count is the number of its leases and is stored
 * nowhere else.
 *
 * @param incarnation the node's latest known incarnation; 0 before the first
 * @param lost the last incarnation that is known to be lost; 0 for none
 * @param generation the last generation that was assigned to a slot
 * @param bundles by version, oldest first; the oldest that are neither in use nor being fetched are
 *     dropped even if their files remain, since the disk cache has its own limits
 * @param slots by generation, oldest first; the last few that ended are kept for descriptions
 * @param leases the live leases, oldest first
 * @param attempts the highest attempt number of each recent task
 * @param voided the leases that ended with the node's last loss or restart, whose holders are
 *     notified again after a recovery
 * @param conducts the failure history of each release that has failed here, oldest first
 * @param refused the latest refusals, so that a repetition is not stored again
 * @param deferrals the running slots that have deferred their replacement, oldest first
 */
@EventType(name = "component.state", version = 4)
public record ComponentState(
    long incarnation,
    long lost,
    long generation,
    List<Bundle> bundles,
    List<Slot> slots,
    List<Lease> leases,
    Attempts attempts,
    List<Lease> voided,
    List<StaleRefused> refused,
    List<FailureHistory> conducts,
    List<Deferral> deferrals)
    implements Folding<ComponentEvent, ComponentState> {
  /** The most live leases of one instance. */
  public static final int MAX_LEASES = 1024;

  /** The most slots that have not ended. */
  public static final int MAX_LIVE_SLOTS = 8;

  /** The most bundles that are recorded, and the most that are fetched without a slot. */
  public static final int MAX_BUNDLES = 64;

  public static final int MAX_REMEMBERED_SLOTS = 16;
  static final int MAX_REMEMBERED_REFUSALS = 64;

  /** Before the first event. */
  public static final ComponentState EMPTY =
      new ComponentState(
          0,
          0,
          0,
          List.of(),
          List.of(),
          List.of(),
          Attempts.NONE,
          List.of(),
          List.of(),
          List.of(),
          List.of());

  /** Copies the lists. */
  public ComponentState {
    bundles = List.copyOf(bundles);
    slots = List.copyOf(slots);
    leases = Leases.of(leases);
    voided = List.copyOf(voided);
    refused = List.copyOf(refused);
    // A node of an earlier build omits these fields.
    conducts = List.copyOf(Objects.requireNonNullElse(conducts, List.of()));
    deferrals = List.copyOf(Objects.requireNonNullElse(deferrals, List.of()));
  }

  @Override
  public ComponentState after(ComponentEvent event) {
    return ComponentFold.after(this, event);
  }

  /** Whether the node lists this instance. */
  public boolean registered() {
    return incarnation > 0;
  }

  /** Whether the incarnation under which the lease was granted has ended. */
  public boolean hasEndedUnder(Lease lease) {
    return hasEnded(lease.incarnation());
  }

  public boolean hasEnded(long ofIncarnation) {
    return ofIncarnation < incarnation || ofIncarnation <= lost;
  }

  /** Whether a recent process-tier load of the version failed; it may be too large for one. */
  boolean lacksProcess(Version version) {
    return slots.stream()
        .filter(slot -> slot.version().equals(version) && slot.isolation() == Isolation.PROCESS)
        .anyMatch(slot -> slot.phase() == Slot.Phase.UNLOADED && slot.memoryBytes() == 0);
  }

  /** The bundle of a version. */
  public Optional<Bundle> bundle(Version version) {
    return bundles.stream().filter(bundle -> bundle.version().equals(version)).findFirst();
  }

  /** The failure history of a release on this instance. */
  public FailureHistory conduct(Version version) {
    return conducts.stream()
        .filter(conduct -> conduct.version().equals(version))
        .findFirst()
        .orElseGet(() -> FailureHistory.unknown(version));
  }

  /** The slot of a generation. */
  public Optional<Slot> slot(long ofGeneration) {
    return slots.stream().filter(slot -> slot.generation() == ofGeneration).findFirst();
  }

  /** The deferral of a slot's replacement, if there is one. */
  public Optional<Deferral> deferral(long ofGeneration) {
    return deferrals.stream().filter(is -> is.generation() == ofGeneration).findFirst();
  }

  /** The slots that have not ended. */
  public List<Slot> liveSlots() {
    return slots.stream().filter(slot -> !slot.phase().isFinal()).toList();
  }

  /** The leases on a slot. */
  public List<Lease> leasesOf(long ofGeneration) {
    return leases.stream().filter(lease -> lease.generation() == ofGeneration).toList();
  }

  /** The number of leases on a slot. */
  public int refCount(long ofGeneration) {
    return Leases.of(leases).count(ofGeneration);
  }

  /** The leases of all attempts of a task. */
  public List<Lease> leasesOf(TaskId task) {
    return Leases.of(leases).ofTask(task);
  }

  /** The task's highest attempt number seen here; 0 if none is recorded. */
  public long attemptOf(TaskId task) {
    return attempts.of(task);
  }

  /** Whether a slot, lease or fetch is live, so that the entity must not be passivated. */
  public boolean busy() {
    return !leases.isEmpty()
        || !liveSlots().isEmpty()
        || bundles.stream().anyMatch(bundle -> bundle.phase().isUnderWay());
  }

  /** Whether the instance has anything that a restart or loss of the node would affect. */
  public boolean present() {
    return busy() || bundles.stream().anyMatch(bundle -> bundle.phase() != Bundle.Phase.REMOVED);
  }

  /** Whether one more cached bundle can be recorded without dropping another. */
  public boolean hasRoom() {
    return bundles.stream().filter(bundle -> !bundle.phase().isAbsent()).count() < MAX_BUNDLES;
  }

  /** Whether no further slot can be loaded until the tasks of one have ended. */
  boolean hasAllSlotsLeased() {
    return liveSlots().stream().filter(slot -> refCount(slot.generation()) > 0).count()
        >= MAX_LIVE_SLOTS;
  }
}
