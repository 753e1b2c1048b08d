package io.mycelium.node.bundle;

import io.mycelium.actors.wording.StoredCode;
import io.mycelium.api.Version;
import io.mycelium.distribution.Digest;
import io.mycelium.distribution.bundle.BundleReader;
import io.mycelium.distribution.bundle.ContentLayout;
import io.mycelium.distribution.bundle.VerifiedManifest;
import io.mycelium.distribution.cache.ComponentDiskCache;
import io.mycelium.distribution.cache.Copies;
import io.mycelium.distribution.cache.Holding;
import io.mycelium.distribution.trust.VerificationException;
import io.mycelium.runtime.version.UpdateRules;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.BasicFileAttributes;
import java.nio.file.attribute.FileTime;
import java.time.Instant;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Function;
import java.util.stream.Collectors;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The cached bundles that {@code min-copies} does not protect: a newer version has replaced them,
 * and this machine's source folder or another trusted source has a verified copy. A rollback or a
 * task that asks for such a version reads it from there. Verifying another source's copy costs a
 * download, so that is done only when nothing else keeps the bundle.
 */
final class SpareBundles {
  private static final String WHY =
      "superseded, its %s time has expired, and a trusted source has it"
          .formatted(StoredCode.RETENTION.text());

  private static final Logger LOG = LoggerFactory.getLogger(SpareBundles.class);

  /** The result of reading a file, which holds while its size and time stay. */
  private record Check(long bytes, FileTime modified, boolean intact) {}

  private final Path source;
  private final Map<Digest, Check> checks = new HashMap<>();
  private volatile Set<Digest> spare = Set.of();

  SpareBundles(Path source) {
    this.source = source;
  }

  /** Whether a version is older than the newest, and no pin, policy or rollout selects it. */
  static boolean isSuperseded(Version held, Version newest, UpdateRules rules) {
    return held.compareTo(newest) < 0
        && !held.equals(rules.fleetPin())
        && !rules.nodePins().containsValue(held)
        && !rules.ceiling().equals(Optional.of(held))
        && !rules.watches(held);
  }

  /** Answers from memory. */
  boolean has(Digest root) {
    return spare.contains(root);
  }

  /** The copies on other nodes, of which a spare bundle needs none. */
  Copies or(Copies onNodes) {
    return root -> has(root) ? Optional.of(Copies.Holders.ENOUGH) : onNodes.of(root);
  }

  /**
   * Finds the spare bundles. Deletes those that have just become spare after their retention, which
   * the agent would check again only in an hour. Blocks; one call at a time.
   *
   * @param superseded the manifest of a content, if all its releases are superseded
   */
  void round(
      ComponentDiskCache disk,
      SourceCopies others,
      Function<Digest, Optional<VerifiedManifest>> superseded,
      Instant now) {
    List<Digest> cached =
        disk.holdings().stream().filter(Holding::complete).map(Holding::root).toList();
    checks.keySet().retainAll(Set.copyOf(cached));
    Set<Digest> before = spare;
    spare =
        cached.stream()
            .filter(root -> superseded.apply(root).filter(this::isInSource).isPresent())
            .collect(Collectors.toUnmodifiableSet());
    for (Digest root : disk.expired(now)) {
      boolean leaves;
      if (has(root)) {
        leaves = !before.contains(root) && disk.keptByRules(root).isEmpty();
      } else {
        Optional<VerifiedManifest> bundle = superseded.apply(root);
        // A pin or a lease may come during the download, so the expiry is read again.
        leaves =
            bundle.isPresent()
                && others.mayVerify(root, now)
                && disk.isKeptOnlyAsCopy(root)
                && others.verify(ContentLayout.of(bundle.get().manifest()), now)
                && disk.expired(now).contains(root);
      }
      if (leaves) {
        var _ = disk.evict(root, WHY);
      }
    }
  }

  private boolean isInSource(VerifiedManifest bundle) {
    Digest root = bundle.manifest().root();
    Path file = source.resolve(root.hex() + ".bundle");
    try {
      BasicFileAttributes now = Files.readAttributes(file, BasicFileAttributes.class);
      Check check = checks.get(root);
      if (check == null
          || check.bytes() != now.size()
          || !check.modified().equals(now.lastModifiedTime())) {
        check = new Check(now.size(), now.lastModifiedTime(), isIntact(file, bundle));
        checks.put(root, check);
      }
      return check.intact();
    } catch (IOException absentOrUnreadable) {
      return false;
    }
  }

  /** The file may have the envelope of another release with this content. */
  private static boolean isIntact(Path file, VerifiedManifest bundle) throws IOException {
    try (BundleReader reader = BundleReader.open(file)) {
      for (int index = 0; index < bundle.manifest().chunks().size(); index++) {
        var _ = reader.chunk(bundle, index);
      }
      return Files.size(file) == reader.contentOffset() + bundle.manifest().contentBytes();
    } catch (VerificationException e) {
      LOG.warn("the cache keeps a bundle whose copy in the source is damaged: {}", e.getMessage());
      return false;
    }
  }
}
