package io.mycelium.benchmarks.simulation;

import io.mycelium.simulation.EventQueue;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import java.util.function.IntConsumer;

/**
 * A sender's bandwidth, shared equally by a few connections while the others wait in line. It
 * counts the bytes that each served connection has got since the beginning: a chunk is sent when
 * that number has grown by its length, however many connections came and went meanwhile.
 */
final class Uplink {
  /** One connection; its chunks go out in the order they were asked for. */
  static final class Connection {
    private final ArrayDeque<Integer> asked = new ArrayDeque<>(2);
    private final IntConsumer onSent;
    private double doneAt;
    private long sentChunks;

    /** A connection that tells when a chunk has left. */
    Connection(IntConsumer onSent) {
      this.onSent = onSent;
    }
  }

  private final EventQueue queue;
  private final double bytesPerNano;
  private final int chunkBytes;
  private final List<Connection> busy = new ArrayList<>();
  private final ArrayDeque<Connection> waiting = new ArrayDeque<>();
  private final int places;
  private double share;
  private long shareAt;
  private int version;
  private long sentChunks;

  Uplink(EventQueue queue, long bytesPerSecond, int places, int chunkBytes) {
    this.queue = queue;
    this.bytesPerNano = bytesPerSecond / 1e9;
    this.places = places;
    this.chunkBytes = chunkBytes;
  }

  long sentChunks() {
    return sentChunks;
  }

  /** The bytes that a connection has got, including those of the chunk being sent. */
  long sentBytes(Connection connection) {
    catchUp();
    double open = busy.contains(connection) ? chunkBytes - (connection.doneAt - share) : 0;
    return connection.sentChunks * chunkBytes + (long) open;
  }

  void ask(Connection connection, int chunk) {
    connection.asked.addLast(chunk);
    if (connection.asked.size() == 1) {
      enter(connection);
    }
  }

  private void enter(Connection connection) {
    if (busy.size() < places) {
      catchUp();
      connection.doneAt = share + chunkBytes;
      busy.add(connection);
      plan();
    } else {
      waiting.addLast(connection);
    }
  }

  private void admit() {
    if (busy.size() < places && !waiting.isEmpty()) {
      enter(waiting.removeFirst());
    }
  }

  /** Takes a request back, unless the chunk is being sent. */
  void withdraw(Connection connection, int chunk) {
    Integer first = connection.asked.peekFirst();
    if (first != null && (first != chunk || !busy.contains(connection))) {
      connection.asked.removeFirstOccurrence(chunk);
      if (connection.asked.isEmpty()) {
        waiting.remove(connection);
      }
    }
  }

  /** Drops a connection's requests; the bytes already sent of them are lost. */
  void close(Connection connection) {
    connection.asked.clear();
    if (busy.contains(connection)) {
      catchUp();
      busy.remove(connection);
      plan();
      admit();
    }
    waiting.remove(connection);
  }

  private void catchUp() {
    if (!busy.isEmpty()) {
      share += (queue.now() - shareAt) * bytesPerNano / busy.size();
    }
    shareAt = queue.now();
  }

  private void plan() {
    int planned = ++version;
    if (!busy.isEmpty()) {
      Connection first = first();
      long wait = (long) Math.ceil((first.doneAt - share) * busy.size() / bytesPerNano);
      queue.at(
          queue.now() + Math.max(0, wait),
          () -> {
            if (version == planned) {
              sent(first);
            }
          });
    }
  }

  private Connection first() {
    Connection first = busy.getFirst();
    for (Connection each : busy) {
      first = each.doneAt < first.doneAt ? each : first;
    }
    return first;
  }

  private void sent(Connection connection) {
    catchUp();
    sentChunks++;
    connection.sentChunks++;
    int chunk = connection.asked.removeFirst();
    busy.remove(connection);
    if (!connection.asked.isEmpty()) {
      waiting.addLast(connection);
    }
    plan();
    admit();
    connection.onSent.accept(chunk);
  }
}
