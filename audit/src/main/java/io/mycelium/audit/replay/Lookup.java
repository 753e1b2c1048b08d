package io.mycelium.audit.replay;

import io.mycelium.actors.event.TaskOrigin;
import io.mycelium.actors.job.JobActor;
import io.mycelium.actors.job.JobName;
import io.mycelium.api.ComponentId;
import io.mycelium.api.NodeId;
import io.mycelium.api.TaskId;
import io.mycelium.fleet.api.AuditException;
import io.mycelium.fleet.api.Outcome;
import io.mycelium.fleet.api.ResourceKind;
import io.mycelium.persistence.JournalReader;
import io.mycelium.runtime.lifecycle.InstanceId;
import java.time.Instant;
import java.util.List;
import java.util.Optional;

/** Finds the one name that a typed name means. */
final class Lookup {
  private Lookup() {}

  /** Accepts a whole name or a unique prefix; for an instance, also its component alone. */
  static String one(ResourceKind kind, List<String> names, String typed, Instant time) {
    if (names.contains(typed)) {
      return typed;
    }
    List<String> meant = names.stream().filter(name -> matches(kind, name, typed)).toList();
    if (meant.isEmpty()) {
      throw missing(kind, typed, time);
    }
    if (meant.size() > 1) {
      throw new AuditException(
          Outcome.Reason.INVALID,
          "'%s' matches several %s, such as %s and %s; give more of the name"
              .formatted(typed, kind.path(), meant.get(0), meant.get(1)));
    }
    return meant.getFirst();
  }

  static String task(History history, String typed, Instant time) {
    List<String> ids = history.ids(History.Kind.TASK, typed, 2);
    return ids.contains(typed)
        ? typed
        : batchOf(history, typed, time).orElseGet(() -> one(ResourceKind.TASKS, ids, typed, time));
  }

  /** The batch that stands for an item without a task of its own. */
  static Optional<String> batchOf(History history, String id, Instant time) {
    return TaskOrigin.claimedBy(id, TaskOrigin.Item.class)
        .flatMap(
            item ->
                Optional.ofNullable(
                        history
                            .replay(History.Kind.of(JobActor.TYPE), item.job(), time, _ -> {})
                            .submitted())
                    .flatMap(first -> JobName.batchOf(item, first.plan())))
        .map(TaskId::value);
  }

  static NodeId node(History history, String typed, Instant time) {
    return new NodeId(
        one(ResourceKind.NODES, history.ids(History.Kind.NODE, typed, 2), typed, time));
  }

  /** Also finds an instance that its node no longer lists. */
  static InstanceId instance(History history, String node, ComponentId component, Instant time) {
    List<String> ids =
        history.ids(History.Kind.NODE, node, JournalReader.MAX_LIMIT).stream()
            .map(id -> id + "/" + component)
            .filter(id -> history.ids(History.Kind.INSTANCE, id, 1).contains(id))
            .toList();
    return InstanceId.parse(one(ResourceKind.INSTANCES, ids, node + "/" + component, time));
  }

  static AuditException missing(ResourceKind kind, String typed, Instant time) {
    return new AuditException(
        Outcome.Reason.NOT_FOUND,
        "there was no '%s' in %s at %s; 'mycelium audit at %s %s' lists them"
            .formatted(typed, kind.path(), time, time, kind.path()));
  }

  private static boolean matches(ResourceKind kind, String name, String typed) {
    if (kind != ResourceKind.INSTANCES) {
      return name.startsWith(typed);
    }
    int slash = typed.indexOf('/');
    return name.endsWith("/" + typed.substring(slash + 1))
        && name.startsWith(typed.substring(0, Math.max(0, slash)));
  }
}
