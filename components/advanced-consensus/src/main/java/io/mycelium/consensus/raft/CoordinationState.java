package io.mycelium.consensus.raft;

import io.mycelium.consensus.raft.Outcome.Status;
import java.io.DataInput;
import java.io.DataOutput;
import java.io.IOException;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.SequencedMap;
import java.util.UUID;

/**
 * The replicated keys and locks. The same commands give the same state on every member.
 *
 * <p>Locks expire by the group's clock, which advances only by differences between the monotonic
 * times of one leader. So no change or skew of a machine's clock ends a lock early.
 */
final class CoordinationState {
  static final long MAX_BYTES = 16L << 20;
  static final int MAX_LOCKS = 10_000;
  static final int MAX_REMEMBERED = 50_000;

  /** Counted for each key, so that the size limit also bounds the heap. */
  private static final int KEY_OVERHEAD_BYTES = 128;

  private static final int FORMAT = 1;

  private record Lock(String owner, long token, long expiresMs) {}

  private final Map<String, String> values = new LinkedHashMap<>();
  private final Map<String, Lock> locks = new LinkedHashMap<>();
  private final SequencedMap<UUID, Outcome> remembered = new LinkedHashMap<>();
  private long bytes;
  private long lastToken;
  private long nowMs;
  private long leaderTerm;
  private long leaderMs;

  /** Applies a command that the leader of a term accepted at a time of its monotonic clock. */
  Outcome apply(Command command, long term, long acceptedMs) {
    if (term != leaderTerm) {
      leaderTerm = term;
      leaderMs = acceptedMs;
    } else if (acceptedMs > leaderMs) {
      nowMs += acceptedMs - leaderMs;
      leaderMs = acceptedMs;
    }
    // A repeated LOCK runs again, since the lock may have expired after the first answer.
    if (!command.kind().writes() || command.kind() == Command.Kind.LOCK) {
      return execute(command);
    }
    Outcome outcome = remembered.computeIfAbsent(command.request(), _ -> execute(command));
    if (remembered.size() > MAX_REMEMBERED) {
      remembered.pollFirstEntry();
    }
    return outcome;
  }

  boolean hasLocks() {
    return !locks.isEmpty();
  }

  long lastToken() {
    return lastToken;
  }

  /**
   * Prepares the state for a new group, whose tokens exceed the given one. A held lock gets a new
   * token, since a holder that this state does not know may have had a later one.
   */
  void beginGroup(long tokenFloor) {
    lastToken = Math.max(lastToken, tokenFloor);
    locks.replaceAll((_, lock) -> new Lock(lock.owner(), ++lastToken, lock.expiresMs()));
    leaderTerm = 0;
  }

  private Outcome execute(Command command) {
    String name = command.name();
    String value = values.get(name);
    return switch (command.kind()) {
      case TICK -> {
        locks.values().removeIf(this::expired);
        yield Outcome.of(true);
      }
      case GET -> value == null ? Outcome.of(false) : new Outcome(Status.YES, value, 0);
      case PUT -> set(name, command.text());
      case CREATE -> value == null ? set(name, command.text()) : Outcome.of(false);
      case REPLACE ->
          command.expected().equals(value) ? set(name, command.text()) : Outcome.of(false);
      case DELETE -> {
        bytes -= sizeOf(name);
        yield Outcome.of(values.remove(name) != null);
      }
      case HOLDER -> holder(name);
      case LOCK -> lock(name, command.text(), command.number());
      case UNLOCK -> {
        Outcome holder = holder(name);
        yield Outcome.of(
            holder.yes() && holder.token() == command.number() && locks.remove(name) != null);
      }
    };
  }

  private Outcome set(String key, String value) {
    long after = bytes - sizeOf(key) + size(key, value);
    if (after > MAX_BYTES) {
      return Outcome.refused(
          "the store would hold %d bytes, but its limit is %d; remove keys with raft.delete"
              .formatted(after, MAX_BYTES));
    }
    bytes = after;
    values.put(key, value);
    return Outcome.of(true);
  }

  private long sizeOf(String key) {
    String value = values.get(key);
    return value == null ? 0 : size(key, value);
  }

  private static long size(String key, String value) {
    return (long) KEY_OVERHEAD_BYTES + Texts.size(key) + Texts.size(value);
  }

  private Outcome holder(String name) {
    Lock lock = locks.get(name);
    return lock == null || expired(lock)
        ? Outcome.of(false)
        : new Outcome(Status.YES, lock.owner(), lock.token());
  }

  private Outcome lock(String name, String owner, long ttlMs) {
    Lock held = locks.get(name);
    if (held == null && locks.size() >= MAX_LOCKS) {
      return Outcome.refused(
          "%d locks are held, which is the limit; release some with raft.unlock"
              .formatted(MAX_LOCKS));
    }
    if (held == null || expired(held)) {
      locks.put(name, new Lock(owner, ++lastToken, nowMs + ttlMs));
    } else if (held.owner().equals(owner)) {
      locks.put(name, new Lock(owner, held.token(), Math.max(held.expiresMs(), nowMs + ttlMs)));
    }
    return holder(name);
  }

  private boolean expired(Lock lock) {
    return nowMs > lock.expiresMs();
  }

  void write(DataOutput out) throws IOException {
    out.writeByte(FORMAT);
    for (long number : new long[] {lastToken, nowMs, leaderTerm, leaderMs}) {
      out.writeLong(number);
    }
    out.writeInt(values.size());
    for (Map.Entry<String, String> entry : values.entrySet()) {
      Texts.write(out, entry.getKey());
      Texts.write(out, entry.getValue());
    }
    out.writeInt(locks.size());
    for (Map.Entry<String, Lock> entry : locks.entrySet()) {
      Texts.write(out, entry.getKey());
      Texts.write(out, entry.getValue().owner());
      out.writeLong(entry.getValue().token());
      out.writeLong(entry.getValue().expiresMs());
    }
    out.writeInt(remembered.size());
    for (Map.Entry<UUID, Outcome> entry : remembered.entrySet()) {
      out.writeLong(entry.getKey().getMostSignificantBits());
      out.writeLong(entry.getKey().getLeastSignificantBits());
      entry.getValue().write(out);
    }
  }

  static CoordinationState read(DataInput in) throws IOException {
    int format = in.readByte();
    if (format != FORMAT) {
      throw new IOException("a snapshot has format %d, expected %d".formatted(format, FORMAT));
    }
    CoordinationState state = new CoordinationState();
    state.lastToken = in.readLong();
    state.nowMs = in.readLong();
    state.leaderTerm = in.readLong();
    state.leaderMs = in.readLong();
    for (int left = in.readInt(); left > 0; left--) {
      state.set(Texts.read(in), Texts.read(in));
    }
    for (int left = in.readInt(); left > 0; left--) {
      state.locks.put(Texts.read(in), new Lock(Texts.read(in), in.readLong(), in.readLong()));
    }
    for (int left = in.readInt(); left > 0; left--) {
      state.remembered.put(new UUID(in.readLong(), in.readLong()), Outcome.read(in));
    }
    return state;
  }
}
