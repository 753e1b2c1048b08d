package io.mycelium.storage.csi;

import static io.grpc.Status.Code.ABORTED;
import static io.grpc.Status.Code.ALREADY_EXISTS;
import static io.grpc.Status.Code.FAILED_PRECONDITION;
import static io.grpc.Status.Code.INVALID_ARGUMENT;
import static io.grpc.Status.Code.NOT_FOUND;
import static io.grpc.Status.Code.OUT_OF_RANGE;
import static io.grpc.Status.Code.RESOURCE_EXHAUSTED;
import static io.grpc.Status.Code.UNAVAILABLE;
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
import static org.assertj.core.api.Assertions.assertThat;

import io.mycelium.kit.harness.ComponentHarness;
import io.mycelium.storage.csi.Csi.ControllerGetCapabilitiesRequest;
import io.mycelium.storage.csi.Csi.ControllerGetCapabilitiesResponse;
import io.mycelium.storage.csi.Csi.DeleteSnapshotRequest;
import io.mycelium.storage.csi.Csi.GetCapacityRequest;
import io.mycelium.storage.csi.Csi.GetCapacityResponse;
import io.mycelium.storage.csi.Csi.GetPluginCapabilitiesRequest;
import io.mycelium.storage.csi.Csi.GetPluginCapabilitiesResponse;
import io.mycelium.storage.csi.Csi.GetPluginInfoRequest;
import io.mycelium.storage.csi.Csi.GetPluginInfoResponse;
import io.mycelium.storage.csi.Csi.ListSnapshotsRequest;
import io.mycelium.storage.csi.Csi.ListSnapshotsResponse;
import io.mycelium.storage.csi.Csi.ListVolumesRequest;
import io.mycelium.storage.csi.Csi.ListVolumesResponse;
import io.mycelium.storage.csi.Csi.NodeGetInfoRequest;
import io.mycelium.storage.csi.Csi.NodeGetInfoResponse;
import io.mycelium.storage.csi.Csi.ProbeRequest;
import io.mycelium.storage.csi.Csi.ProbeResponse;
import io.mycelium.storage.csi.Csi.Topology;
import io.mycelium.storage.csi.Csi.TopologyRequirement;
import io.mycelium.storage.csi.Csi.ValidateVolumeCapabilitiesRequest;
import io.mycelium.storage.csi.Csi.ValidateVolumeCapabilitiesResponse;
import io.mycelium.storage.csi.Csi.VolumeCapability.AccessMode.Mode;
import java.io.IOException;
import java.net.StandardProtocolFamily;
import java.net.UnixDomainSocketAddress;
import java.nio.channels.ServerSocketChannel;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.api.io.TempDir;

/** The socket, and the Identity and Controller services. The harness verifies each unload. */
@Tag("csi")
@SuppressWarnings("NullAway.Init")
final class CsiControllerTest {
  @RegisterExtension final ComponentHarness node = CsiClient.harness();
  @TempDir private Path folder;
  private CsiClient csi;

  @BeforeEach
  void serve() {
    csi = new CsiClient(node, folder.resolve("csi.sock"));
  }

  @AfterEach
  void stop() {
    csi.close();
    assertThat(folder.resolve("csi.sock")).doesNotExist();
  }

  @Test
  void socket_isPrivate_replacesOnlyAStaleOne_andIdentifiesTheDriver() throws IOException {
    Path file = Files.writeString(folder.resolve("file"), "kept");
    Path stale = folder.resolve("stale.sock");
    try (var dead = ServerSocketChannel.open(StandardProtocolFamily.UNIX)) {
      dead.bind(UnixDomainSocketAddress.of(stale));
    }

    assertThat(failureOn(folder.resolve("csi.sock"))).contains("another server listens");
    assertThat(failureOn(file)).contains("is not a socket");
    assertThat(failureOn(Path.of("csi.sock"))).contains("absolute path");
    assertThat(failureOn(folder.resolve("x".repeat(110)))).contains("at most 106 bytes");
    assertThat(file).hasContent("kept");
    try (CsiClient second = new CsiClient(node, stale)) {
      assertThat(PosixFilePermissions.toString(Files.getPosixFilePermissions(stale)))
          .isEqualTo("rw-------");
      assertThat(
              second.call(ProbeRequest.newBuilder(), ProbeResponse.parser()).getReady().getValue())
          .isTrue();
    }
    assertThat(
            csi.call(GetPluginInfoRequest.newBuilder(), GetPluginInfoResponse.parser()).getName())
        .isEqualTo("csi.mycelium.io");
    assertThat(
            csi.call(
                    GetPluginCapabilitiesRequest.newBuilder(),
                    GetPluginCapabilitiesResponse.parser())
                .getCapabilitiesList())
        .hasSize(3);
    assertThat(
            csi.call(
                    ControllerGetCapabilitiesRequest.newBuilder(),
                    ControllerGetCapabilitiesResponse.parser())
                .getCapabilitiesList())
        .extracting(it -> it.getRpc().getTypeValue())
        .containsExactly(1, 3, 4, 5, 6, 7, 9, 13);
  }

  private String failureOn(Path socket) {
    return node.submit("csi.serve", "{\"socket\":\"%s\"}".formatted(socket)).failure();
  }

  @Test
  void volumes_areIdempotent_withTheCodesOfTheSpecification() {
    Csi.Volume created = csi.create(volume("data", 0).setCapacityRange(range(8 * MIB - 1, 0)));
    String odd = csi.create(volume("../$(Odd) ü" + "x".repeat(116), 1)).getVolumeId();

    assertThat(created.getCapacityBytes()).isEqualTo(8 * MIB);
    assertThat(csi.create(volume("data", 4))).isEqualTo(created);
    assertThat(odd).matches("csi-[0-9a-f]{40}");
    assertThat(csi.create(volume("usual", 0)).getCapacityBytes()).isEqualTo(1024 * MIB);
    assertThat(
            csi.create(
                    volume("xfs", 1).addVolumeCapabilities(mounted("XFS", Mode.SINGLE_NODE_WRITER)))
                .getCapacityBytes())
        .isEqualTo(300 * MIB);
    csi.refuses(ALREADY_EXISTS, volume("data", 9));
    csi.refuses(ALREADY_EXISTS, volume("data", 0).setCapacityRange(range(0, 4 * MIB)));
    csi.refuses(ALREADY_EXISTS, volume("data", 8).putParameters("replicas", "2"));
    csi.refuses(ALREADY_EXISTS, volume("data", 8).setVolumeContentSource(fromVolume(odd)));
    csi.refuses(INVALID_ARGUMENT, volume("", 1));
    csi.refuses(INVALID_ARGUMENT, volume("x".repeat(129), 1));
    csi.refuses(INVALID_ARGUMENT, volume("x", -1));
    csi.refuses(INVALID_ARGUMENT, volume("x", 1).clearVolumeCapabilities());
    csi.refuses(INVALID_ARGUMENT, volume("x", 1).putParameters("replica", "2"));
    csi.refuses(INVALID_ARGUMENT, volume("x", 1).putParameters("replicas", "99"));
    csi.refuses(
        INVALID_ARGUMENT,
        volume("x", 1).addVolumeCapabilities(mounted("", Mode.MULTI_NODE_MULTI_WRITER)));
    csi.refuses(OUT_OF_RANGE, volume("x", 0).setCapacityRange(range(MIB + 1, MIB + 2)));
    csi.refuses(OUT_OF_RANGE, volume("x", 1L << 40));
    assertThat(csi.refuses(RESOURCE_EXHAUSTED, volume("x", 4096))).contains("has room for");

    csi.twice(expansion("data", 16), expansion("data", 8));
    assertThat(csi.create(volume("data", 8)).getCapacityBytes()).isEqualTo(16 * MIB);
    csi.refuses(OUT_OF_RANGE, expansion("data", 0).setCapacityRange(range(MIB, 8 * MIB)));
    csi.refuses(INVALID_ARGUMENT, expansion("data", 0));
    csi.refuses(INVALID_ARGUMENT, expansion("", 16));
    csi.refuses(NOT_FOUND, expansion("none", 16));
    csi.refuses(RESOURCE_EXHAUSTED, expansion("data", 4096));

    var check = ValidateVolumeCapabilitiesRequest.newBuilder().setVolumeId("data");
    csi.refuses(INVALID_ARGUMENT, check);
    assertThat(
            validated(check.addVolumeCapabilities(EXT4)).getConfirmed().getVolumeCapabilitiesList())
        .containsExactly(EXT4);
    assertThat(
            validated(check.addVolumeCapabilities(mounted("ntfs", Mode.SINGLE_NODE_WRITER)))
                .getMessage())
        .contains("use ext4 or xfs");
    csi.twice(deletion("data"), deletion("../Not an id"));
    csi.refuses(NOT_FOUND, check);
    csi.refuses(INVALID_ARGUMENT, deletion(""));
  }

  private ValidateVolumeCapabilitiesResponse validated(
      ValidateVolumeCapabilitiesRequest.Builder request) {
    return csi.call(request, ValidateVolumeCapabilitiesResponse.parser());
  }

  @Test
  void snapshotsAndClones_outliveTheirSource_andListsHavePages() {
    csi.twice(
        volume("a", 2),
        volume("b", 2),
        snapshot("a", "s1"),
        snapshot("a", "s2"),
        snapshot("b", "s3"));
    csi.refuses(ALREADY_EXISTS, snapshot("b", "s1"));
    csi.refuses(NOT_FOUND, snapshot("none", "s4"));
    csi.refuses(INVALID_ARGUMENT, snapshot("", "s4"));
    csi.refuses(INVALID_ARGUMENT, snapshot("a", ""));
    csi.refuses(NOT_FOUND, volume("c", 2).setVolumeContentSource(fromSnapshot("none")));
    csi.refuses(NOT_FOUND, volume("c", 2).setVolumeContentSource(fromVolume("None")));
    csi.refuses(
        OUT_OF_RANGE,
        volume("c", 0).setCapacityRange(range(0, MIB)).setVolumeContentSource(fromVolume("a")));
    csi.twice(volume("c", 0).setVolumeContentSource(fromVolume("a")));

    var first =
        csi.call(ListVolumesRequest.newBuilder().setMaxEntries(1), ListVolumesResponse.parser());
    csi.twice(deletion("a"), volume("c", 0).setVolumeContentSource(fromVolume("a")));
    Csi.Volume restored = csi.create(volume("d", 3).setVolumeContentSource(fromSnapshot("s1")));
    var rest =
        csi.call(
            ListVolumesRequest.newBuilder().setStartingToken(first.getNextToken()),
            ListVolumesResponse.parser());

    assertThat(restored.getContentSource()).isEqualTo(fromSnapshot("s1").build());
    assertThat(first.getEntriesList())
        .extracting(it -> it.getVolume().getVolumeId())
        .containsExactly("a");
    assertThat(rest.getEntriesList())
        .extracting(it -> it.getVolume().getVolumeId())
        .containsExactly("b", "c", "d");
    assertThat(rest.getNextToken()).isEmpty();
    csi.refuses(ABORTED, ListVolumesRequest.newBuilder().setStartingToken("invalid"));
    csi.refuses(INVALID_ARGUMENT, ListSnapshotsRequest.newBuilder().setMaxEntries(-1));
    assertThat(listed(ListSnapshotsRequest.newBuilder().setSourceVolumeId("a")))
        .containsExactly("s1", "s2");
    assertThat(listed(ListSnapshotsRequest.newBuilder().setSnapshotId("s3"))).containsExactly("s3");
    csi.twice(DeleteSnapshotRequest.newBuilder().setSnapshotId("s1"));
    csi.refuses(INVALID_ARGUMENT, DeleteSnapshotRequest.newBuilder());
    assertThat(listed(ListSnapshotsRequest.newBuilder().setMaxEntries(1))).containsExactly("s2");
  }

  private List<String> listed(ListSnapshotsRequest.Builder request) {
    return csi.call(request, ListSnapshotsResponse.parser()).getEntriesList().stream()
        .map(it -> it.getSnapshot().getSnapshotId())
        .toList();
  }

  @Test
  void topologyAndCapacity_nameThisNode() {
    Topology here =
        csi.call(NodeGetInfoRequest.newBuilder(), NodeGetInfoResponse.parser())
            .getAccessibleTopology();
    Topology elsewhere = Topology.newBuilder().putSegments("csi.mycelium.io/node", "other").build();
    var away = TopologyRequirement.newBuilder().addRequisite(elsewhere).addPreferred(elsewhere);
    long before = capacity(here);

    Csi.Volume created =
        csi.create(volume("a", 8).setAccessibilityRequirements(away.clone().addRequisite(here)));

    assertThat(created.getAccessibleTopologyList()).containsExactly(here);
    assertThat(capacity(here)).isBetween(before - 9 * MIB, before - 7 * MIB);
    assertThat(capacity(elsewhere)).isZero();
    csi.refuses(ALREADY_EXISTS, volume("a", 8).setAccessibilityRequirements(away));
    csi.refuses(RESOURCE_EXHAUSTED, volume("b", 8).setAccessibilityRequirements(away));
    csi.refuses(
        RESOURCE_EXHAUSTED,
        volume("b", 8).setAccessibilityRequirements(away).setVolumeContentSource(fromVolume("a")));
    node.store().fallSilent();
    csi.refuses(UNAVAILABLE, deletion("a"));
    node.store().answer();
  }

  private long capacity(Topology topology) {
    return csi.call(
            GetCapacityRequest.newBuilder().setAccessibleTopology(topology),
            GetCapacityResponse.parser())
        .getAvailableCapacity();
  }

  @Test
  void delete_ofAVolumeThatALostNodeHasStaged_isDone() {
    var _ = csi.create(volume("data", 1));
    String self = node.members().self().node().value();
    stageOn(self);
    csi.refuses(FAILED_PRECONDITION, deletion("data"));

    stageOn("f".repeat(64));
    csi.twice(deletion("data"));

    assertThat(
            csi.call(ListVolumesRequest.newBuilder(), ListVolumesResponse.parser())
                .getEntriesList())
        .isEmpty();
  }

  private void stageOn(String holder) {
    String claim =
        "\"claim\":{\"user\":\"CSI\",\"generation\":0,\"state\":\"ATTACHED\",\"node\":\"%s\"}"
            .formatted(holder);
    for (var entry : node.store().list("")) {
      String stored = node.store().text(entry.key()).orElseThrow();
      node.store()
          .set(
              entry.key(),
              stored.replaceAll("\"claim\": ?\\{[^}]*}", claim).getBytes(StandardCharsets.UTF_8));
    }
  }
}
