package io.mycelium.node.api;

import io.mycelium.api.ComponentId;
import io.mycelium.fleet.api.Outcome;
import io.mycelium.fleet.api.Principal;
import io.mycelium.fleet.api.Resource;
import java.util.List;
import java.util.Map;

/** Accepts every secret and keeps none, for tests of the routes. */
final class FakeSecrets implements SecretControl {
  @Override
  public List<Resource> list() {
    return List.of();
  }

  @Override
  public Outcome set(ComponentId component, String name, byte[] value, Principal who) {
    return Outcome.done(name, Map.of());
  }

  @Override
  public Outcome remove(ComponentId component, String name, Principal who) {
    return Outcome.done(name, Map.of());
  }
}
