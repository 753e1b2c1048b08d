package io.mycelium.consensus.raft;

import static org.assertj.core.api.Assertions.assertThat;

import io.mycelium.api.Members.Kind;
import io.mycelium.api.Members.Member;
import io.mycelium.api.NodeId;
import io.mycelium.consensus.raft.Roster.Candidate;
import io.mycelium.consensus.raft.Roster.Condition;
import java.util.List;
import org.junit.jupiter.api.Test;

class DiagnosisTest {
  private static final NodeId NODE = new NodeId("a".repeat(NodeId.LENGTH));

  private static String explain(Kind kind, boolean reachable, boolean answers, String problem) {
    Peer peer = new Peer(Peer.newId(NODE), "host:1");
    return new Diagnosis(
            List.of(new Candidate(peer, false, new Condition(problem, false, Position.NONE))),
            List.of(new Member(NODE, kind, "", reachable, 1)),
            _ -> answers)
        .explain();
  }

  @Test
  void explain_tellsTheCausesApart() {
    Kind sclerotium = Kind.DYNAMIC_SCLEROTIUM;
    assertThat(explain(sclerotium, false, false, "")).contains(NODE.toString(), "node is down");
    assertThat(explain(Kind.RHIZOMORPH, true, false, "")).contains("promote it");
    assertThat(explain(sclerotium, true, false, "")).contains("node is up", "describe resident");
    assertThat(explain(sclerotium, true, true, "log is damaged"))
        .contains("log is damaged", "raft.recover");
    assertThat(explain(sclerotium, true, true, "")).contains("reach each other");
  }
}
