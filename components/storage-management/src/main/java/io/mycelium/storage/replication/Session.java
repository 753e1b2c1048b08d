package io.mycelium.storage.replication;

import io.mycelium.storage.replication.Nbd.Reply;
import io.mycelium.storage.replication.Nbd.Request;
import java.io.IOException;

/** An admitted client's way to a volume. */
interface Session {
  long sizeBytes();

  /** Throws if the session is lost; the request may have had its effect. */
  Reply execute(Request request) throws IOException, InterruptedException;

  /** Whether requests can still succeed; never waits. */
  boolean isOpen();

  /** The client waits for no answer any more. */
  default void abandon() {}

  /** Ends the session, and the claim too if the client has left rather than lost its way. */
  void close(boolean hasLeft);
}
