package io.mycelium.audit.replay;

import io.mycelium.actors.event.TaskOrigin;
import io.mycelium.fleet.api.AuditException;
import io.mycelium.fleet.api.Outcome;
import io.mycelium.fleet.api.ResourceKind;
import io.mycelium.fleet.routes.AuditApi;
import io.mycelium.fleet.routes.AuditApi.Explanation;
import io.mycelium.fleet.routes.Operation;
import java.time.Instant;
import java.util.function.Function;

/** Explains the resources of one kind that users add by name, such as jobs. */
public abstract class Trail {
  private final ResourceKind kind;
  private final Operation<Void, Explanation> operation;
  private final Function<String, ?> names;

  /**
   * Declares a trail.
   *
   * @param summary describes its route
   * @param names parses a name, or throws {@link IllegalArgumentException}
   */
  Trail(ResourceKind kind, String summary, Function<String, ?> names) {
    this.kind = kind;
    this.operation = AuditApi.explain(kind, summary);
    this.names = names;
  }

  /** The kind of resource that the trail explains. */
  public final ResourceKind kind() {
    return kind;
  }

  /** The route that returns the trail's explanation. */
  public final Operation<Void, Explanation> operation() {
    return operation;
  }

  /** The stored form of a typed name; refuses a malformed one. */
  final String name(String typed) {
    return names.apply(typed).toString();
  }

  /** Collects the steps of a resource, and returns its state in a sentence. */
  abstract String explain(String name, Steps steps);

  /** Collects the steps that led to a task, if a resource of this kind has started it. */
  abstract void addOrigin(TaskOrigin origin, Steps steps);

  /** The refusal of a name that no resource had. */
  final AuditException missing(Object name, Instant time) {
    return new AuditException(
        Outcome.Reason.NOT_FOUND,
        "there was no %s '%s' up to %s; 'mycelium get %s' lists the present ones"
            .formatted(kind.singular(), name, time, kind.path()));
  }
}
