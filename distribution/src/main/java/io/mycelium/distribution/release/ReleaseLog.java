package io.mycelium.distribution.release;

import io.mycelium.api.ComponentId;
import io.mycelium.api.Version;
import io.mycelium.api.VersionRange;
import io.mycelium.distribution.Digest;
import io.mycelium.distribution.bundle.Declaration;
import io.mycelium.distribution.release.AppendResult.Appended;
import io.mycelium.distribution.release.AppendResult.Refused;
import io.mycelium.distribution.trust.KeyId;
import io.mycelium.distribution.trust.PublicKeySet;
import io.mycelium.distribution.trust.RootOfTrust;
import io.mycelium.distribution.trust.TrustView;
import io.mycelium.distribution.trust.VerificationException;
import io.mycelium.distribution.trust.VerificationException.Reason;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/**
 * The ordered log of one fleet's signed release statements. Immutable; every node with the same
 * statements and root key id computes the same log and head. A log shares its structure with the
 * log that it was appended to, so appending to a long log is as cheap as to a short one.
 */
public final class ReleaseLog {
  /** The smallest size limit. */
  public static final long MIN_BYTES = 64 << 20;

  /**
   * The largest size limit. Readers apply this one, so that they follow a log whatever the members
   * have configured.
   */
  public static final long CEILING_BYTES = 1L << 40;

  /** The most statements; more than the largest log has room for. */
  public static final int MAX_STATEMENTS = 1 << 30;

  /** About the heap that a statement takes on a node. */
  public static final int HEAP_PER_STATEMENT = 800;

  static final String REMEDY = "raise mycelium.release-log.max-bytes on all members";

  /** A page of outlines fits into one frame of the control plane. */
  private static final int OUTLINE_PAGE_BYTES = 160 << 10;

  private static final int OUTLINE_PAGE = 1_024;

  private final LogState state;

  private ReleaseLog(LogState state) {
    this.state = state;
  }

  /** The empty log of the fleet with this root key. */
  public static ReleaseLog rootedIn(PublicKeySet root) {
    return new ReleaseLog(LogState.rootedIn(root));
  }

  /**
   * Verifies untrusted statements and builds the log from them.
   *
   * @param rootId the id of the root key that this node was installed with
   * @param root the root key that came with the statements
   * @param statements all statements, from index 1
   * @throws VerificationException if the root key differs, or a statement is refused or repeated
   */
  public static ReleaseLog replay(
      KeyId rootId, PublicKeySet root, List<SignedStatement> statements) {
    if (!root.id().equals(rootId)) {
      throw new VerificationException(
          Reason.UNKNOWN_KEY,
          "the log has the root %s; expected is %s".formatted(root.id(), rootId));
    }
    ReleaseLog log = rootedIn(root);
    for (SignedStatement statement : statements) {
      log = log.replayed(statement);
    }
    return log;
  }

  /**
   * Verifies one more untrusted statement and returns the extended log. Readers verify each
   * statement as it arrives, so that a sender can't make them buffer unbounded input.
   *
   * @throws VerificationException if the statement is refused or repeated
   */
  public ReleaseLog replayed(SignedStatement statement) {
    return extended(append(statement));
  }

  /** The same with the statement in a store. */
  public ReleaseLog replayed(SignedStatement statement, StatementKeeper store) {
    return extended(follow(statement, store));
  }

  private ReleaseLog extended(AppendResult result) {
    long index = lastIndex() + 1;
    return switch (result) {
      case Refused refused ->
          throw new VerificationException(
              Reason.MALFORMED_ENVELOPE,
              "statement %d of the log: %s, %s"
                  .formatted(index, refused.reason(), refused.message()));
      case Appended appended when !appended.fresh() ->
          throw new VerificationException(
              Reason.MALFORMED_ENVELOPE,
              "statement %d of the log repeats statement %d".formatted(index, appended.index()));
      case Appended appended -> appended.log();
    };
  }

  /**
   * Verifies the next statement of a {@link LogExcerpt}. The result answers only for the excerpt's
   * subjects, and its head and proofs mean nothing.
   *
   * @throws VerificationException if the statement is refused, repeated or out of order
   */
  public ReleaseLog excerpted(long index, SignedStatement statement) {
    if (index <= lastIndex()) {
      throw new VerificationException(
          Reason.MALFORMED_ENVELOPE, "statement %d follows %d".formatted(index, lastIndex()));
    }
    History skipped = state.history().skippedTo(index - 1);
    return new ReleaseLog(new LogState(skipped, state.authority(), state.catalogue()))
        .replayed(statement);
  }

  /** Returns the log with the statement appended, or the refusal. This log does not change. */
  public AppendResult append(SignedStatement statement) {
    return append(statement, CEILING_BYTES);
  }

  /** Appends a statement, with {@code maxBytes} as the size limit of the log. */
  public AppendResult append(SignedStatement statement, long maxBytes) {
    return result(state.judge(statement, maxBytes, false));
  }

  /**
   * Appends a statement of an existing log into a store. Signatures that the store has seen
   * verified are not checked again.
   */
  public AppendResult follow(SignedStatement statement, StatementKeeper store) {
    LogState.Verdict verdict =
        state.judge(statement, CEILING_BYTES, store.hasVerified(lastIndex() + 1, statement));
    return result(
        verdict instanceof LogState.Verdict.Added(LogState next)
            ? new LogState.Verdict.Added(state.with(store.keep(next.last())))
            : verdict);
  }

  private AppendResult result(LogState.Verdict verdict) {
    return switch (verdict) {
      case LogState.Verdict.Refused(Refused refused) -> refused;
      case LogState.Verdict.Known(long first) -> new Appended(this, first, head(), false);
      case LogState.Verdict.Added(LogState next) ->
          new Appended(
              new ReleaseLog(next), next.history().lastIndex(), next.history().head(), true);
    };
  }

  /** This log with further entries that were verified before; nothing is verified here. */
  public ReleaseLog with(List<LogEntry> entries) {
    LogState next = state;
    for (LogEntry entry : entries) {
      next = next.with(entry);
    }
    return new ReleaseLog(next);
  }

  /**
   * This log with the yanks and revocations of {@code longer}, an extension of it, and none of its
   * other statements. The result is for reading only and must not be appended to.
   */
  public ReleaseLog withdrawnAs(ReleaseLog longer) {
    return longer.state.history().lastWithdrawal() <= lastIndex()
        ? this
        : new ReleaseLog(
            new LogState(
                state.history(),
                state.authority(),
                state.catalogue().withdrawnAs(longer.state.catalogue())));
  }

  /**
   * The prefix of this log up to {@code index}. No signature is verified again, and the entries are
   * shared with this log.
   */
  public ReleaseLog upTo(long index) {
    return index >= lastIndex()
        ? this
        : rootedIn(firstKey()).with(entriesFrom(1, Math.toIntExact(index)));
  }

  /** This log as if it had this root, for verifying later rotations; nothing is verified here. */
  public ReleaseLog under(RootOfTrust root) {
    return new ReleaseLog(
        new LogState(
            state.history(), state.authority().rotated(root, lastIndex()), state.catalogue()));
  }

  /** The statement with which the root vouches for this log as it is. */
  public ReleaseStatement.Summary summary() {
    return new ReleaseStatement.Summary(lastIndex(), state.history().outlinesUpTo(lastIndex()));
  }

  /** The latest summary in this log. */
  public Summarized summarized() {
    return state.history().summarized();
  }

  /** A page of outlines from an index on, for a {@link SummaryReader}; empty beyond the end. */
  public byte[] outlinesFrom(long index) {
    return Outlines.page(entriesFrom(index, OUTLINE_PAGE), OUTLINE_PAGE_BYTES);
  }

  /** The index of the last statement; 0 if there is none. */
  public long lastIndex() {
    return state.history().lastIndex();
  }

  /** The tree head, which identifies the whole log. */
  public TreeHead head() {
    return state.history().head();
  }

  /** The Merkle root that the log had when {@code index} was its last statement. */
  public Digest rootAt(long index) {
    return state.history().tree().rootAt(index + 1);
  }

  /** The Merkle inclusion proof of the statement at {@code index}. */
  public List<Digest> pathFrom(long index) {
    return state.history().tree().inclusionProof(index);
  }

  /** The Merkle consistency proof that this log extends its prefix up to {@code index}. */
  public List<Digest> pathSince(long index) {
    return state.history().tree().consistencyProof(index + 1);
  }

  /** The root key that the fleet was founded with; its id names the fleet. */
  public PublicKeySet firstKey() {
    return state.authority().firstKey();
  }

  /** The current root of trust: the key groups that govern the fleet. */
  public RootOfTrust root() {
    return state.authority().root();
  }

  /** The statement that has made the current root; empty under the first. */
  public Optional<LogEntry> rotation() {
    long index = state.authority().rotatedAt();
    return index == 0 ? Optional.empty() : entriesFrom(index, 1).stream().findFirst();
  }

  /** Which key may sign which names, after all statements. */
  public TrustView trust() {
    return state.authority().trust();
  }

  /** The nodes that have been revoked from the fleet. */
  public List<RevokedNode> revokedNodes() {
    return state.authority().revokedNodes().values();
  }

  /** The root's latest appointment of witnesses. */
  public Appointment appointment() {
    return state.authority().appointment();
  }

  /** The directors' version bounds, except those that allow any version. */
  public List<Release.Bound> bounds() {
    return state.catalogue().bounds().values().stream()
        .filter(bound -> !bound.range().equals(VersionRange.ANY))
        .toList();
  }

  /** All releases of a component, yanked ones too, by version, the oldest first. */
  public List<Release> releases(ComponentId component) {
    return state.catalogue().versions(component).values();
  }

  /** The releases of a component from the highest version down; cheap if few are consumed. */
  public Stream<Release> newestFirst(ComponentId component) {
    return state.catalogue().versions(component).descending();
  }

  /** One release of a component. */
  public Optional<Release> release(ComponentId component, Version version) {
    return Optional.ofNullable(state.catalogue().find(component, version));
  }

  /** The bundle with a {@link Declaration#bundleVersion}; for a plain version, the release. */
  public Optional<Release> bundle(ComponentId component, Version bundleVersion) {
    return state.catalogue().bundle(component, bundleVersion);
  }

  /** The bundles of all releases, yanked ones too. */
  public Stream<Release> bundles() {
    return components().stream().flatMap(each -> releases(each).stream()).flatMap(Release::bundles);
  }

  /** All components with a release. */
  public List<ComponentId> components() {
    return state.catalogue().releases().keys();
  }

  /** The statements from an index on, for a node that has those before. */
  public List<LogEntry> entriesFrom(long index) {
    return entriesFrom(index, MAX_STATEMENTS);
  }

  /** At most {@code max} statements from an index on. */
  public List<LogEntry> entriesFrom(long index, int max) {
    return state.history().entries().valuesFrom(index, max);
  }
}
