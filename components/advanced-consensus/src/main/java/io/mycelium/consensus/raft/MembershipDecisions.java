package io.mycelium.consensus.raft;

import io.mycelium.api.Members.Kind;
import io.mycelium.api.Members.Member;
import io.mycelium.api.NodeId;
import io.mycelium.consensus.raft.Roster.Candidate;
import java.util.List;
import java.util.Optional;
import java.util.function.Predicate;

/**
 * Who founds the group, and the leader's next change of members.
 *
 * @param nodes the fleet as gossip shows it; a member that answers is never removed on that basis
 */
record MembershipDecisions(List<Candidate> candidates, List<Member> nodes) {
  /** A smaller group tolerates no failure, so it keeps a lost member until it has a successor. */
  private static final int MIN_SIZE_WITHOUT_LOST = 3;

  /** One step towards the wanted members. */
  sealed interface Change {
    record Add(Peer peer) implements Change {}

    record Remove(Peer peer) implements Change {}

    /** The leader has to leave, so this member takes over first. */
    record HandOver(Peer peer) implements Change {}
  }

  /** The founders once all sclerotia are candidates; after a wait, those that are. */
  List<Peer> founders(boolean waited) {
    List<Peer> wanted = wanted();
    long sclerotia = nodes.stream().filter(MembershipDecisions::isSclerotium).count();
    return waited || wanted.size() == sclerotia ? wanted : List.of();
  }

  /** The next change. {@code answers} may be slow, and is not asked while nothing is amiss. */
  Optional<Change> next(String leader, List<Peer> members, Predicate<Peer> answers) {
    for (Peer member : members) {
      if (mustLeave(member, members.size(), answers)) {
        List<Peer> running =
            members.stream().filter(other -> !other.equals(member)).filter(answers).toList();
        if (running.size() > (members.size() - 1) / 2) {
          if (!member.id().equals(leader)) {
            return Optional.of(new Change.Remove(member));
          }
          Optional<Peer> successor = running.stream().filter(peer -> !isLeaving(peer)).findFirst();
          if (successor.isPresent()) {
            return Optional.of(new Change.HandOver(successor.get()));
          }
        }
      }
    }
    return wanted().stream()
        .filter(peer -> !contains(members, peer) && answers.test(peer))
        .findFirst()
        .map(Change.Add::new);
  }

  /** The nodes whose records are no longer needed. */
  List<NodeId> obsolete(List<Peer> members) {
    return candidates.stream()
        .filter(each -> !contains(members, each.peer()))
        .filter(each -> each.leaving() || node(each.peer().node()).isEmpty())
        .map(each -> each.peer().node())
        .toList();
  }

  /** Whether gossip shows the node, and as no sclerotium. */
  boolean isDemoted(NodeId node) {
    return node(node).filter(each -> !isSclerotium(each)).isPresent();
  }

  private boolean mustLeave(Peer member, int size, Predicate<Peer> answers) {
    if (isLeaving(member)) {
      return true;
    }
    boolean replaced =
        candidates.stream()
            .map(Candidate::peer)
            .anyMatch(peer -> peer.node().equals(member.node()) && !peer.id().equals(member.id()));
    boolean lost = node(member.node()).filter(Member::reachable).isEmpty();
    return (replaced || isDemoted(member.node()) || (lost && size > MIN_SIZE_WITHOUT_LOST))
        && !answers.test(member);
  }

  private boolean isLeaving(Peer peer) {
    return candidates.stream()
        .anyMatch(each -> each.leaving() && each.peer().id().equals(peer.id()));
  }

  private List<Peer> wanted() {
    return candidates.stream()
        .filter(each -> !each.leaving())
        .map(Candidate::peer)
        .filter(peer -> node(peer.node()).filter(n -> n.reachable() && isSclerotium(n)).isPresent())
        .toList();
  }

  private Optional<Member> node(NodeId node) {
    return nodes.stream().filter(each -> each.node().equals(node)).findAny();
  }

  private static boolean contains(List<Peer> members, Peer peer) {
    return members.stream().anyMatch(member -> member.id().equals(peer.id()));
  }

  private static boolean isSclerotium(Member node) {
    return node.kind() == Kind.DEDICATED_SCLEROTIUM || node.kind() == Kind.DYNAMIC_SCLEROTIUM;
  }
}
