package io.mycelium.actors.registry;

import io.mycelium.distribution.release.ReleaseLog;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.time.Instant;
import java.time.InstantSource;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.function.Function;

/**
 * What of the log that was verified may be used: what was used before in any case, and what is new
 * once enough witnesses have signed it of late. What is used is written down before.
 */
final class Admission {
  private final SeenHead seen;
  private final Function<ReleaseLog, List<HeadWitnesses>> witnesses;
  private final InstantSource clock;

  /** What came of it. */
  sealed interface Result {
    /** Use this log. */
    record Use(ReleaseLog log) implements Result {}

    /** Use nothing new, and why. */
    record Wait(HeadWitnesses.Verdict.Refused why) implements Result {}
  }

  Admission(
      SeenHead seen, Function<ReleaseLog, List<HeadWitnesses>> witnesses, InstantSource clock) {
    this.seen = seen;
    this.witnesses = witnesses;
    this.clock = clock;
  }

  /**
   * Judges logs that each go on from the one before. Blocks.
   *
   * @param verified by their last index, longer than what is used now; at least one
   */
  Result judge(NavigableMap<Long, ReleaseLog> verified) {
    SeenHead.Floor floor = seen.floor();
    Map.Entry<Long, ReleaseLog> before = verified.floorEntry(floor.used().lastIndex());
    if (before != null) {
      return new Result.Use(before.getValue());
    }
    return switch (recovering(verified.lastEntry().getValue(), floor)) {
      case HeadWitnesses.Verdict.Refused refused -> new Result.Wait(refused);
      case HeadWitnesses.Verdict.Vouched(long index, Instant at) -> {
        Map.Entry<Long, ReleaseLog> vouched = verified.floorEntry(index);
        if (vouched == null) {
          yield new Result.Wait(
              new HeadWitnesses.Verdict.Refused(
                  HeadWitnesses.Reason.NOT_WITNESSED_YET,
                  "enough witnesses have signed the release log up to entry %d only"
                      .formatted(index)));
        }
        keep(new SeenHead.Floor(floor.signed(), vouched.getValue().head(), at));
        yield new Result.Use(vouched.getValue());
      }
    };
  }

  /**
   * A witnessed time in the future means that the clock was ahead, or has been set back to replay
   * old signatures. Witnesses never sign less than before, so signatures of all that this node has
   * ever verified hide nothing from it, and they replace that time.
   */
  private HeadWitnesses.Verdict recovering(ReleaseLog log, SeenHead.Floor floor) {
    if (floor.witnessed().isAfter(clock.instant().plus(HeadWitnesses.MAX_SKEW))
        && all(log, Instant.EPOCH) instanceof HeadWitnesses.Verdict.Vouched vouched
        && vouched.index() >= floor.signed().lastIndex()) {
      return vouched;
    }
    return all(log, floor.witnessed());
  }

  /** What all groups of witnesses agree on: the log as far as each of them has signed it. */
  private HeadWitnesses.Verdict all(ReleaseLog log, Instant floor) {
    Instant now = clock.instant();
    long index = log.head().lastIndex();
    Instant at = floor;
    for (HeadWitnesses group : witnesses.apply(log)) {
      switch (group.judge(log, now, floor)) {
        case HeadWitnesses.Verdict.Refused refused -> {
          return refused;
        }
        case HeadWitnesses.Verdict.Vouched(long upTo, Instant signedAt) -> {
          index = Math.min(index, upTo);
          at = signedAt.isAfter(at) ? signedAt : at;
        }
      }
    }
    return new HeadWitnesses.Verdict.Vouched(index, at);
  }

  private void keep(SeenHead.Floor floor) {
    try {
      seen.keep(floor);
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }
}
