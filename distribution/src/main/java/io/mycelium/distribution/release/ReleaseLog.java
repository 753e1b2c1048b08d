package io.mycelium.distribution.release;

import io.mycelium.api.ComponentId;
import io.mycelium.api.Version;
import io.mycelium.api.VersionRange;
import io.mycelium.distribution.Digest;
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

/**
 * The order of all that was said about the releases of one fleet. Immutable; a node that has the
 * statements and the id of the root key comes to the same log and the same head. A log and the one
 * that follows from it share what they have in common, so a long log is appended to as cheaply as a
 * short one.
 */
public final class ReleaseLog {
  /**
   * The default size of a full log. Every node has the statements in its heap, publications up to
   * four times.
   */
  public static final long MAX_BYTES = 64 << 20;

  /**
   * What publications leave free for withdrawals and bounds, and these for the root: each time room
   * for some 2,000 statements.
   */
  static final long RESERVED_BYTES = 8 << 20;

  /** The largest log that can be configured. */
  public static final long CEILING_BYTES = 1L << 30;

  /** The heap for each byte of the log, on the node that holds the log's entity and a copy. */
  public static final int HEAP_PER_BYTE = 8;

  /**
   * The largest log that this JVM reads. It does not follow the setting, so that lowering that
   * hides no stored statement.
   */
  public static final long READABLE_BYTES =
      Math.clamp(Runtime.getRuntime().maxMemory() / HEAP_PER_BYTE, MAX_BYTES, CEILING_BYTES);

  /** More statements than {@link #CEILING_BYTES} hold: their signatures alone take more. */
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
   * The log that follows from statements of unknown origin.
   *
   * @param rootId the id of the root key that this node was installed with
   * @param root the root key that came with the statements
   * @param statements all statements, from index 1
   * @throws VerificationException if the root is another one, or a statement is refused or repeated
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
   * The log that follows from one more statement of unknown origin. Whoever is handed a log judges
   * each statement as it comes, so that nobody can make them keep what has no end.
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

  /** Takes a statement, or says why not. This log does not change. */
  public AppendResult append(SignedStatement statement) {
    return append(statement, READABLE_BYTES);
  }

  /** The same for a log that is full at {@code maxBytes}. */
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
   * This log with its releases yanked and revoked as one has them that goes on from it, and with
   * nothing else of that one. To be read, not to be appended to.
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
   * This log as it was with so many statements. No signature is verified again, and statements and
   * manifests are shared with this log.
   */
  public ReleaseLog upTo(long index) {
    return index >= head().lastIndex() ? this : new ReleaseLog(state.upTo(index));
  }

  /** The name of the whole log. */
  public TreeHead head() {
    return state.history().head();
  }

  /** What named the log when it had so many statements. */
  public Digest rootAt(long index) {
    return state.history().tree().rootAt(index + 1);
  }

  /** The digests that lead from a statement to the head: it is in this log. */
  public List<Digest> pathFrom(long index) {
    return state.history().tree().inclusionProof(index);
  }

  /** The digests that show that this log goes on from what it was with so many statements. */
  public List<Digest> pathSince(long index) {
    return state.history().tree().consistencyProof(index + 1);
  }

  /** The root key that the fleet was founded with; its id names the fleet. */
  public PublicKeySet firstKey() {
    return state.authority().firstKey();
  }

  /** Who decides for the fleet, after all statements. */
  public RootOfTrust root() {
    return state.authority().root();
  }

  /** Which key may sign which names, after all statements. */
  public TrustView trust() {
    return state.authority().trust();
  }

  /** The nodes that take no part in the fleet any more. */
  public List<RevokedNode> revokedNodes() {
    return state.authority().revokedNodes().values();
  }

  /** The last witnesses that the root has named. */
  public Appointment appointment() {
    return state.authority().appointment();
  }

  /**
   * Within which bounds the fleet runs releases: those patterns that the directors have bounded.
   */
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

  /** All components with a release. */
  public List<ComponentId> components() {
    return state.catalogue().releases().keys();
  }

  /** The statements from an index on, for a node that has those before. */
  public List<LogEntry> entriesFrom(long index) {
    return entriesFrom(index, MAX_STATEMENTS);
  }

  /** The statements from an index on, but no more than so many. */
  public List<LogEntry> entriesFrom(long index, int max) {
    return state.history().entries().valuesFrom(index, max);
  }
}
