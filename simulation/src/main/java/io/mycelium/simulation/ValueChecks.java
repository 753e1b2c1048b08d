package io.mycelium.simulation;

import io.mycelium.actors.keyvalue.KeyValueActor;
import io.mycelium.actors.keyvalue.KeyValueCommand;
import io.mycelium.actors.keyvalue.KeyValueEntry;
import io.mycelium.actors.keyvalue.KeyValueReply;
import io.mycelium.actors.keyvalue.KeyValueWriter;
import io.mycelium.testbed.LoggedEvent;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.LongConsumer;
import java.util.function.Predicate;

/**
 * Checks that the key-value store is linearizable. The log orders the versions of a key, and each
 * answer must be of a version that no client had seen replaced when the request began.
 */
final class ValueChecks {
  /** Stands for the value of a key that is deleted or was never written. */
  static final String NONE = "";

  private static final String INVARIANT = "LINEARIZABLE";

  private final World world;
  private final Map<String, List<String>> versions = new HashMap<>();
  private final Map<String, Long> told = new HashMap<>();

  ValueChecks(World world) {
    this.world = world;
  }

  void stored(LoggedEvent event) {
    if (event.entity().equals("KeyValue|" + StoreWorkload.STORE) && event.number("version") > 0) {
      List<String> values = valuesOf(event.text("key"));
      world.safety.require(
          event.number("version") == values.size(),
          INVARIANT,
          () ->
              "%s gets version %d out of turn"
                  .formatted(event.text("key"), event.number("version")));
      values.add(event.text("value"));
    }
  }

  /** Reads a key, and passes its version on. */
  void get(String key, LongConsumer then) {
    long floor = told.getOrDefault(key, 0L);
    world.clients.<KeyValueCommand, KeyValueReply>ask(
        KeyValueActor.KEY,
        StoreWorkload.STORE,
        to -> new KeyValueCommand.Get(key, to),
        reply -> {
          Optional<KeyValueEntry> entry =
              ((KeyValueReply.Found) reply).entry().stream().findFirst();
          long version = entry.map(KeyValueEntry::version).orElse(0L);
          String value = entry.map(is -> StoreChecks.text(is.value())).orElse(NONE);
          answered(key, floor, version, value::equals);
          then.accept(version);
        });
  }

  /** Writes a key that must have this version; without bytes, deletes it. */
  void write(String key, byte[] bytes, long expected, KeyValueWriter by, Runnable then) {
    long floor = told.getOrDefault(key, 0L);
    String value = StoreChecks.text(bytes);
    world.clients.<KeyValueCommand, KeyValueReply>ask(
        KeyValueActor.KEY,
        StoreWorkload.STORE,
        to ->
            value.equals(NONE)
                ? new KeyValueCommand.Delete(key, expected, by, Workload.CAUSE, to)
                : new KeyValueCommand.Put(key, bytes, expected, by, Workload.CAUSE, to),
        reply -> {
          if (reply instanceof KeyValueReply.Written(long version)) {
            // To delete an absent key changes nothing.
            boolean follows =
                version == expected + 1 || (version == expected && value.equals(NONE));
            answered(key, floor, version, stored -> follows && stored.equals(value));
          } else if (reply instanceof KeyValueReply.Conflict(long actual)) {
            answered(key, floor, actual, _ -> actual != expected);
          }
          then.run();
        });
  }

  private void answered(String key, long floor, long version, Predicate<String> fits) {
    List<String> values = valuesOf(key);
    world.safety.require(
        version >= floor && version < values.size() && fits.test(values.get((int) version)),
        INVARIANT,
        () -> "an answer with version %d of %s does not fit the log".formatted(version, key));
    told.merge(key, version, Math::max);
  }

  private List<String> valuesOf(String key) {
    return versions.computeIfAbsent(key, _ -> new ArrayList<>(List.of(NONE)));
  }
}
