package io.mycelium.distribution.release;

import io.mycelium.distribution.Digest;
import io.mycelium.distribution.MerkleTree;
import io.mycelium.distribution.trust.KeyId;
import java.util.Arrays;
import java.util.Optional;
import java.util.SortedSet;
import org.jspecify.annotations.Nullable;

/**
 * A statement in the log. Only its outline is sure to be in memory: the signed bytes, and with them
 * the manifest of a publication, may be in a {@link StatementKeeper}. Methods that need them block,
 * and throw {@link MissingStatementException} if they can't be had now.
 */
public final class LogEntry {
  private final long index;
  private final Measure measure;
  private final SortedSet<KeyId> signers;
  // INVARIANT: exactly one of these two is null.
  private final @Nullable ReleaseStatement statement;
  private final @Nullable Publication publication;
  private final Body body;

  /** Gives the signed bytes of an entry. */
  public interface Body {
    /** The bytes of this entry. */
    SignedStatement read(LogEntry entry);
  }

  /** Identifies the signed bytes, and says how much of a quota they take. */
  static final class Measure {
    final byte[] leaf;
    final int length;
    final int cost;

    Measure(byte[] leaf, int length, int cost) {
      this.leaf = leaf;
      this.length = length;
      this.cost = cost;
    }

    static Measure of(SignedStatement signed) {
      return new Measure(MerkleTree.leafHash(signed.cose()), signed.length(), signed.length());
    }
  }

  LogEntry(
      long index, Measure measure, SortedSet<KeyId> signers, ReleaseStatement said, Body body) {
    this.index = index;
    this.measure = measure;
    this.signers = signers;
    this.statement = said;
    this.publication = null;
    this.body = body;
  }

  LogEntry(long index, Measure measure, SortedSet<KeyId> signers, Publication said, Body body) {
    this.index = index;
    this.measure = measure;
    this.signers = signers;
    this.statement = null;
    this.publication = said;
    this.body = body;
  }

  /** An entry that holds its bytes; for a publication, {@link #publishing} must follow. */
  static LogEntry of(
      long index, SortedSet<KeyId> signers, ReleaseStatement statement, SignedStatement signed) {
    return new LogEntry(index, Measure.of(signed), signers, statement, _ -> signed);
  }

  LogEntry publishing(Publication published, int extraCost) {
    Measure charged = new Measure(measure.leaf, measure.length, measure.length + extraCost);
    return new LogEntry(index, charged, signers, published, body);
  }

  /** Its index in the log, from 1. */
  public long index() {
    return index;
  }

  /** The keys that signed it. */
  public SortedSet<KeyId> signers() {
    return signers;
  }

  /** The outline, if it is a publication. */
  public Optional<Publication> publication() {
    return Optional.ofNullable(publication);
  }

  /** The statement, unless it is a publication. Never blocks. */
  public Optional<ReleaseStatement> other() {
    return Optional.ofNullable(statement);
  }

  /** The decoded statement; blocks for a publication. */
  public ReleaseStatement statement() {
    return statement == null ? signed().claim() : statement;
  }

  /** The bytes that were signed. Blocks. */
  public SignedStatement signed() {
    return body.read(this);
  }

  /** The hash of the signed bytes in the log's tree. */
  public Digest leaf() {
    return Digest.ofRaw(measure.leaf);
  }

  /** Whether these are its signed bytes. */
  public boolean isOf(byte[] signed) {
    return Arrays.equals(measure.leaf, MerkleTree.leafHash(signed));
  }

  /** The length of its signed bytes. */
  public int length() {
    return measure.length;
  }

  Measure measure() {
    return measure;
  }

  /** The holder of its signed bytes. */
  public Body body() {
    return body;
  }

  @Override
  public boolean equals(Object other) {
    return other instanceof LogEntry that
        && index == that.index
        && Arrays.equals(measure.leaf, that.measure.leaf);
  }

  @Override
  public int hashCode() {
    return Arrays.hashCode(measure.leaf);
  }

  @Override
  public String toString() {
    return "LogEntry[%d %s]".formatted(index, leaf());
  }
}
