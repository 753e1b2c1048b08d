package io.mycelium.machine.identity;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.mycelium.cluster.FleetAuthority;
import io.mycelium.cluster.NodeCertificates;
import io.mycelium.cluster.NodeIdentity;
import io.mycelium.distribution.FileTree;
import io.mycelium.distribution.trust.PublicKeySet;
import io.mycelium.fleet.operator.WardenException;
import io.mycelium.machine.journal.FleetStore;
import io.mycelium.machine.warden.NodeLog;
import io.mycelium.runtime.exec.MountTable;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.nio.file.attribute.PosixFilePermissions;
import java.security.SecureRandom;
import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

final class FleetDirectoryTest {
  private static final InstantSource CLOCK =
      InstantSource.fixed(Instant.parse("2026-01-02T00:00:00Z"));
  private static final SecureRandom RANDOM = new SecureRandom();

  @TempDir private Path temp;

  private FleetDirectory found(String name) {
    return FleetDirectory.openOrFound(temp.resolve(name), CLOCK, RANDOM);
  }

  @Test
  void mountPoint_thatAReplacementWouldRename_isRefused() throws IOException {
    FleetDirectory fleet = found("a");
    Path node = Files.createDirectories(fleet.node("node-1")).toRealPath();
    Files.createDirectory(node.resolve("data"));

    for (String folder : List.of("", "data", "data/storage-management")) {
      assertThatThrownBy(() -> mountedAt(node.resolve(folder)).requireReplaceable(fleet, "node-1"))
          .hasMessageContaining(folder + " is on another mount");
    }
    mountedAt(node.resolve("data/redis")).requireReplaceable(fleet, "node-1");
    mountedAt(fleet.root().toRealPath()).requireReplaceable(fleet, "node-1");
  }

  private static NodeMounts mountedAt(Path folder) {
    return new NodeMounts(
        new MountTable(List.of(new MountTable.Mount("8:1", Path.of("/"), folder))));
  }

  @Test
  void replace_ofANodeOnAnotherMount_isRefusedBeforeAnyChange() throws IOException {
    FleetDirectory fleet = found("a");
    fleet.admit("node-1", CLOCK, RANDOM);
    Path disk = Files.createTempDirectory(Path.of("/dev/shm"), "node");
    try {
      Path node = Files.createSymbolicLink(fleet.node("node-2"), disk);
      Files.createDirectories(node.resolve("data/redis"));

      assertThatThrownBy(() -> new NodeRenewal(fleet, CLOCK, RANDOM).replace("node-2"))
          .hasMessageContainingAll(node.toString(), "another mount", "Nothing was changed");
      assertThat(node.resolve("data/redis")).exists();
    } finally {
      FileTree.delete(disk);
    }
  }

  @Test
  void openOrFound_twice_isTheSameFleet() {
    FleetDirectory first = found("a");
    FleetDirectory again = found("a");
    assertThat(again.fleet()).isEqualTo(first.fleet());
    assertThat(again.client()).isEqualTo(first.client());
    assertThat(again.rootPublicKey()).isEqualTo(first.rootPublicKey());
  }

  @Test
  void fleet_foundedUnderTheRootOfAnother_hasItsPublicHalfAlone_andKeepsIt() {
    PublicKeySet first = found("a").rootPublicKey();
    FleetDirectory.requireFoundedUnder(first, temp.resolve("b"), CLOCK, RANDOM);

    FleetDirectory other = found("b");
    assertThat(other.rootPublicKey()).isEqualTo(first);
    assertThat(other.rootKey()).doesNotExist();
    assertThat(other.fleet()).isNotEqualTo(found("a").fleet());
    other.admit("node-1", CLOCK, RANDOM);
    assertThat(other.rootPublicKeyFor("node-1")).isEqualTo(first);
    FleetDirectory.requireFoundedUnder(first, temp.resolve("b"), CLOCK, RANDOM);
    assertThatThrownBy(
            () ->
                FleetDirectory.requireFoundedUnder(
                    found("c").rootPublicKey(), temp.resolve("b"), CLOCK, RANDOM))
        .isInstanceOf(WardenException.class)
        .hasMessageContaining("was created with the root " + first.id());
  }

  @Test
  void openOrFound_leavesSecretsReadableByTheirOwnerAlone() throws IOException {
    FleetDirectory fleet = found("a");
    fleet.admit("node-1", CLOCK, RANDOM);
    for (Path secret :
        List.of(
            fleet.root().resolve("client.json"),
            fleet.rootKey(),
            fleet.node("node-1").resolve("node.key"),
            fleet.root().resolve("authority/authority.key"))) {
      assertThat(PosixFilePermissions.toString(Files.getPosixFilePermissions(secret)))
          .as(secret.toString())
          .isEqualTo("rw-------");
    }
    assertThat(Files.readString(fleet.root().resolve("tokens.json")))
        .doesNotContain(fleet.client().token());
  }

  @Test
  void identity_needsNoKeyOfTheAuthority() throws IOException {
    FleetDirectory fleet = found("a");
    fleet.admit("node-1", CLOCK, RANDOM);
    Files.delete(fleet.root().resolve("authority/authority.key"));
    assertThat(fleet.identity("node-1").fleet()).isEqualTo(fleet.fleet());
  }

  @Test
  void revocation_ofANode_saysWhyAndWhatToDo_andEndsWithItsKey() throws IOException {
    FleetDirectory fleet = found("a");
    fleet.admit("node-1", CLOCK, RANDOM);
    assertThat(fleet.revocation("node-1")).isEmpty();
    assertThat(fleet.revocation("node-2")).isEmpty();

    Files.createDirectories(fleet.revoked());
    Files.writeString(fleet.revoked().resolve(fleet.identity("node-1").nodeId()), "stolen");
    assertThat(fleet.revocation("node-1"))
        .get()
        .asString()
        .contains("was revoked (stolen); 'mycelium keys renew node-1'");
    assertThat(fleet.identityFiles()).anyMatch(file -> file.startsWith(fleet.revoked()));
    Files.writeString(
        fleet.revoked().resolve(fleet.identity("node-1").nodeId()), FleetDirectory.LEFT);
    assertThat(fleet.revocation("node-1")).get().asString().startsWith("it has left the fleet; ");

    new NodeRenewal(fleet, CLOCK, RANDOM).replace("node-1");
    assertThat(fleet.revocation("node-1")).isEmpty();
  }

  @Test
  void replace_putsANewNodeIntoThePlace_withTheLogAndTheGroupsOfTheOldOne() throws IOException {
    FleetDirectory fleet = found("a");
    fleet.admit("node-1", CLOCK, RANDOM);
    fleet.admit("node-2", CLOCK, RANDOM);
    NodeIdentity old = fleet.identity("node-1");
    Path directory = fleet.node("node-1");
    Files.createDirectories(directory.resolve("groups"));
    Files.writeString(directory.resolve("groups/edge.key"), "key");
    Files.writeString(NodeLog.of(directory), "what it did");
    Files.createDirectories(directory.resolve("cache"));
    Files.writeString(directory.resolve("secrets.keys"), "only key");
    for (String folder : List.of("data/storage-management", "data/redis", "k3s/data")) {
      Files.writeString(
          Files.createDirectories(directory.resolve(folder)).resolve("v"), "last copy");
    }

    new NodeRenewal(fleet, CLOCK, RANDOM).replace("node-1");

    assertThat(fleet.identity("node-1").nodeId()).isNotEqualTo(old.nodeId());
    assertThat(fleet.identity("node-1").host()).isEqualTo(old.host());
    assertThat(directory.resolve("groups/edge.key")).hasContent("key");
    assertThat(NodeLog.of(directory)).hasContent("what it did");
    assertThat(directory.resolve("cache")).doesNotExist();
    assertThat(directory.resolve("secrets.keys")).hasContent("only key");
    assertThat(directory.resolve("data/redis/v")).hasContent("last copy");
    assertThat(directory.resolve("data/storage-management")).doesNotExist();
    assertThat(fleet.root().resolve("retired/node-1/1/storage-management/v"))
        .hasContent("last copy");
    assertThat(fleet.root().resolve("retired/node-1/k3s-1/data/v")).hasContent("last copy");
    assertThat(fleet.nodeNames()).containsExactly("node-1", "node-2");
    assertThat(fleet.root().resolve("replaced-node-1")).doesNotExist();

    Files.delete(fleet.root().resolve("authority/authority.key"));
    String now = fleet.identity("node-1").nodeId();
    assertThatThrownBy(() -> new NodeRenewal(fleet, CLOCK, RANDOM).replace("node-1"))
        .isInstanceOf(WardenException.class)
        .hasMessageContainingAll("authority.key", "its files are in " + directory);
    assertThat(fleet.identity("node-1").nodeId()).isEqualTo(now);
  }

  @Test
  void replace_withDataBehindALink_leavesItOnThatDisk(@TempDir Path disk) throws IOException {
    FleetDirectory fleet = found("a");
    fleet.admit("node-1", CLOCK, RANDOM);
    Path data = Files.createSymbolicLink(fleet.node("node-1").resolve("data"), disk);
    Files.createDirectory(disk.resolve("storage-management"));

    new NodeRenewal(fleet, CLOCK, RANDOM).replace("node-1");

    assertThat(data).isSymbolicLink();
    assertThat(data.resolve("storage-management")).doesNotExist();
    assertThat(fleet.root().resolve("retired/node-1/1/storage-management")).startsWith(disk);
  }

  @Test
  void replace_afterAnInterruptedOne_deletesNoKeyOfSecrets() throws IOException {
    FleetDirectory fleet = found("a");
    fleet.admit("node-1", CLOCK, RANDOM);
    Path leftover = Files.createDirectory(fleet.root().resolve("replaced-node-1"));
    Files.writeString(leftover.resolve("secrets.keys"), "only key");

    new NodeRenewal(fleet, CLOCK, RANDOM).replace("node-1");

    assertThat(fleet.node("node-1").resolve("secrets.keys")).hasContent("only key");
  }

  @Test
  void admit_afterAnInterruptedReplacement_finishesIt_andOverwritesNothing() throws IOException {
    FleetDirectory fleet = found("a");
    fleet.admit("node-1", CLOCK, RANDOM);
    Path node = fleet.node("node-1");
    Path old = fleet.root().resolve("replaced-node-1");
    Files.createDirectories(old.resolve("data/redis"));
    Files.createDirectories(old.resolve("data/storage-management"));
    Files.writeString(old.resolve("secrets.keys"), "earlier key");
    Files.writeString(node.resolve("secrets.keys"), "later key");

    fleet.admit("node-1", CLOCK, RANDOM);

    assertThat(node.resolve("data").toFile().list()).containsExactly("redis");
    assertThat(node.resolve("secrets.keys")).hasContent("later key");
    assertThat(fleet.root().resolve("retired/node-1/secrets.keys-1")).hasContent("earlier key");
    assertThat(old).doesNotExist();
  }

  @Test
  void journal_thatIsMissingAfterANodeHasRun_isNotCreatedAgain() throws IOException {
    FleetDirectory fleet = found("a");
    fleet.admit("node-1", CLOCK, RANDOM);
    Files.writeString(fleet.node("node-1").resolve("releases.seen"), "");

    assertThatThrownBy(() -> FleetStore.open(fleet.root()).close())
        .hasMessageContainingAll("has no journal", "up --journal ADDRESS", "restore");
    assertThat(fleet.journal().resolve("journal.mv.db")).doesNotExist();
  }

  @Test
  void admit_givesEachNodeAnAddressOfItsOwn() {
    FleetDirectory fleet = found("a");
    for (int i = 1; i <= FleetDirectory.MAX_NODES; i++) {
      fleet.admit("node-" + i, CLOCK, RANDOM);
    }
    assertThat(fleet.nodeNames().stream().map(name -> fleet.identity(name).host()))
        .hasSize(FleetDirectory.MAX_NODES)
        .doesNotHaveDuplicates()
        .doesNotContain(FleetDirectory.HOST);
    String first = fleet.identity("node-1").host();
    fleet.admit("node-1", CLOCK, RANDOM);
    assertThat(fleet.identity("node-1").host()).isEqualTo(first);
  }

  @Test
  void renew_ofACertificateThatEndsBeforeLong_keepsTheNodeWhoItIs() throws Exception {
    FleetDirectory fleet = found("a");
    fleet.admit("node-1", CLOCK, RANDOM);
    NodeIdentity before = fleet.identity("node-1");
    Instant due = before.end().minus(FleetAuthority.RENEWAL);

    new NodeRenewal(fleet, InstantSource.fixed(due), RANDOM).renew("node-1");
    assertThat(fleet.identity("node-1")).isEqualTo(before);
    new NodeRenewal(fleet, InstantSource.fixed(due.plusSeconds(1)), RANDOM).renew("node-1");

    NodeIdentity after = fleet.identity("node-1");
    assertThat(after.end()).isEqualTo(due.plusSeconds(1).plus(FleetAuthority.NODE_LIFE));
    assertThat(after.nodeId()).isEqualTo(before.nodeId());
    assertThat(after.host()).isEqualTo(before.host());
    assertThat(
            new NodeCertificates(fleet.fleet(), before.authority())
                .keyOf(after.certificate().getEncoded(), before.end().plusSeconds(1)))
        .isEqualTo(before.certificate().getPublicKey());
  }

  @Test
  void renew_ofACertificateFromAClockAhead_makesItValid_butNotByAClockIn1970() {
    FleetDirectory fleet = found("a");
    fleet.admit("node-1", InstantSource.offset(CLOCK, Duration.ofDays(900)), RANDOM);
    NodeIdentity early = fleet.identity("node-1");

    new NodeRenewal(fleet, InstantSource.fixed(Instant.EPOCH), RANDOM).renew("node-1");
    assertThat(fleet.identity("node-1")).isEqualTo(early);
    new NodeRenewal(fleet, CLOCK, RANDOM).renew("node-1");
    assertThat(fleet.identity("node-1").start()).isBefore(CLOCK.instant());
  }

  @Test
  void identityFiles_haveTheKeyThatPublishHasMade() throws IOException {
    FleetDirectory fleet = found("a");
    Path key = Files.createFile(fleet.root().resolve("publishing.key"));

    assertThat(fleet.identityFiles()).contains(key).allMatch(Files::exists);
  }

  @Test
  void open_ofANewerLayout_isRefused() throws IOException {
    FleetDirectory fleet = found("a");
    Files.writeString(fleet.root().resolve("fleet.json"), "{\"layout\":4,\"fleet\":\"x\"}");
    assertThatThrownBy(() -> found("a"))
        .isInstanceOf(WardenException.class)
        .hasMessageContaining("layout 4")
        .hasMessageContaining("up to 3");
  }

  @Test
  void openOrFound_inADirectoryWithOtherFiles_isRefusedAndChangesNothing() throws IOException {
    Path foreign = Files.createDirectory(temp.resolve("photos"));
    Files.writeString(foreign.resolve("holiday.jpg"), "x");
    assertThatThrownBy(() -> found("photos"))
        .isInstanceOf(WardenException.class)
        .hasMessageContaining("holiday.jpg");
    try (Stream<Path> files = Files.list(foreign)) {
      assertThat(files).hasSize(1);
    }
  }

  @Test
  void nodeIds_withACopiedNodeDirectory_areRefused() throws IOException {
    FleetDirectory fleet = found("a");
    fleet.admit("node-1", CLOCK, RANDOM);
    copy(fleet.node("node-1"), fleet.node("node-2"));
    assertThatThrownBy(fleet::nodeIds)
        .isInstanceOf(WardenException.class)
        .hasMessageContaining("same node id");
  }

  @Test
  void nodeIds_withANodeWhoseAdmissionWasCutOff_leaveItOutUntilItIsAdmitted() throws IOException {
    FleetDirectory fleet = found("a");
    fleet.admit("node-1", CLOCK, RANDOM);
    Files.createDirectory(fleet.node("node-2"));
    assertThat(fleet.nodeIds()).containsOnlyKeys("node-1");

    fleet.admit("node-2", CLOCK, RANDOM);
    assertThat(fleet.nodeIds()).containsOnlyKeys("node-1", "node-2");
  }

  @Test
  void nodeIds_withANodeOfAnotherFleet_areRefused() throws IOException {
    FleetDirectory other = found("b");
    other.admit("node-1", CLOCK, RANDOM);
    FleetDirectory fleet = found("a");
    fleet.admit("node-1", CLOCK, RANDOM);
    copy(other.node("node-1"), fleet.node("node-9"));
    assertThatThrownBy(fleet::nodeIds)
        .isInstanceOf(WardenException.class)
        .hasMessageContaining("node-9");
  }

  @Test
  void rootPublicKeyFor_aNode_isTheOneItWasAdmittedUnder() throws IOException {
    FleetDirectory fleet = found("a");
    fleet.admit("node-1", CLOCK, RANDOM);
    assertThat(fleet.rootPublicKeyFor("node-1")).isEqualTo(fleet.rootPublicKey());

    Path strangers = found("b").root().resolve("root.pub");
    Files.copy(strangers, fleet.root().resolve("root.pub"), StandardCopyOption.REPLACE_EXISTING);

    assertThatThrownBy(() -> fleet.rootPublicKeyFor("node-1"))
        .isInstanceOf(WardenException.class)
        .hasMessageContaining("one of them was replaced");
  }

  private static void copy(Path from, Path to) throws IOException {
    Files.createDirectory(to);
    try (Stream<Path> files = Files.list(from)) {
      for (Path file : files.toList()) {
        Files.copy(file, to.resolve(file.getFileName()), StandardCopyOption.COPY_ATTRIBUTES);
      }
    }
  }

  @Test
  void lock_takenTwice_isRefusedUntilLetGo() {
    try (FleetLock first = FleetLock.take(temp.resolve("a"))) {
      assertThat(first).isNotNull();
      assertThatThrownBy(() -> FleetLock.take(temp.resolve("a")))
          .isInstanceOf(WardenException.class)
          .hasMessageContaining("another process uses");
    }
    FleetLock.take(temp.resolve("a")).close();
  }
}
