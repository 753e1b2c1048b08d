package io.mycelium.runtime.process.child;

import io.mycelium.api.KeyValueStore;
import io.mycelium.api.Members;
import io.mycelium.api.Registration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Consumer;
import java.util.function.LongConsumer;
import java.util.function.LongFunction;

/** The watches of a child's component at its node. The listeners are wrappers of the runtime. */
final class ChildWatches {
  private final AtomicLong numbers = new AtomicLong();
  private final Map<Long, Consumer<KeyValueStore.Entry>> entries = new ConcurrentHashMap<>();
  private final Map<Long, Consumer<List<Members.Member>>> members = new ConcurrentHashMap<>();

  Registration entries(
      Consumer<KeyValueStore.Entry> listener, LongConsumer start, LongConsumer end) {
    return register(entries, listener, start, end);
  }

  Registration members(
      Consumer<List<Members.Member>> listener, LongConsumer start, LongConsumer end) {
    return register(members, listener, start, end);
  }

  /** Joins the entries that arrive as changes during a call with those that it returns. */
  List<KeyValueStore.Entry> collect(LongFunction<List<KeyValueStore.Entry>> call) {
    long watch = numbers.incrementAndGet();
    List<KeyValueStore.Entry> all = new ArrayList<>();
    entries.put(watch, all::add);
    try {
      all.addAll(call.apply(watch));
      return List.copyOf(all);
    } finally {
      entries.remove(watch);
    }
  }

  private <L> Registration register(
      Map<Long, L> listeners, L listener, LongConsumer start, LongConsumer end) {
    long watch = numbers.incrementAndGet();
    listeners.put(watch, listener);
    Registration registration =
        () -> {
          if (listeners.remove(watch) != null) {
            end.accept(watch);
          }
        };
    try {
      start.accept(watch);
    } catch (RuntimeException e) {
      registration.close();
      throw e;
    }
    return registration;
  }

  void entryChanged(long watch, KeyValueStore.Entry entry) {
    entries.getOrDefault(watch, _ -> {}).accept(entry);
  }

  void membersChanged(long watch, List<Members.Member> all) {
    members.getOrDefault(watch, _ -> {}).accept(all);
  }
}
