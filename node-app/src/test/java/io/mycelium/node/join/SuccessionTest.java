package io.mycelium.node.join;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.mycelium.audit.proof.CheckpointFile;
import io.mycelium.audit.proof.FleetTrust;
import io.mycelium.audit.proof.RootChain;
import io.mycelium.audit.proof.Succession;
import io.mycelium.cluster.FleetAuthority;
import io.mycelium.cluster.IdentityFiles;
import io.mycelium.cluster.MutualTls;
import io.mycelium.cluster.NodeIdentity;
import io.mycelium.distribution.release.ReleaseLog;
import io.mycelium.distribution.release.ReleaseStatement;
import io.mycelium.distribution.release.SignedStatement;
import io.mycelium.distribution.trust.KeyFiles;
import io.mycelium.distribution.trust.KeyGroup;
import io.mycelium.distribution.trust.RootOfTrust;
import io.mycelium.distribution.trust.SigningKey;
import io.mycelium.distribution.trust.VerificationException;
import io.mycelium.machine.identity.AuthorityFiles;
import io.mycelium.machine.identity.Endorsement;
import io.mycelium.machine.identity.FleetDirectory;
import io.mycelium.machine.join.JoinTokens;
import io.mycelium.machine.rotation.AuthorityReplacement;
import io.mycelium.machine.rotation.AuthorityReplacement.Draft;
import io.mycelium.machine.rotation.AuthorityReplacement.Terms;
import io.mycelium.machine.rotation.OwnCertificate;
import io.mycelium.machine.rotation.Spread;
import io.mycelium.machine.rotation.SuccessionRecord;
import io.mycelium.node.problem.Caps;
import io.mycelium.persistence.MemoryRecords;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.security.SecureRandom;
import java.security.cert.X509Certificate;
import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Successions over many years: rotations of the root, restores and expiry. */
final class SuccessionTest {
  private static final SecureRandom RANDOM = new SecureRandom();
  private static final InstantSource CLOCK = InstantSource.system();
  private static final InstantSource LONG_AGO =
      InstantSource.offset(CLOCK, FleetAuthority.AUTHORITY_LIFE.plusDays(10).negated());

  private final Path temp;
  private final Host own;
  private final RootOfTrust firstRoot;
  private SigningKey root;
  private ReleaseLog log;

  /** A fleet directory and its journal. */
  private record Host(FleetDirectory fleet, MemoryRecords store) {
    AuthorityFiles files() {
      return new AuthorityFiles(fleet);
    }

    Succession succession() {
      return files().succession().orElseThrow();
    }

    void take(Spread.Step step) {
      if (step == Spread.Step.CERTIFICATE) {
        var _ = renewed();
      }
    }

    /** The running node, after its periodic renewal. */
    MutualTls renewed() {
      NodeIdentity node = fleet.identity("node-1");
      MutualTls tls = new MutualTls(node, _ -> true);
      new OwnCertificate(fleet, "node-1", node.host(), tls).renew(List.of());
      return tls;
    }
  }

  SuccessionTest(@TempDir Path temp) throws IOException {
    this.temp = temp;
    FleetDirectory fleet = FleetDirectory.openOrFound(temp.resolve("fleet"), LONG_AGO, RANDOM);
    fleet.admit("node-1", LONG_AGO, RANDOM);
    Endorsement.createIn(fleet);
    own = new Host(fleet, new MemoryRecords());
    root = KeyFiles.readPrivate(fleet.rootKey());
    log = ReleaseLog.rootedIn(root.publicKeys());
    firstRoot = log.root();
  }

  private Host copy(String name) throws IOException {
    Path from = own.fleet().root();
    Path to = temp.resolve(name);
    try (Stream<Path> all = Files.walk(from)) {
      for (Path file : all.toList()) {
        Files.copy(file, to.resolve(from.relativize(file)), StandardCopyOption.COPY_ATTRIBUTES);
      }
    }
    return new Host(FleetDirectory.open(to).orElseThrow(), new MemoryRecords());
  }

  private AuthorityReplacement replacementOn(Host machine) {
    return new AuthorityReplacement(machine.fleet(), machine.store(), log, CLOCK);
  }

  private void replace(Host machine, Terms terms) throws IOException {
    var _ =
        replacementOn(machine)
            .run(terms, draft -> Optional.of(draft.signedBy(root)), machine::take, _ -> {});
  }

  private static Terms including(Host other) {
    return new Terms(List.of(other.succession()), false, Draft.NONE);
  }

  private void rotate(KeyGroup keys, SigningKey... signers) {
    var next = new RootOfTrust(log.root().version() + 1, keys, keys, keys);
    log =
        log.replayed(
            SignedStatement.sign(new ReleaseStatement.Rotate(next), log.firstKey().id(), signers));
  }

  private void rotate() {
    SigningKey next = SigningKey.generate(RANDOM);
    rotate(KeyGroup.of(next.publicKeys()), root, next);
    root = next;
  }

  private boolean isNearItsCap() {
    long bytes = AuthorityReplacement.nextBytes(own.fleet(), log);
    return Caps.of("", bytes, AuthorityReplacement.MAX_DRAFT_BYTES, "", "").isPresent();
  }

  @Test
  void tooManyRoots_areListedAndThenRefused_untilTheOldestAreForgotten() throws IOException {
    Host offForYears = copy("years");
    Host offForDays = copy("days");
    KeyGroup many =
        KeyGroup.of(
            1,
            Stream.iterate(root, _ -> SigningKey.generate(RANDOM))
                .limit(KeyGroup.MAX_KEYS)
                .map(SigningKey::publicKeys)
                .toList());
    boolean listed = false;
    while (AuthorityReplacement.nextBytes(own.fleet(), log)
        <= AuthorityReplacement.MAX_DRAFT_BYTES) {
      listed = isNearItsCap();
      rotate(many, root);
    }
    assertThat(listed).isTrue();
    offForDays.files().remember(log.root());
    rotate(many, root);
    JoinTokens tokens = new JoinTokens(own.store(), CLOCK);
    var _ = tokens.createFor("secret", "late", Duration.ofHours(1));
    FleetTrust before = Endorsement.trustOf(own.fleet());

    assertThatThrownBy(() -> replace(own, Terms.USUAL)).hasMessageContaining("--forget-roots");
    assertThat(tokens.all()).hasSize(1);
    replace(own, new Terms(List.of(), true, Draft.NONE));
    replace(own, Terms.USUAL);

    assertThat(isNearItsCap()).isFalse();
    assertThat(offForDays.files().install(own.succession(), firstRoot)).isEmpty();
    assertThat(offForYears.files().install(own.succession(), firstRoot).orElseThrow())
        .contains("copy", "root.json");
    Files.copy(
        own.fleet().authority().resolve("root.json"),
        offForYears.fleet().authority().resolve("root.json"));
    assertThat(offForYears.files().install(own.succession(), firstRoot)).isEmpty();
    FleetTrust after = Endorsement.trustOf(own.fleet());
    assertThat(after.isEndorsed()).as("by the first key").isFalse();
    assertThat(after.hasHad(before.authorityDigest())).as("provably").isFalse();
    assertThat(after.isEndorsedUnder(log.root())).isTrue();
  }

  @Test
  void shortenedChain_thatBeginsWithAStrangersRoot_isRefused() throws IOException {
    replace(own, Terms.USUAL);
    root = SigningKey.generate(RANDOM);
    log = log.under(RootOfTrust.first(root.publicKeys()));
    rotate();
    FleetAuthority next = FleetAuthority.create(own.fleet().fleet(), 3, CLOCK.instant(), RANDOM);
    Succession forged =
        Succession.draft(RootChain.of(log, 2), own.succession().links(), next, Set.of(), Set.of())
            .signedBy(root);
    FleetTrust claimed =
        new FleetTrust(next.fleet(), log.firstKey(), next.certificate(), forged.encoded());

    assertThat(own.files().install(forged, firstRoot)).isPresent();
    assertThat(claimed.isEndorsed()).isFalse();
    assertThat(claimed.hasHad(Endorsement.trustOf(own.fleet()).authorityDigest())).isFalse();
  }

  @Test
  void changedRotation_isRefused_alsoAfterTheGenuineOneWasVerified() {
    rotate();
    RootChain genuine = RootChain.of(log, 1);
    assertThat(genuine.roots()).endsWith(log.root());
    byte[] changed = genuine.rotations().getFirst().clone();
    changed[changed.length - 1] ^= 1;

    assertThatThrownBy(new RootChain(log.firstKey(), 1, List.of(changed))::roots)
        .isInstanceOf(VerificationException.class);
  }

  @Test
  void startingMember_refusesTheWordOfAReplacedRoot_andMendsTheRecord() throws IOException {
    replace(own, Terms.USUAL);
    Host thief = copy("thief");
    replace(thief, Terms.USUAL);
    String pin = own.files().pin();
    rotate();
    own.files().remember(log.root());
    String forged = thief.store().get("authority", "succession");

    new SuccessionRecord(own.files(), thief.store()).sync(firstRoot);

    assertThat(own.files().pin()).isEqualTo(pin);
    assertThat(thief.store().get("authority", "succession").equals(forged)).isFalse();
  }

  @Test
  void restore_thatUndidARotation_isRefusedWithARemedy() throws IOException {
    ReleaseLog restored = log;
    SigningKey earlier = root;
    rotate();
    replace(own, Terms.USUAL);
    log = restored;
    root = earlier;

    assertThatThrownBy(() -> replace(own, Terms.USUAL))
        .hasMessageContainingAll("delete", "root.json");
    Files.delete(own.fleet().authority().resolve("root.json"));
    replace(own, Terms.USUAL);
  }

  @Test
  void fork_afterARestore_isJoinedByIncludingTheOtherSuccession() throws Exception {
    Host restored = copy("restored");
    replace(own, Terms.USUAL);
    replace(restored, Terms.USUAL);
    assertThat(own.files().install(restored.succession(), firstRoot).orElseThrow())
        .contains("--include");

    replace(restored, including(own));

    assertThat(own.files().install(restored.succession(), firstRoot)).isEmpty();
    NodeIdentity returned = own.fleet().identity("node-1");
    assertThat(returned.isOfReplacedAuthority()).isTrue();
    assertThat(restored.renewed().nodeOf(returned.certificate())).isEqualTo(returned.nodeId());
  }

  @Test
  void fork_thatTheJournalNames_isJoinedWithoutAFile() throws IOException {
    Host other = copy("other");
    replace(own, Terms.USUAL);
    replace(other, Terms.USUAL);

    replace(new Host(other.fleet(), own.store()), Terms.USUAL);

    assertThat(own.files().install(other.succession(), firstRoot)).isEmpty();
  }

  @Test
  void restoredMachine_takesALaterSuccession_beforeItReplacesIt() throws IOException {
    Host restored = copy("restored");
    CheckpointFile.recordRestore(restored.fleet().node("node-1"), CLOCK.instant().minusSeconds(5));
    replace(own, Terms.USUAL);
    assertThat(replacementOn(restored).isRestored()).isTrue();

    assertThatThrownBy(() -> replace(restored, including(own))).hasMessageContaining("repeat");
    assertThat(restored.files().pin()).isEqualTo(own.files().pin());
    replace(restored, including(own));

    assertThat(own.files().install(restored.succession(), firstRoot)).isEmpty();
    assertThat(replacementOn(restored).isRestored()).isFalse();
  }

  @Test
  void key_ofAnAbandonedAttempt_isNotUsed() throws IOException {
    var _ = replacementOn(own).run(Terms.USUAL, _ -> Optional.empty(), _ -> {}, _ -> {});
    X509Certificate copied =
        IdentityFiles.loadAuthorityCertificate(own.fleet().authority().resolve("next-2"));

    replace(own, Terms.USUAL);

    assertThat(own.files().authorities().all()).hasSize(2).doesNotContain(copied);
  }

  @Test
  void expiredAuthority_stillRenewsARunningNodeOnLoopback_andCanBeReplaced() throws Exception {
    Instant now = CLOCK.instant();
    assertThat(own.files().authorities().current().getNotAfter().toInstant()).isBefore(now);
    assertThat(own.renewed().certificate().getNotAfter().toInstant()).isAfter(now);

    replace(own, Terms.USUAL);

    assertThat(own.renewed().chain()).allMatch(each -> each.getNotAfter().toInstant().isAfter(now));
    assertThat(Endorsement.trustOf(own.fleet()).isEndorsed()).isTrue();
  }
}
