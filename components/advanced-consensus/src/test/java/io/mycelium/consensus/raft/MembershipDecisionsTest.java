package io.mycelium.consensus.raft;

import static org.assertj.core.api.Assertions.assertThat;

import io.mycelium.api.Members.Kind;
import io.mycelium.api.Members.Member;
import io.mycelium.api.NodeId;
import io.mycelium.consensus.raft.MembershipDecisions.Change;
import io.mycelium.consensus.raft.Roster.Candidate;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import org.junit.jupiter.api.Test;

class MembershipDecisionsTest {
  private final Map<NodeId, Candidate> candidates = new TreeMap<>();
  private final Map<NodeId, Member> nodes = new TreeMap<>();
  private final Set<Peer> silent = new HashSet<>();
  private final Peer a = sclerotium("a", 1);
  private final Peer b = sclerotium("b", 1);
  private final Peer c = sclerotium("c", 1);

  @Test
  void founders_areAllSclerotia_orAfterAWaitThoseThatCame() {
    assertThat(decisions().founders(false)).containsExactly(a, b, c);
    candidates.remove(c.node());
    assertThat(decisions().founders(false)).isEmpty();
    assertThat(decisions().founders(true)).containsExactly(a, b);
  }

  @Test
  void promotedNode_isAdded_onceItAnswers() {
    Peer d = sclerotium("d", 1);
    silent.add(d);
    assertThat(next(a, b, c)).isEmpty();
    silent.clear();
    assertThat(next(a, b, c)).contains(new Change.Add(d));
  }

  @Test
  void leavingMember_isRemoved_onlyIfTheRestHasAQuorum() {
    leave(c);
    assertThat(next(a, b, c)).contains(new Change.Remove(c));
    silent.add(b);
    assertThat(next(a, b, c)).isEmpty();
    Peer d = sclerotium("d", 1);
    assertThat(next(a, b, c)).contains(new Change.Add(d));
    assertThat(next(a, b, c, d)).contains(new Change.Remove(c));
  }

  @Test
  void leavingLeader_addsASuccessor_andHandsOver() {
    leave(a);
    assertThat(next(a)).contains(new Change.Add(b));
    assertThat(next(a, b)).contains(new Change.HandOver(b));
  }

  @Test
  void lostMember_isRemoved_onlyAfterItsSuccessorHasJoined() {
    nodes.remove(c.node());
    silent.add(c);
    assertThat(next(a, b, c)).isEmpty();
    Peer d = sclerotium("d", 1);
    assertThat(next(a, b, c, d)).contains(new Change.Remove(c));
    assertThat(decisions().obsolete(List.of(a, b, c, d))).isEmpty();
    assertThat(decisions().obsolete(List.of(a, b, d))).containsExactly(c.node());
  }

  @Test
  void memberThatAnswers_isNotRemovedOnGossip() {
    nodes.put(c.node(), new Member(c.node(), Kind.RHIZOMORPH, "", true, 1));
    assertThat(next(a, b, c)).isEmpty();
    silent.add(c);
    assertThat(next(a, b, c)).contains(new Change.Remove(c));
  }

  @Test
  void memberThatLostItsData_isRemoved_andThenAddedUnderItsNewId() {
    Peer again = sclerotium("c", 2);
    silent.add(c);
    assertThat(next(a, b, c)).contains(new Change.Remove(c));
    assertThat(next(a, b)).contains(new Change.Add(again));
  }

  private Peer sclerotium(String digit, int storage) {
    Peer peer = new Peer(digit.repeat(NodeId.LENGTH) + "-" + storage, digit + ":7500");
    candidates.put(peer.node(), new Candidate(peer, false));
    nodes.put(peer.node(), new Member(peer.node(), Kind.DYNAMIC_SCLEROTIUM, "", true, 1));
    return peer;
  }

  private void leave(Peer peer) {
    candidates.put(peer.node(), new Candidate(peer, true));
  }

  private Optional<Change> next(Peer... members) {
    return decisions().next(a.id(), List.of(members), peer -> !silent.contains(peer));
  }

  private MembershipDecisions decisions() {
    return new MembershipDecisions(List.copyOf(candidates.values()), List.copyOf(nodes.values()));
  }
}
