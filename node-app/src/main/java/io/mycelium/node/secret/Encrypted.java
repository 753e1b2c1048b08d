package io.mycelium.node.secret;

import io.mycelium.distribution.Digest;
import io.mycelium.fleet.api.Principal;
import java.util.function.Consumer;

/**
 * A stored value that a key for secrets encrypts.
 *
 * @param name for operators, such as {@code secret app/password}
 * @param again encrypts it with the current key, unless it has changed meanwhile
 */
public record Encrypted(String name, Digest key, Consumer<Principal> again) {
  /** The value with this stored form. */
  public static Encrypted of(String name, byte[] sealed, Consumer<Principal> again) {
    return new Encrypted(name, SecretCipher.keyOf(sealed), again);
  }
}
