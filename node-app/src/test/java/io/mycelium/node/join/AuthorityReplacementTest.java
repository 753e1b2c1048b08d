package io.mycelium.node.join;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.mycelium.api.NodeId;
import io.mycelium.audit.proof.FleetTrust;
import io.mycelium.audit.proof.NodeCheckpoints;
import io.mycelium.audit.proof.RootChain;
import io.mycelium.audit.proof.Succession;
import io.mycelium.cli.audit.LocalLog;
import io.mycelium.cluster.FleetAuthority;
import io.mycelium.cluster.IdentityFiles;
import io.mycelium.cluster.MutualTls;
import io.mycelium.cluster.NodeCertificates;
import io.mycelium.cluster.NodeIdentity;
import io.mycelium.distribution.Digest;
import io.mycelium.distribution.release.ReleaseLog;
import io.mycelium.distribution.release.ReleaseStatement;
import io.mycelium.distribution.release.SignedStatement;
import io.mycelium.distribution.trust.KeyFiles;
import io.mycelium.distribution.trust.KeyGroup;
import io.mycelium.distribution.trust.RootOfTrust;
import io.mycelium.distribution.trust.SigningKey;
import io.mycelium.machine.identity.AuthorityFiles;
import io.mycelium.machine.identity.Endorsement;
import io.mycelium.machine.identity.FleetDirectory;
import io.mycelium.machine.identity.FleetMember;
import io.mycelium.machine.join.CertificateRenewal;
import io.mycelium.machine.join.JoinTokens;
import io.mycelium.machine.join.Roster;
import io.mycelium.machine.rotation.AuthorityReplacement;
import io.mycelium.machine.rotation.AuthorityReplacement.Draft;
import io.mycelium.machine.rotation.AuthorityReplacement.Terms;
import io.mycelium.machine.rotation.Spread;
import io.mycelium.machine.rotation.SuccessionRecord;
import io.mycelium.persistence.MemoryRecords;
import io.mycelium.persistence.h2.server.JournalServer;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.security.PublicKey;
import java.security.SecureRandom;
import java.security.cert.CertificateException;
import java.security.cert.X509Certificate;
import java.time.Duration;
import java.time.InstantSource;
import java.util.ArrayList;
import java.util.Base64;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Consumer;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The steps of a replacement on real directories, with the shared records in memory. */
final class AuthorityReplacementTest {
  private static final SecureRandom RANDOM = new SecureRandom();
  private static final InstantSource CLOCK = InstantSource.system();
  private static final int STEPS = 5;

  private final Path temp;
  private final MemoryRecords store = new MemoryRecords();
  private final FleetDirectory fleet;
  private final AuthorityFiles files;
  private final FleetAuthority first;
  private final SigningKey firstRoot;
  private SigningKey root;
  private ReleaseLog log;

  private static final class KilledException extends RuntimeException {
    private static final long serialVersionUID = 1L;
  }

  AuthorityReplacementTest(@TempDir Path temp) throws IOException {
    this.temp = temp;
    fleet = FleetDirectory.openOrFound(temp.resolve("fleet"), CLOCK, RANDOM);
    fleet.admit("node-1", CLOCK, RANDOM);
    Endorsement.createIn(fleet);
    files = new AuthorityFiles(fleet);
    first = IdentityFiles.loadAuthority(fleet.fleet(), fleet.authority());
    firstRoot = KeyFiles.readPrivate(fleet.rootKey());
    root = firstRoot;
    log = ReleaseLog.rootedIn(root.publicKeys());
  }

  private void replace(Consumer<String> done) throws IOException {
    assertThat(
            replacement()
                .run(Terms.USUAL, draft -> Optional.of(draft.signedBy(root)), this::spread, done))
        .isTrue();
  }

  private AuthorityReplacement replacement() {
    return new AuthorityReplacement(fleet, store, log, CLOCK);
  }

  private void spread(Spread.Step step) {
    if (step == Spread.Step.CERTIFICATE) {
      var _ =
          new CertificateRenewal(fleet, "node-1", fleet.identity("node-1").host(), CLOCK)
              .renewIfDue(List.of());
    }
  }

  private Succession unsigned() throws IOException {
    List<Succession> drafts = new ArrayList<>();
    var _ =
        replacement()
            .run(
                Terms.USUAL,
                draft -> Optional.of(draft).filter(_ -> !drafts.add(draft)),
                this::spread,
                _ -> {});
    return drafts.getFirst();
  }

  private static PublicKey newKey() {
    return FleetAuthority.newKeyPair(RANDOM).getPublic();
  }

  private PublicKey worker(String name) {
    PublicKey key = newKey();
    new Roster(store, _ -> false)
        .register(
            new FleetMember(
                name, NodeIdentity.nodeIdOf(key), "", "warden", false, false, true, ""));
    return key;
  }

  private boolean admits(X509Certificate certificate) {
    try {
      var _ = new MutualTls(fleet.identity("node-1"), _ -> true).memberOrWorkerOf(certificate);
      return true;
    } catch (CertificateException e) {
      return false;
    }
  }

  @Test
  void replacement_killedAfterAnyStep_keepsTheNodeUsable_andIsFinishedByARepetition()
      throws IOException {
    for (int step = 1; step <= STEPS; step++) {
      AtomicInteger left = new AtomicInteger(step);
      assertThatThrownBy(
              () ->
                  replace(
                      _ -> {
                        if (left.decrementAndGet() == 0) {
                          throw new KilledException();
                        }
                      }))
          .isInstanceOf(KilledException.class);
      assertThat(admits(fleet.identity("node-1").certificate())).isTrue();

      replace(_ -> {});

      assertThat(files.authorities().all()).hasSize(step + 1);
      assertThat(fleet.identity("node-1").authority())
          .isEqualTo(IdentityFiles.loadAuthority(fleet.fleet(), fleet.authority()).certificate());
      assertThat(AuthorityReplacement.isUnfinished(fleet)).isFalse();
    }
  }

  @Test
  void replacedAuthority_countsOnlyForTheNodesOfThatTime_andInTheirRoles() throws IOException {
    PublicKey off = worker("off");
    X509Certificate own = fleet.identity("node-1").certificate();
    X509Certificate stranger = first.admit(newKey(), "127.0.0.1", CLOCK.instant(), RANDOM);
    assertThat(admits(stranger)).isTrue();

    replace(_ -> {});
    replace(_ -> {});

    assertThat(admits(own)).isTrue();
    assertThat(admits(first.admitWorker(off, CLOCK.instant(), RANDOM))).isTrue();
    assertThat(admits(first.admit(off, "127.0.0.1", CLOCK.instant(), RANDOM))).isFalse();
    assertThat(admits(first.admitWorker(newKey(), CLOCK.instant(), RANDOM))).isFalse();
    assertThat(admits(stranger)).isFalse();
    FleetAuthority underTheNewName =
        new FleetAuthority(fleet.fleet(), first.key(), files.authorities().current());
    assertThat(admits(underTheNewName.admit(newKey(), "127.0.0.1", CLOCK.instant(), RANDOM)))
        .isFalse();
  }

  @Test
  void checkpoints_ofAReplacedAuthority_verifyOnlyForTheNodesOfThatTime() throws Exception {
    NodeCheckpoints own = checkpointsOf(fleet.identity("node-1").certificate());
    NodeCheckpoints forged =
        checkpointsOf(first.admit(newKey(), "127.0.0.1", CLOCK.instant(), RANDOM));
    FleetTrust before = Endorsement.trustOf(fleet);

    replace(_ -> {});

    FleetTrust after = Endorsement.trustOf(fleet);
    assertThat(own.verified(after).node()).isEqualTo(own.verified(before).node());
    assertThatThrownBy(() -> forged.verified(after)).hasMessageContaining("replaced authority");
    assertThat(after.pastNodeOf(forged.certificate())).isEqualTo(forged.verified(before).node());
    assertThat(List.of(before, after)).allMatch(FleetTrust::isEndorsed);
    assertThat(after.hasHad(before.authorityDigest())).isTrue();
    assertThat(before.hasHad(after.authorityDigest())).isFalse();
  }

  private static NodeCheckpoints checkpointsOf(X509Certificate node) {
    return new NodeCheckpoints(NodeCertificates.encoded(node), "", List.of());
  }

  @Test
  void succession_byAStrangersRoot_claimsNoAuthorityOfTheFleet() throws IOException {
    Digest real = Endorsement.trustOf(fleet).authorityDigest();
    SigningKey stranger = SigningKey.generate(RANDOM);
    FleetAuthority next = FleetAuthority.create(fleet.fleet(), 2, CLOCK.instant(), RANDOM);
    Succession forged =
        Succession.draft(
                RootChain.of(ReleaseLog.rootedIn(stranger.publicKeys()), 1),
                unsigned().links().subList(0, 1),
                next,
                Set.of(),
                Set.of())
            .signedBy(stranger);

    assertThat(
            new FleetTrust(
                    fleet.fleet(), stranger.publicKeys(), next.certificate(), forged.encoded())
                .hasHad(real))
        .isFalse();
    assertThat(files.install(forged, log.root())).hasValue("it is of another fleet");
    assertThat(files.install(unsigned(), log.root()))
        .hasValue("0 keys of the root have signed it, and 1 must");
    assertThat(files.succession()).isEmpty();
  }

  @Test
  void succession_afterARotationOfTheRoot_needsTheNewRoot() throws IOException {
    Succession byTheOldRoot = unsigned().signedBy(firstRoot);
    root = SigningKey.generate(RANDOM);
    KeyGroup next = KeyGroup.of(root.publicKeys());
    log =
        log.replayed(
            SignedStatement.sign(
                new ReleaseStatement.Rotate(new RootOfTrust(2, next, next)),
                firstRoot.id(),
                firstRoot,
                root));

    assertThat(files.install(byTheOldRoot, log.root()).orElseThrow())
        .startsWith("the root that it names has been replaced");
    replace(_ -> {});
    assertThat(Endorsement.trustOf(fleet).isEndorsedUnder(log.root())).isTrue();
  }

  @Test
  void draft_afterACommandWithoutItThatTheRootDidNotSign_isStillUsable() throws IOException {
    Succession draft = unsigned().signedBy(root);

    assertThatThrownBy(
            () ->
                replacement()
                    .run(
                        Terms.USUAL,
                        _ -> {
                          throw new KilledException();
                        },
                        this::spread,
                        _ -> {}))
        .isInstanceOf(KilledException.class);

    Terms drafted = new Terms(List.of(), false, Draft.WRITTEN);
    assertThat(replacement().run(drafted, _ -> Optional.of(draft), this::spread, _ -> {})).isTrue();
    assertThat(files.authorities().current()).isEqualTo(draft.authorities().current());
  }

  @Test
  void draft_thatLacksANewNode_isRefused() throws IOException {
    Succession draft = unsigned().signedBy(root);
    var _ = worker("late");

    assertThatThrownBy(
            () ->
                replacement()
                    .run(
                        new Terms(List.of(), false, Draft.WRITTEN),
                        _ -> Optional.of(draft),
                        this::spread,
                        _ -> {}))
        .hasMessageContainingAll("late joined", "new --draft");
    assertThat(files.succession()).isEmpty();
  }

  @Test
  void log_onAMachineWithARevokedNode_stillVerifies() throws IOException {
    fleet.admit("node-2", CLOCK, RANDOM);
    NodeId gone = new NodeId(fleet.identity("node-2").nodeId());
    log =
        log.replayed(
            SignedStatement.sign(new ReleaseStatement.RevokeNode(gone, "gone"), root.id(), root));
    JournalServer.start(fleet.journal(), 0).close();

    replace(_ -> {});

    assertThat(LocalLog.with(fleet.root(), (events, _) -> events.verdict(true, _ -> {})).fault())
        .isNull();
  }

  @Test
  void joinTokens_endBeforeTheListOfNodesIsStored() throws IOException {
    JoinTokens tokens = new JoinTokens(store, CLOCK);
    var _ = tokens.createFor("secret", "late", Duration.ofHours(1));

    replace(
        _ -> {
          if (!store.all("authority").isEmpty()) {
            assertThat(tokens.all()).isEmpty();
          }
        });
  }

  @Test
  void record_thatTheRootHasNotSigned_givesWayToTheMachinesSuccession() throws IOException {
    String forged = Base64.getEncoder().encodeToString(unsigned().encoded());
    replace(_ -> {});
    String genuine = store.get("authority", "succession");
    assertThat(store.swap("authority", "succession", genuine, forged)).isTrue();

    new SuccessionRecord(files, store).sync(log.root());

    assertThat(store.get("authority", "succession").equals(genuine)).isTrue();
  }

  @Test
  void otherMember_takesTheSuccessionFromTheJournal_andItsOldKeyNoLongerCounts()
      throws IOException {
    Path copy = temp.resolve("other");
    try (Stream<Path> all = Files.walk(fleet.root())) {
      for (Path file : all.toList()) {
        Files.copy(
            file, copy.resolve(fleet.root().relativize(file)), StandardCopyOption.COPY_ATTRIBUTES);
      }
    }
    FleetDirectory other = FleetDirectory.open(copy).orElseThrow();
    replace(_ -> {});

    new SuccessionRecord(new AuthorityFiles(other), store).sync(log.root());

    assertThat(other.identity("node-1").isOfReplacedAuthority()).isTrue();
    assertThat(IdentityFiles.loadAuthorityCertificate(other.authority()))
        .isEqualTo(files.authorities().current());
    assertThat(IdentityFiles.hasAuthority(other.authority())).isFalse();
    assertThatThrownBy(() -> other.admit("node-2", CLOCK, RANDOM))
        .hasMessageContaining("is not the key of the fleet's current authority");
  }
}
