package io.mycelium.distribution.release;

import static io.mycelium.distribution.release.LogState.refused;

import io.mycelium.distribution.release.AppendResult.Reason;
import io.mycelium.distribution.release.LogState.Told;
import io.mycelium.distribution.release.LogState.Verdict;
import io.mycelium.distribution.trust.KeyGroup;
import io.mycelium.distribution.trust.KeyId;
import io.mycelium.distribution.trust.PublicKeySet;
import io.mycelium.distribution.trust.RootOfTrust;
import io.mycelium.distribution.trust.TrustView;
import java.util.Optional;

/** Decides on the statements of the root and the directors, which affect the whole fleet. */
final class RootJudge {
  private RootJudge() {}

  static Verdict delegate(LogState log, Told told, ReleaseStatement.Delegate delegate) {
    Authority authority = log.authority();
    KeyId key = delegate.key().id();
    if (authority.trust().revokedAt(key).isPresent()) {
      return refused(
          Reason.KEY_REVOKED, "key %s was revoked; delegate to a new one".formatted(key));
    }
    Authority.Said earlier = authority.delegations().get(Authority.Delegation.of(delegate));
    return lacking("a delegation", authority.root().root(), told)
        .orElseGet(
            () -> {
              if (earlier != null && earlier.threshold() >= delegate.threshold()) {
                return new Verdict.Known(earlier.index());
              }
              History next = log.after(told);
              return new Verdict.Added(
                  new LogState(next, authority.with(delegate, next.lastIndex()), log.catalogue()));
            });
  }

  /**
   * Revokes a key. A release is revoked with its last key, and stays if another signer is still
   * valid.
   */
  static Verdict revokeKey(LogState log, Told told, ReleaseStatement.RevokeKey revoke) {
    Authority authority = log.authority();
    Optional<Verdict> lacking = lacking("the revocation of a key", authority.root().root(), told);
    if (lacking.isPresent()) {
      return lacking.get();
    }
    Optional<Long> earlier = authority.trust().revokedAt(revoke.key());
    if (earlier.isPresent()) {
      return new Verdict.Known(earlier.get());
    }
    Optional<Verdict> needed = needed(authority, revoke.key());
    if (needed.isPresent()) {
      return needed.get();
    }
    History next = log.after(told);
    Authority now = authority.without(revoke.key(), next.lastIndex());
    Release.Withdrawn withdrawn =
        new Release.Withdrawn(next.lastIndex(), true, "its key was revoked: " + revoke.reason());
    return new Verdict.Added(
        new LogState(
            next,
            now,
            log.catalogue()
                .changed(
                    _ -> true,
                    release -> !release.isRevoked() && hasNoKeyLeft(release, now.trust()),
                    release -> release.with(withdrawn))));
  }

  /**
   * Refuses to revoke a key that is not a publisher's, or that the root needs to reach its
   * threshold.
   */
  private static Optional<Verdict> needed(Authority authority, KeyId key) {
    TrustView trust = authority.trust();
    if (trust.key(key).isEmpty()) {
      return Optional.of(
          refused(
              Reason.UNKNOWN_KEY,
              authority.root().keys().anyMatch(key::equals)
                  ? ("key %s is not a publisher key; replace it with 'mycelium keys" + " rotate'")
                      .formatted(key)
                  : "key %s was never delegated, so it can't be revoked".formatted(key)));
    }
    KeyGroup root = authority.root().root();
    long left =
        root.keys().stream()
            .map(PublicKeySet::id)
            .filter(each -> !each.equals(key) && trust.revokedAt(each).isEmpty())
            .count();
    return root.key(key).isEmpty() || left >= root.threshold()
        ? Optional.empty()
        : Optional.of(
            refused(
                Reason.TOO_FEW_SIGNERS,
                ("without key %s the root has %d keys, and %d must sign; replace it with"
                        + " 'mycelium keys rotate' first")
                    .formatted(key, left, root.threshold())));
  }

  private static boolean hasNoKeyLeft(Release release, TrustView trust) {
    // A version is withdrawn as a whole, so one such bundle is enough.
    return release
        .bundles()
        .anyMatch(
            bundle ->
                bundle.publication().signers().stream()
                    .allMatch(signer -> trust.revokedAt(signer).isPresent()));
  }

  /**
   * A node that the log does not mention can be revoked too, since nodes are admitted elsewhere.
   */
  static Verdict revokeNode(LogState log, Told told, ReleaseStatement.RevokeNode revoke) {
    Authority authority = log.authority();
    return lacking("the revocation of a node", authority.root().root(), told)
        .orElseGet(
            () -> {
              RevokedNode earlier = authority.revokedNodes().get(revoke.node());
              if (earlier != null) {
                return new Verdict.Known(earlier.index());
              }
              History next = log.after(told);
              RevokedNode revoked =
                  new RevokedNode(revoke.node(), next.lastIndex(), revoke.reason());
              return new Verdict.Added(
                  new LogState(next, authority.without(revoked), log.catalogue()));
            });
  }

  static Verdict appoint(LogState log, Told told, ReleaseStatement.AppointWitnesses appoint) {
    Authority authority = log.authority();
    Optional<Verdict> lacking =
        lacking("an appointment of witnesses", authority.root().root(), told);
    if (lacking.isPresent()) {
      return lacking.get();
    }
    Appointment earlier = authority.appointment();
    if (appoint.after() < earlier.index()) {
      return earlier.nodes().equals(appoint.nodes())
          ? new Verdict.Known(earlier.index())
          : refused(
              Reason.OUTDATED,
              "the appointment was signed after entry %d; since then, entry %d has named others"
                  .formatted(appoint.after(), earlier.index()));
    }
    if (appoint.after() > log.history().lastIndex()) {
      return refused(
          Reason.FROM_THE_FUTURE,
          "the appointment was signed after entry %d, but this log ends at %d; sign a new one"
              .formatted(appoint.after(), log.history().lastIndex()));
    }
    History next = log.after(told);
    Appointment now = new Appointment(next.lastIndex(), appoint.nodes());
    return new Verdict.Added(new LogState(next, authority.appointing(now), log.catalogue()));
  }

  static Verdict rotate(LogState log, Told told, ReleaseStatement.Rotate rotate) {
    Authority authority = log.authority();
    RootOfTrust next = rotate.next();
    if (next.equals(authority.root())) {
      return new Verdict.Known(authority.rotatedAt());
    }
    if (next.version() != authority.root().version() + 1) {
      return refused(
          Reason.WRONG_ROOT_VERSION,
          "the root has version %d, so %d is next; this one is %d"
              .formatted(
                  authority.root().version(), authority.root().version() + 1, next.version()));
    }
    next.keys().forEach(authority.trust()::requireNotRevoked);
    return lacking("a new root", authority.root().root(), told)
        .or(() -> lacking("a new root", next.root(), told))
        .orElseGet(
            () -> {
              History history = log.after(told);
              Authority before = rotate.endsFirstKey() ? authority.withoutFirstKey() : authority;
              return new Verdict.Added(
                  new LogState(
                      history, before.rotated(next, history.lastIndex()), log.catalogue()));
            });
  }

  static Verdict bound(LogState log, Told told, ReleaseStatement.Bound bound) {
    Optional<Verdict> lacking = lacking("a bound", log.authority().root().directors(), told);
    if (lacking.isPresent()) {
      return lacking.get();
    }
    Release.Bound earlier = log.catalogue().bounds().get(bound.pattern());
    // A bound that is signed again later is appended although it changes nothing: it voids the
    // bounds that were signed in between and never submitted.
    if (earlier != null && bound.after() < earlier.index()) {
      return earlier.range().equals(bound.range())
          ? new Verdict.Known(earlier.index())
          : refused(
              Reason.OUTDATED,
              ("the bound was signed after entry %d; since then, entry %d has set another"
                      + " bound for %s")
                  .formatted(bound.after(), earlier.index(), bound.pattern()));
    }
    if (bound.after() > log.history().lastIndex()) {
      return refused(
          Reason.FROM_THE_FUTURE,
          ("the bound was signed after entry %d, but the log has only %d. Sign a new bound;"
                  + " if this one was deliberate, replace the directors with 'mycelium keys"
                  + " rotate',"
                  + " because it could be submitted later")
              .formatted(bound.after(), log.history().lastIndex()));
    }
    History next = log.after(told);
    return new Verdict.Added(
        new LogState(
            next,
            log.authority(),
            log.catalogue()
                .with(new Release.Bound(next.lastIndex(), bound.pattern(), bound.range()))));
  }

  static Verdict summary(LogState log, Told told, ReleaseStatement.Summary summary) {
    Optional<Verdict> lacking = lacking("a summary", log.authority().root().root(), told);
    if (lacking.isPresent()) {
      return lacking.get();
    }
    History history = log.history();
    if (summary.last() > history.lastIndex()) {
      return refused(
          Reason.FROM_THE_FUTURE,
          "the summary covers %d statements, but this log has %d; sign a new one"
              .formatted(summary.last(), history.lastIndex()));
    }
    if (!history.outlinesUpTo(summary.last()).equals(summary.outlines())) {
      return refused(
          Reason.WRONG_SUMMARY,
          "the summary is not of the first %d statements of this log; sign a new one"
              .formatted(summary.last()));
    }
    Summarized earlier = history.summarized();
    return earlier.index() > 0 && summary.last() <= earlier.last()
        ? new Verdict.Known(earlier.index())
        : new Verdict.Added(new LogState(log.after(told), log.authority(), log.catalogue()));
  }

  /** Refuses a statement that too few keys of a group have signed. */
  static Optional<Verdict> lacking(String what, KeyGroup group, Told told) {
    long signed = group.count(told.signers());
    if (signed >= group.threshold()) {
      return Optional.empty();
    }
    return Optional.of(
        signed == 0
            ? refused(
                Reason.NOT_ROOT,
                "%s signed %s; only these may: %s".formatted(told.signers(), what, group))
            : refused(
                Reason.TOO_FEW_SIGNERS,
                "%d authorized keys signed %s; %d are required, of %s"
                    .formatted(signed, what, group.threshold(), group.keys())));
  }
}
