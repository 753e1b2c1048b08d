package io.mycelium.actors.agent.fetch;

import io.mycelium.distribution.Digest;
import io.mycelium.distribution.download.DownloadReport;
import io.mycelium.distribution.download.PeerFinder;
import io.mycelium.distribution.peer.RateClass;

/** Other nodes as sources. */
@FunctionalInterface
public interface Peers {
  /** What finds those that have a bundle, or fetch it too, for one download. */
  PeerFinder finder(Digest root, RateClass rateClass);

  /** Hears what a download from them was like, also of one that failed. */
  default void learn(DownloadReport report) {}
}
