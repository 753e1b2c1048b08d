package io.mycelium.node.api;

import java.util.List;

/**
 * Changes and shows the security policy. Calls block, and may throw {@link UnavailableException}.
 */
public interface PolicyControl {

  /** The largest policy; it fits into a value of the key-value store. */
  int MAX_BYTES = 32_000;

  /** The most recent versions, oldest first. */
  List<Resource> versions();

  /** Stores rules that the engine has compiled. */
  Outcome set(String rules, Principal who);

  /** Removes the policy, without the engine. */
  Outcome clear(Principal who);
}
