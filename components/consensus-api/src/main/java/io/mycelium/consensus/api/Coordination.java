package io.mycelium.consensus.api;

import java.time.Duration;
import java.util.Optional;

/**
 * A linearizable key-value store, locks and leader election, replicated by Raft on the sclerotia.
 * All components and operators of a fleet share one set of keys and one set of locks.
 *
 * <p>Calls block. A call that is refused or finds no quorum throws {@code ServiceFailedException}
 * with the reason, which also says whether a write may have taken effect.
 */
public interface Coordination {
  /** The most bytes of a key, a lock's name or an owner, in UTF-8. */
  int MAX_NAME_BYTES = 256;

  /** The most bytes of a value, in UTF-8. */
  int MAX_VALUE_BYTES = 32 * 1024;

  /** The longest time for which a lock is granted at once. */
  Duration MAX_TTL = Duration.ofHours(24);

  /**
   * Who holds a lock.
   *
   * @param token the fencing token, which is greater for each later holder
   */
  record Holder(String owner, long token) {}

  /** The value of a key. */
  Optional<String> get(String key);

  /** Sets a key. */
  void put(String key, String value);

  /** Removes a key, and returns whether it existed. */
  boolean delete(String key);

  /**
   * Sets a key if it has the expected value, and returns whether it had.
   *
   * @param expected empty if the key must not exist
   */
  boolean compareAndSet(String key, Optional<String> expected, String value);

  /**
   * Takes a lock if it is free, or renews it under the same token if the owner holds it. It does
   * not wait. The owner may rely on the lock for {@code ttl} from the start of the call.
   *
   * <p>To elect a leader, let all candidates call this repeatedly: the holder is the leader, and
   * the token is its term.
   *
   * @return the holder after the call, which is another owner if the lock was taken
   */
  Holder lock(String name, String owner, Duration ttl);

  /** Releases a lock if it is held under this token, and returns whether it was. */
  boolean unlock(String name, long token);

  /** The holder of a lock, or the leader of an election. */
  Optional<Holder> holder(String name);
}
