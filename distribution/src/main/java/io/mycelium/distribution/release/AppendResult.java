package io.mycelium.distribution.release;

/** The result of appending a statement. */
public sealed interface AppendResult {
  /**
   * The statement is in the log, now or already.
   *
   * @param log the log that holds it
   * @param index the index at which the statement was first appended
   * @param head the tree head of the log
   * @param fresh false if the log already held the same, and did not change
   */
  record Appended(ReleaseLog log, long index, TreeHead head, boolean fresh)
      implements AppendResult {}

  /**
   * The statement was refused and the log did not change.
   *
   * @param reason why
   * @param message the reason as text, with the values
   */
  record Refused(Reason reason, String message) implements AppendResult {}

  /** Why a statement is refused. The names are stable. */
  enum Reason {
    /** The bytes are no signed statement. */
    MALFORMED,
    /** The signing key is neither the root nor delegated by it. */
    UNKNOWN_KEY,
    /** One of the two signatures does not verify. */
    BAD_SIGNATURE,
    /** The statement is meant for another fleet. */
    WRONG_FLEET,
    /** The key was revoked: it signs nothing any more, and is not delegated to again. */
    KEY_REVOKED,
    /** The statement needs the root or the directors, and none of their keys signed it. */
    NOT_ROOT,
    /** Some of these keys signed, but not as many as must sign together. */
    TOO_FEW_SIGNERS,
    /** A new root whose version does not follow the current one. */
    WRONG_ROOT_VERSION,
    /** A bound that was signed before the current one. */
    OUTDATED,
    /** A statement that refers to an index beyond the end of the log. */
    FROM_THE_FUTURE,
    /** A root key publishes, and is not a first root that has delegated the name to itself. */
    ROOT_CANNOT_PUBLISH,
    /** The key may not sign for a component of this name. */
    NAME_NOT_DELEGATED,
    /** The manifest inside a publication is not genuine. */
    BAD_MANIFEST,
    /** A publication contradicts the manifest that it carries. */
    MANIFEST_MISMATCH,
    /** The version was published before, with another manifest, or it was yanked or revoked. */
    VERSION_TAKEN,
    /** The release to withdraw was never published. */
    UNKNOWN_RELEASE,
    /** A summary that differs from the statements of this log. */
    WRONG_SUMMARY,
    /** The log, or its signers' quota, has no room for the statement. */
    LOG_FULL
  }
}
