package io.mycelium.cli.statement;

import io.mycelium.audit.views.StatementMeaning;
import io.mycelium.distribution.release.ReleaseStatement;
import io.mycelium.distribution.release.StatementDraft;
import io.mycelium.distribution.trust.KeyGroup;
import io.mycelium.distribution.trust.PublicKeySet;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Collectors;

/** A statement in words, for a person who is asked to sign it. */
public final class StatementWords {
  private StatementWords() {}

  /** The statement, the fleet it is for, who has signed and how many are missing. */
  public static List<String> of(StatementDraft draft) {
    List<String> lines = new ArrayList<>();
    lines.add("Statement for the fleet " + draft.fleet() + ":");
    String said = StatementMeaning.of(draft.statement());
    lines.add(
        draft.statement() instanceof ReleaseStatement.Bound bound ? said + warning(bound) : said);
    lines.addAll(missing(draft));
    return lines;
  }

  /** For each group of signers, the keys that have signed and the number still missing. */
  public static List<String> missing(StatementDraft draft) {
    List<String> groups = draft.groups().stream().map(group -> missing(group, draft)).toList();
    return draft.isForAnyGroup() ? List.of(String.join("; or ", groups)) : groups;
  }

  private static String missing(KeyGroup group, StatementDraft draft) {
    String keys =
        group.keys().stream()
            .map(PublicKeySet::id)
            .map(id -> id.shortForm() + (draft.signers().contains(id) ? " (has signed)" : ""))
            .collect(Collectors.joining(", "));
    long missing = Math.max(0, group.threshold() - group.count(draft.signers()));
    return "%d of %d must sign, %d %s missing: %s"
        .formatted(
            group.threshold(), group.keys().size(), missing, missing == 1 ? "is" : "are", keys);
  }

  /** Names the bound's index: one beyond the log's end could be held back to undo later bounds. */
  private static String warning(ReleaseStatement.Bound bound) {
    return (" It replaces the bounds for this pattern up to entry %d of the release log."
            + " Don't sign it if the log currently has fewer entries: it could be held back"
            + " and used to undo later bounds. 'mycelium describe node NAME' shows the number"
            + " of entries as releases-verified.")
        .formatted(bound.after());
  }
}
