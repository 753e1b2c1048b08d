package io.mycelium.simulation;

import io.mycelium.api.ComponentId;
import io.mycelium.distribution.Digest;
import io.mycelium.distribution.trust.KeyId;
import io.mycelium.runtime.fetch.BundleException;
import io.mycelium.runtime.fetch.BundleUses;
import io.mycelium.runtime.fetch.Bundles;
import io.mycelium.runtime.fetch.Wanted;
import io.mycelium.runtime.lifecycle.BundleEvidence;
import io.mycelium.runtime.lifecycle.CachedVersion;
import io.mycelium.runtime.lifecycle.Download;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.Collectors;

/** The bundle cache of a node, which keeps nothing beyond its use. */
record SimulatedBundles(Machine machine, Faults faults, BundleUses uses) implements Bundles {
  @Override
  public Optional<BundleEvidence> fetch(Wanted wanted, Bundles.Progress progress) {
    Digest root = wanted.root();
    if (machine.bundles.containsKey(root)) {
      return Optional.empty();
    }
    progress.downloading(
        new Download(wanted.version(), 0, SimulatedReleases.BYTES, 0, 0, 0, List.of()));
    if (faults.hit(Action.FAIL_FETCH, machine.name).isPresent()) {
      throw new BundleException(BundleException.Kind.UNAVAILABLE, "no source answers");
    }
    if (faults.hit(Action.FULL_DISK, machine.name).isPresent()) {
      throw new BundleException(BundleException.Kind.UNAVAILABLE, "no space for the bundle");
    }
    progress.verifying();
    machine.bundles.put(root, wanted);
    return Optional.of(
        new BundleEvidence(
            root, root, KeyId.of(root), "allowed", List.of(), SimulatedReleases.BYTES, 1, 1, 0));
  }

  @Override
  public Set<Digest> roots() {
    return Set.copyOf(machine.bundles.keySet());
  }

  @Override
  public Set<ComponentId> components() {
    return machine.bundles.values().stream()
        .map(Wanted::component)
        .collect(Collectors.toCollection(TreeSet::new));
  }

  @Override
  public List<CachedVersion> holdings(ComponentId component) {
    return machine.bundles.values().stream()
        .filter(each -> each.component().equals(component))
        .map(each -> new CachedVersion(each.version(), each.root(), SimulatedReleases.BYTES))
        .toList();
  }

  @Override
  public Duration retention(Digest root) {
    return Duration.ZERO;
  }

  @Override
  public Optional<String> kept(Digest root) {
    return Optional.empty();
  }

  @Override
  public long remove(Digest root) {
    return machine.bundles.remove(root) == null ? 0 : SimulatedReleases.BYTES;
  }
}
