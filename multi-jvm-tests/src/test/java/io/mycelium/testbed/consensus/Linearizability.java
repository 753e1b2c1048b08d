package io.mycelium.testbed.consensus;

import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.Deque;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;

/**
 * Checks the history of one register. It keeps every state that some order of the calls so far
 * allows, and orders a call at the latest when it returns (Wing and Gong's search, in Lowe's
 * just-in-time form). Linearizability is local, so a store is checked key by key.
 */
final class Linearizability {
  /** The value of a key that does not exist. */
  static final String ABSENT = "";

  /** The end of a call whose outcome is unknown. It may take effect at any later time, or never. */
  static final long NEVER = Long.MAX_VALUE;

  /** What a call did, by its answer. */
  sealed interface Effect {
    record Read(String value) implements Effect {}

    record Wrote(String value) implements Effect {}

    record Swapped(String expected, String value) implements Effect {}

    record NotSwapped(String expected) implements Effect {}
  }

  record Call(Effect effect, long start, long end) {}

  /** A value, and the open calls that have already taken effect. */
  private record State(String value, Set<Call> done) {
    Optional<State> after(Call call) {
      Optional<String> next =
          switch (call.effect()) {
            case Effect.Read(String read) -> Optional.of(value).filter(read::equals);
            case Effect.Wrote(String written) -> Optional.of(written);
            case Effect.Swapped(String expected, String written) ->
                Optional.of(written).filter(_ -> value.equals(expected));
            case Effect.NotSwapped(String expected) ->
                Optional.of(value).filter(_ -> !value.equals(expected));
          };
      Set<Call> more = new HashSet<>(done);
      return more.add(call) ? next.map(it -> new State(it, more)) : Optional.empty();
    }
  }

  private Linearizability() {}

  /** The first call whose answer no order explains; empty if the history is linearizable. */
  static Optional<Call> violation(List<Call> history) {
    Deque<Call> unstarted =
        new ArrayDeque<>(sorted(history, Comparator.comparingLong(Call::start)));
    List<Call> open = new ArrayList<>();
    Set<State> states = Set.of(new State(ABSENT, Set.of()));
    for (Call ending : sorted(history, Comparator.comparingLong(Call::end))) {
      if (ending.end() == NEVER) {
        break;
      }
      while (!unstarted.isEmpty() && unstarted.getFirst().start() <= ending.end()) {
        open.add(unstarted.removeFirst());
      }
      states = complete(ending, open, states);
      open.remove(ending);
      if (states.isEmpty()) {
        return Optional.of(ending);
      }
    }
    return Optional.empty();
  }

  /** The states after this call, with any other open calls before it. */
  private static Set<State> complete(Call ending, List<Call> open, Set<State> before) {
    Set<State> seen = new HashSet<>(before);
    Deque<State> work = new ArrayDeque<>(before);
    Set<State> after = new HashSet<>();
    while (!work.isEmpty()) {
      State state = work.removeFirst();
      Set<Call> others = new HashSet<>(state.done());
      if (others.remove(ending)) {
        after.add(new State(state.value(), others));
      } else {
        open.forEach(call -> state.after(call).filter(seen::add).ifPresent(work::add));
      }
    }
    return after;
  }

  private static List<Call> sorted(List<Call> calls, Comparator<Call> order) {
    return calls.stream().sorted(order).toList();
  }
}
