package io.mycelium.distribution.release;

import io.mycelium.api.ComponentId;
import io.mycelium.api.Version;
import io.mycelium.distribution.bundle.ComponentSignatureVerifier;
import io.mycelium.distribution.bundle.Declaration;
import io.mycelium.distribution.bundle.VerifiedManifest;
import io.mycelium.distribution.cose.CoseSign;
import io.mycelium.distribution.release.AppendResult.Reason;
import io.mycelium.distribution.trust.KeyId;
import io.mycelium.distribution.trust.PublicKeySet;
import io.mycelium.distribution.trust.TrustView;
import io.mycelium.distribution.trust.VerificationException;
import java.util.Objects;
import java.util.Optional;
import java.util.SortedSet;

/**
 * The state of a release log after its statements. Immutable; a state and the next one share all
 * but a few nodes of their maps, so that a statement costs about the same however long the log is.
 *
 * @param history the statements
 * @param authority the authorized keys
 * @param catalogue the published releases
 */
record LogState(History history, Authority authority, Catalogue catalogue) {

  private static final int FREE_TRAIT_BYTES = 256;
  private static final int COST_OF_A_TRAIT_BYTE = 32;

  /** The state of an empty log. */
  static LogState rootedIn(PublicKeySet firstKey) {
    return new LogState(History.beginningWith(firstKey), Authority.of(firstKey), Catalogue.EMPTY);
  }

  /**
   * Verifies an untrusted statement, and decides whether the log accepts it.
   *
   * @param verified whether the signatures of these very bytes were verified before
   */
  Verdict judge(SignedStatement signed, long maxBytes, boolean verified) {
    try {
      CoseSign message =
          CoseSign.parse(signed.cose(), StatementCodec.CONTENT_TYPE, StatementCodec.MAX_BYTES);
      SortedSet<KeyId> signers =
          verified ? message.claimedSigners() : message.verify(id -> keyOf(id, message));
      signers.forEach(id -> keyOf(id, message));
      StatementCodec.Decoded decoded = StatementCodec.decode(message.payload());
      if (!decoded.fleet().equals(authority.fleet())) {
        return refused(
            Reason.WRONG_FLEET,
            "the statement is for the fleet with root %s; this is %s"
                .formatted(decoded.fleet(), authority.fleet()));
      }
      LogEntry entry = LogEntry.of(history.lastIndex() + 1, signers, decoded.statement(), signed);
      return judge(new Told(entry, verified), maxBytes);
    } catch (VerificationException e) {
      return refused(reasonOf(e), String.valueOf(e.getMessage()));
    }
  }

  /**
   * The public key of a signer. The next root's keys also sign a rotation, and are found only in
   * that statement. A revoked key is refused, even if the root still names it.
   */
  private PublicKeySet keyOf(KeyId id, CoseSign message) {
    authority.trust().requireNotRevoked(id);
    return authority
        .root()
        .key(id)
        .or(
            () ->
                authority.trust().key(id).isEmpty()
                        && StatementCodec.decode(message.payload()).statement()
                            instanceof ReleaseStatement.Rotate(var next, _)
                    ? next.key(id)
                    : Optional.empty())
        .orElseGet(() -> authority.requireKey(id));
  }

  /** Decides whether the log accepts a statement whose signatures were verified. */
  Verdict judge(Told told, long maxBytes) {
    Verdict verdict = judgeSaid(told);
    return verdict instanceof Verdict.Added(LogState next)
        ? next.history()
            .taken()
            .excess(next.last(), authority.root().root(), maxBytes)
            .map(why -> refused(Reason.LOG_FULL, why + "; " + ReleaseLog.REMEDY))
            .orElse(verdict)
        : verdict;
  }

  /** The last statement of a log that has one. */
  LogEntry last() {
    return Objects.requireNonNull(history.entries().get(history.lastIndex()));
  }

  /**
   * The state after an entry that a log has accepted before.
   *
   * @throws VerificationException if it can't follow this state
   */
  LogState with(LogEntry entry) {
    if (entry.publication().isPresent()) {
      return new LogState(history.plus(entry), authority, catalogue.published(entry));
    }
    if (entry.statement() instanceof ReleaseStatement.Summary) {
      return new LogState(history.plus(entry), authority, catalogue);
    }
    if (judgeSaid(new Told(entry, true)) instanceof Verdict.Added(LogState next)) {
      return next;
    }
    throw new VerificationException(
        VerificationException.Reason.MALFORMED_ENVELOPE,
        "statement %d does not follow from those before it".formatted(entry.index()));
  }

  private Verdict judgeSaid(Told told) {
    return switch (told.statement()) {
      case ReleaseStatement.Delegate delegate -> RootJudge.delegate(this, told, delegate);
      case ReleaseStatement.RevokeKey revoke -> RootJudge.revokeKey(this, told, revoke);
      case ReleaseStatement.RevokeNode revoke -> RootJudge.revokeNode(this, told, revoke);
      case ReleaseStatement.AppointWitnesses appoint -> RootJudge.appoint(this, told, appoint);
      case ReleaseStatement.Rotate rotate -> RootJudge.rotate(this, told, rotate);
      case ReleaseStatement.Bound bound -> RootJudge.bound(this, told, bound);
      case ReleaseStatement.Summary summary -> RootJudge.summary(this, told, summary);
      case ReleaseStatement.Publish publish -> publish(told, publish);
      case ReleaseStatement.Yank(var component, var version, var reason) ->
          withdraw(told, new Withdrawal(component, version, false, reason));
      case ReleaseStatement.Revoke(var component, var version, var reason) ->
          withdraw(told, new Withdrawal(component, version, true, reason));
    };
  }

  private Verdict publish(Told told, ReleaseStatement.Publish publish) {
    boolean hasDelegatedToItself =
        authority.root().version() == 1
            && authority.trust().allows(authority.fleet(), publish.component());
    if (authority.root().isAmong(told.signers()) && !hasDelegatedToItself) {
      return refused(
          Reason.ROOT_CANNOT_PUBLISH, "the root key only delegates; publish with a delegated key");
    }
    told.signers().forEach(key -> authority.trust().requireAllowed(key, publish.component()));
    VerifiedManifest verified;
    try {
      verified = manifestOf(publish, told.verified());
    } catch (VerificationException e) {
      return refused(Reason.BAD_MANIFEST, e.reason() + ": " + e.getMessage());
    }
    if (!publish.equals(ReleaseStatement.Publish.of(verified).replacing(publish.replaces()))
        || !verified.signers().containsAll(told.signers())) {
      return refused(
          Reason.MANIFEST_MISMATCH,
          "%s by %s carries the manifest %s by %s"
              .formatted(publish, told.signers(), verified, verified.signers()));
    }
    Declaration declaration = verified.manifest().declaration();
    Optional<Verdict> noShell = ShellJudge.refusal(this, declaration, verified.signers());
    if (noShell.isPresent()) {
      return noShell.get();
    }
    Optional<Release> named = catalogue.bundle(publish.component(), declaration.bundleVersion());
    if (named.isPresent()) {
      Verdict again = again(named.get(), verified);
      return again instanceof Verdict.Known ? unreplaced(publish).orElse(again) : again;
    }
    Optional<String> conflict =
        catalogue
            .bundle(publish.component(), publish.version())
            .flatMap(earlier -> conflict(earlier, declaration));
    if (conflict.isPresent()) {
      return refused(
          Reason.VERSION_TAKEN,
          "%s %s can't get a bundle for %s: %s; publish a new version"
              .formatted(
                  publish.component(), publish.version(), declaration.platform(), conflict.get()));
    }
    Optional<Verdict> lacking =
        publish.replaces() == null ? Optional.empty() : lacking(told, publish.component());
    Publication publication = Publication.of(verified, publish.replaces());
    return lacking.orElseGet(
        () ->
            new Verdict.Added(with(told.entry().publishing(publication, surcharge(publication)))));
  }

  private VerifiedManifest manifestOf(ReleaseStatement.Publish publish, boolean verified) {
    if (!verified) {
      return ComponentSignatureVerifier.verify(publish.envelope(), authority.trust());
    }
    VerifiedManifest manifest = ComponentSignatureVerifier.verifiedBefore(publish.envelope());
    authority.trust().requireEnough(manifest.signers(), manifest.manifest().component());
    return manifest;
  }

  /** New traits take heap on every node, so large ones count more towards the quotas. */
  private int surcharge(Publication publication) {
    Traits traits = publication.traits();
    return catalogue
            .versions(publication.component())
            .descending()
            .limit(1)
            .anyMatch(newest -> newest.traits().equals(traits))
        ? 0
        : Math.max(0, traits.encoded().length - FREE_TRAIT_BYTES) * COST_OF_A_TRAIT_BYTE;
  }

  private static Optional<String> conflict(Release earlier, Declaration further) {
    if (!earlier.declaration().version().equals(further.version())) {
      return Optional.of("that is the name of a bundle of " + earlier.declaration().version());
    }
    return earlier
        .withdrawn()
        .map(withdrawn -> "it was " + withdrawn)
        .or(() -> further.conflictWith(earlier.declaration()));
  }

  private static Verdict again(Release earlier, VerifiedManifest verified) {
    if (!earlier.verified().manifestDigest().equals(verified.manifestDigest())) {
      return refused(Reason.VERSION_TAKEN, taken(earlier, verified));
    }
    // The publisher expects the release to be used, but a withdrawal is permanent.
    return earlier
        .withdrawn()
        .map(
            withdrawn ->
                refused(
                    Reason.VERSION_TAKEN,
                    "%s %s was %s; publish a new version"
                        .formatted(
                            verified.manifest().component(),
                            verified.manifest().version(),
                            withdrawn)))
        .orElseGet(() -> new Verdict.Known(earlier.index()));
  }

  /** A repeated publication adds no statement, so it can't yank what the first one did not. */
  private Optional<Verdict> unreplaced(ReleaseStatement.Publish publish) {
    return Optional.ofNullable(publish.replaces())
        .map(version -> catalogue.find(publish.component(), version))
        .filter(replaced -> replaced.withdrawn().isEmpty())
        .map(
            replaced ->
                refused(
                    Reason.VERSION_TAKEN,
                    "%s %s is published already, and did not replace %s; use 'mycelium release yank'"
                        .formatted(publish.component(), publish.version(), replaced.version())));
  }

  private static String taken(Release earlier, VerifiedManifest verified) {
    return ("%s %s was published at index %d with manifest %s and root %s; "
            + "this one has manifest %s and root %s: give it a new version")
        .formatted(
            verified.manifest().component(),
            verified.manifest().version(),
            earlier.index(),
            earlier.verified().manifestDigest(),
            earlier.verified().manifest().root(),
            verified.manifestDigest(),
            verified.manifest().root());
  }

  private Verdict withdraw(Told told, Withdrawal wanted) {
    Optional<Verdict> lacking = lacking(told, wanted.component());
    if (lacking.isPresent()) {
      return lacking.get();
    }
    Release release = catalogue.find(wanted.component(), wanted.version());
    if (release == null) {
      return refused(
          Reason.UNKNOWN_RELEASE,
          "%s %s was never published here".formatted(wanted.component(), wanted.version()));
    }
    Release.Withdrawn earlier = release.withdrawn().orElse(null);
    if (earlier != null && (earlier.revoked() || !wanted.revoked())) {
      return new Verdict.Known(earlier.index());
    }
    History next = after(told);
    return added(
        next,
        catalogue.with(
            release.with(
                new Release.Withdrawn(next.lastIndex(), wanted.revoked(), wanted.reason()))));
  }

  /**
   * Refuses a withdrawal unless enough of the component's publishers, or of the root's keys, have
   * signed it. Otherwise one stolen key of several could stop everything that runs.
   */
  private Optional<Verdict> lacking(Told told, ComponentId component) {
    TrustView trust = authority.trust();
    long publishers = told.signers().stream().filter(key -> trust.allows(key, component)).count();
    if (publishers >= trust.thresholdFor(component)) {
      return Optional.empty();
    }
    if (!authority.root().isAmong(told.signers())) {
      trust.requireEnough(told.signers(), component);
    }
    return RootJudge.lacking("a yank or a revocation", authority.root().root(), told);
  }

  History after(Told told) {
    return history.plus(told.entry());
  }

  private Verdict added(History next, Catalogue now) {
    return new Verdict.Added(new LogState(next, authority, now));
  }

  private static Reason reasonOf(VerificationException refusal) {
    return switch (refusal.reason()) {
      case UNKNOWN_KEY -> Reason.UNKNOWN_KEY;
      case KEY_REVOKED -> Reason.KEY_REVOKED;
      case TOO_FEW_SIGNERS -> Reason.TOO_FEW_SIGNERS;
      case BAD_SIGNATURE -> Reason.BAD_SIGNATURE;
      case NAME_NOT_DELEGATED -> Reason.NAME_NOT_DELEGATED;
      default -> Reason.MALFORMED;
    };
  }

  static Verdict refused(Reason reason, String message) {
    return new Verdict.Refused(new AppendResult.Refused(reason, message));
  }

  /**
   * A statement whose signatures were verified.
   *
   * @param verified whether those of its manifest were too
   */
  record Told(LogEntry entry, boolean verified) {
    SortedSet<KeyId> signers() {
      return entry.signers();
    }

    ReleaseStatement statement() {
      return entry.statement();
    }
  }

  private record Withdrawal(
      ComponentId component, Version version, boolean revoked, String reason) {}

  /** The decision on a statement. */
  sealed interface Verdict {
    record Added(LogState next) implements Verdict {}

    record Known(long index) implements Verdict {}

    record Refused(AppendResult.Refused refusal) implements Verdict {}
  }
}
