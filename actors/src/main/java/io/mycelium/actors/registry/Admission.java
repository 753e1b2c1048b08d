package io.mycelium.actors.registry;

import io.mycelium.distribution.release.ReleaseLog;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.time.Instant;
import java.time.InstantSource;
import java.util.List;
import java.util.Optional;
import java.util.function.Function;

/**
 * Decides how much of the verified release log may be used: the entries used before in any case,
 * and new ones once enough witnesses have recently signed them. The position is stored before use.
 */
final class Admission {
  private final SeenHead seen;
  private final Function<ReleaseLog, List<HeadWitnesses>> witnesses;
  private final InstantSource clock;

  /** The result of an admission check. */
  sealed interface Result {
    /** Use this log. */
    record Use(ReleaseLog log) implements Result {}

    /** No new entry may be used, for this reason. */
    record Wait(HeadWitnesses.Verdict.Refused why) implements Result {}
  }

  Admission(
      SeenHead seen, Function<ReleaseLog, List<HeadWitnesses>> witnesses, InstantSource clock) {
    this.seen = seen;
    this.witnesses = witnesses;
    this.clock = clock;
  }

  /** Judges a log of which a part waits. Blocks. */
  Result judge(WaitingLog verified) {
    SeenHead.Floor floor = seen.floor();
    Optional<ReleaseLog> before = verified.upTo(floor.used().lastIndex());
    if (before.isPresent()) {
      return new Result.Use(before.get());
    }
    return switch (recovering(verified.longest().orElseThrow(), floor)) {
      case HeadWitnesses.Verdict.Refused refused -> new Result.Wait(refused);
      case HeadWitnesses.Verdict.Vouched(long index, Instant at) -> {
        ReleaseLog vouched = verified.upTo(index).orElse(null);
        if (vouched == null) {
          yield new Result.Wait(
              new HeadWitnesses.Verdict.Refused(
                  HeadWitnesses.Reason.NOT_WITNESSED_YET,
                  "enough witnesses have signed the release log up to entry %d only"
                      .formatted(index)));
        }
        keep(new SeenHead.Floor(floor.signed(), vouched.head(), at));
        yield new Result.Use(vouched);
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

  /** The joint verdict of all groups of witnesses: the log as far as each group has signed it. */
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
