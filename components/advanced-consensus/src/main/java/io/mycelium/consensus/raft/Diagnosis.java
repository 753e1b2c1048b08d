package io.mycelium.consensus.raft;

import io.mycelium.api.Members.Member;
import io.mycelium.api.NodeId;
import io.mycelium.consensus.raft.Roster.Candidate;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Predicate;

/**
 * Why the group has no quorum, as far as this node can know.
 *
 * @param answers whether a peer has answered the last request to it
 */
record Diagnosis(List<Candidate> candidates, List<Member> nodes, Predicate<Peer> answers) {
  private static final String RESIDENT = "'mycelium describe resident consensus' shows why";

  /** The causes, and the last resort. */
  String explain() {
    return causes() + "; if a majority can't return with its files, run raft.recover";
  }

  /** The cause on each node that has one. */
  String causes() {
    List<String> causes = new ArrayList<>();
    for (Candidate candidate : candidates) {
      String cause = cause(candidate);
      if (!cause.isEmpty()) {
        causes.add("on node %s, %s".formatted(candidate.peer().node(), cause));
      }
    }
    return causes.isEmpty()
        ? "the members have no leader; check that they reach each other at the addresses in raft.status"
        : String.join("; ", causes);
  }

  private String cause(Candidate candidate) {
    NodeId node = candidate.peer().node();
    String problem = candidate.condition().problem();
    if (answers.test(candidate.peer())) {
      return problem;
    }
    if (nodes.stream().noneMatch(each -> each.node().equals(node) && each.reachable())) {
      return "no member answers, since the node is down or unreachable";
    }
    if (new MembershipDecisions(candidates, nodes).isDemoted(node)) {
      return "no member runs, since the node is no sclerotium: promote it again";
    }
    return "the member does not answer although the node is up (%s%s)"
        .formatted(RESIDENT, problem.isEmpty() ? "" : "; its last report: " + problem);
  }
}
