package io.mycelium.storage.csi;

import static io.grpc.Status.Code.ALREADY_EXISTS;
import static io.grpc.Status.Code.FAILED_PRECONDITION;
import static io.grpc.Status.Code.INTERNAL;
import static io.grpc.Status.Code.INVALID_ARGUMENT;
import static io.grpc.Status.Code.NOT_FOUND;
import static io.grpc.Status.Code.OUT_OF_RANGE;
import static io.mycelium.storage.csi.CsiClient.EXT4;
import static io.mycelium.storage.csi.CsiClient.MIB;
import static io.mycelium.storage.csi.CsiClient.deletion;
import static io.mycelium.storage.csi.CsiClient.expansion;
import static io.mycelium.storage.csi.CsiClient.fromSnapshot;
import static io.mycelium.storage.csi.CsiClient.fromVolume;
import static io.mycelium.storage.csi.CsiClient.mounted;
import static io.mycelium.storage.csi.CsiClient.range;
import static io.mycelium.storage.csi.CsiClient.snapshot;
import static io.mycelium.storage.csi.CsiClient.volume;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import io.mycelium.api.NodeId;
import io.mycelium.kit.harness.ComponentHarness;
import io.mycelium.kit.harness.HarnessTask;
import io.mycelium.storage.csi.Csi.NodeExpandVolumeRequest;
import io.mycelium.storage.csi.Csi.NodeGetVolumeStatsRequest;
import io.mycelium.storage.csi.Csi.NodeGetVolumeStatsResponse;
import io.mycelium.storage.csi.Csi.NodePublishVolumeRequest;
import io.mycelium.storage.csi.Csi.NodeStageVolumeRequest;
import io.mycelium.storage.csi.Csi.NodeUnpublishVolumeRequest;
import io.mycelium.storage.csi.Csi.NodeUnpublishVolumeResponse;
import io.mycelium.storage.csi.Csi.NodeUnstageVolumeRequest;
import io.mycelium.storage.csi.Csi.VolumeCapability;
import io.mycelium.storage.csi.Csi.VolumeCapability.AccessMode.Mode;
import io.mycelium.storage.csi.Csi.VolumeUsage;
import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.time.Duration;
import java.util.Arrays;
import java.util.List;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.api.io.TempDir;

/** The Node service with real loop devices and file systems, all mounted below one folder. */
@Tag("csi")
@SuppressWarnings("NullAway.Init")
final class CsiNodeTest {
  private static final VolumeCapability SHARED =
      mounted("ext4", Mode.SINGLE_NODE_MULTI_WRITER, "nosuid,noatime");
  private static final VolumeCapability XFS = mounted("xfs", Mode.SINGLE_NODE_SINGLE_WRITER);
  private static final VolumeCapability BLOCK =
      SHARED.toBuilder().setBlock(VolumeCapability.BlockVolume.getDefaultInstance()).build();

  @RegisterExtension final ComponentHarness node = CsiClient.harness();
  @TempDir private Path folder;
  private CsiClient csi;

  @BeforeEach
  void serve() {
    csi = new CsiClient(node, folder.resolve("csi.sock"));
  }

  @AfterEach
  void removeWhatIsLeft() throws Exception {
    csi.close();
    List<Mount> left = Mount.all().stream().filter(it -> it.point().startsWith(folder)).toList();
    for (Mount mount : left.reversed()) {
      if (List.of("ext4", "xfs").contains(mount.type())) {
        run("fsfreeze", "--unfreeze", mount.point().toString());
      }
      run("umount", "--lazy", mount.point().toString());
    }
    for (String device :
        left.reversed().stream()
            .map(Mount::device)
            .filter(it -> it.startsWith("/dev/loop"))
            .distinct()
            .toList()) {
      run("losetup", "--detach", device);
    }
    assertThat(left).isEmpty();
  }

  @Test
  void ext4_keepsItsData_throughAnUnload_aSnapshotInUse_andExpansion() throws Exception {
    csi.twice(volume("a", 32), stage("a", SHARED), publish("a", "one, $(x) y", SHARED));
    csi.twice(publish("a", "two", SHARED).setReadonly(true));
    Files.writeString(folder.resolve("one, $(x) y/file"), "not yet flushed");
    csi.twice(snapshot("a", "s"));
    Files.writeString(folder.resolve("one, $(x) y/file"), "later");

    assertThatThrownBy(() -> Files.writeString(folder.resolve("two/x"), ""))
        .hasMessageContaining("Read-only");
    assertThat(Files.readString(Path.of("/proc/self/mountinfo")))
        .contains(folder + "/two ro,nosuid,noatime");
    csi.refuses(ALREADY_EXISTS, publish("a", "two", SHARED));
    csi.refuses(ALREADY_EXISTS, stage("a", XFS));
    csi.refuses(ALREADY_EXISTS, stage("a", BLOCK));
    csi.refuses(FAILED_PRECONDITION, publish("a", "three", EXT4));
    csi.refuses(FAILED_PRECONDITION, unstage("a"));
    assertThat(csi.refuses(FAILED_PRECONDITION, deletion("a"))).contains("in use by CSI on node");
    List<VolumeUsage> usage = usage("a", "two");
    assertThat(usage.getFirst().getTotal()).isBetween(20 * MIB, 32 * MIB);
    assertThat(usage.getLast().getUsed()).isEqualTo(12);

    restart();
    assertThat(folder.resolve("two/file")).hasContent("later");
    csi.twice(stage("a", SHARED), expansion("a", 96));
    csi.twice(unpublish("a", "one, $(x) y"), unpublish("a", "two"), unstage("a"));
    assertThat(folder.resolve("two")).doesNotExist();
    assertThat(csi.refuses(FAILED_PRECONDITION, stage("a", XFS))).contains("holds ext4");
    csi.twice(stage("a", EXT4), growth("a", "a", 96));
    assertThat(usage("a", "a").getFirst().getTotal()).isGreaterThan(80 * MIB);
    assertThat(folder.resolve("a/file")).hasContent("later");

    csi.twice(
        unstage("a"), deletion("a"), volume("b", 64).setVolumeContentSource(fromSnapshot("s")));
    csi.twice(stage("b", EXT4));
    assertThat(folder.resolve("b/file")).hasContent("not yet flushed");
    assertThat(usage("b", "b").getFirst().getTotal()).isGreaterThan(50 * MIB);
    csi.twice(unstage("b"), deletion("b"));
  }

  @Test
  void xfs_growsInUse_andItsCloneMountsBesideIt() throws Exception {
    csi.twice(volume("a", 300), stage("a", XFS), publish("a", "pod", XFS));
    Files.writeString(folder.resolve("pod/file"), "text");
    csi.refuses(FAILED_PRECONDITION, publish("a", "other", XFS));
    csi.refuses(OUT_OF_RANGE, growth("a", "pod", 500));

    csi.twice(expansion("a", 500), growth("a", "pod", 500));
    csi.twice(volume("b", 600).setVolumeContentSource(fromVolume("a")), stage("b", XFS));

    assertThat(usage("a", "pod").getFirst().getTotal()).isGreaterThan(400 * MIB);
    assertThat(usage("b", "b").getFirst().getTotal()).isGreaterThan(500 * MIB);
    assertThat(folder.resolve("b/file")).hasContent("text");
    csi.refuses(ALREADY_EXISTS, publish("b", "pod", XFS));
    csi.twice(unpublish("b", "pod"), unstage("b").setStagingTargetPath(path("a")));
    assertThat(folder.resolve("pod/file")).hasContent("text");
    csi.twice(unpublish("a", "pod"), unstage("a"), unstage("b"), deletion("a"), deletion("b"));
  }

  @Test
  void block_isADevice_thatReadersCannotChange_andThatIsNeverFormatted() throws Exception {
    csi.twice(volume("a", 8), stage("a", BLOCK), publish("a", "writer", BLOCK));
    csi.twice(publish("a", "reader", BLOCK).setReadonly(true));
    Files.writeString(
        folder.resolve("writer"), "raw", StandardOpenOption.WRITE, StandardOpenOption.SYNC);

    assertThatThrownBy(
            () -> Files.writeString(folder.resolve("reader"), "bad", StandardOpenOption.WRITE))
        .isInstanceOf(IOException.class);
    assertThat(csi.refuses(FAILED_PRECONDITION, snapshot("a", "s"))).contains("can't be frozen");
    csi.twice(expansion("a", 12), growth("a", "writer", 12));
    assertThat(usage("a", "reader").getFirst().getTotal()).isEqualTo(12 * MIB);
    try (InputStream open = Files.newInputStream(folder.resolve("reader"))) {
      assertThat(open.readNBytes(3)).asString(UTF_8).isEqualTo("raw");
      assertThat(csi.refuses(FAILED_PRECONDITION, unpublish("a", "reader"))).contains("busy");
    }

    csi.twice(unpublish("a", "writer"), unpublish("a", "reader"), unstage("a"));
    assertThat(folder.resolve("a")).isEmptyDirectory();
    assertThat(folder.resolve("writer")).doesNotExist();
    assertThat(csi.refuses(FAILED_PRECONDITION, stage("a", EXT4))).contains("holds other data");
    csi.twice(snapshot("a", "s"), deletion("a"));
  }

  @Test
  void replicated_isMounted_andIsStagedAgainAfterItsDaemonHasDied() throws Exception {
    // The nodes of a harness share one limit for their programs.
    node.settings().set("daemon-memory-mib", "256");
    node.settings().set("socket-folder", Files.createDirectory(folder.resolve("s")).toString());
    List<HarnessTask> residents =
        List.of(
            node.submit("serve", ""), node.loadOn(new NodeId("2".repeat(64))).submit("serve", ""));
    residents.forEach(resident -> resident.awaitProgress(0));
    Csi.Volume volume = csi.create(volume("a", 32).putParameters("replicas", "2"));
    csi.twice(stage("a", SHARED), publish("a", "pod", SHARED));
    String text = IntStream.range(0, 1_000_000).boxed().toList().toString();
    Files.writeString(folder.resolve("pod/file"), text);
    csi.twice(snapshot("a", "s"));

    assertThat(volume.getAccessibleTopology(0).getSegmentsMap())
        .containsOnlyKeys("csi.mycelium.io/present");
    csi.refuses(FAILED_PRECONDITION, expansion("a", 64));
    ProcessHandle daemon =
        ProcessHandle.current()
            .descendants()
            .filter(it -> it.info().commandLine().orElse("").contains("mountpoint=" + folder))
            .findFirst()
            .orElseThrow();
    daemon.destroyForcibly();
    daemon.onExit().get();
    assertThat(csi.refuses(FAILED_PRECONDITION, publish("a", "next", SHARED)))
        .contains("lost its file");

    csi.twice(unpublish("a", "pod"), unstage("a"), stage("a", SHARED));
    assertThat(Arrays.mismatch(Files.readAllBytes(folder.resolve("a/file")), text.getBytes(UTF_8)))
        .isEqualTo(-1);
    csi.twice(unstage("a"));
    residents.forEach(HarnessTask::cancel);
    residents.forEach(HarnessTask::outcome);
  }

  @Test
  void afterACrash_aFrozenVolumeIsThawed_andAnUnfinishedFormatIsRepeated() throws Exception {
    csi.twice(volume("a", 8), stage("a", EXT4));
    Files.writeString(folder.resolve("a/file"), "text");
    Path state = stateFolder();
    csi.close();
    assertThat(run("fsfreeze", "--freeze", path("a"))).isZero();
    Files.write(state.resolve("a.frozen"), new byte[0]);

    restart();
    await().atMost(Duration.ofMinutes(1)).until(() -> !Files.exists(state.resolve("a.frozen")));
    assertThat(run("fsfreeze", "--unfreeze", path("a"))).isNotZero();

    assertThat(run("umount", path("a"))).isZero();
    csi.twice(stage("a", EXT4));
    assertThat(folder.resolve("a/file")).hasContent("text");

    assertThat(run("umount", path("a"))).isZero();
    Path record = state.resolve("a.json");
    String unfinished = Files.readString(record).replace("false", "true");
    csi.twice(unstage("a"));
    Files.writeString(record, unfinished);
    csi.twice(stage("a", EXT4));
    assertThat(folder.resolve("a/file")).as("the volume was free meanwhile").hasContent("text");

    assertThat(run("umount", path("a"))).isZero();
    Files.writeString(record, unfinished);
    csi.twice(stage("a", EXT4));
    assertThat(folder.resolve("a/file")).doesNotExist();
    csi.twice(unstage("a"), deletion("a"));
    assertThat(state).isEmptyDirectory();
  }

  private Path stateFolder() throws IOException {
    Mount mount =
        Mount.all().stream().filter(it -> it.point().startsWith(folder)).findFirst().orElseThrow();
    Path backing = Path.of(mount.device().replace("/dev", "/sys/block"), "loop/backing_file");
    return Path.of(Files.readString(backing).strip()).resolve("../../csi").normalize();
  }

  @Test
  void badRequests_getTheirCodes_andChangeNothing() throws IOException {
    Files.writeString(Files.createDirectory(folder.resolve("full")).resolve("file"), "kept");
    Files.createSymbolicLink(folder.resolve("link"), folder.resolve("full"));
    csi.twice(volume("a", 8), unpublish("a", "full"), unpublish("a", "full/file"), unstage("a"));

    csi.refuses(INVALID_ARGUMENT, stage("a", EXT4).clearVolumeId());
    csi.refuses(INVALID_ARGUMENT, stage("a", EXT4).clearStagingTargetPath());
    csi.refuses(INVALID_ARGUMENT, stage("a", EXT4).clearVolumeCapability());
    csi.refuses(INVALID_ARGUMENT, stage("a", EXT4).setStagingTargetPath(path("x/../y")));
    csi.refuses(INVALID_ARGUMENT, stage("a", EXT4).setStagingTargetPath(path("link")));
    csi.refuses(INVALID_ARGUMENT, publish("a", "pod", EXT4).clearTargetPath());
    csi.refuses(
        INVALID_ARGUMENT,
        publish("a", "pod", EXT4).clearStagingTargetPath().clearVolumeCapability());
    csi.refuses(INVALID_ARGUMENT, unpublish("a", "pod").clearTargetPath());
    csi.refuses(INVALID_ARGUMENT, unstage("a").clearStagingTargetPath());
    csi.refuses(INVALID_ARGUMENT, growth("a", "pod", 8).clearVolumePath());
    csi.refuses(NOT_FOUND, stage("none", EXT4));
    csi.refuses(NOT_FOUND, unpublish("../none", "pod"));
    csi.refuses(NOT_FOUND, growth("none", "pod", 8).setVolumePath("some/path"));
    csi.refuses(NOT_FOUND, statistics("a", "full"));
    csi.refuses(FAILED_PRECONDITION, publish("a", "pod", EXT4));
    csi.refuses(FAILED_PRECONDITION, publish("a", "pod", EXT4).clearStagingTargetPath());
    csi.refuses(FAILED_PRECONDITION, stage("a", mounted("", Mode.MULTI_NODE_MULTI_WRITER)));
    csi.refuses(
        FAILED_PRECONDITION, stage("a", mounted("", Mode.SINGLE_NODE_WRITER, "ro,remount")));
    assertThat(csi.refuses(FAILED_PRECONDITION, stage("a", XFS))).contains("needs 300 MiB");
    assertThat(csi.refuses(INTERNAL, stage("a", mounted("", Mode.SINGLE_NODE_WRITER, "unknown"))))
        .contains("mount ended with status 32");

    assertThat(folder.resolve("full/file")).hasContent("kept");
    csi.twice(deletion("a"), unstage("a"));
    Path left = Files.createDirectory(folder.resolve("pod"));
    csi.call(unpublish("a", "pod"), NodeUnpublishVolumeResponse.parser());
    assertThat(left).doesNotExist();
  }

  private void restart() {
    csi.close();
    node.restart();
    serve();
  }

  private static int run(String... command) throws Exception {
    return new ProcessBuilder(command)
        .redirectErrorStream(true)
        .redirectOutput(ProcessBuilder.Redirect.DISCARD)
        .start()
        .waitFor();
  }

  private String path(String name) {
    return folder.resolve(name).toString();
  }

  private NodeStageVolumeRequest.Builder stage(String id, VolumeCapability capability) {
    return NodeStageVolumeRequest.newBuilder()
        .setVolumeId(id)
        .setStagingTargetPath(path(id))
        .setVolumeCapability(capability);
  }

  private NodeUnstageVolumeRequest.Builder unstage(String id) {
    return NodeUnstageVolumeRequest.newBuilder().setVolumeId(id).setStagingTargetPath(path(id));
  }

  private NodePublishVolumeRequest.Builder publish(
      String id, String target, VolumeCapability capability) {
    return NodePublishVolumeRequest.newBuilder()
        .setVolumeId(id)
        .setStagingTargetPath(path(id))
        .setTargetPath(path(target))
        .setVolumeCapability(capability);
  }

  private NodeUnpublishVolumeRequest.Builder unpublish(String id, String target) {
    return NodeUnpublishVolumeRequest.newBuilder().setVolumeId(id).setTargetPath(path(target));
  }

  private NodeExpandVolumeRequest.Builder growth(String id, String at, long mebibytes) {
    return NodeExpandVolumeRequest.newBuilder()
        .setVolumeId(id)
        .setVolumePath(path(at))
        .setCapacityRange(range(mebibytes * MIB, 0));
  }

  private NodeGetVolumeStatsRequest.Builder statistics(String id, String at) {
    return NodeGetVolumeStatsRequest.newBuilder().setVolumeId(id).setVolumePath(path(at));
  }

  private List<VolumeUsage> usage(String id, String at) {
    return csi.call(statistics(id, at), NodeGetVolumeStatsResponse.parser()).getUsageList();
  }
}
