package io.mycelium.simulation;

import io.mycelium.actors.placement.FleetView;
import io.mycelium.api.ComponentId;
import io.mycelium.api.NodeId;
import io.mycelium.api.Version;
import io.mycelium.api.VersionRange;
import io.mycelium.distribution.Digest;
import io.mycelium.distribution.release.ReleaseLog;
import io.mycelium.distribution.release.ReleaseStatement;
import io.mycelium.distribution.release.SignedStatement;
import io.mycelium.distribution.trust.KeyGroup;
import io.mycelium.distribution.trust.NamePattern;
import io.mycelium.distribution.trust.PublicKeySet;
import io.mycelium.distribution.trust.RootOfTrust;
import io.mycelium.distribution.trust.SigningKey;
import io.mycelium.runtime.lifecycle.Releases;
import java.nio.charset.StandardCharsets;
import java.security.NoSuchAlgorithmException;
import java.security.SecureRandom;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/** The published releases, which all nodes know at once. The component "app" needs "lib". */
final class SimulatedReleases implements Releases, FleetView.ReleaseView {
  static final List<String> COMPONENTS = List.of("app", "lib", "tool");
  static final String PROGRAM = "tool";
  static final long BYTES = 1_000;

  static final SigningKey ROOT = SigningKey.generate(fixedRandom(1));
  static final SigningKey NEXT_ROOT = SigningKey.generate(fixedRandom(2));

  /** The signed log, from which promotion takes only the fleet's id. */
  static final ReleaseLog LOG =
      ReleaseLog.rootedIn(new PublicKeySet(new byte[32], new byte[1_952]));

  /** The newest first. */
  final List<Releases.Release> published = new ArrayList<>();

  SimulatedReleases() {
    COMPONENTS.forEach(this::publish);
  }

  /** A generator that gives the same bytes in every run. */
  static SecureRandom fixedRandom(long seed) {
    try {
      SecureRandom fixed = SecureRandom.getInstance("SHA1PRNG");
      fixed.setSeed(seed);
      return fixed;
    } catch (NoSuchAlgorithmException e) {
      throw new IllegalStateException(e);
    }
  }

  /** The root's delegation of a name, which is the same in every run. */
  static byte[] statement(String name) {
    return statement(name, ROOT);
  }

  static byte[] statement(String name, SigningKey by) {
    return SignedStatement.sign(
            new ReleaseStatement.Delegate(new NamePattern(name), ROOT.publicKeys()), ROOT.id(), by)
        .cose();
  }

  /** The statement that makes {@link #NEXT_ROOT} the root. */
  static byte[] rotation() {
    KeyGroup next = KeyGroup.of(NEXT_ROOT.publicKeys());
    return SignedStatement.sign(
            new ReleaseStatement.Rotate(new RootOfTrust(2, next, next)), ROOT.id(), ROOT, NEXT_ROOT)
        .cose();
  }

  Version publish(String component) {
    Version version = Version.parse("1.%s.0".formatted(published.size()));
    Digest root = Digest.of((component + version).getBytes(StandardCharsets.UTF_8));
    published.addFirst(
        new Releases.Release(
            new ComponentId(component), version, root, root, lastIndex() + 1, false, false));
    return version;
  }

  @Override
  public Optional<Releases.Release> newest(ComponentId component, VersionRange range) {
    return published.stream()
        .filter(each -> each.component().equals(component) && range.contains(each.version()))
        .findFirst();
  }

  @Override
  public Optional<Releases.Release> exactly(ComponentId component, Version version) {
    return published.stream()
        .filter(each -> each.component().equals(component) && version.equals(each.version()))
        .findFirst();
  }

  @Override
  public boolean isProgram(ComponentId component, Version version) {
    return component.value().equals(PROGRAM);
  }

  @Override
  public long lastIndex() {
    return published.size();
  }

  @Override
  public long logIndex() {
    return lastIndex();
  }

  @Override
  public Optional<FleetView.ReleaseFacts> resolve(ComponentId component, VersionRange range) {
    if (SignedReleases.has(component)) {
      return SignedReleases.REGISTRY.resolve(component, range);
    }
    return newest(component, range)
        .map(
            found ->
                new FleetView.ReleaseFacts(component, found.version(), found.root(), BYTES, BYTES));
  }

  @Override
  public Optional<String> whyNone(ComponentId component, VersionRange range) {
    return Optional.empty();
  }

  @Override
  public FleetView.ReleaseFacts takenOn(
      NodeId node, FleetView.ReleaseFacts newest, VersionRange range) {
    return newest;
  }

  @Override
  public FleetView.Besides besides(NodeId node, FleetView.ReleaseFacts release) {
    return release.component().value().equals("app")
        ? new FleetView.Besides.Found(
            resolve(new ComponentId("lib"), VersionRange.ANY).stream().toList())
        : FleetView.Besides.NOTHING;
  }
}
