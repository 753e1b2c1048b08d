package io.mycelium.node.problem;

import static org.assertj.core.api.Assertions.assertThat;

import io.mycelium.actors.capability.Capability;
import io.mycelium.actors.capability.NodeDisk;
import io.mycelium.actors.capability.NodeOffer;
import io.mycelium.actors.fleet.RoleReply;
import io.mycelium.actors.fleet.Roles;
import io.mycelium.actors.keyvalue.KeyValueReply;
import io.mycelium.actors.node.NodeKind;
import io.mycelium.actors.registry.HeadWitnesses;
import io.mycelium.actors.spore.CardCapacity;
import io.mycelium.actors.spore.LogHead;
import io.mycelium.actors.witness.WitnessSet;
import io.mycelium.api.NodeId;
import io.mycelium.distribution.Digest;
import io.mycelium.distribution.release.ReleaseLog;
import io.mycelium.distribution.trust.SigningKey;
import io.mycelium.fleet.api.Json;
import io.mycelium.fleet.api.Principal;
import io.mycelium.fleet.api.Records;
import io.mycelium.fleet.api.Role;
import io.mycelium.machine.backup.BackupHealth;
import io.mycelium.machine.join.JoinTokens;
import java.nio.charset.StandardCharsets;
import java.security.SecureRandom;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Function;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

final class FleetProblemsTest {
  private static final TaskProblems.Report NO_TASKS =
      new TaskProblems.Report(List.of(), 0, List.of(), List.of());
  private static final Instant NOW = Instant.parse("2027-03-01T00:00:00Z");
  private static final long GIB = 1L << 30;
  private static final Duration WEEK = Duration.ofDays(7);

  private static Instant days(long days) {
    return NOW.plus(Duration.ofDays(days));
  }

  private static Optional<Instant> start(Optional<Finding> finding) {
    return finding.map(each -> each.problem().since());
  }

  private static Optional<Finding> disk(long free, long total, long keep) {
    return NodeProblems.resources(
        "a", new CardCapacity(0, 1, 1, free), Optional.of(new NodeDisk(free, total, keep)));
  }

  @Test
  void link_isAProblem_whileItKeepsAnExpectedNodeFromARunningMember() {
    Map<String, List<String>> unreached = Map.of("3", List.of("1"));
    Map<String, String> names = Map.of("1", "a", "2", "b", "3", "c");

    assertThat(NodeProblems.links(unreached, names, Set.of("1", "2")))
        .extracting(each -> each.problem().id())
        .containsExactly("link-down:link/c/a");
    assertThat(NodeProblems.links(unreached, names, Set.of("1", "2", "3"))).isEmpty();
    assertThat(NodeProblems.links(unreached, names, Set.of("2"))).isEmpty();
    assertThat(NodeProblems.links(unreached, Map.of("1", "a"), Set.of("1"))).isEmpty();
  }

  @Test
  void witnesses_withoutAMajority_areAProblemBeforeAnythingIsPublished() {
    ReleaseLog log = ReleaseLog.rootedIn(SigningKey.generate(new SecureRandom()).publicKeys());
    var signed =
        List.of(new HeadWitnesses.Vouch("a", new LogHead(0, log.head().root()), Instant.EPOCH));

    assertThat(
            MemberProblems.ofWitnesses(
                new HeadWitnesses(1, signed).judge(log, Instant.EPOCH, Instant.EPOCH)))
        .isEmpty();
    assertThat(
            MemberProblems.ofWitnesses(
                new HeadWitnesses(3, signed).judge(log, Instant.EPOCH, Instant.EPOCH)))
        .singleElement()
        .asString()
        .contains("release-log-waits", "1 of 3 witnesses", "keys appoint-witnesses");
  }

  @Test
  void disk_isLow_whenFourFifthsAreUsedAndLittleIsLeft_orBelowItsReserve() {
    assertThat(disk(GIB, 8 * GIB, 0)).isPresent();
    assertThat(disk(2 * GIB, 8 * GIB, 0)).isEmpty();
    assertThat(disk(50 * GIB, 500 * GIB, 0)).isEmpty();
    assertThat(disk(50 * GIB, 500 * GIB, 60 * GIB)).isPresent();
    assertThat(NodeProblems.resources("a", new CardCapacity(0, 1, 1, 0), Optional.empty()))
        .isPresent();
    assertThat(NodeProblems.resources("a", CardCapacity.NONE, Optional.empty()))
        .map(each -> each.problem().code())
        .contains("node-not-ready");
  }

  @Test
  void sandbox_thatIsMissing_hasTheRemedyOfItsNode() {
    assertThat(NodeProblems.sandbox("a", List.of(new Capability("sandbox", "install it"))))
        .map(each -> each.problem().remedy())
        .contains("install it");
    assertThat(NodeProblems.sandbox("a", List.of(new Capability("sandbox", "")))).isEmpty();
  }

  @Test
  void backup_isDueAWeekAfterTheLastOne_orAfterTheFounding() {
    assertThat(MemberProblems.backup(List.of(), days(-6), WEEK, NOW)).isEmpty();
    assertThat(start(MemberProblems.backup(List.of(), days(-9), WEEK, NOW))).contains(days(-2));
    assertThat(MemberProblems.backup(List.of(days(-20), days(-1)), days(-90), WEEK, NOW)).isEmpty();
    assertThat(start(MemberProblems.backup(List.of(days(-8), days(900)), days(-90), WEEK, NOW)))
        .contains(days(-1));
    assertThat(MemberProblems.backup(List.of(), days(-9), Duration.ZERO, NOW)).isEmpty();
  }

  private static Optional<Finding> token(String name, long made, long ends) {
    return Expiries.ofToken(
        new Principal(name, Role.VIEWER, List.of(), days(ends).toString()),
        NOW,
        () -> Optional.of(days(made)));
  }

  @Test
  void token_isListedThirtyDaysAhead_butNotBeforeItWasMade() {
    assertThat(token("ci", -100, 31)).isEmpty();
    assertThat(start(token("ci", -100, 20))).contains(days(-10));
    assertThat(start(token("ci", -1, 6))).contains(days(-1));
    assertThat(token("ci", -9, -1)).isEmpty();
    assertThat(token(Principal.PERSON + "ada", 0, 1)).isEmpty();
  }

  private static Optional<Finding> joinToken(long made, long ends, int uses) {
    String end = days(ends).toString();
    String created = days(made).toString();
    return Expiries.ofJoinToken(
        new JoinTokens.Entry(
            "ab".repeat(32), end, uses, "", false, "", List.of("a"), false, false, 0, created, 0),
        NOW);
  }

  @Test
  void joinToken_isListed_onlyIfItWasMadeToLastAndHasUsesLeft() {
    assertThat(start(joinToken(-300, 20, 100))).contains(days(-10));
    assertThat(start(joinToken(-300, -1, 100))).as("until it is revoked").contains(days(-31));
    assertThat(joinToken(-300, 20, 1)).isEmpty();
    assertThat(joinToken(-1, 6, 100)).isEmpty();
  }

  private static MemberFacts.Queue queue(long tasks, long inputBytes) {
    return new MemberFacts.Queue(tasks, 10, inputBytes, 100);
  }

  @Test
  void member_tellsOfFilesWithOneCopy_andOfTheInputInItsQueue() {
    MemberFacts sent =
        new MemberFacts(
            NOW,
            NOW,
            List.of(),
            null,
            days(31),
            false,
            false,
            3,
            queue(1, 81),
            List.of(),
            NO_TASKS);
    MemberFacts facts =
        Records.read(
            Json.readObject(Json.write(sent).getBytes(StandardCharsets.UTF_8), "facts"),
            MemberFacts.class);

    assertThat(MemberProblems.of("a", facts, NOW))
        .extracting(each -> each.problem().id() + ": " + each.problem().says())
        .containsExactly(
            "copies-missing:files/a: 3 files of tasks are on this node only",
            "cap-near:queue-input/a: 81 of at most 100 bytes of waiting tasks' input");
  }

  @Test
  void certificate_ofAWorker_isListedThirtyDaysAhead_ifTheWorkerTellsItsEnd() {
    NodeOffer silent = new NodeOffer(List.of(), 1_000, 0);

    assertThat(start(Expiries.ofWorker("w", silent.certifiedUntil(days(20)), NOW)))
        .contains(days(-10));
    assertThat(Expiries.ofWorker("w", silent.certifiedUntil(days(31)), NOW)).isEmpty();
    assertThat(Expiries.ofWorker("w", silent, NOW)).isEmpty();
  }

  @Test
  void member_tellsOfItsAlarmItsLogItsCertificateAndItsQueue() {
    assertThat(
            MemberProblems.of(
                "a",
                new MemberFacts(
                    NOW,
                    null,
                    List.of(),
                    null,
                    days(3),
                    true,
                    true,
                    0,
                    queue(9, 0),
                    List.of(),
                    NO_TASKS),
                NOW))
        .extracting(each -> each.problem().code())
        .containsExactly("audit-alarm", "release-log-waits", "expires", "cap-near");
    assertThat(
            MemberProblems.of(
                "a",
                new MemberFacts(
                    NOW,
                    null,
                    List.of(),
                    null,
                    days(31),
                    false,
                    false,
                    0,
                    queue(8, 80),
                    List.of(),
                    NO_TASKS),
                NOW))
        .isEmpty();
  }

  @Test
  void backup_thatLacksAComponent_isListedHoweverNewItIs() {
    MemberFacts facts =
        new MemberFacts(
            NOW,
            NOW,
            List.of("redis"),
            null,
            days(31),
            false,
            false,
            0,
            queue(0, 0),
            List.of(),
            NO_TASKS);

    assertThat(MemberProblems.of("a", facts, NOW))
        .extracting(each -> each.problem().code() + ": " + each.problem().says())
        .containsExactly("backup-incomplete: the last backup lacks the files of redis");
  }

  private static List<Finding> ofBackups(boolean due, String failure, String lacks) {
    BackupHealth backups = new BackupHealth("a", due, failure, lacks);
    MemberFacts sent =
        new MemberFacts(
            NOW,
            NOW,
            List.of(),
            backups,
            days(31),
            false,
            false,
            0,
            queue(0, 0),
            List.of(),
            NO_TASKS);
    byte[] json = Json.write(sent).getBytes(StandardCharsets.UTF_8);
    return MemberProblems.of(
        "b", Records.read(Json.readObject(json, "facts"), MemberFacts.class), NOW);
  }

  @Test
  void scheduledBackup_isListedAtOnceIfItFails_andLaterIfItStaysDue() {
    assertThat(ofBackups(false, "", "")).isEmpty();
    assertThat(ofBackups(true, "it is full", "a bundle"))
        .allMatch(each -> each.grace().isZero())
        .extracting(each -> each.problem().id() + ": " + each.problem().says())
        .containsExactly(
            "backup-failing:backups/a: it is full",
            "backup-incomplete:backups/a: the last backup lacks a bundle");
    assertThat(ofBackups(true, "", ""))
        .extracting(Finding::grace)
        .containsExactly(BackupProblems.GRACE);
  }

  @Test
  void store_isListedForItsKeysOrItsBytes() {
    assertThat(Caps.ofStore("acme", new KeyValueReply.Usage(3276, 6 << 20))).isEmpty();
    assertThat(Caps.ofStore("acme", new KeyValueReply.Usage(3277, 0)))
        .map(each -> each.problem().component())
        .contains("acme");
    assertThat(Caps.ofStore("core:secrets", new KeyValueReply.Usage(1, 7 << 20))).isPresent();
  }

  @Test
  void bundles_lackCopies_onlyIfMoreArePossible_orNoneIsLeft() {
    List<CopyProblems.Copies> bundles =
        List.of(
            new CopyProblems.Copies("a@1", 1, 1),
            new CopyProblems.Copies("b@1", 1, 3),
            new CopyProblems.Copies("c@1", 0, 1),
            new CopyProblems.Copies("d@1", 2, 3));

    assertThat(CopyProblems.ofBundles(bundles, 2, Duration.ZERO, true))
        .extracting(each -> each.problem().says())
        .satisfiesExactly(
            says -> assertThat(says).endsWith("1 (c@1)"),
            says -> assertThat(says).endsWith("1 (b@1 has 1)"));
  }

  @Test
  void copies_whileAMemberDoesNotAnswer_beginNoProblem_andEndNone() {
    List<CopyProblems.Copies> bundles =
        List.of(new CopyProblems.Copies("a@1", 0, 1), new CopyProblems.Copies("b@1", 1, 3));
    Function<Boolean, List<Finding>> found =
        isCertain ->
            Stream.concat(
                    CopyProblems.ofBundles(bundles, 2, Duration.ZERO, isCertain).stream(),
                    CopyProblems.ofMissingFiles(List.of(Digest.of(new byte[1])), isCertain)
                        .stream())
                .toList();
    Findings findings = Findings.NONE;
    List<Integer> listed = new ArrayList<>();

    for (boolean isCertain : List.of(false, false, true, true, false)) {
      findings = findings.after(found.apply(isCertain), Instant.ofEpochSecond(60L * listed.size()));
      listed.add(findings.listed().size());
    }

    assertThat(listed).containsExactly(0, 0, 1, 3, 3);
  }

  @Test
  void clocks_ofMembers_blameTheSameNodeWhoeverCompares() {
    Duration hour = Duration.ofHours(1);

    assertThat(Clocks.NONE.problems(Map.of("a", Duration.ZERO, "b", Duration.ZERO, "c", hour)))
        .isEqualTo(
            Clocks.NONE.problems(
                Map.of("a", hour.negated(), "b", hour.negated(), "c", Duration.ZERO)))
        .extracting(each -> each.problem().subject())
        .containsExactly("node/c");
  }

  @Test
  void clock_ofAWorker_isBehindOnlyIfANewCardIsOld() {
    long minute = Duration.ofMinutes(1).toNanos();
    Clocks first = Clocks.NONE.after(Map.of("idle", days(-3), "slow", days(-3)), NOW, 0);
    Map<String, Instant> cards = Map.of("idle", days(-3), "slow", days(-2), "fast", days(1));

    Clocks second = first.after(cards, NOW.plusNanos(minute), minute);

    assertThat(first.problems(Map.of())).isEmpty();
    assertThat(second.after(cards, NOW.plusNanos(2 * minute), 2 * minute).problems(Map.of()))
        .extracting(each -> each.problem().subject())
        .containsExactly("node/fast", "node/slow");
    assertThat(second.after(cards, days(2), 2 * minute).problems(Map.of())).isEmpty();
  }

  @Test
  void releaseLog_of100000Statements_fitsTheDefaultHeap_andALongerOneIsListed() {
    assertThat(Caps.ofHeap(100_000, 490L << 20)).isEmpty();
    assertThat(Caps.ofHeap(300_000, 490L << 20)).isPresent();
  }

  private static Optional<String> sclerotia(int running, NodeKind... kinds) {
    List<RoleReply.NodeRole> roles = new ArrayList<>();
    Map<NodeId, String> members = new HashMap<>();
    for (NodeKind kind : kinds) {
      NodeId node = new NodeId(String.valueOf(roles.size()).repeat(NodeId.LENGTH));
      roles.add(new RoleReply.NodeRole(node, kind, 1, "it is drained", Roles.Preference.NONE, ""));
      if (roles.size() <= running) {
        members.put(node, "node-" + roles.size());
      }
    }
    return NodeProblems.sclerotia(
            new RoleReply.Status(2, null, WitnessSet.NONE, true, roles), members)
        .map(each -> each.problem().says());
  }

  @Test
  void tooFewSclerotia_areAProblem_ifEnoughMembersRun() {
    NodeKind sclerotium = NodeKind.DYNAMIC_SCLEROTIUM;
    NodeKind other = NodeKind.RHIZOMORPH;

    assertThat(sclerotia(1, sclerotium, other)).isEmpty();
    assertThat(sclerotia(3, sclerotium, other, sclerotium)).isEmpty();
    assertThat(sclerotia(2, sclerotium, other, sclerotium))
        .contains("1 of its 2 sclerotia run, although it has 2 members (node-2: it is drained)");
  }
}
