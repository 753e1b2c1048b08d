package io.mycelium.distribution.release;

import io.mycelium.api.ComponentId;
import io.mycelium.distribution.cbor.CborException;
import io.mycelium.distribution.cbor.CborReader;
import io.mycelium.distribution.cbor.CborWriter;
import io.mycelium.distribution.cose.CoseSign;
import io.mycelium.distribution.trust.KeyGroup;
import io.mycelium.distribution.trust.KeyId;
import io.mycelium.distribution.trust.PublicKeySet;
import io.mycelium.distribution.trust.RootOfTrust;
import io.mycelium.distribution.trust.SigningKey;
import io.mycelium.distribution.trust.VerificationException;
import io.mycelium.distribution.trust.VerificationException.Reason;
import java.util.ArrayList;
import java.util.List;
import java.util.SortedSet;
import java.util.function.Predicate;
import java.util.stream.Stream;

/**
 * A statement that several people sign in turn, each on their own machine. The draft carries the
 * key groups that must sign, so signing needs no access to the fleet. Those groups are only the
 * author's claim: the log decides whether the signatures are enough.
 */
public final class StatementDraft {
  /** The largest draft. */
  public static final int MAX_BYTES = 256 << 10;

  private static final int MAX_GROUPS = 2;

  private final CoseSign message;
  private final StatementCodec.Decoded said;
  private final List<KeyGroup> groups;

  private StatementDraft(CoseSign message, List<KeyGroup> groups) {
    this.message = message;
    this.said = StatementCodec.decode(message.payload());
    this.groups = groups;
  }

  /**
   * A draft that nobody has signed.
   *
   * @param log the log that names the current key groups
   */
  public static StatementDraft of(ReleaseStatement statement, ReleaseLog log) {
    RootOfTrust root = log.root();
    List<KeyGroup> groups =
        switch (statement) {
          case ReleaseStatement.Rotate(RootOfTrust next, _) -> List.of(root.root(), next.root());
          case ReleaseStatement.Bound bound -> List.of(root.directors());
          case ReleaseStatement.Yank yank -> withdrawers(log, yank.component());
          case ReleaseStatement.Revoke revoke -> withdrawers(log, revoke.component());
          default -> List.of(root.root());
        };
    byte[] payload = StatementCodec.encode(statement, log.firstKey().id());
    return new StatementDraft(CoseSign.unsigned(StatementCodec.CONTENT_TYPE, payload), groups);
  }

  private static List<KeyGroup> withdrawers(ReleaseLog log, ComponentId component) {
    return Stream.concat(log.trust().publishersOf(component).stream(), Stream.of(log.root().root()))
        .toList();
  }

  /** Reads a draft; refuses one with a signature that is not genuine. */
  public static StatementDraft decode(byte[] encoded) {
    try {
      CborReader in = new CborReader(encoded, MAX_BYTES);
      in.array(2);
      CoseSign message =
          CoseSign.parse(
              in.bytes(MAX_BYTES), StatementCodec.CONTENT_TYPE, StatementCodec.MAX_BYTES);
      List<KeyGroup> groups = new ArrayList<>();
      for (int left = in.array(MAX_GROUPS); left > 0; left--) {
        groups.add(StatementCodec.group(in));
      }
      in.end();
      StatementDraft draft = new StatementDraft(message, List.copyOf(groups));
      if (!message.claimedSigners().isEmpty()) {
        message.verify(draft::requireAsked);
      }
      return draft;
    } catch (CborException | IllegalArgumentException e) {
      throw new VerificationException(
          Reason.MALFORMED_ENVELOPE, "this is not a draft statement: " + e.getMessage(), e);
    }
  }

  /** The draft as bytes. */
  public byte[] encoded() {
    CborWriter out = new CborWriter().array(2).bytes(message.toBytes()).array(groups.size());
    groups.forEach(group -> StatementCodec.group(out, group));
    return out.toBytes();
  }

  /** The statement to sign. */
  public ReleaseStatement statement() {
    return said.statement();
  }

  /** The id of the fleet that the statement is for. */
  public KeyId fleet() {
    return said.fleet();
  }

  /**
   * The key groups that must sign: each up to its threshold, or any one if {@link #isForAnyGroup}.
   */
  public List<KeyGroup> groups() {
    return groups;
  }

  /**
   * Whether one group is enough, as for a withdrawal, which the publishers or the root may sign.
   */
  public boolean isForAnyGroup() {
    return statement() instanceof ReleaseStatement.Yank
        || statement() instanceof ReleaseStatement.Revoke;
  }

  /** The keys that have signed. */
  public SortedSet<KeyId> signers() {
    return message.claimedSigners();
  }

  /** Whether enough have signed. */
  public boolean isComplete() {
    Predicate<KeyGroup> enough = group -> group.isSatisfiedBy(signers());
    return isForAnyGroup() ? groups.stream().anyMatch(enough) : groups.stream().allMatch(enough);
  }

  /** The same with one signature more; refuses a key whose signature would not count. */
  public StatementDraft signedBy(SigningKey key) {
    requireAsked(key.id());
    return new StatementDraft(message.signedBy(key), groups);
  }

  private PublicKeySet requireAsked(KeyId id) {
    return groups.stream()
        .flatMap(group -> group.key(id).stream())
        .findFirst()
        .orElseThrow(
            () ->
                new VerificationException(
                    Reason.UNKNOWN_KEY,
                    "key %s is not authorized to sign this; the authorized keys are: %s"
                        .formatted(id, groups)));
  }

  /** The signed statement to append to the log. */
  public SignedStatement signed() {
    return new SignedStatement(message.toBytes());
  }
}
