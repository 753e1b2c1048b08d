package io.mycelium.node.api.drain;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.mycelium.actors.placement.FleetView.ReleaseFacts;
import io.mycelium.api.NodeId;
import io.mycelium.distribution.release.ReleaseStatement;
import io.mycelium.distribution.release.SignedStatement;
import io.mycelium.distribution.trust.SigningKey;
import io.mycelium.fleet.api.Outcome;
import io.mycelium.fleet.api.Principal;
import io.mycelium.fleet.api.Resource;
import io.mycelium.fleet.api.ResourceKind;
import io.mycelium.fleet.api.Role;
import io.mycelium.fleet.routes.NodesApi;
import io.mycelium.fleet.routes.ReleasesApi.AppendedStatementFacts;
import io.mycelium.fleet.routes.RemovalApi;
import io.mycelium.fleet.routes.RemovalApi.RemovalOrder;
import java.security.SecureRandom;
import java.util.Base64;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalInt;
import org.junit.jupiter.api.Test;

final class NodeRemovalsTest implements RemovalPorts.Workers {
  private static final NodeId NODE = new NodeId("a".repeat(64));
  private static final NodeId OTHER = new NodeId("b".repeat(64));
  private static final Principal ADMIN = new Principal("admin", Role.ADMIN);
  private static final Principal OPERATOR = new Principal("ci", Role.OPERATOR);
  private static final SigningKey ROOT = SigningKey.generate(new SecureRandom());
  private static final String REVOCATION =
      Base64.getEncoder()
          .encodeToString(
              SignedStatement.sign(
                      new ReleaseStatement.RevokeNode(NODE, "old"), ROOT.publicKeys().id(), ROOT)
                  .cose());

  private final NodeDrainsTest.Fleet fleet = new NodeDrainsTest.Fleet();
  private volatile boolean worker;
  private volatile boolean removed;
  private volatile boolean otherIsWorker;
  private volatile long lastFiles;
  private volatile String state = "up";
  private volatile OptionalInt logs = OptionalInt.of(0);

  private RemovalApi.RemovalFacts finish(
      NodeId self, NodeId node, RemovalOrder order, Principal who) {
    NodeRemovals removals =
        new NodeRemovals(
            new RemovalPorts(
                self,
                new DrainedFleet(fleet, fleet, fleet),
                this::list,
                _ -> new NodesApi.LastCopiesFacts(false, List.of(), lastFiles),
                (_, _) -> {
                  fleet.done.add("revoke");
                  state = "lost";
                  return Outcome.done(
                      "7", new AppendedStatementFacts(7, true, "", true, null, null));
                },
                this));
    RemovalApi.RemovalFacts facts = removals.order(node, order, who);
    while (facts.work().isRunning()) {
      facts = removals.order(node, order, who);
    }
    return facts;
  }

  private RemovalApi.RemovalFacts finish(boolean force, String statement, Principal who) {
    return finish(OTHER, NODE, new RemovalOrder(force, false, statement), who);
  }

  private List<Resource> list(ResourceKind kind) {
    return kind == ResourceKind.NODES
        ? List.of(
            new Resource(OTHER.value(), Map.of("state", "up", "worker", otherIsWorker)),
            new Resource(NODE.value(), Map.of("state", state)))
        : List.of(new Resource("unused", Map.of("operations", Map.of(ReleaseFacts.DRAIN, ""))));
  }

  @Test
  void member_isChecked_thenRevoked_andThenTheComponentsAreTold() {
    assertThat(finish(OTHER, NODE, new RemovalOrder(false, true, ""), OPERATOR).removed())
        .isFalse();

    RemovalApi.RemovalFacts facts = finish(false, REVOCATION, OPERATOR);

    assertThat(fleet.done).containsExactly("check", "check", "revoke", "removed");
    assertThat(facts.removed()).isTrue();
    assertThat(facts.statement()).isNotNull();
  }

  @Test
  void member_withALastCopy_staysUnlessForced() {
    lastFiles = 2;
    assertThat(finish(false, REVOCATION, ADMIN).work().reason())
        .contains("2 of the inputs", "--force");
    lastFiles = 0;
    fleet.last = "\"volume a\"";
    assertThat(finish(false, REVOCATION, ADMIN).work().reason()).contains("last copy of volume a");
    otherIsWorker = true;
    assertThat(finish(true, REVOCATION, ADMIN).work().reason()).contains("only member that runs");
    assertThat(fleet.done).doesNotContain("revoke");

    otherIsWorker = false;
    assertThat(finish(true, REVOCATION, ADMIN).work().notes())
        .singleElement()
        .asString()
        .contains("had the last copy of volume a");
  }

  @Test
  void member_thatIsForcedOut_hasItsLossesNamed() {
    lastFiles = 2;
    fleet.run("busy");

    assertThat(String.join("\n", finish(true, REVOCATION, ADMIN).work().notes()))
        .contains("2 files of tasks", "keep its directory", "attempts of busy");
  }

  @Test
  void member_thatIsLost_isNotSaidToHaveNoLastCopy() {
    state = "lost";

    assertThat(finish(false, REVOCATION, ADMIN).work().notes())
        .singleElement()
        .asString()
        .contains("could not be asked", "finished tasks");
  }

  @Test
  void order_withoutTheRightToIt_changesNothing() {
    RemovalOrder signed = new RemovalOrder(true, false, REVOCATION);

    assertThatThrownBy(() -> finish(true, "", ADMIN)).hasMessageContaining("the root must sign");
    assertThatThrownBy(() -> finish(true, "?", ADMIN)).hasMessageContaining("no signed RevokeNode");
    assertThatThrownBy(() -> finish(NODE, OTHER, signed, ADMIN))
        .hasMessageContaining("something else");
    assertThatThrownBy(() -> finish(NODE, NODE, signed, ADMIN))
        .hasMessageContaining("another member");
    worker = true;
    assertThatThrownBy(() -> finish(true, "", OPERATOR)).hasMessageContaining("is no admin's");

    assertThat(fleet.done).isEmpty();
  }

  @Test
  void worker_keepsItsFinishedLogsUnlessForced_andOtherLossesAreNamed() {
    worker = true;
    logs = OptionalInt.of(3);
    assertThat(finish(false, "", ADMIN).work().reason()).contains("only copy of 3 finished logs");
    assertThat(fleet.done).isEmpty();

    fleet.run("busy");
    assertThat(String.join("\n", finish(true, "", ADMIN).work().notes()))
        .contains("only copy of 3", "attempts of busy");
    logs = OptionalInt.empty();
    assertThat(finish(false, "", ADMIN).work().notes().getFirst()).contains("could not be asked");
    assertThat(finish(false, REVOCATION, OPERATOR).removed()).isTrue();
    assertThat(fleet.done).containsExactly("depart", "depart", "revoke", "depart");
  }

  @Test
  void worker_thatIsRemoved_isSaidToBe_withoutANoteOnLogs() {
    worker = true;
    removed = true;
    logs = OptionalInt.empty();

    assertThat(finish(false, "", ADMIN).work().notes())
        .containsExactly(NODE + " was removed already");
  }

  @Override
  public boolean isRemoved(NodeId node) {
    return removed;
  }

  @Override
  public boolean isWorker(NodeId node) {
    return worker;
  }

  @Override
  public Optional<String> needsRoot(NodeId node) {
    return Optional.of("it is a member").filter(_ -> !worker);
  }

  @Override
  public OptionalInt uncopiedLogs(NodeId node) {
    return logs;
  }

  @Override
  public List<String> remove(NodeId node, Principal who) {
    fleet.done.add("depart");
    return List.of();
  }

  @Override
  public boolean forget(NodeId node) {
    return true;
  }
}
