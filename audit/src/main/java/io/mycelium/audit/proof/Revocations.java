package io.mycelium.audit.proof;

import io.mycelium.actors.event.Envelope;
import io.mycelium.actors.event.EventFormatException;
import io.mycelium.actors.release.ReleaseLogActor;
import io.mycelium.actors.release.ReleaseLogEvent;
import io.mycelium.api.NodeId;
import io.mycelium.distribution.release.ReleaseStatement;
import io.mycelium.distribution.release.SignedStatement;
import io.mycelium.distribution.trust.VerificationException;
import io.mycelium.persistence.StoredRow;
import java.time.Instant;
import java.util.HashMap;
import java.util.Map;

/** The revoked nodes that a reader knows of, and those that the log names as it is read. */
final class Revocations {
  private static final String RELEASE_LOG = ReleaseLogActor.KEY.name() + "|" + ReleaseLogActor.ID;

  private final Map<NodeId, Instant> known;
  private final Map<NodeId, Instant> read = new HashMap<>();

  Revocations(Map<NodeId, Instant> known) {
    this.known = known;
  }

  /** Takes the next event. Its signature is not checked: a false revocation only lessens trust. */
  void add(StoredRow row) {
    if (row.persistenceId().equals(RELEASE_LOG)) {
      try {
        Envelope envelope = row.envelope();
        if (ReleaseLogActor.EVENTS.decode(envelope.payload())
                instanceof ReleaseLogEvent.Appended(_, _, byte[] statement)
            && new SignedStatement(statement).claim()
                instanceof ReleaseStatement.RevokeNode revoke) {
          read.putIfAbsent(revoke.node(), envelope.time().wall());
        }
      } catch (EventFormatException | VerificationException | IllegalArgumentException e) {
        // A statement of a newer program revokes nothing that this one knows.
      }
    }
  }

  /** Whether a node may vouch at a time for the events so far. */
  boolean allow(NodeId node, Instant time) {
    return !read.containsKey(node) && time.isBefore(known.getOrDefault(node, Instant.MAX));
  }

  /** Whether the reader knows that a node was revoked, at whatever time. */
  boolean name(NodeId node) {
    return known.containsKey(node);
  }

  /** The revocations in the events so far. */
  Map<NodeId, Instant> read() {
    return Map.copyOf(read);
  }
}
