package io.mycelium.node.content;

import io.mycelium.api.TaskId;
import io.mycelium.fleet.api.ApiError;
import io.mycelium.fleet.api.ApiException;
import io.mycelium.machine.journal.RecordCopies;
import io.mycelium.node.wiring.NodeContext;
import io.mycelium.persistence.SharedRecords;
import io.mycelium.persistence.plugin.SystemStore;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.function.Predicate;
import java.util.function.UnaryOperator;
import java.util.stream.Stream;

/** The records that lie among the keys of tasks. Their names have a colon, unlike ids. Blocks. */
public record KeyRecords(SharedRecords store) {
  /** The record {@code key:TASK} holds the name {@code key:TASK ID} of that task's key. */
  public static final String RENAMED = "key:";

  /** The records in the store of a member. */
  public static KeyRecords of(NodeContext context) {
    return new KeyRecords(SystemStore.of(context.system()).records());
  }

  Optional<String> get(String name) {
    return Optional.of(store.get(kindOf(name), name)).filter(text -> !text.isEmpty());
  }

  /** Adds a record, unless there is one of this name. */
  void add(String name, String text) {
    if (!store.swap(kindOf(name), name, "", text) && get(name).isEmpty()) {
      throw new ApiException(ApiError.CONFLICT, "the key '%s' was erased".formatted(name));
    }
  }

  /** Changes a record, if there is one of this name. */
  void change(String name, UnaryOperator<String> next) {
    Optional<String> text = get(name);
    while (text.isPresent()
        && !store.swap(kindOf(name), name, text.get(), next.apply(text.get()))) {
      text = get(name);
    }
  }

  /** Deletes a record. */
  public void delete(String name) {
    delete(kindOf(name), name);
  }

  /** Also for a missing record, whose deletion may have been interrupted. */
  void delete(String kind, String name) {
    if (!store.swap(kind, name, store.get(kind, name), "")) {
      throw new IllegalStateException("the record '%s' has changed".formatted(name));
    }
  }

  /** Visits all names, those of tasks included. Reads all keys, a kind at a time. */
  public void forEachName(Consumer<String> visitor) {
    RecordCopies.KEYS.forEach(kind -> store.all(kind).keySet().forEach(visitor));
  }

  /** The task whose key has this name; empty for any other record. */
  public static Optional<TaskId> taskOf(String name) {
    if (name.startsWith(RENAMED)) {
      return Optional.of(new TaskId(name.substring(RENAMED.length()).split(" ", 2)[0]));
    }
    return name.contains(":") ? Optional.empty() : Optional.of(new TaskId(name));
  }

  Stream<String> names(String kind, Predicate<String> wanted) {
    return store.all(kind).keySet().stream().filter(wanted);
  }

  /** The links of one task share a kind, so that one read finds them. */
  static String kindOf(String name) {
    return RecordCopies.kindOf(
        StepLinks.userOf(name).map(TaskId::value).orElse(name), RecordCopies.KEYS);
  }
}
