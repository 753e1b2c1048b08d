package io.mycelium.distribution.file;

import io.mycelium.distribution.Digest;

/**
 * One use of a stored file.
 *
 * @param owner the user of the file as a message names it, such as "task a" or "job b"
 */
public record FileReference(Digest digest, String owner, Reason reason) {

  /** Why the owner refers to the file, from the strongest reason to the weakest. */
  public enum Reason {
    /** The file is a sealed part of the event log. */
    SEALED_LOG,
    /** The file is an input of an open task, an open job or a schedule. */
    INPUT,
    /** The file is an output of a finished item or step, whose job or run is still open. */
    OUTPUT,
    /** Like an output, but a result: the journal has it, and the store only if it was passed on. */
    RESULT,
    /** The file is an input, an output or a log of a task that is not erased. */
    RECORDED,
    /** The file is an input that a retry of an ended job would need. */
    RETRY
  }
}
