package io.mycelium.actors.step;

import io.mycelium.api.ComponentId;
import io.mycelium.api.Version;
import io.mycelium.api.VersionRange;
import io.mycelium.distribution.Digest;
import io.mycelium.distribution.release.Release;
import io.mycelium.distribution.release.ReleaseLog;
import io.mycelium.runtime.lifecycle.Lease;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.stream.Collectors;

/** The releases of one state of the release log, as tasks have run them. Thread-safe. */
public final class RanReleases {
  private final ReleaseLog log;

  /** A release may have thousands of files, and a step thousands of items. */
  private final Map<Ran, Digest> contents = new ConcurrentHashMap<>();

  private record Held(ComponentId component, Version version) {}

  private record Ran(Set<Held> releases, ComponentId component, String operation) {}

  /** Has computed nothing yet. */
  public RanReleases(ReleaseLog log) {
    this.log = log;
  }

  /** The state that it answers for. */
  public ReleaseLog log() {
    return log;
  }

  Optional<Release> of(Lease lease) {
    return of(new Held(lease.component(), lease.version()));
  }

  private Optional<Release> of(Held held) {
    return log.bundle(held.component(), held.version())
        .flatMap(bundle -> log.release(held.component(), bundle.version()));
  }

  /** See {@link Recipe#contentOf}. */
  Digest contentOf(List<Lease> leases, ComponentId component, String operation) {
    Set<Held> all =
        leases.stream()
            .map(is -> new Held(is.component(), is.version()))
            .collect(Collectors.toSet());
    return contents.computeIfAbsent(
        new Ran(all, component, operation),
        _ ->
            Recipe.contentOf(
                all.stream().flatMap(held -> of(held).stream()).distinct().toList(),
                component,
                operation));
  }

  /** The memory that a program's operation has of its own in the newest release of a range. */
  long memoryBytes(ComponentId component, VersionRange range, String operation) {
    return log.newestFirst(component)
        .filter(release -> range.contains(release.version()))
        .findFirst()
        .flatMap(release -> release.verified().manifest().program())
        .map(program -> program.specOf(operation).memoryBytes())
        .orElse(0L);
  }
}
