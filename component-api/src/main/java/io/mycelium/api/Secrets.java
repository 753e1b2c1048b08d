package io.mycelium.api;

import java.util.Optional;
import java.util.function.Consumer;

/**
 * Passwords, tokens and keys that operators gave to this component. Their values never appear in a
 * log or a listing, and are stored only as ciphertext.
 */
public interface Secrets {
  /** The largest secret in bytes. */
  int MAX_SECRET_BYTES = 16 * 1024;

  /** A copy of the current value, or empty; the caller should overwrite it after use. */
  Optional<byte[]> read(String name);

  /**
   * Calls the listener with the name of each secret that is set or removed from now on, on a
   * virtual thread of the slot and one call at a time. Changes of one secret may be coalesced.
   */
  default Registration onChange(Consumer<String> listener) {
    throw new UnsupportedOperationException("onChange");
  }
}
