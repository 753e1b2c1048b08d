package io.mycelium.actors.task;

import io.mycelium.actors.event.Envelope;
import io.mycelium.actors.event.TaskOrigin;
import io.mycelium.runtime.lifecycle.Lease;
import java.util.List;

/** Finds leases in the events of tasks, which name also those that an instance has not recorded. */
public final class TaskLeases {
  private TaskLeases() {}

  /** The leases that an attempt gets with this event, if it is of an item or a step. */
  public static List<Lease> maybeShared(Envelope event) {
    List<Lease> leases =
        switch (TaskActor.EVENTS.decode(event.payload())) {
          case TaskEvent.Running running -> running.leases();
          case TaskEvent.Rebound rebound -> rebound.leases();
          case TaskEvent.Adopted adopted -> adopted.leases();
          default -> List.of();
        };
    return leases.stream().filter(lease -> TaskOrigin.claimedBy(lease.task()).isBulk()).toList();
  }
}
