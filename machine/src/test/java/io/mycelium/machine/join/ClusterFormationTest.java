package io.mycelium.machine.join;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.mycelium.fleet.api.Json;
import io.mycelium.machine.identity.FleetMember;
import io.mycelium.machine.warden.MemberAddress;
import io.mycelium.persistence.JournalUnavailableException;
import io.mycelium.persistence.MemoryRecords;
import io.mycelium.persistence.SharedRecords;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

final class ClusterFormationTest {
  private static final Optional<List<MemberAddress>> FORMS = Optional.of(List.of());

  private final MemoryRecords store = new MemoryRecords();
  private long now;

  private static ClusterRecord.Seed start(int machine, long uid) {
    return new ClusterRecord.Seed(
        "id-" + machine, new MemberAddress("10.0.0." + machine, 7481, uid));
  }

  private static Optional<List<MemberAddress>> joins(int... machines) {
    return Optional.of(
        IntStream.of(machines)
            .mapToObj(each -> new MemberAddress("10.0.0." + each, 7481))
            .toList());
  }

  private ClusterFormation node(ClusterRecord.Seed self) {
    return new ClusterFormation(store, self, () -> now);
  }

  private void pass(Duration time) {
    now += time.toNanos();
  }

  /** Machines 1 to 3 are a cluster; returns the first. */
  private ClusterFormation cluster() {
    ClusterFormation first = node(start(1, 1));
    assertThat(first.asCandidate()).isEqualTo(FORMS);
    assertThat(first.asMember(List.of(start(1, 1), start(2, 2), start(3, 3)))).isTrue();
    return first;
  }

  @Test
  void read_thatHangs_isNoSilenceOfTheMembers() {
    var _ = cluster();
    SharedRecords hanging =
        new SharedRecords() {
          @Override
          public Map<String, String> all(String kind) {
            return store.all(kind);
          }

          @Override
          public String get(String kind, String name) {
            pass(ClusterFormation.SILENCE);
            return store.get(kind, name);
          }

          @Override
          public boolean swap(String kind, String name, String expected, String next) {
            return store.swap(kind, name, expected, next);
          }
        };
    ClusterFormation waiting = new ClusterFormation(hanging, start(3, 4), () -> now);

    assertThat(waiting.asCandidate()).isEqualTo(joins(1, 2));
    assertThat(waiting.asCandidate()).isEqualTo(joins(1, 2));
  }

  @Test
  void candidate_thatHearsAMember_formsNoClusterBesideIt() {
    var _ = cluster();
    ClusterFormation waiting = node(start(3, 4));
    assertThat(waiting.asCandidate()).isEqualTo(joins(1, 2));

    pass(ClusterFormation.SILENCE);
    waiting.heardMember();
    assertThat(waiting.asCandidate()).isEqualTo(joins(1, 2));
    assertThat(waiting.nodesAt(joins(2).orElseThrow())).containsExactly("id-2");

    pass(ClusterFormation.SILENCE);
    assertThat(waiting.asCandidate()).isEqualTo(FORMS);
  }

  @Test
  void candidate_whileAnyMemberRuns_neverFormsACluster() {
    cluster();
    ClusterFormation survivor = node(start(2, 2));
    ClusterFormation restarted = node(start(3, 30));
    for (int beat = 0; beat < 50; beat++) {
      assertThat(restarted.asCandidate()).isEqualTo(joins(1, 2));
      assertThat(survivor.asMember(List.of(start(1, 1), start(2, 2), start(3, 3)))).isTrue();
      pass(ClusterFormation.BEAT);
    }
  }

  @Test
  void candidates_afterAllLostPower_formOneClusterAndJoinIt() {
    cluster();
    ClusterFormation third = node(start(3, 30));
    ClusterFormation second = node(start(2, 20));
    assertThat(third.asCandidate()).isEqualTo(joins(1, 2));
    assertThat(second.asCandidate()).isEqualTo(joins(1, 3));
    pass(ClusterFormation.SILENCE.minusMillis(1));
    assertThat(third.asCandidate()).isEqualTo(joins(1, 2));
    pass(Duration.ofMillis(1));

    assertThat(third.asCandidate()).isEqualTo(FORMS);
    assertThat(second.asCandidate()).isEqualTo(joins(3));
  }

  @Test
  void candidate_afterAnOutageOfTheStore_waitsAnew() {
    cluster();
    ClusterFormation restarted = node(start(3, 30));
    assertThat(restarted.asCandidate()).isEqualTo(joins(1, 2));
    store.setDown(true);
    assertThatThrownBy(restarted::asCandidate).isInstanceOf(JournalUnavailableException.class);
    pass(Duration.ofMinutes(5));
    store.setDown(false);

    assertThat(restarted.asCandidate()).isEqualTo(joins(1, 2));
  }

  @Test
  void candidate_thatWasTheOnlyMember_formsAtOnce() {
    assertThat(node(start(1, 1)).asCandidate()).isEqualTo(FORMS);
    assertThat(node(start(1, 10)).asCandidate()).isEqualTo(FORMS);
  }

  @Test
  void member_ofAClusterThatWasReplaced_endsAndLeavesTheRecord() {
    ClusterFormation cutOff = cluster();
    ClusterFormation restarted = node(start(3, 30));
    var _ = restarted.asCandidate();
    pass(ClusterFormation.SILENCE);
    assertThat(restarted.asCandidate()).isEqualTo(FORMS);

    List<ClusterRecord.Seed> old = List.of(start(1, 1), start(2, 2));
    assertThat(cutOff.asMember(old)).isTrue();
    assertThat(cutOff.asMember(old)).isFalse();
    assertThat(node(start(1, 10)).asCandidate()).isEqualTo(joins(3));
  }

  /** A member that was frozen may remove the others because of an outdated view. */
  @Test
  void members_thatHaveRemovedEachOther_leaveOneCluster() {
    ClusterFormation resumed = cluster();
    ClusterFormation other = node(start(2, 2));
    List<ClusterRecord.Seed> majority = List.of(start(2, 2), start(3, 3));
    assertThat(other.asMember(List.of(start(1, 1), start(2, 2), start(3, 3)))).isTrue();
    assertThat(other.asMember(majority)).isTrue();

    assertThat(resumed.asMember(List.of(start(1, 1)))).isTrue();
    assertThat(other.asMember(majority)).isTrue();
    assertThat(resumed.asMember(List.of(start(1, 1)))).isFalse();

    assertThat(other.asMember(majority)).isTrue();
    assertThat(node(start(1, 10)).asCandidate()).isEqualTo(joins(2, 3));
  }

  @Test
  void largerCluster_stays_alsoIfTheSmallerOneWritesFirst() {
    ClusterFormation resumed = cluster();
    ClusterFormation other = node(start(2, 2));
    List<ClusterRecord.Seed> alone = List.of(start(1, 1));
    List<ClusterRecord.Seed> majority = List.of(start(2, 2), start(3, 3));
    assertThat(other.asMember(List.of(start(1, 1), start(2, 2), start(3, 3)))).isTrue();

    for (int beat = 0; beat < 2; beat++) {
      assertThat(resumed.asMember(alone)).isTrue();
      assertThat(other.asMember(majority)).isTrue();
    }

    assertThat(resumed.asMember(alone)).isFalse();
  }

  @ParameterizedTest
  @ValueSource(ints = {17, 20})
  void oneCluster_stays_alsoIfBothHaveMoreMembersThanTheRecordLists(int smaller) {
    List<ClusterRecord.Seed> all = IntStream.range(10, 50).mapToObj(n -> start(n, n)).toList();
    ClusterFormation first = node(all.getFirst());
    ClusterFormation last = node(all.getLast());
    assertThat(first.asCandidate()).isEqualTo(FORMS);
    assertThat(first.asMember(all)).isTrue();
    assertThat(last.asMember(all)).isTrue();

    for (int beat = 0; beat <= 30; beat++) {
      assertThat(last.asMember(all.subList(smaller, 40))).isTrue();
      assertThat(first.asMember(all.subList(0, smaller))).isEqualTo(beat < 30);
      pass(ClusterFormation.BEAT);
    }
  }

  @Test
  void candidate_ofALargeCluster_learnsOfEveryMember() {
    ClusterFormation member = node(start(10, 10));
    assertThat(member.asCandidate()).isEqualTo(FORMS);
    assertThat(member.asMember(IntStream.range(10, 50).mapToObj(n -> start(n, n)).toList()))
        .isTrue();

    ClusterFormation candidate = node(start(50, 50));
    assertThat(candidate.asCandidate()).isEqualTo(joins(IntStream.range(10, 50).toArray()));
    assertThat(candidate.nodesAt(joins(49).orElseThrow())).containsExactly("id-49");
  }

  @Test
  void largerCluster_stays_whileResumedMembersStillCountIt() {
    List<ClusterRecord.Seed> all = IntStream.range(10, 50).mapToObj(n -> start(n, n)).toList();
    ClusterFormation resumed = node(all.getFirst());
    ClusterFormation healthy = node(all.getLast());
    assertThat(resumed.asCandidate()).isEqualTo(FORMS);
    assertThat(healthy.asMember(all)).isTrue();

    for (int beat = 0; beat < 16; beat++) {
      assertThat(resumed.asMember(beat < 15 ? all : all.subList(0, 16))).isTrue();
      assertThat(healthy.asMember(all.subList(16, 40))).isTrue();
      pass(ClusterFormation.BEAT);
    }

    assertThat(resumed.asMember(all.subList(0, 16))).isTrue();
    assertThat(healthy.asMember(all.subList(16, 40))).isTrue();
    assertThat(resumed.asMember(all.subList(0, 16))).isFalse();
  }

  @Test
  void member_yieldsToALargerClusterOfAnEarlierVersion() {
    ClusterFormation resumed = cluster();
    String seeds = Json.write(List.of(start(2, 2), start(3, 3)));

    for (int beat = 8; beat < 10; beat++) {
      String record = "{\"beat\":%d,\"seeds\":%s}".formatted(beat, seeds);
      assertThat(store.swap("cluster", "members", store.get("cluster", "members"), record))
          .isTrue();
      assertThat(resumed.asMember(List.of(start(1, 1)))).isEqualTo(beat == 8);
    }
  }

  @Test
  void member_stays_whileAnotherStillListsOnlyLostMembers() {
    List<ClusterRecord.Seed> all = IntStream.range(10, 43).mapToObj(n -> start(n, n)).toList();
    ClusterFormation informed = node(start(26, 26));
    ClusterFormation uninformed = node(start(27, 27));
    assertThat(informed.asCandidate()).isEqualTo(FORMS);
    assertThat(informed.asMember(all)).isTrue();

    for (int beat = 0; beat < 3; beat++) {
      assertThat(uninformed.asMember(all)).isTrue();
      assertThat(uninformed.asMember(all)).isTrue();
      assertThat(informed.asMember(all.subList(16, 33))).isTrue();
    }
  }

  @Test
  void member_replacesTheLastRecordOfAMemberThatIsGone() {
    ClusterFormation gone = node(start(1, 1));
    ClusterFormation survivor = node(start(2, 2));
    assertThat(gone.asCandidate()).isEqualTo(FORMS);
    assertThat(survivor.asMember(List.of(start(1, 1), start(2, 2)))).isTrue();
    assertThat(gone.asMember(List.of(start(1, 1)))).isTrue();

    for (int beat = 0; beat < 3; beat++) {
      assertThat(survivor.asMember(List.of(start(2, 2)))).isTrue();
    }

    assertThat(node(start(3, 3)).asCandidate()).isEqualTo(joins(2));
  }

  @Test
  void copyOfTheOnlyMember_atAnotherAddress_joinsIt() {
    assertThat(node(start(1, 1)).asCandidate()).isEqualTo(FORMS);

    assertThat(node(new ClusterRecord.Seed("id-1", start(2, 2).address())).asCandidate())
        .isEqualTo(joins(1));
  }

  @Test
  void member_whoseKeyspaceWasEmptied_endsAndWritesNothing() {
    assertThat(node(start(1, 1)).asMember(List.of(start(1, 1)))).isFalse();
    assertThat(store.all("cluster")).isEmpty();
  }

  @Test
  void roster_withoutANodeThatItHad_isOfAnotherKeyspace() {
    Roster roster = new Roster(store, _ -> false);
    FleetMember self = new FleetMember("node-1", "id-1", "", "", false, false);

    assertThat(roster.hasForgotten("node-1", List.of())).isFalse();
    assertThat(roster.hasForgotten("node-1", List.of(self))).isTrue();
    roster.register(self);
    assertThat(roster.hasForgotten("node-1", List.of(self))).isFalse();
  }

  @Test
  void roster_thatKnowsAPromotedMemberAsAWorker_isOfAnEarlierBackup() {
    Roster roster = new Roster(store, _ -> false);
    FleetMember worker = new FleetMember("worker-1", "id-1", "", "", false, false, true, "");
    FleetMember promoted = new FleetMember("worker-1", "id-1", "", "", false, false);
    roster.register(worker);

    assertThat(roster.hasForgotten("worker-1", List.of(worker))).isFalse();
    assertThat(roster.hasForgotten("worker-1", List.of(promoted))).isTrue();
  }
}
