package io.mycelium.distribution.download;

import io.mycelium.api.NodeId;
import io.mycelium.distribution.source.Source;
import java.util.List;
import java.util.concurrent.atomic.AtomicBoolean;

/**
 * Finds the nodes that have a bundle, or fetch it as well and so will soon have some of it. A
 * download asks when it begins and again while it goes on, each time on a thread that may block.
 */
@FunctionalInterface
public interface PeerFinder {
  /** A finder without peers. */
  PeerFinder NOBODY = () -> Found.NOTHING;

  /** Runs one search. */
  Found find();

  /** A finder that returns these peers once, since each is good for one session. */
  static PeerFinder of(List<Source> peers) {
    AtomicBoolean named = new AtomicBoolean();
    return () -> named.getAndSet(true) ? Found.NOTHING : new Found(peers, List.of());
  }

  /**
   * The result of a search.
   *
   * @param peers the peers that offer the bundle or a part of it, best first
   * @param fetching the nodes of this zone that fetch it now, this one first; empty when it is the
   *     only one
   * @param wanting how many nodes of this zone want it, this one included; for a file, also those
   *     that read it in order and so offer no part
   */
  record Found(List<Source> peers, List<NodeId> fetching, int wanting) {
    /** An empty result. */
    public static final Found NOTHING = new Found(List.of(), List.of());

    /** A result in which only the fetching nodes want the content. */
    public Found(List<Source> peers, List<NodeId> fetching) {
      this(peers, fetching, fetching.size());
    }

    /** Copies the lists. */
    public Found {
      peers = List.copyOf(peers);
      fetching = List.copyOf(fetching);
    }
  }
}
