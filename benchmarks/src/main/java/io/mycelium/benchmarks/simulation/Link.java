package io.mycelium.benchmarks.simulation;

import io.mycelium.distribution.source.SourceId;
import io.mycelium.distribution.source.SourceKind;

/** A connection from a requesting node to a sender. */
final class Link {
  /** A sender: a node, or the trusted source. */
  interface Sender {
    SourceId sourceId();

    Uplink uplink();

    int zone();

    /** The sender's kind, as seen from a zone. */
    SourceKind kindFor(int asker);

    boolean isLiar();
  }

  final Sender sender;
  final SimulatedNode asker;
  private final Uplink.Connection connection;
  private boolean closed;

  Link(Sender sender, SimulatedNode asker) {
    this.sender = sender;
    this.asker = asker;
    this.connection = new Uplink.Connection(chunk -> asker.sent(this, chunk));
  }

  boolean isOpen() {
    return !closed;
  }

  void ask(int chunk) {
    sender.uplink().ask(connection, chunk);
  }

  long sentBytes() {
    return sender.uplink().sentBytes(connection);
  }

  void withdraw(int chunk) {
    sender.uplink().withdraw(connection, chunk);
  }

  void close() {
    closed = true;
    sender.uplink().close(connection);
  }
}
