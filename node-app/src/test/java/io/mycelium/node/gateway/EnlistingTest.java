package io.mycelium.node.gateway;

import static org.assertj.core.api.Assertions.assertThat;

import com.typesafe.config.ConfigFactory;
import io.mycelium.actors.fleet.PromotionSettings;
import io.mycelium.actors.fleet.RoleReply;
import io.mycelium.actors.fleet.RoleReply.NodeRole;
import io.mycelium.actors.fleet.Roles;
import io.mycelium.actors.node.NodeKind;
import io.mycelium.actors.placement.FleetView;
import io.mycelium.actors.spore.CardCapacity;
import io.mycelium.actors.spore.CardCodec;
import io.mycelium.actors.spore.CardFacts;
import io.mycelium.actors.spore.CardSigner;
import io.mycelium.actors.spore.CardVersion;
import io.mycelium.actors.spore.HoldingsFilter;
import io.mycelium.actors.spore.LogHead;
import io.mycelium.actors.spore.NodeCard;
import io.mycelium.actors.witness.WitnessSet;
import io.mycelium.api.ComponentId;
import io.mycelium.api.NodeId;
import io.mycelium.api.Version;
import io.mycelium.cluster.FleetAuthority;
import io.mycelium.distribution.Digest;
import java.security.KeyPair;
import java.security.SecureRandom;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.IntStream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

class EnlistingTest {
  private static final long SECOND = 1_000_000_000;
  private static final long MIB = 1 << 20;
  private static final FleetView.ReleaseFacts RAFT =
      new FleetView.ReleaseFacts(
          new ComponentId("raft"),
          Version.parse("1.0.0"),
          Digest.of(new byte[1]),
          20 * MIB,
          128 * MIB);

  private final Enlisting rules =
      new Enlisting(PromotionSettings.from(ConfigFactory.defaultReference()));
  private final Map<NodeId, NodeCard> members = new HashMap<>();
  private final List<NodeRole> roles = new ArrayList<>();
  private final List<NodeCard> workers = new ArrayList<>();

  private static NodeCard card(String zone, long freeMib) {
    KeyPair keys = FleetAuthority.newKeyPair(new SecureRandom());
    CardCapacity capacity = new CardCapacity(1_000, freeMib * MIB, 1_024 * MIB, 1_024 * MIB);
    return CardCodec.sign(
        CardSigner.of(keys.getPublic(), keys.getPrivate()),
        new CardVersion(1, 1, 0),
        new CardFacts(
            "fleet",
            NodeKind.RHIZOMORPH,
            zone,
            "127.0.0.1",
            0,
            "",
            capacity,
            HoldingsFilter.of(List.of()),
            false,
            new LogHead(0, RAFT.root())));
  }

  private void addMember(NodeKind kind, String notReady) {
    NodeCard card = card("north", 500);
    members.put(card.node(), card);
    roles.add(new NodeRole(card.node(), kind, 0, notReady, Roles.Preference.NONE, ""));
  }

  private NodeId addWorker(String zone, long freeMib) {
    workers.add(card(zone, freeMib));
    return workers.getLast().node();
  }

  private Optional<NodeId> at(long second) {
    RoleReply.Status status = new RoleReply.Status(3, null, WitnessSet.NONE, true, roles);
    return rules.next(
        new Enlisting.Situation(status, members, workers, List.of(RAFT)), second * SECOND);
  }

  @BeforeEach
  void twoSclerotia() {
    addMember(NodeKind.DEDICATED_SCLEROTIUM, "");
    addMember(NodeKind.DEDICATED_SCLEROTIUM, "it is drained");
  }

  @Test
  void next_afterTheGraceOfARestart_triesEachWorkerWithRoom_thoseOfNewZonesFirst() {
    NodeId large = addWorker("north", 900);
    NodeId distant = addWorker("south", 140);
    var _ = addWorker("east", 130);

    assertThat(at(0)).isEmpty();
    assertThat(at(29)).isEmpty();
    assertThat(at(30)).contains(distant);
    assertThat(at(32)).contains(large);
    assertThat(at(34)).isEmpty();
    assertThat(at(331)).contains(distant);
  }

  @Test
  void refusal_isKept_whileTheFleetNeedsThatWorker() {
    NodeId gone = addWorker("south", 900);
    NodeId staying = addWorker("north", 900);
    rules.refused(gone, "no port");
    rules.refused(staying, "no driver");
    workers.removeFirst();

    assertThat(at(0)).isEmpty();
    assertThat(rules.refusals()).isEqualTo(Map.of(staying, "no driver"));
    addMember(NodeKind.RHIZOMORPH, "");
    assertThat(at(2)).isEmpty();
    assertThat(rules.refusals()).isEmpty();
  }

  @Test
  void next_whileAMemberIsReadyForTheRole_choosesNobody() {
    var _ = addWorker("south", 900);
    assertThat(at(0)).isEmpty();
    addMember(NodeKind.RHIZOMORPH, "");

    assertThat(at(100)).isEmpty();
  }

  @Test
  void next_withMembersThatNeverBecomeReady_stopsAtTwoSpares() {
    var _ = addWorker("south", 900);
    IntStream.range(0, 3).forEach(_ -> addMember(NodeKind.RHIZOMORPH, "it lacks memory"));

    assertThat(at(0)).isEmpty();
    assertThat(at(100)).isEmpty();
  }
}
