package io.mycelium.actors.registry;

import io.mycelium.actors.spore.LogHead;
import io.mycelium.actors.spore.NodeCard;
import io.mycelium.actors.witness.WitnessSet;
import io.mycelium.api.NodeId;
import io.mycelium.distribution.release.ReleaseLog;
import io.mycelium.distribution.release.WitnessedHead;
import io.mycelium.distribution.trust.KeyGroup;
import java.time.Duration;
import java.time.Instant;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Stream;

/**
 * One group of witnesses of the release log, with their signatures. Each node signs in its card how
 * far it has verified the log, never less than before. The witnesses are the nodes of the {@link
 * WitnessSet}, whatever cards claim, and more than half of them must agree. The fleet's root may
 * also name external witnesses, and how many of those must agree.
 *
 * @param who the group's name in messages
 * @param count the number of witnesses, which may include a member that was never heard
 * @param needed how many must agree
 * @param maxAge how long a witness's signature counts
 * @param vouches the signatures of the witnesses that were heard
 */
public record HeadWitnesses(
    String who, int count, int needed, Duration maxAge, List<Vouch> vouches) {
  /** For members; a card is renewed each minute. */
  public static final Duration MAX_AGE = Duration.ofMinutes(3);

  /** The limit for external witnesses, which sign only when they are run. */
  public static final Duration MAX_AGE_OUTSIDE = Duration.ofDays(1);

  /** How far the clock of a witness may be ahead of this node's. */
  public static final Duration MAX_SKEW = Duration.ofMinutes(1);

  /** Why no new entry of the log is used. The names are stable. */
  public enum Reason {
    /** No witness has been heard. */
    NO_WITNESSES,
    /** Too few witnesses have signed recently: they are down, or their signatures are withheld. */
    STALE_WITNESSES,
    /** The witnesses sign times in this node's future: its clock is behind. */
    CLOCK_BEHIND,
    /** The witnesses sign another log than the one that this node has read. */
    ANOTHER_LOG,
    /** The witnesses have not signed the new entries, or are ahead of this node. */
    NOT_WITNESSED_YET
  }

  /**
   * The head that one witness has signed.
   *
   * @param witness the id of its key
   * @param head how far it has verified the log
   * @param at the time of the signature, by the witness's clock
   */
  public record Vouch(String witness, LogHead head, Instant at) {}

  /** The joint verdict of the witnesses. */
  public sealed interface Verdict {
    /**
     * The log may be used up to an index.
     *
     * @param at the time that enough witnesses have signed
     */
    record Vouched(long index, Instant at) implements Verdict {}

    /** No new entry may be used; the text is human-readable. */
    record Refused(Reason reason, String text) implements Verdict {
      @Override
      public String toString() {
        return reason + ": " + text;
      }
    }
  }

  /** Copies the list. */
  public HeadWitnesses {
    vouches = List.copyOf(vouches);
  }

  /** Members, of which more than half must agree. */
  public HeadWitnesses(int count, List<Vouch> vouches) {
    this("witnesses", count, count / 2 + 1, MAX_AGE, vouches);
  }

  /**
   * The group of external witnesses.
   *
   * @param named the keys that the fleet's root has named
   */
  public static HeadWitnesses outside(KeyGroup named, List<WitnessedHead> heard) {
    return new HeadWitnesses(
        "external witnesses",
        named.keys().size(),
        named.threshold(),
        MAX_AGE_OUTSIDE,
        heard.stream()
            .map(
                each ->
                    new Vouch(
                        each.witness().hex(),
                        new LogHead(each.head().lastIndex(), each.head().root()),
                        each.at()))
            .toList());
  }

  /**
   * The granted witnesses, with the cards of those that are members. Of two witnesses, only members
   * count: otherwise a second node would make a fleet less available than one.
   */
  public static HeadWitnesses among(
      WitnessSet granted, Set<NodeId> members, Map<NodeId, NodeCard> cards) {
    List<NodeId> present = granted.nodes().stream().filter(members::contains).toList();
    int count = granted.nodes().size();
    return new HeadWitnesses(
        count == 2 && present.size() == 1 ? 1 : count,
        present.stream()
            .flatMap(node -> Stream.ofNullable(cards.get(node)))
            .map(
                card ->
                    new Vouch(
                        card.node().value(),
                        card.facts().releases(),
                        Instant.ofEpochMilli(card.version().writtenAtMs())))
            .toList());
  }

  /**
   * Decides how far a log that was verified here may be used.
   *
   * @param now by this node's clock
   * @param floor the latest time that was ever witnessed here, so that setting the clock back does
   *     not revive old signatures
   */
  public Verdict judge(ReleaseLog log, Instant now, Instant floor) {
    if (vouches.isEmpty()) {
      return new Verdict.Refused(
          Reason.NO_WITNESSES,
          "no signature has been received yet from any of %d %s".formatted(count, who));
    }
    Instant oldest = (now.isAfter(floor) ? now : floor).minus(maxAge);
    Instant newest = now.plus(MAX_SKEW);
    List<Vouch> timely =
        vouches.stream()
            .filter(vouch -> !vouch.at().isBefore(oldest) && !vouch.at().isAfter(newest))
            .toList();
    if (timely.size() < needed) {
      return untimely(timely.size(), now, newest, floor);
    }
    long last = log.head().lastIndex();
    List<Vouch> agreeing =
        timely.stream()
            .filter(vouch -> vouch.head().size() <= last)
            .filter(vouch -> log.rootAt(vouch.head().size()).equals(vouch.head().treeHead()))
            .toList();
    return agreeing.size() < needed ? disagreeing(timely, agreeing, last) : vouched(agreeing);
  }

  /**
   * The verdict of a quorum: at least one witness is honest, and has signed this index and time or
   * later ones.
   */
  private Verdict vouched(List<Vouch> agreeing) {
    return new Verdict.Vouched(
        least(agreeing, Comparator.comparingLong(vouch -> vouch.head().size())).head().size(),
        least(agreeing, Comparator.comparing(Vouch::at)).at());
  }

  private Vouch least(List<Vouch> agreeing, Comparator<Vouch> order) {
    return agreeing.stream().sorted(order.reversed()).skip(needed - 1L).findFirst().orElseThrow();
  }

  private Verdict untimely(int timely, Instant now, Instant newest, Instant floor) {
    long ahead = vouches.stream().filter(vouch -> vouch.at().isAfter(newest)).count();
    Instant last = vouches.stream().map(Vouch::at).max(Comparator.naturalOrder()).orElseThrow();
    return ahead > 0 && timely + ahead >= needed
        ? new Verdict.Refused(
            Reason.CLOCK_BEHIND,
            ("%d of %d %s signed with times up to %s, but this node's clock says %s: correct"
                    + " the clock")
                .formatted(ahead, count, who, last, now))
        : new Verdict.Refused(
            Reason.STALE_WITNESSES,
            "%d of %d %s have signed the release log within %s, %d must; the last did at %s, this node's clock says %s%s"
                .formatted(
                    timely,
                    count,
                    who,
                    maxAge,
                    needed,
                    last,
                    now,
                    floor.isAfter(newest)
                        ? ", but it has already used a signature from "
                            + floor
                            + "; that ends when they sign all of the log that this node has read"
                        : ""));
  }

  private Verdict disagreeing(List<Vouch> timely, List<Vouch> agreeing, long last) {
    List<String> others =
        timely.stream()
            .filter(vouch -> vouch.head().size() <= last && !agreeing.contains(vouch))
            .map(Vouch::witness)
            .toList();
    return others.isEmpty()
        ? new Verdict.Refused(
            Reason.NOT_WITNESSED_YET,
            "%d of %d %s have signed the release log as far as it was read here, %d must"
                .formatted(agreeing.size(), count, who, needed))
        : new Verdict.Refused(
            Reason.ANOTHER_LOG,
            "the %s %s have signed a different release log than the one this node received"
                .formatted(who, others));
  }
}
