package io.mycelium.runtime.port;

import java.util.Map;
import java.util.Optional;
import java.util.Set;

/** The secrets of one component. */
public interface SecretPort {
  /** The present value. */
  Optional<byte[]> read(String name);

  /** The names of the present secrets, and perhaps of removed ones. */
  Set<String> names();

  /** The version of each secret, removed ones included. */
  Map<String, Long> versions();

  /** The versions, once they differ from {@code known}; may also return unchanged after a while. */
  Map<String, Long> awaitChange(Map<String, Long> known);
}
