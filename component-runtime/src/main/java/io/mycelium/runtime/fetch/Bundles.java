package io.mycelium.runtime.fetch;

import io.mycelium.api.ComponentId;
import io.mycelium.distribution.Digest;
import io.mycelium.runtime.lifecycle.BundleEvidence;
import io.mycelium.runtime.lifecycle.CachedVersion;
import io.mycelium.runtime.lifecycle.Download;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.Set;

/** The bundles of a node: on its disk, or to be fetched. Calls block; virtual threads make them. */
public interface Bundles {
  /** Receives the progress of a fetch, on any thread. */
  interface Progress {
    /** Bytes arrive. */
    void downloading(Download download);

    /** The download is complete and is being verified. */
    void verifying();
  }

  /**
   * Ensures that a verified bundle is on disk. Local chunks are reused; the rest comes from peers
   * first and from trusted sources second. The bundle is kept until {@link #retention} is called.
   *
   * @return why a fetched bundle was accepted; empty if it was already on disk
   * @throws BundleException when the bundle is unavailable or differs from the published one
   */
  Optional<BundleEvidence> fetch(Wanted wanted, Progress progress);

  /** The complete bundles of all components. */
  Set<Digest> roots();

  /** The components of which there are complete bundles; one may belong to several. */
  Set<ComponentId> components();

  /** The complete bundles of a component. */
  List<CachedVersion> holdings(ComponentId component);

  /**
   * The remaining retention of an unused bundle, which is the longest that any release with its
   * content asks for. The time runs from the first call, also across restarts, until {@link #fetch}
   * asks for the bundle again.
   *
   * @return zero if the retention is over or the bundle is not on disk
   */
  Duration retention(Digest root);

  /**
   * The human-readable reason to keep a bundle past its retention; empty if it may be deleted. No
   * reason keeps its unused trees, so they are deleted.
   */
  Optional<String> kept(Digest root);

  /** The bundles that slots use, as the manager records them; these are not evicted. */
  BundleUses uses();

  /** Deletes a bundle; returns the bytes that became free, 0 when it was not here. */
  long remove(Digest root);
}
