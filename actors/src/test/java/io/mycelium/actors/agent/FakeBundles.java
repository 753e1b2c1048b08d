package io.mycelium.actors.agent;

import io.mycelium.api.ComponentId;
import io.mycelium.api.Version;
import io.mycelium.distribution.Digest;
import io.mycelium.distribution.download.Progress;
import io.mycelium.distribution.source.SourceKind;
import io.mycelium.distribution.trust.KeyId;
import io.mycelium.runtime.fetch.BundleException;
import io.mycelium.runtime.fetch.BundleUses;
import io.mycelium.runtime.fetch.Bundles;
import io.mycelium.runtime.fetch.Wanted;
import io.mycelium.runtime.lifecycle.BundleEvidence;
import io.mycelium.runtime.lifecycle.CachedVersion;
import io.mycelium.runtime.lifecycle.Download;
import io.mycelium.runtime.lifecycle.SourceBytes;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CopyOnWriteArrayList;
import org.jspecify.annotations.Nullable;

/** A disk that holds one bundle or none. */
public final class FakeBundles implements Bundles {
  public static final Version ONE = Version.parse("1.0.0");
  public static final Digest ROOT = Digest.ofHex("ab".repeat(32));
  static final Duration RETENTION = Duration.ofMinutes(10);

  final List<String> asked = new CopyOnWriteArrayList<>();
  final BundleUses uses = new BundleUses();
  public volatile boolean cached;
  volatile Duration left = RETENTION;
  volatile Optional<String> kept = Optional.empty();
  public volatile @Nullable BundleException failure;

  public BundleEvidence evidence() {
    return new BundleEvidence(
        ROOT,
        ROOT,
        new KeyId("cd".repeat(32)),
        "allowed",
        List.of(new SourceBytes("peer:b", SourceKind.PEER, 10)),
        10,
        3,
        3,
        0);
  }

  public Download download() {
    return new Download(ONE, 5, 10, 2, 1, 0, evidence().sources());
  }

  @Override
  public Optional<BundleEvidence> fetch(Wanted wanted, Progress progress) {
    asked.add("fetch");
    failIfWanted();
    if (cached) {
      return Optional.empty();
    }
    progress.downloading(download());
    progress.verifying();
    cached = true;
    return Optional.of(evidence());
  }

  @Override
  public Set<Digest> roots() {
    return cached ? Set.of(ROOT) : Set.of();
  }

  @Override
  public Set<ComponentId> components() {
    failIfWanted();
    return cached ? Set.of(new ComponentId("counter")) : Set.of();
  }

  @Override
  public List<CachedVersion> holdings(ComponentId component) {
    failIfWanted();
    return cached ? List.of(new CachedVersion(ONE, ROOT, 10)) : List.of();
  }

  @Override
  public BundleUses uses() {
    return uses;
  }

  @Override
  public Duration retention(Digest root) {
    asked.add("retention");
    failIfWanted();
    Duration now = left;
    // A timer waits for all of it, if it can.
    left = now.compareTo(Removals.LONGEST_TIMER) > 0 ? now : Duration.ZERO;
    return now;
  }

  @Override
  public Optional<String> kept(Digest root) {
    return kept;
  }

  private void failIfWanted() {
    BundleException refused = failure;
    if (refused != null) {
      throw refused;
    }
  }

  @Override
  public long remove(Digest root) {
    cached = false;
    return 10;
  }
}
