package io.mycelium.actors.instance;

import java.util.ArrayList;
import java.util.IdentityHashMap;
import java.util.List;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/**
 * Gathers the lease commands that arrive one after another while an instance writes or recovers, so
 * that they share its next write. Only the first of a batch is passed on to the entity, which takes
 * the others from here. Any other command ends the batch, so all keep their order.
 */
final class LeaseBatches {
  /** The most commands of a batch. */
  static final int MAX_COMMANDS = 256;

  /** More batches than a stash holds can only be those whose first command it has dropped. */
  private static final int MAX_BATCHES = 16_384;

  private final IdentityHashMap<ComponentCommand, List<ComponentCommand>> joinedTo =
      new IdentityHashMap<>();

  /** The first command of the batch that still grows. */
  private @Nullable ComponentCommand open;

  private List<ComponentCommand> writing = List.of();

  /** Whether the command has joined a waiting one; if not, it must be passed on to the entity. */
  boolean joins(ComponentCommand command) {
    if (!isLeaseCommand(command)) {
      open = null;
      return false;
    }
    List<ComponentCommand> batch = joinedTo.get(open);
    if (batch != null && batch.size() + 1 < MAX_COMMANDS) {
      batch.add(command);
      return true;
    }
    if (joinedTo.size() >= MAX_BATCHES) {
      joinedTo.clear();
    }
    joinedTo.putIfAbsent(command, new ArrayList<>());
    open = command;
    return false;
  }

  /** Takes the commands that have joined this one. */
  List<ComponentCommand> take(ComponentCommand first) {
    writing = Objects.requireNonNullElse(joinedTo.remove(first), List.of());
    return writing;
  }

  /** The events of the last batch are stored. */
  void stored() {
    writing = List.of();
  }

  /**
   * The commands that had joined a write that failed, and that may or may not be stored. They are
   * safe to repeat, and a failure then loses only the first command, as it does without a batch.
   */
  List<ComponentCommand> recovered() {
    List<ComponentCommand> unanswered = writing;
    writing = List.of();
    open = null;
    return unanswered;
  }

  private static boolean isLeaseCommand(ComponentCommand command) {
    return command instanceof ComponentCommand.Acquire
        || command instanceof ComponentCommand.Release
        || command instanceof ComponentCommand.Renew;
  }
}
