package io.mycelium.actors.job;

import io.mycelium.actors.event.WireMessage;
import org.jspecify.annotations.Nullable;

/** The replies of {@link JobActor} and {@link ItemPageActor}. */
public sealed interface JobReply extends WireMessage {
  /** There is no job of this name. */
  record Unknown() implements JobReply {}

  /** The request contradicts the job's state, and nothing has changed. */
  record Refused(String text) implements JobReply {}

  /**
   * The job's state.
   *
   * @param delay why an open item does not run, or empty
   * @param blocked whether it has no open task and can't submit one; null from a node before
   *     version 0.4.0
   */
  record Description(JobState state, String delay, @Nullable Boolean blocked) implements JobReply {}

  /** The page is in the journal. */
  record PageStored() implements JobReply {}
}
