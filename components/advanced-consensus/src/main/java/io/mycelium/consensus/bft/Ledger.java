package io.mycelium.consensus.bft;

import static io.mycelium.consensus.bft.InvalidDataException.require;

import io.mycelium.api.NodeId;
import io.mycelium.consensus.trust.Evidence;
import io.mycelium.consensus.trust.MissedRounds;
import io.mycelium.consensus.trust.TrustCalculator;
import java.util.Collections;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.Function;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * The replicated state: a function of the chain of blocks alone.
 *
 * @param count how many values are ordered, in all epochs
 * @param timeMs the time of the last block that has changed anything
 * @param reports the last report of each member in this epoch
 */
record Ledger(
    long count,
    long timeMs,
    List<Missed> missed,
    List<Conviction> convictions,
    List<Notice.Report> reports)
    implements Encodable {
  static final Ledger EMPTY = new Ledger(0, 0, List.of(), List.of(), List.of());

  // With these limits, a checkpoint fits into one message.
  private static final int MAX_MISSED = 64;
  private static final int MAX_CONVICTIONS = 24;

  /** Missed rounds with a lower weight are dropped. */
  private static final double MIN_WEIGHT = 0.01;

  record Missed(NodeId node, MissedRounds rounds) implements Encodable {
    static Missed read(Decoder in) {
      return new Missed(
          in.node(),
          new MissedRounds(in.number(), Double.longBitsToDouble(in.number()), in.number()));
    }

    @Override
    public void write(Encoder out) {
      out.node(node).number(rounds.count());
      out.number(Double.doubleToLongBits(rounds.weight())).number(rounds.lastMs());
    }
  }

  record Conviction(NodeId node, long epoch, Notice.Equivocation proof) implements Encodable {
    @Override
    public void write(Encoder out) {
      out.node(node).number(epoch).add(proof);
    }
  }

  static Ledger read(Decoder in) {
    return new Ledger(
        in.number(),
        in.number(),
        in.list(MAX_MISSED, Missed::read),
        in.list(
            MAX_CONVICTIONS,
            _ -> new Conviction(in.node(), in.number(), Notice.Equivocation.read(in))),
        in.list(Epoch.MAX_MEMBERS, Notice.Report::read));
  }

  @Override
  public void write(Encoder out) {
    out.number(count).number(timeMs).list(missed).list(convictions).list(reports);
  }

  Bytes digest() {
    return encoded().digest();
  }

  /** The ledger after a block. It no longer changes once a quorum has named the successors. */
  Ledger after(
      Epoch epoch,
      long blockTimeMs,
      int values,
      List<Notice> notices,
      @Nullable Timeouts timeouts) {
    boolean isEmpty = values == 0 && notices.isEmpty();
    if (isFinal(epoch)) {
      require(isEmpty, "a block has content after the end of its epoch");
      return this;
    }
    if (isEmpty && timeouts == null) {
      return this;
    }
    long now = Math.max(timeMs, blockTimeMs);
    List<Missed> remembered =
        missed.stream().filter(each -> each.rounds().weightAt(now) >= MIN_WEIGHT).toList();
    Ledger next = new Ledger(count + values, now, remembered, convictions, reports);
    for (Notice notice : notices) {
      next = next.isNews(epoch, notice) ? next.with(epoch, notice) : next;
    }
    return timeouts == null
        ? next
        : timeouts.missedLeader().map(epoch::node).map(next::withMissedRound).orElse(next);
  }

  /** Whether a verified notice would change this ledger. */
  boolean isNews(Epoch epoch, Notice notice) {
    return switch (notice) {
      case Notice.Equivocation _ ->
          convictions.size() < MAX_CONVICTIONS && conviction(epoch.node(notice.member())).isEmpty();
      case Notice.Report report ->
          report.sequence() > report(report.member()).map(Notice.Report::sequence).orElse(0L);
    };
  }

  private Ledger with(Epoch epoch, Notice notice) {
    return switch (notice) {
      case Notice.Equivocation proof -> {
        Conviction conviction = new Conviction(epoch.node(proof.member()), epoch.number(), proof);
        yield new Ledger(
            count, timeMs, missed, put(convictions, conviction, Conviction::node), reports);
      }
      case Notice.Report report ->
          new Ledger(
              count, timeMs, missed, convictions, put(reports, report, Notice.Report::member));
    };
  }

  private Ledger withMissedRound(NodeId node) {
    List<Missed> all = put(missed, new Missed(node, missedBy(node).plusOne(timeMs)), Missed::node);
    List<Missed> newest = all.subList(Math.max(0, all.size() - MAX_MISSED), all.size());
    return new Ledger(count, timeMs, newest, convictions, reports);
  }

  private static <T> List<T> put(List<T> list, T value, Function<T, Object> key) {
    return Stream.concat(
            list.stream().filter(each -> !key.apply(each).equals(key.apply(value))),
            Stream.of(value))
        .toList();
  }

  Ledger withoutReports() {
    return new Ledger(count, timeMs, missed, convictions, List.of());
  }

  Optional<Notice.Report> report(int member) {
    return reports.stream().filter(report -> report.member() == member).findFirst();
  }

  Optional<Conviction> conviction(NodeId node) {
    return convictions.stream().filter(each -> each.node().equals(node)).findFirst();
  }

  private MissedRounds missedBy(NodeId node) {
    return missed.stream()
        .filter(each -> each.node().equals(node))
        .map(Missed::rounds)
        .findFirst()
        .orElse(MissedRounds.NONE);
  }

  /** The members of the next epoch; empty unless a quorum has named the same. */
  List<Member> successors(Epoch epoch) {
    List<List<Member>> named = reports.stream().map(each -> each.view().successors()).toList();
    return named.stream()
        .filter(members -> Collections.frequency(named, members) >= epoch.quorum())
        .findFirst()
        .orElse(List.of());
  }

  boolean isFinal(Epoch epoch) {
    return !successors(epoch).isEmpty();
  }

  TrustCalculator trust(Epoch epoch) {
    return new TrustCalculator(epoch.faults(), timeMs);
  }

  List<NodeId> leaders(Epoch epoch) {
    return trust(epoch)
        .leaders(epoch.members().stream().map(Member::node).map(this::evidenceOn).toList());
  }

  /** The evidence on all members, and on every other node that has any. */
  List<Evidence> evidence(Epoch epoch) {
    Set<NodeId> nodes = new TreeSet<>();
    epoch.members().forEach(member -> nodes.add(member.node()));
    missed.forEach(each -> nodes.add(each.node()));
    convictions.forEach(each -> nodes.add(each.node()));
    ratings().forEach(each -> nodes.add(each.node()));
    return nodes.stream().map(this::evidenceOn).toList();
  }

  private Evidence evidenceOn(NodeId node) {
    return new Evidence(
        node,
        conviction(node).isPresent(),
        missedBy(node),
        ratings().filter(each -> each.node().equals(node)).map(FleetView.Rating::percent).toList());
  }

  private Stream<FleetView.Rating> ratings() {
    return reports.stream().flatMap(report -> report.view().ratings().stream());
  }
}
