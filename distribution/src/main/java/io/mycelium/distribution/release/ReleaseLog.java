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
  /**
   * The default size limit of the log. Every node keeps the statements in its heap, publications up
   * to four times.
   */
  public static final long MAX_BYTES = 64 << 20;

  /**
   * The size of each of two reserves, enough for about 2,000 statements: one that publications
   * leave for withdrawals and bounds, and one that all three leave for the root's statements.
   */
  static final long RESERVED_BYTES = 8 << 20;

  /** The largest log that can be configured. */
  public static final long CEILING_BYTES = 1L << 30;

  /** The heap bytes needed per byte of log, on a node that hosts the log's entity and a copy. */
  public static final int HEAP_PER_BYTE = 8;

  /**
   * The largest log that this JVM reads. It is independent of the configured limit, so that
   * lowering that limit hides no stored statement.
   */
  public static final long READABLE_BYTES =
      Math.clamp(Runtime.getRuntime().maxMemory() / HEAP_PER_BYTE, MAX_BYTES, CEILING_BYTES);

  /** An upper bound on the statement count: so many signatures exceed {@link #CEILING_BYTES}. */
  public static final int MAX_STATEMENTS = 1 << 20;

  static final String REMEDY =
      "a larger log needs mycelium.release-log.max-bytes, and a heap (MYCELIUM_HEAP) of 9 times that";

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
    long index = state.history().lastIndex() + 1;
    return switch (state.judge(statement, READABLE_BYTES)) {
      case LogState.Verdict.Refused(Refused refused) ->
          throw new VerificationException(
              Reason.MALFORMED_ENVELOPE,
              "statement %d of the log: %s, %s"
                  .formatted(index, refused.reason(), refused.message()));
      case LogState.Verdict.Known(long first) ->
          throw new VerificationException(
              Reason.MALFORMED_ENVELOPE,
              "statement %d of the log repeats statement %d".formatted(index, first));
      case LogState.Verdict.Added(LogState next) -> new ReleaseLog(next);
    };
  }

  /** Returns the log with the statement appended, or the refusal. This log does not change. */
  public AppendResult append(SignedStatement statement) {
    return append(statement, READABLE_BYTES);
  }

  /** Appends a statement, with {@code maxBytes} as the size limit of the log. */
  public AppendResult append(SignedStatement statement, long maxBytes) {
    return switch (state.judge(statement, maxBytes)) {
      case LogState.Verdict.Refused(Refused refused) -> refused;
      case LogState.Verdict.Known(long first) -> new Appended(this, first, head(), false);
      case LogState.Verdict.Added(LogState next) ->
          new Appended(
              new ReleaseLog(next), next.history().lastIndex(), next.history().head(), true);
    };
  }

  /**
   * This log with the yanks and revocations of {@code longer}, an extension of it, and none of its
   * other statements. The result is for reading only and must not be appended to.
   */
  public ReleaseLog withdrawnAs(ReleaseLog longer) {
    return longer.entriesFrom(state.history().lastIndex() + 1).stream()
            .map(LogEntry::statement)
            .noneMatch(ReleaseStatement::withdrawsReleases)
        ? this
        : new ReleaseLog(
            new LogState(
                state.history(),
                state.authority(),
                state.catalogue().withdrawnAs(longer.state.catalogue())));
  }

  /**
   * The prefix of this log up to {@code index}. No signature is verified again, and statements and
   * manifests are shared with this log.
   */
  public ReleaseLog upTo(long index) {
    return index >= head().lastIndex() ? this : new ReleaseLog(state.upTo(index));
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
