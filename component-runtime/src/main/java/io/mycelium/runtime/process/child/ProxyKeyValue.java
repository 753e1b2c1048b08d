package io.mycelium.runtime.process.child;

import io.mycelium.api.KeyValueStore;
import io.mycelium.api.NotAvailableException.Facility;
import io.mycelium.api.Registration;
import io.mycelium.runtime.process.protocol.FacilityPorts;
import java.util.List;
import java.util.Optional;
import java.util.function.Consumer;

/** The store of the fleet as a child sees it. */
final class ProxyKeyValue implements KeyValueStore {
  private final FacilityPorts.Store store;
  private final FacilityPorts.Store oneWay;
  private final ChildWatches watches;

  ProxyKeyValue(Calls calls, ChildWatches watches) {
    this.store = calls.port(Facility.KEY_VALUE, FacilityPorts.Store.class);
    this.oneWay = calls.oneWay(Facility.KEY_VALUE, FacilityPorts.Store.class);
    this.watches = watches;
  }

  @Override
  public Optional<Entry> get(String key) {
    return store.get(checked(key));
  }

  @Override
  public List<Entry> list(String prefix) {
    return watches.collect(watch -> store.list(watch, checked(prefix)));
  }

  @Override
  public WriteResult put(String key, byte[] value, long expectedVersion) {
    if (value.length > MAX_VALUE_BYTES) {
      throw new IllegalArgumentException(
          "value of '%s' has %d bytes, limit %d".formatted(key, value.length, MAX_VALUE_BYTES));
    }
    return store.put(checked(key), value, expectedVersion);
  }

  @Override
  public WriteResult delete(String key, long expectedVersion) {
    return store.delete(checked(key), expectedVersion);
  }

  @Override
  public Registration watch(String prefix, Consumer<Entry> listener) {
    return watches.entries(listener, watch -> store.watch(watch, checked(prefix)), oneWay::unwatch);
  }

  private static String checked(String key) {
    if (key.length() > MAX_KEY_LENGTH) {
      throw new IllegalArgumentException(
          "a key has %d characters, limit %d".formatted(key.length(), MAX_KEY_LENGTH));
    }
    return key;
  }
}
