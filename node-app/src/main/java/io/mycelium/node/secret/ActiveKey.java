package io.mycelium.node.secret;

import io.mycelium.api.KeyValueStore;
import io.mycelium.distribution.Digest;
import io.mycelium.fleet.api.Principal;
import java.util.Optional;
import java.util.function.Function;

/**
 * The digest of the key that encrypts new secrets. Only a replacement stores one.
 *
 * @param store a store of its own, written in the name of a principal
 */
public record ActiveKey(Function<String, KeyValueStore> store) {
  /** The name of the core's key-value store. */
  public static final String STORE = "secrets-key";

  private static final String CORE = "core:secrets";
  private static final String ENTRY = "active";

  Optional<Digest> get() {
    return store.apply(CORE).get(ENTRY).map(entry -> Digest.ofRaw(entry.value()));
  }

  /** False if another replacement came between. */
  boolean set(Digest key, Principal who) {
    KeyValueStore entries = store.apply(who.name());
    long version = entries.get(ENTRY).map(KeyValueStore.Entry::version).orElse(0L);
    return entries.put(ENTRY, key.bytes(), version) instanceof KeyValueStore.WriteResult.Written;
  }
}
