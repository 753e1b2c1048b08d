package io.mycelium.consensus.raft;

import io.mycelium.consensus.api.Coordination;
import java.time.Duration;
import java.util.Optional;
import java.util.UUID;
import java.util.function.Supplier;

/**
 * The service contract as commands to the group.
 *
 * @param requests gives each write its id
 */
record CoordinationService(Supplier<GroupClient> client, Supplier<UUID> requests)
    implements Coordination {
  @Override
  public Optional<String> get(String key) {
    return Optional.of(call(Command.get(key))).filter(Outcome::yes).map(Outcome::text);
  }

  @Override
  public void put(String key, String value) {
    var _ = call(Command.put(requests.get(), key, value));
  }

  @Override
  public boolean delete(String key) {
    return call(Command.delete(requests.get(), key)).yes();
  }

  @Override
  public boolean compareAndSet(String key, Optional<String> expected, String value) {
    return call(expected.isPresent()
            ? Command.replace(requests.get(), key, expected.get(), value)
            : Command.create(requests.get(), key, value))
        .yes();
  }

  @Override
  public Holder lock(String name, String owner, Duration ttl) {
    return holderOf(call(Command.lock(requests.get(), name, owner, ttl)));
  }

  @Override
  public boolean unlock(String name, long token) {
    return call(Command.unlock(requests.get(), name, token)).yes();
  }

  @Override
  public Optional<Holder> holder(String name) {
    return Optional.of(call(Command.holder(name)))
        .filter(Outcome::yes)
        .map(CoordinationService::holderOf);
  }

  private static Holder holderOf(Outcome outcome) {
    return new Holder(outcome.text(), outcome.token());
  }

  private Outcome call(Command command) {
    try {
      return client.get().call(command);
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      throw new IllegalStateException("interrupted; a write may or may not take effect", e);
    }
  }
}
