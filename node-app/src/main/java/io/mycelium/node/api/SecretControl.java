package io.mycelium.node.api;

import io.mycelium.api.ComponentId;
import io.mycelium.fleet.api.Outcome;
import io.mycelium.fleet.api.Principal;
import io.mycelium.fleet.api.Resource;
import java.util.List;

/** The secrets of components. Values go in and never come out. */
public interface SecretControl {
  /** The component, name and version of each secret. */
  List<Resource> list();

  /** Sets or replaces a secret. */
  Outcome set(ComponentId component, String name, byte[] value, Principal who);

  /** Removes a secret. */
  Outcome remove(ComponentId component, String name, Principal who);
}
