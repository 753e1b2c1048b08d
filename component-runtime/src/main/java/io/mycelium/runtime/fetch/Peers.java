package io.mycelium.runtime.fetch;

import io.mycelium.distribution.Digest;
import io.mycelium.distribution.download.DownloadReport;
import io.mycelium.distribution.download.PeerFinder;
import io.mycelium.distribution.peer.RateClass;

/** Other nodes as sources. */
@FunctionalInterface
public interface Peers {
  /** A finder, for one download, of the peers that have a bundle or are fetching it too. */
  PeerFinder finder(Digest root, RateClass rateClass);

  /** Receives the report of a download from peers, also of a failed one. */
  default void learn(DownloadReport report) {}
}
