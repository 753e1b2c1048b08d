package io.mycelium.storage.volume;

import io.mycelium.api.Registration;
import java.util.List;
import java.util.concurrent.locks.ReentrantLock;
import java.util.stream.Stream;

/** Keeps a repeated command from writing a file that the first one is still writing. */
public final class NameLocks {
  private final List<ReentrantLock> locks = Stream.generate(ReentrantLock::new).limit(64).toList();

  /** Locks the name of a volume or snapshot until the result is closed. */
  public Registration lock(String name) throws InterruptedException {
    ReentrantLock lock = locks.get(Math.floorMod(name.hashCode(), locks.size()));
    lock.lockInterruptibly();
    return lock::unlock;
  }
}
