package io.mycelium.distribution.reputation;

import io.mycelium.api.NodeId;
import io.mycelium.distribution.Digest;
import io.mycelium.distribution.download.DownloadReport;
import io.mycelium.distribution.download.DownloadReport.SourceUse;
import io.mycelium.distribution.peer.P2PClient;
import io.mycelium.distribution.source.SourceId;
import java.net.InetAddress;
import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.Deque;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.SequencedMap;
import java.util.Set;
import java.util.TreeSet;
import java.util.random.RandomGenerator;
import java.util.stream.Collectors;

/** One node's ratings of its peers as download sources. Thread-safe. */
public final class Reputation {
  /** The most peers that are remembered; the one of which least is known is forgotten first. */
  public static final int MAX_PEERS = 1_024;

  /** How old a delivery note may be, and how far ahead of this node's clock, to be a proof. */
  static final Duration MAX_NOTE_AGE = Duration.ofHours(24);

  static final Duration MAX_CLOCK_AHEAD = Duration.ofMinutes(5);

  /** The lower bound of integrity that a proven peer must reach. */
  static final double PROVEN_INTEGRITY = 0.3;

  /** The expected service that a proven peer must reach. */
  private static final double PROVEN_SERVICE = 0.4;

  /** How often an unproven peer is asked before a proven one, so that it can prove itself. */
  private static final double TRY_OUT = 0.05;

  private static final double MIB = 1 << 20;

  private final NodeId self;
  private final InstantSource clock;
  private final RandomGenerator random;
  private final Map<NodeId, PeerRecord> seen = new HashMap<>();
  private final SequencedMap<NodeId, Hearsay> heard = new LinkedHashMap<>();

  /**
   * A reputation without any evidence yet.
   *
   * @param self the node that keeps these ratings
   * @param random chooses when an unproven peer is tried; need not be strong
   */
  public Reputation(NodeId self, InstantSource clock, RandomGenerator random) {
    this.self = self;
    this.clock = clock;
    this.random = random;
  }

  /** Looks up the digests of chunks in the manifests. */
  @FunctionalInterface
  public interface StatedDigests {
    /** The signed digest of a chunk; nothing if this node knows no such content. */
    Optional<Digest> of(Digest root, int chunk);
  }

  /**
   * The rating of a peer.
   *
   * @param standing the standing that follows from the rating
   * @param honesty how likely its next bytes are good, from 0 to 1; 0.5 for a stranger
   * @param service how likely it delivers what it offers, from 0 to 1
   * @param reporters how many others complain about it without proof
   * @param quarantinedUntil until when it is not asked; in the past if it is
   */
  public record Opinion(
      SourceStanding standing,
      double honesty,
      double service,
      int reporters,
      Instant quarantinedUntil) {}

  /** The current rating of a peer. */
  public synchronized Opinion of(NodeId peer) {
    Instant now = clock.instant();
    PeerRecord record = record(peer, now);
    Hearsay hearsay = heard.getOrDefault(peer, Hearsay.NONE);
    Evidence integrity =
        hearsay.addedTo(
            record.integrity(), reporter -> record(reporter, now).integrity().lowerBound(), now);
    SourceStanding standing =
        record.isQuarantined(now)
            ? SourceStanding.QUARANTINED
            : integrity.lowerBound() >= PROVEN_INTEGRITY
                    && record.service().expectation() >= PROVEN_SERVICE
                ? SourceStanding.PROVEN
                : SourceStanding.UNPROVEN;
    return new Opinion(
        standing,
        integrity.expectation(),
        record.service().expectation(),
        hearsay.complaints().size(),
        record.quarantinedUntil());
  }

  /** The peers with observations or complaints. */
  public synchronized Set<NodeId> known() {
    Set<NodeId> known = new TreeSet<>(seen.keySet());
    known.addAll(heard.keySet());
    return known;
  }

  /**
   * Orders the peers to ask: proven ones first, then the others, each in the given order, without
   * those in quarantine. Occasionally an unproven one is moved ahead.
   */
  public synchronized List<NodeId> order(List<NodeId> candidates) {
    Map<SourceStanding, Deque<NodeId>> groups =
        candidates.stream()
            .collect(
                Collectors.groupingBy(
                    peer -> of(peer).standing(), Collectors.toCollection(ArrayDeque::new)));
    Deque<NodeId> proven = groups.getOrDefault(SourceStanding.PROVEN, new ArrayDeque<>());
    Deque<NodeId> unproven = groups.getOrDefault(SourceStanding.UNPROVEN, new ArrayDeque<>());
    List<NodeId> ordered = new ArrayList<>();
    while (!proven.isEmpty() || !unproven.isEmpty()) {
      boolean tryOut = !unproven.isEmpty() && random.nextDouble() < TRY_OUT;
      ordered.add(proven.isEmpty() || tryOut ? unproven.removeFirst() : proven.removeFirst());
    }
    return ordered;
  }

  /** Learns from a download, also from one that failed. */
  public synchronized void learn(DownloadReport report) {
    Set<SourceId> liars =
        report.blamed().stream().map(DownloadReport.Blame::source).collect(Collectors.toSet());
    Instant now = clock.instant();
    report
        .sources()
        .forEach(
            (source, use) ->
                P2PClient.nodeOf(source)
                    .ifPresent(
                        peer ->
                            keep(
                                peer,
                                liars.contains(source)
                                    ? record(peer, now).lied(now)
                                    : served(record(peer, now), use, report.elapsed(), now),
                                now)));
  }

  private static PeerRecord served(
      PeerRecord record, SourceUse use, Duration elapsed, Instant now) {
    // A single burst can't earn trust: the credit is at most one MiB per second.
    double credit = Math.min(use.verifiedBytes() / MIB, Math.max(1, elapsed.toMillis() / 1e3));
    PeerRecord after = credit > 0 ? record.delivered(credit, now) : record;
    return use.trouble().isEmpty() ? after : after.failed(now);
  }

  /**
   * Records a complaint.
   *
   * @param from the address of the node that delivered it
   * @return whether it is new proof that the accused peer serves wrong bytes
   */
  public synchronized boolean hear(Complaint complaint, InetAddress from, StatedDigests stated) {
    NodeId about = complaint.about();
    if (complaint.reporter().equals(self) || about.equals(self)) {
      return false;
    }
    Instant now = clock.instant();
    DeliveryNote note = complaint.note();
    if (note != null && proves(note, stated, now)) {
      PeerRecord record = record(about, now);
      boolean news = note.delivery().at().isAfter(record.quarantinedUntil());
      if (news) {
        keep(about, record.lied(now), now);
      }
      return news;
    }
    if (!complaint.reporter().equals(about)) {
      Instant at = complaint.at().isBefore(now) ? complaint.at() : now;
      String place = Hearsay.placeOf(from);
      Hearsay before = heard.getOrDefault(about, Hearsay.NONE);
      heard.put(about, before.plus(new Hearsay.Heard(complaint.reporter(), place, at)));
      if (heard.size() > MAX_PEERS) {
        heard.pollFirstEntry();
      }
    }
    return false;
  }

  private static boolean proves(DeliveryNote note, StatedDigests stated, Instant now) {
    DeliveryNote.Delivery delivery = note.delivery();
    return !delivery.at().isBefore(now.minus(MAX_NOTE_AGE))
        && !delivery.at().isAfter(now.plus(MAX_CLOCK_AHEAD))
        && stated
            .of(delivery.root(), delivery.chunk())
            .filter(digest -> !digest.equals(delivery.digest()))
            .isPresent();
  }

  private PeerRecord record(NodeId peer, Instant now) {
    return seen.getOrDefault(peer, PeerRecord.UNKNOWN).asOf(now);
  }

  private void keep(NodeId peer, PeerRecord record, Instant now) {
    seen.put(peer, record);
    if (seen.size() > MAX_PEERS) {
      seen.entrySet().stream()
          .min(Comparator.comparingDouble(each -> each.getValue().asOf(now).integrity().weight()))
          .ifPresent(least -> seen.remove(least.getKey()));
    }
  }

  synchronized Map<NodeId, PeerRecord> records() {
    return Map.copyOf(seen);
  }

  synchronized void restore(Map<NodeId, PeerRecord> records) {
    seen.putAll(records);
  }
}
