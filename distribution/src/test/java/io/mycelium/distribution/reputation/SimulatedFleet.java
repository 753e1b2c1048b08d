package io.mycelium.distribution.reputation;

import io.mycelium.api.NodeId;
import io.mycelium.distribution.Digest;
import io.mycelium.distribution.download.DownloadReport;
import io.mycelium.distribution.download.DownloadReport.Blame;
import io.mycelium.distribution.download.DownloadReport.SourceUse;
import io.mycelium.distribution.peer.P2PClient;
import io.mycelium.distribution.reputation.DeliveryNote.Delivery;
import io.mycelium.distribution.source.SourceId;
import io.mycelium.distribution.source.SourceKind;
import java.net.InetAddress;
import java.net.UnknownHostException;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.SplittableRandom;

/**
 * A fleet in which each honest node downloads a bundle every two hours from nodes that have it, of
 * which some lie. The opinions are those of the program; time, network and disk are not there.
 */
final class SimulatedFleet {
  static final int HOURS = 48;

  private static final int STEP_HOURS = 2;

  private static final int CHUNKS = 64;
  private static final int CHUNK_BYTES = 1 << 20;
  private static final int HOLDERS = 32;
  private static final int ASKED = 16;
  private static final int USED = 8;
  private static final int WINDOW = 8;
  private static final NodeId NOBODY = new NodeId("0".repeat(NodeId.LENGTH));
  private static final Digest ROOT = Digest.of(new byte[] {1});
  private static final Digest RIGHT = Digest.of(new byte[] {2});
  private static final Digest WRONG = Digest.of(new byte[] {3});

  /**
   * What the liars do.
   *
   * @param name for the table
   * @param liars how many of the nodes lie
   * @param lieEvery they send one wrong chunk in so many
   * @param honestHours how long they behave at first
   * @param newIdentities whether they come back under a new name each time
   * @param slander whether they complain about every honest node
   * @param admit whether they sign for what they send, as a node with a rotten disk does
   * @param nodes how many nodes there are in all
   * @param spread whether each liar is in a network of its own, and not all in one
   */
  record Liars(
      String name,
      int liars,
      int lieEvery,
      int honestHours,
      boolean newIdentities,
      boolean slander,
      boolean admit,
      int nodes,
      boolean spread) {
    /** Liars of one network among a hundred nodes. */
    Liars(
        String name,
        int liars,
        int lieEvery,
        int honestHours,
        boolean newIdentities,
        boolean slander,
        boolean admit) {
      this(name, liars, lieEvery, honestHours, newIdentities, slander, admit, 100, false);
    }
  }

  /** What the honest nodes go by. */
  enum Memory {
    /** Nothing but the download that runs. */
    NONE,
    /** What they have seen themselves. */
    SEEN,
    /** That, and what others say. */
    SEEN_AND_HEARD
  }

  /**
   * What came of it.
   *
   * @param first wrong chunks for each hundred good ones in the first downloads with lies
   * @param secondDay the same over the second day
   * @param spurned of a hundred honest peers that an honest node has seen prove themselves, how
   *     many it takes for unproven at the end because of what others say
   * @param trusted of a hundred chunks of the second day, how many no peer could be asked for
   */
  record Outcome(double first, double secondDay, double spurned, double trusted) {}

  private final Liars liars;
  private final Memory memory;
  private final SplittableRandom random;
  private final int nodes;
  private final List<NodeId> ids;
  private final List<Reputation> opinions = new ArrayList<>();
  private final List<Map<NodeId, Complaint>> complaints = new ArrayList<>();
  private Instant now = Instant.parse("2026-01-01T00:00:00Z");
  private int hour;
  private long wrong;
  private long good;
  private long fromTrusted;

  /** Starts with nodes that know nothing of each other. */
  SimulatedFleet(Liars liars, Memory memory, long seed) {
    this.liars = liars;
    this.memory = memory;
    this.random = new SplittableRandom(seed);
    this.nodes = liars.nodes();
    this.ids = new ArrayList<>(Collections.nCopies(nodes, NOBODY));
    name();
    for (int i = 0; i < nodes; i++) {
      opinions.add(new Reputation(id(i), () -> now, random.split()));
      complaints.add(new LinkedHashMap<>());
    }
  }

  Outcome run() {
    double first = 0;
    for (hour = 0; hour < HOURS; hour += STEP_HOURS) {
      name();
      if (hour == HOURS / 2) {
        wrong = 0;
        good = 0;
        fromTrusted = 0;
      }
      for (int node = liars.liars(); node < nodes; node++) {
        download(node);
      }
      if (hour == liars.honestHours()) {
        first = percent(wrong, good);
      }
      now = now.plus(Duration.ofHours(STEP_HOURS));
    }
    return new Outcome(
        first, percent(wrong, good), spurned(), percent(fromTrusted, good + fromTrusted));
  }

  private boolean isLiar(int node) {
    return node < liars.liars();
  }

  private NodeId id(int node) {
    return ids.get(node);
  }

  /** Liars are the first nodes; those that take a new name each time have the hour in it. */
  private void name() {
    for (int node = 0; node < nodes; node++) {
      int name = isLiar(node) && liars.newIdentities() ? (1 + hour) * nodes + node : node;
      ids.set(node, new NodeId("%064x".formatted(1 + name)));
    }
  }

  private void download(int asker) {
    Map<NodeId, Integer> holders = new LinkedHashMap<>();
    for (int node : random.ints(0, nodes).distinct().limit(HOLDERS + 1).toArray()) {
      if (node != asker && holders.size() < HOLDERS) {
        holders.put(id(node), node);
      }
    }
    List<NodeId> candidates = List.copyOf(holders.keySet());
    List<NodeId> ordered =
        memory != Memory.NONE ? opinions.get(asker).order(candidates) : candidates;
    List<Integer> asked =
        ordered.stream().limit(ASKED).map(node -> holders.getOrDefault(node, asker)).toList();
    if (memory == Memory.SEEN_AND_HEARD) {
      asked.forEach(peer -> hearFrom(asker, peer));
    }
    transfer(asker, asked);
  }

  private void hearFrom(int asker, int peer) {
    if (isLiar(peer) && liars.slander()) {
      for (int i = 0; i < 4; i++) {
        int victim = liars.liars() + random.nextInt(nodes - liars.liars());
        hear(asker, peer, new Complaint(id(peer), id(victim), now, null, new byte[0]));
      }
    }
    List.copyOf(complaints.get(peer).values()).forEach(each -> hear(asker, peer, each));
  }

  private void hear(int asker, int peer, Complaint complaint) {
    boolean proven =
        opinions.get(asker).hear(complaint, address(peer), (root, chunk) -> Optional.of(RIGHT));
    if (proven) {
      tell(asker, complaint);
    }
  }

  private void tell(int node, Complaint complaint) {
    Map<NodeId, Complaint> told = complaints.get(node);
    told.remove(complaint.about());
    told.put(complaint.about(), complaint);
    if (told.size() > 4) {
      told.remove(told.keySet().iterator().next());
    }
  }

  /** All sources give their window in turn; who sends a wrong chunk is not asked again. */
  private void transfer(int asker, List<Integer> asked) {
    Map<SourceId, SourceUse> uses = new LinkedHashMap<>();
    List<Blame> blamed = new ArrayList<>();
    List<Integer> waiting = new ArrayList<>(asked);
    List<Integer> open = new ArrayList<>();
    Map<Integer, Integer> delivered = new HashMap<>();
    Map<Integer, Integer> windows = firstWindows(asker, asked);
    int missing = CHUNKS;
    while (missing > 0) {
      while (open.size() < USED && !waiting.isEmpty()) {
        open.add(waiting.removeFirst());
      }
      if (open.isEmpty()) {
        fromTrusted += missing;
        break;
      }
      int peer = open.removeFirst();
      int chunks = Math.min(missing, windows.getOrDefault(peer, 1));
      SourceId source = P2PClient.sourceId(id(peer));
      if (lies(peer, chunks)) {
        wrong += chunks;
        blamed.add(new Blame(source, 0, RIGHT, WRONG));
        complain(asker, peer);
      } else {
        missing -= chunks;
        good += chunks;
        int sum = delivered.merge(peer, chunks, Integer::sum);
        windows.merge(peer, Math.min(WINDOW, sum), Math::max);
        open.add(peer);
      }
      int all = delivered.getOrDefault(peer, 0);
      uses.put(source, new SourceUse(SourceKind.PEER, (long) all * CHUNK_BYTES, all, 1, ""));
    }
    if (memory != Memory.NONE) {
      opinions
          .get(asker)
          .learn(new DownloadReport(ROOT, Duration.ofSeconds(10), uses, blamed, 0, 0, 0));
    }
  }

  private Map<Integer, Integer> firstWindows(int asker, List<Integer> asked) {
    Map<Integer, Integer> windows = new HashMap<>();
    for (int peer : asked) {
      boolean free =
          memory == Memory.NONE
              || opinions.get(asker).of(id(peer)).standing() == SourceStanding.PROVEN;
      windows.put(peer, free ? WINDOW : 1);
    }
    return windows;
  }

  private boolean lies(int peer, int chunks) {
    if (!isLiar(peer) || hour < liars.honestHours()) {
      return false;
    }
    return random.nextDouble() >= Math.pow(1 - 1.0 / liars.lieEvery(), chunks);
  }

  private void complain(int asker, int about) {
    DeliveryNote note =
        liars.admit()
            ? new DeliveryNote(id(about), new Delivery(ROOT, 0, WRONG, now), new byte[0])
            : null;
    tell(asker, new Complaint(id(asker), id(about), now, note, new byte[0]));
  }

  /** Honest nodes are each in a network of their own; so are liars, or all in one. */
  private InetAddress address(int node) {
    int network = isLiar(node) && !liars.spread() ? nodes : node;
    try {
      return InetAddress.getByAddress(
          new byte[] {10, (byte) (network >> Byte.SIZE), (byte) network, 1});
    } catch (UnknownHostException e) {
      throw new IllegalStateException(e);
    }
  }

  private double spurned() {
    long proven = 0;
    long spurned = 0;
    for (int asker = liars.liars(); asker < nodes; asker++) {
      Reputation opinion = opinions.get(asker);
      Map<NodeId, PeerRecord> records = opinion.records();
      for (int peer = liars.liars(); peer < nodes; peer++) {
        PeerRecord record = records.getOrDefault(id(peer), PeerRecord.UNKNOWN).asOf(now);
        if (record.integrity().lowerBound() >= Reputation.PROVEN_INTEGRITY) {
          proven++;
          spurned += opinion.of(id(peer)).standing() == SourceStanding.PROVEN ? 0 : 1;
        }
      }
    }
    return percent(spurned, proven);
  }

  private static double percent(long part, long whole) {
    return whole == 0 ? 0 : 100.0 * part / whole;
  }
}
