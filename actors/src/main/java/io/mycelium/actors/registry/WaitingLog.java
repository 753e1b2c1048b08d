package io.mycelium.actors.registry;

import io.mycelium.distribution.PersistentMap;
import io.mycelium.distribution.release.ReleaseLog;
import java.util.List;
import java.util.Optional;

/**
 * The part of the release log that was verified and is not used yet. Immutable.
 *
 * @param used the index up to which the log is used
 * @param recent the log after each of its last statements; earlier states are computed on demand
 * @param outlinedAfter the index after which only a summary vouches for the statements
 * @param summary the index of that summary; 0 for none
 */
record WaitingLog(
    long used, PersistentMap<Long, ReleaseLog> recent, long outlinedAfter, long summary) {
  private static final int MAX_RECENT = 128;

  /** Nothing waits after this index. */
  static WaitingLog after(long used) {
    return new WaitingLog(used, PersistentMap.empty(), 0, 0);
  }

  /** The whole verified log, if a part of it waits. */
  Optional<ReleaseLog> longest() {
    return recent.descending().findFirst().filter(log -> log.lastIndex() > used);
  }

  /** With logs of which each extends the one before. */
  WaitingLog plus(List<ReleaseLog> steps) {
    PersistentMap<Long, ReleaseLog> all = recent;
    for (ReleaseLog step : steps) {
      all = all.with(step.lastIndex(), step);
    }
    for (long index : all.keys().subList(0, Math.max(0, all.size() - MAX_RECENT))) {
      all = all.without(index);
    }
    return new WaitingLog(used, all, outlinedAfter, summary);
  }

  /** With a log that was read by outlines from an index to its summary. */
  WaitingLog summarized(long from, ReleaseLog log) {
    return new WaitingLog(used, recent, summary > used ? outlinedAfter : from, log.lastIndex())
        .plus(List.of(log));
  }

  WaitingLog usedUpTo(long index) {
    PersistentMap<Long, ReleaseLog> rest = recent;
    for (long each : recent.keys()) {
      rest = each <= index ? rest.without(each) : rest;
    }
    return new WaitingLog(index, rest, outlinedAfter, summary);
  }

  /** Whether a log is a part of this one that is not used yet. */
  boolean has(ReleaseLog part) {
    long index = part.lastIndex();
    return index > used
        && longest()
            .filter(log -> index <= log.lastIndex() && log.rootAt(index).equals(part.head().root()))
            .isPresent();
  }

  /**
   * The log that may be used once the witnesses have signed an index; empty if it has nothing new.
   * A tree head covers outlines only through their summary, so they wait for it. May be slow.
   */
  Optional<ReleaseLog> upTo(long signed) {
    long index = signed < summary ? Math.min(signed, outlinedAfter) : signed;
    return index <= used
        ? Optional.empty()
        : Optional.ofNullable(recent.get(index)).or(() -> longest().map(log -> log.upTo(index)));
  }
}
