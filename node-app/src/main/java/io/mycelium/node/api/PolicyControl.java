package io.mycelium.node.api;

import io.mycelium.fleet.api.Outcome;
import io.mycelium.fleet.api.Principal;
import io.mycelium.fleet.api.Resource;
import java.util.List;

/**
 * Changes and shows the security policy. Calls block, and may throw {@code UnavailableException}.
 */
public interface PolicyControl {

  /** The most recent versions, oldest first. */
  List<Resource> versions();

  /** Stores rules that the engine has compiled. */
  Outcome set(String rules, Principal who);

  /** Removes the policy, without the engine. */
  Outcome clear(Principal who);
}
