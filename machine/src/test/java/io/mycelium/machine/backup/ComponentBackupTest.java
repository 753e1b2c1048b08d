package io.mycelium.machine.backup;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.mycelium.distribution.FileTree;
import io.mycelium.machine.backup.ComponentBackup.Instance;
import io.mycelium.machine.identity.FleetDirectory;
import io.mycelium.persistence.h2.server.JournalServer;
import java.io.IOException;
import java.io.RandomAccessFile;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.FileTime;
import java.nio.file.attribute.PosixFilePermission;
import java.nio.file.attribute.PosixFilePermissions;
import java.security.SecureRandom;
import java.time.Duration;
import java.time.InstantSource;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.atomic.AtomicBoolean;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

final class ComponentBackupTest {
  private static final InstantSource CLOCK = InstantSource.system();
  private static final SecureRandom RANDOM = new SecureRandom();

  @TempDir private Path temp;

  /** Only node-1 runs. The operation of acme.good provides a file, and that of acme.bad fails. */
  private record FakeNodes(FleetDirectory fleet) implements ComponentBackup.Nodes {
    @Override
    public boolean isRunning(String node) {
      return node.equals("node-1");
    }

    @Override
    public Map<Instance, String> runOperation(List<Instance> instances) {
      write(fleet, "node-1/data/acme.good/mycelium-backup/.odd:name", "provided");
      return Map.of(new Instance("node-1", "acme.bad"), "no memory");
    }
  }

  private static void write(FleetDirectory fleet, String name, String text) {
    Path file = fleet.root().resolve("nodes").resolve(name);
    try {
      Files.createDirectories(file.resolveSibling(""));
      Files.writeString(file, text);
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  /** Backs a fleet up, restores it under a name, and returns what was left out. */
  private List<String> copy(FleetDirectory fleet, String name) throws Exception {
    Path file = temp.resolve(name + ".backup");
    try (ComponentBackup components = new ComponentBackup(fleet)) {
      List<String> leftOut = components.collect(new FakeNodes(fleet));
      String held = "with the files of acme.good on node-1, node-2";
      assertThat(FleetBackup.ofStopped(fleet.root(), file, _ -> {}))
          .contains(" with 2 nodes in ")
          .endsWith(held);
      assertThat(FleetRestore.into(file, temp.resolve(name), _ -> {})).contains(held);
      return leftOut;
    }
  }

  @Test
  void files_ofRunningAndStoppedNodes_comeBack_andTheRestIsNamed() throws Exception {
    FleetDirectory fleet = FleetDirectory.openOrFound(temp.resolve("fleet"), CLOCK, RANDOM);
    for (String node : List.of("node-1", "node-2")) {
      fleet.admit(node, CLOCK, RANDOM);
      write(fleet, node + "/data/acme.good/mycelium-backup/stale", "of an interrupted backup");
      write(fleet, node + "/data/acme.good/folder/state", "at rest");
      write(fleet, node + "/data/acme.plain/state", "not offered");
    }
    write(fleet, "node-1/data/acme.bad/mycelium-backup/half", "");
    JournalServer.start(fleet.journal(), 0).close();

    assertThat(copy(fleet, "first"))
        .satisfiesExactly(
            line -> assertThat(line).startsWith("on node-1, the files of acme.bad: no memory"),
            line -> assertThat(line).startsWith("on node-1, node-2, the files of acme.plain: "));
    // A restored fleet can be backed up before its first start.
    assertThat(copy(FleetDirectory.open(temp.resolve("first")).orElseThrow(), "second")).isEmpty();

    FleetDirectory restored = FleetDirectory.open(temp.resolve("second")).orElseThrow();
    assertThat(restored.node("node-1").resolve("data")).doesNotExist();
    ComponentArchives.handOver(restored);
    ComponentArchives.handOver(restored);
    assertThat(restored.node("node-1").resolve("data/acme.good/mycelium-restored").toFile().list())
        .containsExactly(".odd:name");
    Path atRest = restored.node("node-2").resolve("data/acme.good/mycelium-restored");
    assertThat(atRest.toFile().list()).containsExactly("folder");
    assertThat(atRest.resolve("folder/state")).hasContent("at rest");
  }

  private static void record(FleetDirectory fleet) throws Exception {
    try (ComponentBackup components = new ComponentBackup(fleet)) {
      var _ = components.collect(new FakeNodes(fleet));
      components.recordUnsaved();
    }
  }

  @Test
  void component_thatFailsItsBackup_isRecordedUntilABackupIsWhole() throws Exception {
    FleetDirectory fleet = FleetDirectory.openOrFound(temp.resolve("fleet"), CLOCK, RANDOM);
    fleet.admit("node-1", CLOCK, RANDOM);
    write(fleet, "node-1/data/acme.plain/state", "not offered");
    write(fleet, "node-1/data/acme.bad/mycelium-backup/half", "");

    record(fleet);
    assertThat(LastBackup.unsaved(fleet.root(), "node-1")).containsExactly("acme.bad");
    assertThat(LastBackup.unsaved(fleet.root(), "node-2")).isEmpty();

    FileTree.delete(ComponentArchives.data(fleet, "node-1").resolve("acme.bad"));
    record(fleet);
    assertThat(LastBackup.unsaved(fleet.root(), "node-1")).isEmpty();
  }

  private FleetDirectory fleetWithAVolume() {
    FleetDirectory fleet = FleetDirectory.openOrFound(temp.resolve("fleet"), CLOCK, RANDOM);
    fleet.admit("node-1", CLOCK, RANDOM);
    write(fleet, "node-1/data/app@db/data/rows", "saved");
    return fleet;
  }

  private FleetDirectory restore(FleetDirectory fleet, String name) throws Exception {
    Path file = temp.resolve(name + ".backup");
    try (ComponentBackup components = new ComponentBackup(fleet)) {
      assertThat(components.collect(new FakeNodes(fleet))).isEmpty();
      var _ = FleetBackup.ofStopped(fleet.root(), file, _ -> {});
    }
    assertThat(FleetRestore.into(file, temp.resolve(name), _ -> {}))
        .contains("with the files of app@db on node-1")
        .doesNotContain("without the files of");
    return FleetDirectory.open(temp.resolve(name)).orElseThrow();
  }

  @Test
  void volumesOfAnImage_comeBackInTheirPlace_withLinksModesAndTimes() throws Exception {
    FleetDirectory fleet = fleetWithAVolume();
    JournalServer.start(fleet.journal(), 0).close();
    Path volume = fleet.node("node-1").resolve("data/app@db/data");
    Path outside = Files.writeString(temp.resolve("outside"), "not the resident's");
    Files.createSymbolicLink(volume.resolve("link"), outside);
    Files.createDirectory(volume.resolve("empty"));
    Set<PosixFilePermission> mode = PosixFilePermissions.fromString("r-xr-x---");
    FileTime time = FileTime.fromMillis(1_234_567_890_123L);
    for (String name : List.of("rows", "empty")) {
      Files.setLastModifiedTime(Files.setPosixFilePermissions(volume.resolve(name), mode), time);
    }

    // A restored fleet can be backed up before its first start.
    FleetDirectory restored = restore(restore(fleet, "first"), "second");
    ComponentArchives.handOver(restored);

    Path data = restored.node("node-1").resolve("data");
    assertThat(data.toFile().list()).containsExactly("app@db");
    assertThat(data.resolve("app@db/data/rows")).hasContent("saved");
    assertThat(data.resolve("app@db/data/empty")).isEmptyDirectory();
    assertThat(Files.readSymbolicLink(data.resolve("app@db/data/link"))).isEqualTo(outside);
    for (String name : List.of("app@db/data/rows", "app@db/data/empty")) {
      assertThat(Files.getPosixFilePermissions(data.resolve(name))).isEqualTo(mode);
      assertThat(Files.getLastModifiedTime(data.resolve(name))).isEqualTo(time);
    }
  }

  @Test
  void volumesOfAnImage_thatTheOperatorHasKept_areNotReplaced() throws Exception {
    FleetDirectory fleet = fleetWithAVolume();
    JournalServer.start(fleet.journal(), 0).close();
    FleetDirectory restored = restore(fleet, "restored");
    write(restored, "node-1/data/app@db/data/rows", "newer");

    ComponentArchives.handOver(restored);

    assertThat(restored.node("node-1").resolve("data/app@db/data/rows")).hasContent("newer");
  }

  @Test
  void volumesOfAnImage_comeBack_inPlaceOfAnEmptyFolder() throws Exception {
    FleetDirectory fleet = fleetWithAVolume();
    JournalServer.start(fleet.journal(), 0).close();
    FleetDirectory first = restore(fleet, "first");
    Files.createDirectories(first.node("node-1").resolve("data/app@db"));
    FleetDirectory second = restore(first, "second");

    for (FleetDirectory restored : List.of(first, second)) {
      ComponentArchives.handOver(restored);
      assertThat(restored.node("node-1").resolve("data/app@db/data/rows")).hasContent("saved");
    }
  }

  @Test
  void volumesOfAnImage_thatKeepChanging_failTheBackup_unlessTheProgramOffersOne()
      throws Exception {
    FleetDirectory fleet = fleetWithAVolume();
    write(fleet, "node-1/data/app@db/data/table", "x".repeat(8 << 20));
    AtomicBoolean writing = new AtomicBoolean(true);
    Thread resident =
        Thread.startVirtualThread(
            () -> {
              for (long row = 0; writing.get(); row++) {
                write(fleet, "node-1/data/app@db/data/rows", Long.toString(row));
              }
            });
    try {
      awaitChangingVolume(fleet, false);
      write(fleet, "node-1/data/app/mycelium-backup/dump", "");
      awaitChangingVolume(fleet, true);
    } finally {
      writing.set(false);
      resident.join();
    }
  }

  @Test
  void volumesOfAnImage_thatWouldFillTheDisk_failTheBackupBeforeTheCopy() throws Exception {
    FleetDirectory fleet = fleetWithAVolume();
    Path sparse = fleet.node("node-1").resolve("data/app@db/data/sparse");
    try (RandomAccessFile file = new RandomAccessFile(sparse.toFile(), "rw")) {
      file.setLength(Files.getFileStore(temp).getTotalSpace());
    }

    try (ComponentBackup components = new ComponentBackup(fleet)) {
      assertThat(components.collect(new FakeNodes(fleet)))
          .singleElement()
          .asString()
          .contains("app@db", "MiB of free space");
      assertThat(components.hasAll()).isFalse();
    }
  }

  /** A copy succeeds while the writer happens to get no processor. */
  private static void awaitChangingVolume(FleetDirectory fleet, boolean isComplete) {
    await()
        .atMost(Duration.ofSeconds(10))
        .untilAsserted(
            () -> {
              try (ComponentBackup components = new ComponentBackup(fleet)) {
                assertThat(components.collect(new FakeNodes(fleet)))
                    .singleElement()
                    .asString()
                    .contains("app@db: they changed during each copy");
                assertThat(ComponentBackup.omitted(fleet))
                    .contains(new Instance("node-1", "app@db"));
                assertThat(components.hasAll()).isEqualTo(isComplete);
              }
            });
  }

  @Test
  void nodes_ofAFleetOfOne_areSingular() {
    assertThat(FleetBackup.nodes(1)).isEqualTo("1 node");
  }

  @Test
  void links_inADataDirectory_areNeverFollowed() throws Exception {
    FleetDirectory fleet = FleetDirectory.openOrFound(temp.resolve("fleet"), CLOCK, RANDOM);
    fleet.admit("node-1", CLOCK, RANDOM);
    write(fleet, "node-1/outside/kept", "not the component's");
    Path outside = fleet.node("node-1").resolve("outside");
    Path data = ComponentArchives.data(fleet, "node-1");
    for (String link : List.of("a/mycelium-backup", "b/mycelium-restored", "c/mycelium-backup/x")) {
      Files.createDirectories(data.resolve(link).resolveSibling(""));
      Files.createSymbolicLink(data.resolve(link), outside);
    }
    ComponentBackup.Nodes swapping =
        new ComponentBackup.Nodes() {
          @Override
          public boolean isRunning(String node) {
            return true;
          }

          @Override
          public Map<Instance, String> runOperation(List<Instance> instances) {
            try {
              Files.delete(data.resolve("c/mycelium-backup"));
              Files.createSymbolicLink(data.resolve("c/mycelium-backup"), outside);
              return Map.of();
            } catch (IOException e) {
              throw new UncheckedIOException(e);
            }
          }
        };

    try (ComponentBackup components = new ComponentBackup(fleet)) {
      assertThat(components.collect(swapping))
          .singleElement()
          .asString()
          .contains("the files of c: they can't be copied");
      assertThat(ComponentBackup.collected(fleet)).isEmpty();
    }
    assertThat(outside.resolve("kept")).exists();
  }
}
