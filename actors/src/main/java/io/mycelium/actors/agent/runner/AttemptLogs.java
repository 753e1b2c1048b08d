package io.mycelium.actors.agent.runner;

import io.mycelium.runtime.lifecycle.LeaseHolder;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Optional;

/** The port through which the attempts on this node write their logs. */
public interface AttemptLogs {
  /** Begins the log of an attempt. Touches no disk before the first line. */
  Log open(LeaseHolder attempt);

  /** How long a log is kept after its attempt has ended. */
  Duration retention();

  /** The log of one attempt. Safe for any thread; no method throws, also on a full disk. */
  interface Log {
    /** Writes a line with the current time; may block, so call it on the attempt's thread. */
    void append(String line);

    /**
     * The bytes that the log can still store before it drops lines. A log that is nearly full
     * answers with what it can take and still keep its beginning and its latest lines.
     */
    long roomBytes();

    /**
     * Takes over the file of a program's standard output, which is stored and recorded after the
     * log. A closed log leaves the file where it is. Blocks.
     */
    void attach(Path stdout);

    /** How many lines it has got. */
    long lines();

    /** Whether no line was appended; then {@link #close} does not block. */
    boolean isEmpty();

    /**
     * Ends the log, and ignores later lines. Blocks, and is safe to repeat.
     *
     * @return the finished file, which the caller may link or copy but not move or change; empty if
     *     there is no line, or nothing could be written
     */
    Optional<Path> close();
  }
}
