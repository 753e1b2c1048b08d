package io.mycelium.actors.release;

import io.mycelium.actors.event.WireMessage;
import io.mycelium.distribution.Digest;
import java.util.List;

/** The replies of {@link ReleaseLogActor}. */
public sealed interface ReleaseLogReply extends WireMessage {

  /**
   * The head of the log.
   *
   * @param lastIndex the index of the last statement; 0 while there is none
   * @param root the Merkle root of the whole log
   */
  record TreeHead(long lastIndex, Digest root) implements ReleaseLogReply {}

  /**
   * The statement is in the log.
   *
   * @param index the statement's index
   * @param fresh false if the statement was already in the log
   */
  record Appended(long index, TreeHead head, boolean fresh) implements ReleaseLogReply {}

  /**
   * The statement is refused and nothing has changed.
   *
   * @param reason a stable code
   * @param text a human-readable explanation, with the values
   */
  record Refused(String reason, String text) implements ReleaseLogReply {}

  /**
   * A page of statements in order; a reader continues from the next index.
   *
   * @param statements signed bytes, to be verified by the reader
   * @param summary the index of the latest summary; 0 for none
   */
  record Statements(long fromIndex, List<byte[]> statements, TreeHead head, long summary)
      implements ReleaseLogReply {
    /** Copies the list. */
    public Statements {
      statements = List.copyOf(statements);
    }
  }

  /** A page of outlines, to be checked against a summary by the reader. */
  record Outlines(byte[] page) implements ReleaseLogReply {}
}
