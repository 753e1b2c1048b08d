package io.mycelium.api;

import java.util.List;
import java.util.Optional;
import java.util.function.Consumer;

/**
 * A small, durable, versioned store that all instances of one component in the fleet share. Each
 * call blocks until the fleet answers, and an acknowledged write is on disk. A read waits while the
 * store moves to another node, which takes up to a minute after a node stops responding. A call
 * that times out throws {@link java.io.UncheckedIOException}; a write may still have happened, so
 * check with {@link #get}. {@link IllegalStateException} is thrown by any call after the unload,
 * and by a write from a node process that a restart of the node has superseded.
 *
 * <p>A deleted key keeps its version until a full store needs its place. It then counts as never
 * written: {@link #get} is empty, and its version is 0. A put that expects an earlier version of it
 * gets a {@link WriteResult.Conflict}, and the key then reads as deleted under a later version.
 */
public interface KeyValueStore {
  /** The longest key in characters. */
  int MAX_KEY_LENGTH = 256;

  /** The largest value in bytes. */
  int MAX_VALUE_BYTES = 32 * 1024;

  /** The most keys of one component, without deleted ones. */
  int MAX_KEYS = 4096;

  /**
   * A value and its version.
   *
   * @param key the key
   * @param value a copy of the bytes; empty when deleted
   * @param version up by one with each change of this key, and never reused; a new key starts at 1,
   *     or above all forgotten keys
   * @param deleted whether the last change removed the key
   */
  record Entry(String key, byte[] value, long version, boolean deleted) {}

  /** The result of a conditional write. */
  sealed interface WriteResult {
    /** The write is on disk under this version. */
    record Written(long version) implements WriteResult {}

    /** The key was at another version; nothing has changed. */
    record Conflict(long actualVersion) implements WriteResult {}
  }

  /** The current entry; empty if the key was never written. */
  Optional<Entry> get(String key);

  /** All live entries whose key starts with the prefix, in order of their keys. */
  List<Entry> list(String prefix);

  /**
   * Writes when the key is at the expected version.
   *
   * @param expectedVersion 0 for a key that was never written
   */
  WriteResult put(String key, byte[] value, long expectedVersion);

  /** Deletes the key if it is at the expected version. */
  WriteResult delete(String key, long expectedVersion);

  /**
   * Calls the listener with the current entries under the prefix and then with each change, on a
   * virtual thread of the slot and one call at a time. Changes may be coalesced; the latest is
   * always delivered, even after the store has moved to another node.
   */
  Registration watch(String prefix, Consumer<Entry> listener);
}
