package io.mycelium.actors.job;

import io.mycelium.actors.event.WireMessage;

/** The replies of {@link JobActor} and {@link ItemPageActor}. */
public sealed interface JobReply extends WireMessage {
  /** There is no job of this name. */
  record Unknown() implements JobReply {}

  /** The request contradicts the job's state, and nothing has changed. */
  record Refused(String text) implements JobReply {}

  /** The job's state; {@code delay} says why an open item does not run, or is empty. */
  record Description(JobState state, String delay) implements JobReply {}

  /** The page is in the journal. */
  record PageStored() implements JobReply {}
}
