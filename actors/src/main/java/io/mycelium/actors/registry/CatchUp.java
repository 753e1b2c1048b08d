package io.mycelium.actors.registry;

import io.mycelium.distribution.release.AppendResult;
import io.mycelium.distribution.release.ReleaseLog;
import io.mycelium.distribution.release.SignedStatement;
import io.mycelium.distribution.release.StatementKeeper;
import io.mycelium.distribution.release.SummaryReader;
import io.mycelium.distribution.release.TreeHead;
import java.util.ArrayList;
import java.util.List;

/** Judges a page of the release log from an untrusted source. Pure, but slow: it verifies. */
final class CatchUp {
  private CatchUp() {}

  /**
   * The verdict on a page. It includes the log after each of the page's statements, since witnesses
   * may have signed any of these. The logs share their common entries.
   */
  sealed interface Verdict {
    /** The log has grown, and there is more to read. */
    record Behind(ReleaseLog log, List<ReleaseLog> steps) implements Verdict {}

    /** The log is as long as the source's, and identical to it. */
    record Current(ReleaseLog log, List<ReleaseLog> steps) implements Verdict {}

    /** The log has grown by outlines, from the last of the steps to a summary. */
    record Summarized(ReleaseLog log, List<ReleaseLog> steps) implements Verdict {}

    /** The page does not continue the known log. */
    record Refused(LogFault fault, String reason) implements Verdict {}
  }

  /**
   * Judges a page.
   *
   * @param known the log before the page
   * @param seen the furthest head that witnesses have ever vouched for here
   */
  static Verdict judge(
      ReleaseLog known, ReleaseReads.Page page, TreeHead seen, StatementKeeper store) {
    ReleaseLog log = known;
    List<ReleaseLog> steps = new ArrayList<>();
    for (byte[] statement : page.statements()) {
      long index = log.head().lastIndex() + 1;
      if (statement.length > SignedStatement.MAX_BYTES) {
        return new Verdict.Refused(
            LogFault.LOG_REFUSED,
            "statement %d has %d bytes, at most %d are allowed"
                .formatted(index, statement.length, SignedStatement.MAX_BYTES));
      }
      switch (log.follow(new SignedStatement(statement), store)) {
        case AppendResult.Refused refused -> {
          return new Verdict.Refused(
              LogFault.LOG_REFUSED,
              "statement %d: %s, %s".formatted(index, refused.reason(), refused.message()));
        }
        case AppendResult.Appended appended -> {
          if (!appended.fresh()) {
            return new Verdict.Refused(
                LogFault.LOG_REFUSED,
                "statement %d repeats statement %d".formatted(index, appended.index()));
          }
          log = appended.log();
          steps.add(log);
          if (log.lastIndex() == seen.lastIndex() && !log.head().equals(seen)) {
            return forked(log, seen);
          }
        }
      }
    }
    return compare(log, List.copyOf(steps), page, seen);
  }

  /**
   * Goes on to a summary. Blocks.
   *
   * @throws VerificationException if the root has not signed what the source sends
   */
  static Verdict summarized(
      Verdict.Behind behind,
      long summary,
      TreeHead seen,
      SummaryReader.Source source,
      StatementKeeper store) {
    ReleaseLog log = SummaryReader.read(behind.log(), summary, source, store);
    return seen.lastIndex() <= log.lastIndex() && !log.rootAt(seen.lastIndex()).equals(seen.root())
        ? forked(log, seen)
        : new Verdict.Summarized(log, behind.steps());
  }

  private static Verdict forked(ReleaseLog log, TreeHead seen) {
    return new Verdict.Refused(
        LogFault.LOG_FORKED,
        "the log differs from the one this node has seen: tree head at %d was %s, is %s"
            .formatted(seen.lastIndex(), seen.root(), log.rootAt(seen.lastIndex())));
  }

  private static Verdict compare(
      ReleaseLog log, List<ReleaseLog> steps, ReleaseReads.Page page, TreeHead seen) {
    TreeHead head = log.head();
    if (head.lastIndex() < page.lastIndex()) {
      return page.statements().isEmpty()
          ? new Verdict.Refused(
              LogFault.LOG_REFUSED,
              "the log reports %d statements, but none were returned after %d"
                  .formatted(page.lastIndex(), head.lastIndex()))
          : new Verdict.Behind(log, steps);
    }
    if (head.lastIndex() > page.lastIndex() && head.lastIndex() >= seen.lastIndex()) {
      return new Verdict.Refused(
          LogFault.LOG_SHRANK,
          "the log shrank: known=%d, returned=%d".formatted(head.lastIndex(), page.lastIndex()));
    }
    if (head.lastIndex() < seen.lastIndex()) {
      return new Verdict.Refused(
          LogFault.LOG_ROLLED_BACK,
          "the log was rolled back: this node has seen %d statements, returned=%d"
              .formatted(seen.lastIndex(), page.lastIndex()));
    }
    return head.root().equals(page.treeHead())
        ? new Verdict.Current(log, steps)
        : new Verdict.Refused(
            LogFault.LOG_FORKED,
            "tree head at %d: expected=%s, actual=%s"
                .formatted(head.lastIndex(), head.root(), page.treeHead()));
  }
}
