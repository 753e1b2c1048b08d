package io.mycelium.simulation;

import io.mycelium.actors.registry.PolicedReleases;
import io.mycelium.actors.release.ObservationSigner;
import io.mycelium.api.ComponentId;
import io.mycelium.api.NodeId;
import io.mycelium.api.Version;
import io.mycelium.api.VersionRange;
import io.mycelium.distribution.release.Release;
import io.mycelium.runtime.lifecycle.LeaseHolder;
import io.mycelium.runtime.lifecycle.Releases;
import java.util.Optional;
import java.util.Set;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/** The product's choice among the {@link SignedReleases} for an instance, which is checked. */
record CheckedReleases(NodeProcess host, NodeId node, Releases policed) implements Releases {
  static Releases of(NodeProcess host, NodeId node) {
    // Only the first member is a canary, and so workers need not sign.
    Consumer<ObservationSigner.Seen> witness =
        node.equals(host.machine.id) ? host.witness::tell : _ -> {};
    return new CheckedReleases(
        host, node, new PolicedReleases(node, SignedReleases.REGISTRY, host.policies, witness));
  }

  @Override
  public Choice choose(ComponentId component, VersionRange range, Set<Version> held) {
    Choice choice = policed.choose(component, range, held);
    if (choice instanceof Choice.Take take) {
      host.world.bounds.chosen(node, take.release(), host.policies.rules(component));
    }
    return choice;
  }

  @Override
  public Optional<Release> newest(ComponentId component, VersionRange range) {
    return policed.newest(component, range);
  }

  @Override
  public Optional<Release> exactly(ComponentId component, Version version) {
    return policed.exactly(component, version);
  }

  @Override
  public long lastIndex() {
    return host.world.releases.lastIndex();
  }

  @Override
  public boolean awaits(ComponentId component, Runnable known) {
    return policed.awaits(component, known);
  }

  @Override
  public void observed(
      ComponentId component,
      Version version,
      boolean passed,
      @Nullable LeaseHolder holder,
      String detail) {
    policed.observed(component, version, passed, holder, detail);
  }
}
