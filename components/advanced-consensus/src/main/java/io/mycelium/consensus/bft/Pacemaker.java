package io.mycelium.consensus.bft;

import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/** Decides when a round has taken too long, and counts the verified timeouts. */
final class Pacemaker {
  /** How long a round may take; it doubles with each failed round before it. */
  static final int ROUND_TICKS = 8;

  private static final int MAX_DOUBLINGS = 3;

  private final int quorum;

  /** The last timeout of each member, with one signature each. */
  private final Map<Integer, Timeouts> last = new TreeMap<>();

  private @Nullable Timeouts certificate;
  private long timedRound;
  private long waitedTicks;

  Pacemaker(int quorum, @Nullable Timeouts certificate) {
    this.quorum = quorum;
    this.certificate = certificate;
  }

  /** The highest timeout certificate. */
  @Nullable Timeouts certificate() {
    return certificate;
  }

  long round(Votes highest) {
    return Math.max(highest.round(), certificate == null ? 0 : certificate.round()) + 1;
  }

  /** Counts a tick, and returns whether the round has timed out. An idle group never does. */
  boolean tick(Votes highest, boolean hasWork) {
    long round = round(highest);
    waitedTicks = hasWork && round == timedRound ? waitedTicks + 1 : 0;
    timedRound = round;
    long failed = round - highest.round() - 1;
    return waitedTicks >= (long) ROUND_TICKS << Math.min(failed, MAX_DOUBLINGS);
  }

  void add(Timeouts timeouts) {
    long round = timeouts.round();
    for (Timeouts.Signed signed : timeouts.signatures()) {
      Timeouts single = new Timeouts(round, List.of(signed), timeouts.highest());
      last.merge(signed.member(), single, (known, _) -> known.round() < round ? single : known);
    }
    List<Timeouts> all = in(round);
    if (all.size() >= quorum) {
      certify(
          new Timeouts(
              round,
              all.stream().map(each -> each.signatures().getFirst()).toList(),
              all.stream()
                  .map(Timeouts::highest)
                  .max(Comparator.comparingLong(Votes::round))
                  .orElseThrow()));
    }
  }

  /** Takes a verified timeout certificate. */
  void certify(Timeouts timeouts) {
    if (certificate == null || timeouts.round() > certificate.round()) {
      certificate = timeouts;
    }
  }

  List<Timeouts> in(long round) {
    return last.values().stream().filter(each -> each.round() == round).toList();
  }

  Optional<Timeouts> of(int member, long round) {
    return Optional.ofNullable(last.get(member)).filter(each -> each.round() == round);
  }
}
