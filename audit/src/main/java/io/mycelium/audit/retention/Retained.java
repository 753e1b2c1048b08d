package io.mycelium.audit.retention;

import io.mycelium.actors.event.Audited;
import io.mycelium.actors.fleet.FleetEvent;
import io.mycelium.actors.fleet.FleetState;
import io.mycelium.actors.fleet.FleetSupervisor;
import io.mycelium.actors.instance.ComponentActor;
import io.mycelium.actors.job.ItemPageActor;
import io.mycelium.actors.job.JobActor;
import io.mycelium.actors.keyvalue.KeyValueActor;
import io.mycelium.actors.keyvalue.KeyValueEvent;
import io.mycelium.actors.keyvalue.KeyValueState;
import io.mycelium.actors.node.NodeActor;
import io.mycelium.actors.node.NodeEvent;
import io.mycelium.actors.node.NodeState;
import io.mycelium.actors.release.ReleaseActor;
import io.mycelium.actors.release.ReleaseState;
import io.mycelium.actors.resident.ResidentActor;
import io.mycelium.actors.schedule.ScheduleActor;
import io.mycelium.actors.schedule.ScheduleEvent;
import io.mycelium.actors.schedule.ScheduleState;
import io.mycelium.actors.service.ServiceActor;
import io.mycelium.actors.step.StepLogActor;
import io.mycelium.actors.task.TaskActor;
import io.mycelium.actors.token.TokenActor;
import io.mycelium.actors.token.TokenState;
import io.mycelium.persistence.JournalReader;
import io.mycelium.runtime.lifecycle.ComponentEvent;
import io.mycelium.runtime.lifecycle.ComponentState;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import org.apache.pekko.cluster.sharding.typed.javadsl.EntityTypeKey;

/** Sorts the types of entities by what the journal retains of their sealed events. */
public final class Retained {
  /** The instances of components. */
  public static final TrimmedType<ComponentEvent, ComponentState> INSTANCE =
      new TrimmedType<>(
          ComponentActor.KEY, ComponentActor.EVENTS, ComponentActor.STATES, ComponentState.EMPTY);

  /** The nodes. */
  public static final TrimmedType<NodeEvent, NodeState> NODE =
      new TrimmedType<>(NodeActor.KEY, NodeActor.EVENTS, NodeActor.STATES, NodeState.EMPTY);

  /** The supervisor of the fleet. */
  public static final TrimmedType<FleetEvent, FleetState> FLEET =
      new TrimmedType<>(
          FleetSupervisor.KEY, FleetSupervisor.EVENTS, FleetState.CODEC, FleetState.EMPTY);

  /** The schedules. */
  public static final TrimmedType<ScheduleEvent, ScheduleState> SCHEDULE =
      TrimmedType.of(ScheduleActor.TYPE);

  /** The key-value stores. */
  public static final TrimmedType<KeyValueEvent, KeyValueState> STORE =
      new TrimmedType<>(
          KeyValueActor.KEY, KeyValueActor.EVENTS, KeyValueState.CODEC, KeyValueState.EMPTY);

  private static final List<TrimmedType<?, ?>> TRIMMED =
      List.of(
          INSTANCE,
          NODE,
          FLEET,
          SCHEDULE,
          TrimmedType.of(ServiceActor.TYPE),
          TrimmedType.of(ResidentActor.TYPE),
          new TrimmedType<>(TokenActor.KEY, TokenActor.EVENTS, TokenActor.STATES, TokenState.EMPTY),
          new TrimmedType<>(
              ReleaseActor.KEY, ReleaseActor.EVENTS, ReleaseState.STORED, ReleaseState.EMPTY),
          STORE);

  private static final List<EntityTypeKey<?>> ENDING =
      List.of(TaskActor.KEY, JobActor.KEY, ItemPageActor.KEY, StepLogActor.KEY);

  /** The fleet reads the events of its own stores, such as the history of the settings. */
  private static final String CORE_STORES = prefixOf(KeyValueActor.KEY) + "core:";

  /** Of these it reads only the present values. */
  private static final Set<String> WITHOUT_HISTORY =
      Set.of(
          CORE_STORES + "webhooks",
          CORE_STORES + "ports",
          CORE_STORES + "kubernetes",
          CORE_STORES + "host-names");

  private Retained() {}

  /** The beginning of the persistence ids of a type. */
  public static String prefixOf(EntityTypeKey<?> key) {
    return key.name() + "|";
  }

  /** Whether an entity has this type. */
  public static boolean is(EntityTypeKey<?> key, String persistenceId) {
    return persistenceId.startsWith(key.name())
        && persistenceId.startsWith("|", key.name().length());
  }

  /** The id of an entity without its type. */
  public static String nameOf(String persistenceId) {
    return persistenceId.substring(persistenceId.indexOf('|') + 1);
  }

  /** The type of an entity that may have a base. */
  public static Optional<TrimmedType<?, ?>> trimmed(String persistenceId) {
    return persistenceId.startsWith(CORE_STORES) && !WITHOUT_HISTORY.contains(persistenceId)
        ? Optional.empty()
        : TRIMMED.stream().filter(type -> is(type.key(), persistenceId)).findFirst();
  }

  /** The id of the node with which an entity ends, if there is one. */
  public static Optional<String> nodeOf(String persistenceId) {
    return is(NodeActor.KEY, persistenceId) || is(ComponentActor.KEY, persistenceId)
        ? Optional.of(nameOf(persistenceId).replaceFirst("/.*", ""))
        : Optional.empty();
  }

  /** Whether an entity is removed whole some time after its end. */
  public static boolean ends(String persistenceId) {
    return ENDING.stream().anyMatch(key -> is(key, persistenceId))
        || nodeOf(persistenceId).isPresent();
  }

  /** Whether the journal keeps all events of an entity for ever. */
  public static boolean isKeptWhole(String persistenceId) {
    return !ends(persistenceId) && trimmed(persistenceId).isEmpty();
  }

  /** The state from which the stored events of any entity go on: its base, or else this one. */
  @SuppressWarnings("unchecked") // All states of an entity have one type.
  public static <S> Audited<S> start(JournalReader journal, String persistenceId, S empty) {
    return trimmed(persistenceId)
        .map(type -> (Audited<S>) type.start(journal, persistenceId))
        .filter(base -> base.sequenceNr() > 0)
        .orElseGet(() -> Audited.empty(persistenceId, empty));
  }
}
