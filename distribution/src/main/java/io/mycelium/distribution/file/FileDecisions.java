package io.mycelium.distribution.file;

import java.time.Duration;

/** Decides what becomes of a node's copy of a file. Pure. */
public final class FileDecisions {
  /** A file that is further in the future was stored under a wrong clock. */
  private static final Duration MAX_SKEW = Duration.ofDays(1);

  /** Whether open work refers to a file. */
  public enum Need {
    NEEDED,
    UNNEEDED,
    /** The references can't be read, so nothing is deleted. */
    UNKNOWN
  }

  /** The action that a node takes on its copy. */
  public enum Action {
    KEEP,
    /** The retention begins at a later time. */
    RENEW,
    /** The retention begins now instead of in the future. */
    RESTART,
    EXPIRE,
    /** An erasure covers the copy, but open work needs it, so it counts as stored later. */
    SPARE,
    /** An erasure covers the copy, which goes unless ended work uses it. */
    ERASE
  }

  /**
   * The facts about one file.
   *
   * @param latestKeptMs the latest start of its retention on any node that answers
   * @param erasedUntilMs the time of its last erasure that this node knows
   * @param lacksCopy whether its holders are too few, or too close to each other
   */
  public record Facts(
      FileCopy own, Need need, long latestKeptMs, long erasedUntilMs, boolean lacksCopy) {}

  /**
   * The times of one pass through the files.
   *
   * @param nowMs the time before the references were read
   * @param oldestMs the latest start of a retention that is over even if the clock is ahead
   * @param setBack whether the clock may just have been set back by mistake
   */
  public record Times(long nowMs, long oldestMs, Duration retention, boolean setBack) {}

  /** An action, the start of the retention after it, and whether another node gets a copy. */
  public record Decision(Action action, long keptAtMs, boolean copy) {}

  private FileDecisions() {}

  /** Whether an erasure up to this time covers a copy. One stored later belongs to later work. */
  public static boolean isErased(FileCopy copy, long untilMs) {
    return copy.lastStoredMs() <= untilMs;
  }

  /** A file that is stored now. No known erasure covers it, even one by a clock that is ahead. */
  static FileCopy stored(StoredFile file, long nowMs, long erasedUntilMs) {
    return FileCopy.of(file, nowMs, Math.max(nowMs, erasedUntilMs + 1));
  }

  /** Whether a file with this reference is lost once no member has it. */
  public static boolean needsCopy(FileReference.Reason reason) {
    return switch (reason) {
      case SEALED_LOG, INPUT, OUTPUT -> true;
      case RESULT, RECORDED, RETRY -> false;
    };
  }

  /** Whether a retention is over. A node deletes by this rule, and a backup expects that. */
  static boolean isExpired(long keptAtMs, long oldestMs) {
    return keptAtMs <= oldestMs;
  }

  /** Decides on one copy. */
  public static Decision decide(Facts file, Times times) {
    long ownMs = file.own().keptAtMs();
    boolean unneeded = file.need() == Need.UNNEEDED;
    if (isErased(file.own(), file.erasedUntilMs())) {
      return file.need() == Need.NEEDED
          ? new Decision(Action.SPARE, ownMs, file.lacksCopy())
          : new Decision(unneeded ? Action.ERASE : Action.KEEP, ownMs, false);
    }
    if (ownMs - times.nowMs() > MAX_SKEW.toMillis()) {
      // The present time may be the wrong one, and its correction would then expire all files.
      return times.setBack()
          ? new Decision(Action.KEEP, ownMs, file.lacksCopy())
          : new Decision(Action.RESTART, times.nowMs(), file.lacksCopy());
    }
    if (file.need() == Need.NEEDED) {
      return new Decision(Action.RENEW, times.nowMs(), file.lacksCopy());
    }
    // Each holder takes over the latest time, because the node that knows it may be lost.
    long keptAtMs = Math.max(ownMs, file.latestKeptMs());
    if (unneeded && isExpired(keptAtMs, times.oldestMs())) {
      return new Decision(Action.EXPIRE, keptAtMs, false);
    }
    // A node that trusts its clock would delete each new copy of such a file again.
    boolean overdue = unneeded && times.nowMs() - keptAtMs >= times.retention().toMillis();
    return new Decision(
        keptAtMs > ownMs ? Action.RENEW : Action.KEEP, keptAtMs, file.lacksCopy() && !overdue);
  }
}
