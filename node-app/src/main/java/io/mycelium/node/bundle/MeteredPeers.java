package io.mycelium.node.bundle;

import io.mycelium.distribution.Digest;
import io.mycelium.distribution.download.DownloadReport;
import io.mycelium.distribution.download.PeerFinder;
import io.mycelium.distribution.peer.RateClass;
import io.mycelium.runtime.fetch.Peers;

/** Peers within the budgets of the links to their zones. */
record MeteredPeers(Peers peers, ZoneBudgets budgets) implements Peers {
  @Override
  public PeerFinder finder(Digest root, RateClass rateClass) {
    PeerFinder finder = peers.finder(root, rateClass);
    return () -> {
      PeerFinder.Found found = finder.find();
      return new PeerFinder.Found(
          found.peers().stream().map(budgets::metered).toList(), found.fetching(), found.wanting());
    };
  }

  @Override
  public void learn(DownloadReport report) {
    peers.learn(report);
  }
}
