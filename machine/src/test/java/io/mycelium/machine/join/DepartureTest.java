package io.mycelium.machine.join;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.mycelium.cluster.NodeCertificates;
import io.mycelium.cluster.NodeIdentity;
import io.mycelium.fleet.routes.MachinesApi.JoinTokenOrder;
import io.mycelium.machine.identity.FleetDirectory;
import io.mycelium.machine.identity.FleetMember;
import io.mycelium.machine.settings.NodeAddress;
import io.mycelium.persistence.MemoryRecords;
import io.mycelium.persistence.SharedRecords;
import java.io.IOException;
import java.nio.file.Path;
import java.security.SecureRandom;
import java.time.InstantSource;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** A departed worker's key and name, with the shared records in memory. */
final class DepartureTest {
  private static final SecureRandom RANDOM = new SecureRandom();
  private static final InstantSource CLOCK = InstantSource.system();

  private final MemoryRecords memory = new MemoryRecords();
  private final Set<String> deleted = new HashSet<>();

  /** Refuses a deleted name, as Cassandra does. */
  private final SharedRecords store =
      new SharedRecords() {
        @Override
        public Map<String, String> all(String kind) {
          return memory.all(kind);
        }

        @Override
        public String get(String kind, String name) {
          return memory.get(kind, name);
        }

        @Override
        public boolean swap(String kind, String name, String expected, String next) {
          return (next.isEmpty() ? deleted.add(kind + name) : !deleted.contains(kind + name))
              && memory.swap(kind, name, expected, next);
        }
      };

  private final Roster roster = another();

  private Roster another() {
    return new Roster(store, _ -> false);
  }

  private static FleetMember hello(String name, String id) {
    return new FleetMember(name, id, "", "warden", false, false, true, "");
  }

  @Test
  void depart_freesTheName_andTheOldKeyTakesNoNameAgain() {
    FleetMember old = roster.reserve("", "old", true, entry -> entry.withTerms(false, 60));
    roster.register(hello("worker-1", "old"));
    assertThat(another().withId("old").orElseThrow().forgetAfterSeconds()).isEqualTo(60);

    assertThat(roster.depart(old)).isTrue();
    FleetMember next = roster.reserve("", "new", true, false);

    assertThat(next).isEqualTo(hello("worker-1", "new").withWarden(""));
    assertThat(roster.depart(old)).isFalse();
    assertThat(another().latestDeparture()).isEqualTo("old");
    for (String name : List.of("worker-1", "any")) {
      assertThatThrownBy(() -> another().register(hello(name, "old")))
          .hasMessageContaining("was removed");
    }
    assertThat(another().all()).containsExactly(next);
  }

  @Test
  void depart_ofAMemberOrAPromotedWorker_changesNothing() {
    FleetMember member = roster.reserve("", "member", false, false);
    FleetMember promoted = roster.reserve("", "promoted", true, true);
    roster.enlist(promoted);
    roster.register(hello(promoted.name(), "promoted"));

    assertThat(roster.depart(member)).isFalse();
    assertThat(roster.depart(promoted)).isFalse();

    FleetMember gone = roster.reserve("", "gone", true, true);
    assertThat(roster.depart(gone)).isTrue();
    assertThatThrownBy(() -> roster.enlist(gone)).hasMessageContaining("was removed");
  }

  @Test
  void depart_ofManyNames_boundsTheRoster_andADeletedNameCanReturn() {
    for (int i = 0; i < Roster.MAX_DEPARTED + 20; i++) {
      assertThat(roster.depart(roster.reserve("host-%03d".formatted(i), "id-" + i, true, false)))
          .isTrue();
    }
    assertThat(roster.all()).hasSize(Roster.MAX_DEPARTED);
    assertThat(another().hasDeparted("id-0")).isTrue();

    FleetMember again = roster.reserve("host-000", "again", true, false);

    another().register(hello("host-000", "again"));
    assertThat(another().holdsItsName(again)).isTrue();
    assertThat(another().hasForgotten("host-000", List.of(again))).isFalse();
    assertThatThrownBy(() -> another().reserve("host-000", "third", true, false))
        .hasMessageContaining("is taken");
    assertThat(roster.all()).hasSize(Roster.MAX_DEPARTED + 1);
  }

  @Test
  void departedKey_neitherRenewsNorJoinsAgain_andSignsOnlyForItself(@TempDir Path temp)
      throws IOException {
    FleetDirectory fleet = FleetDirectory.openOrFound(temp, CLOCK, RANDOM);
    fleet.admit("node-1", CLOCK, RANDOM);
    Admission desk =
        new Admission(
            fleet,
            new NodeAddress("localhost", "127.0.0.1", "127.0.0.1", 1, 2, 3),
            store,
            roster,
            CLOCK);
    JoinTokenOrder order = new JoinTokenOrder(60, 5, "", false, null, null, 30L);
    JoinToken token = desk.newToken();
    var _ = desk.tokens().create(token.secret(), order, "admin");
    NodeIdentity member = fleet.identity("node-1");
    byte[] signature = JoinMessages.sign(member.key(), JoinMessages.joinStatement(token.secret()));
    var join =
        new JoinMessages.Request(
            "",
            CLOCK.millis(),
            token.secret(),
            "",
            member.certificate().getPublicKey().getEncoded(),
            signature,
            "",
            "",
            List.of(),
            "",
            true,
            JoinMessages.WORKER);
    byte[] certificate = desk.admit(join).certificate();
    long now = CLOCK.millis();
    var drain =
        new JoinMessages.Leaving(certificate, "a", 1, false, 0, now, new byte[0]).signedBy(member);

    assertThat(roster.all().getFirst().forgetAfterSeconds()).isEqualTo(30);
    assertThat(desk.signerOf(drain)).isEqualTo(member.nodeId());
    assertThatThrownBy(
            () ->
                desk.signerOf(
                    new JoinMessages.Leaving(certificate, "a", 1, true, 0, now, drain.signature())))
        .hasMessageContaining("is not signed");
    assertThatThrownBy(
            () ->
                desk.signerOf(
                    new JoinMessages.Leaving(
                        NodeCertificates.encoded(member.certificate()),
                        "a",
                        1,
                        false,
                        0,
                        now,
                        drain.signature())))
        .hasMessageContaining("only a worker can leave");

    assertThat(roster.depart(roster.all().getFirst())).isTrue();
    assertThat(roster.reserve("", "new", true, false).name()).isEqualTo("worker-1");

    var renewal =
        new JoinMessages.Renewal(
            certificate,
            "",
            now,
            JoinMessages.sign(member.key(), JoinMessages.renewalStatement(fleet.fleet(), "", now)));
    assertThatThrownBy(() -> desk.renew(renewal)).hasMessageContaining("is not a member");
    assertThatThrownBy(() -> desk.admit(join)).hasMessageContaining("was removed");
    assertThatThrownBy(() -> desk.check(join)).hasMessageContaining("was removed");
  }

  @Test
  void ephemeralToken_withABadTimeOrPromotion_isRefused() {
    JoinTokens tokens = new JoinTokens(store, CLOCK);

    assertThatThrownBy(
            () -> tokens.create("a", new JoinTokenOrder(60, 1, "", false, null, null, 9L), "admin"))
        .hasMessageContainingAll("after 9 s", "10 s to 365 days");
    assertThatThrownBy(
            () ->
                tokens.create("a", new JoinTokenOrder(60, 1, "", false, null, true, 60L), "admin"))
        .hasMessageContaining("not both");
  }
}
