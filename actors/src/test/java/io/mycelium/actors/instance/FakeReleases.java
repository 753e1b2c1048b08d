package io.mycelium.actors.instance;

import io.mycelium.api.ComponentId;
import io.mycelium.api.Version;
import io.mycelium.api.VersionRange;
import io.mycelium.distribution.Digest;
import io.mycelium.distribution.source.SourceKind;
import io.mycelium.distribution.trust.KeyId;
import io.mycelium.runtime.lifecycle.BundleEvidence;
import io.mycelium.runtime.lifecycle.LeaseHolder;
import io.mycelium.runtime.lifecycle.Releases;
import io.mycelium.runtime.lifecycle.SourceBytes;
import java.nio.charset.StandardCharsets;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.CopyOnWriteArrayList;
import org.jspecify.annotations.Nullable;

/** A release log in memory. */
final class FakeReleases implements Releases {
  private final TreeMap<Version, Release> releases = new TreeMap<>();

  /** What was seen to work or to fail. */
  final List<String> seen = new CopyOnWriteArrayList<>();

  boolean servesData;
  boolean arePrograms;
  boolean isBehind;
  volatile boolean lacksRules;

  private long index;
  private @Nullable Version pin;

  void publish(ComponentId component, Version version) {
    index++;
    releases.put(
        version,
        new Release(component, version, rootOf(version), rootOf(version), index, false, false));
  }

  @Override
  public boolean hasCaughtUp() {
    return !isBehind;
  }

  void yank(Version version) {
    withdraw(version, false);
  }

  void revoke(Version version) {
    withdraw(version, true);
  }

  private void withdraw(Version version, boolean revoked) {
    index++;
    releases.computeIfPresent(
        version,
        (same, is) ->
            new Release(
                is.component(), version, is.root(), is.envelope(), is.logIndex(), true, revoked));
  }

  @Override
  public void observed(
      ComponentId component,
      Version version,
      boolean passed,
      @Nullable LeaseHolder holder,
      String detail) {
    seen.add("%s %s by %s: %s".formatted(version, passed, holder, detail));
  }

  /** New leases take this version and no other; null for the newest. */
  void pin(@Nullable Version version) {
    pin = version;
  }

  @Override
  public Choice choose(ComponentId component, VersionRange range, Set<Version> held) {
    Version only = pin;
    return only == null
        ? Releases.super.choose(component, range, held)
        : new Choice.Take(exactly(component, only).orElseThrow(), "pinned", true);
  }

  static Digest rootOf(Version version) {
    return Digest.of(version.toString().getBytes(StandardCharsets.UTF_8));
  }

  @Override
  public Optional<Release> newest(ComponentId component, VersionRange range) {
    return releases.values().stream()
        .filter(release -> range.contains(release.version()))
        .max(
            Comparator.comparing((Release release) -> !release.yanked())
                .thenComparing(Release::version));
  }

  @Override
  public Optional<Release> exactly(ComponentId component, Version version) {
    return Optional.ofNullable(releases.get(version));
  }

  @Override
  public long lastIndex() {
    return index;
  }

  @Override
  public boolean isProgram(ComponentId component, Version version) {
    return arePrograms;
  }

  @Override
  public boolean servesData(ComponentId component) {
    return servesData;
  }

  @Override
  public boolean awaits(ComponentId component, Runnable known) {
    return lacksRules;
  }

  static BundleEvidence evidenceOf(Digest root) {
    return new BundleEvidence(
        root,
        root,
        new KeyId("e".repeat(64)),
        "allowed",
        List.of(new SourceBytes("peer", SourceKind.PEER, 10)),
        10,
        5,
        4,
        0);
  }
}
