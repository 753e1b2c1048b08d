package io.mycelium.api;

/** A handle whose close ends the registered, started or opened resource. Close is idempotent. */
@FunctionalInterface
public interface Registration extends AutoCloseable {
  @Override
  void close();
}
