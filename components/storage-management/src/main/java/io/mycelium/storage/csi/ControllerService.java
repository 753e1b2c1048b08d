package io.mycelium.storage.csi;

import static io.grpc.Status.Code.INVALID_ARGUMENT;
import static io.mycelium.storage.csi.Calls.refusal;

import com.google.protobuf.MessageLite;
import com.google.protobuf.Timestamp;
import io.grpc.ServerServiceDefinition;
import io.mycelium.api.ComponentLog;
import io.mycelium.api.Members;
import io.mycelium.api.NodeId;
import io.mycelium.api.Registration;
import io.mycelium.storage.csi.Csi.CapacityRange;
import io.mycelium.storage.csi.Csi.ControllerExpandVolumeRequest;
import io.mycelium.storage.csi.Csi.ControllerExpandVolumeResponse;
import io.mycelium.storage.csi.Csi.ControllerGetCapabilitiesRequest;
import io.mycelium.storage.csi.Csi.ControllerGetCapabilitiesResponse;
import io.mycelium.storage.csi.Csi.ControllerServiceCapability;
import io.mycelium.storage.csi.Csi.CreateSnapshotRequest;
import io.mycelium.storage.csi.Csi.CreateSnapshotResponse;
import io.mycelium.storage.csi.Csi.CreateVolumeRequest;
import io.mycelium.storage.csi.Csi.CreateVolumeResponse;
import io.mycelium.storage.csi.Csi.DeleteSnapshotRequest;
import io.mycelium.storage.csi.Csi.DeleteSnapshotResponse;
import io.mycelium.storage.csi.Csi.DeleteVolumeRequest;
import io.mycelium.storage.csi.Csi.DeleteVolumeResponse;
import io.mycelium.storage.csi.Csi.GetCapacityRequest;
import io.mycelium.storage.csi.Csi.GetCapacityResponse;
import io.mycelium.storage.csi.Csi.ListSnapshotsRequest;
import io.mycelium.storage.csi.Csi.ListSnapshotsResponse;
import io.mycelium.storage.csi.Csi.ListVolumesRequest;
import io.mycelium.storage.csi.Csi.ListVolumesResponse;
import io.mycelium.storage.csi.Csi.ValidateVolumeCapabilitiesRequest;
import io.mycelium.storage.csi.Csi.ValidateVolumeCapabilitiesResponse;
import io.mycelium.storage.csi.Csi.VolumeCapability;
import io.mycelium.storage.csi.Csi.VolumeCapability.AccessMode.Mode;
import io.mycelium.storage.csi.Csi.VolumeContentSource;
import io.mycelium.storage.volume.NodeVolumes;
import io.mycelium.storage.volume.Snapshot;
import io.mycelium.storage.volume.Volume;
import io.mycelium.storage.volume.VolumeException;
import java.util.List;
import java.util.Optional;

/** The Controller service, for the volumes and snapshots of the whole fleet. */
final class ControllerService {
  private final NodeVolumes volumes;
  private final Provisioner provisioner;
  private final Pending pendingVolumes = new Pending();
  private final Pending pendingSnapshots = new Pending();

  ControllerService(NodeVolumes volumes, Members members) {
    this.volumes = volumes;
    this.provisioner = new Provisioner(volumes, members);
  }

  ServerServiceDefinition bind(ComponentLog log) {
    return new Calls("Controller", log)
        .on(
            "ControllerGetCapabilities",
            ControllerGetCapabilitiesRequest.parser(),
            _ -> capabilities())
        .on("CreateVolume", CreateVolumeRequest.parser(), this::create)
        .on("DeleteVolume", DeleteVolumeRequest.parser(), this::delete)
        .on(
            "ValidateVolumeCapabilities",
            ValidateVolumeCapabilitiesRequest.parser(),
            this::validate)
        .on("ListVolumes", ListVolumesRequest.parser(), this::list)
        .on("GetCapacity", GetCapacityRequest.parser(), this::capacity)
        .on("ControllerExpandVolume", ControllerExpandVolumeRequest.parser(), this::expand)
        .on("CreateSnapshot", CreateSnapshotRequest.parser(), this::snapshot)
        .on("DeleteSnapshot", DeleteSnapshotRequest.parser(), this::deleteSnapshot)
        .on("ListSnapshots", ListSnapshotsRequest.parser(), this::listSnapshots)
        .build();
  }

  /** The protocol definition lists only the capabilities that the driver has. */
  private static MessageLite.Builder capabilities() {
    var response = ControllerGetCapabilitiesResponse.newBuilder();
    for (var type : ControllerServiceCapability.RPC.Type.values()) {
      if (!List.of("UNKNOWN", "UNRECOGNIZED").contains(type.name())) {
        var rpc = ControllerServiceCapability.RPC.newBuilder().setType(type);
        response.addCapabilities(ControllerServiceCapability.newBuilder().setRpc(rpc));
      }
    }
    return response;
  }

  private MessageLite.Builder create(CreateVolumeRequest request) throws InterruptedException {
    String id = Requests.idOf(request.getName());
    try (Registration _ = pendingVolumes.begin(id)) {
      return CreateVolumeResponse.newBuilder().setVolume(message(provisioner.create(id, request)));
    }
  }

  private MessageLite.Builder delete(DeleteVolumeRequest request) throws InterruptedException {
    String id = Requests.required("volume_id", request.getVolumeId());
    try (Registration _ = pendingVolumes.begin(id)) {
      // Kubernetes asks only when no pod has the volume, and a lost machine never unstages it.
      volumes.releaseIfAbandoned(id);
      var _ = volumes.delete(id);
      return DeleteVolumeResponse.newBuilder();
    }
  }

  private MessageLite.Builder validate(ValidateVolumeCapabilitiesRequest request)
      throws InterruptedException {
    String id = Requests.required("volume_id", request.getVolumeId());
    if (request.getVolumeCapabilitiesCount() == 0) {
      throw refusal(INVALID_ARGUMENT, "volume_capabilities are required");
    }
    Volume volume = existing(id);
    Optional<String> problem = problem(request.getVolumeCapabilitiesList());
    var response = ValidateVolumeCapabilitiesResponse.newBuilder();
    if (problem.isPresent()) {
      return response.setMessage(problem.get());
    }
    if (request.getParametersCount() > 0
        && Requests.replicas(request.getParametersMap()) != volume.replicas()) {
      return response.setMessage("volume %s has %d replicas".formatted(id, volume.replicas()));
    }
    return response.setConfirmed(
        ValidateVolumeCapabilitiesResponse.Confirmed.newBuilder()
            .addAllVolumeCapabilities(request.getVolumeCapabilitiesList())
            .putAllParameters(request.getParametersMap()));
  }

  private static Optional<String> problem(List<VolumeCapability> capabilities) {
    return capabilities.stream().flatMap(it -> Access.problem(it).stream()).findFirst();
  }

  private MessageLite.Builder list(ListVolumesRequest request) throws InterruptedException {
    Requests.Page<Volume> page =
        Requests.page(
            volumes.list().stream().filter(it -> !it.state().equals("creating")),
            Volume::name,
            request.getStartingToken(),
            request.getMaxEntries());
    var response = ListVolumesResponse.newBuilder().setNextToken(page.next());
    for (Volume volume : page.entries()) {
      response.addEntries(ListVolumesResponse.Entry.newBuilder().setVolume(message(volume)));
    }
    return response;
  }

  /** The room on the first node of the topology; without a topology, on this node. */
  private MessageLite.Builder capacity(GetCapacityRequest request) throws InterruptedException {
    // Kubernetes asks with a capability that has no access mode.
    List<VolumeCapability> complete =
        request.getVolumeCapabilitiesList().stream()
            .filter(it -> it.getAccessMode().getMode() != Mode.UNKNOWN)
            .toList();
    Optional<NodeId> node =
        provisioner.reachable().stream()
            .filter(it -> Topologies.contains(request.getAccessibleTopology(), it))
            .findFirst();
    return GetCapacityResponse.newBuilder()
        .setAvailableCapacity(
            node.isEmpty() || problem(complete).isPresent() ? 0 : volumes.capacity(node.get()));
  }

  private MessageLite.Builder expand(ControllerExpandVolumeRequest request)
      throws InterruptedException {
    String id = Requests.required("volume_id", request.getVolumeId());
    CapacityRange range = request.getCapacityRange();
    if (range.getRequiredBytes() == 0 && range.getLimitBytes() == 0) {
      throw refusal(INVALID_ARGUMENT, "capacity_range is required");
    }
    if (request.hasVolumeCapability()) {
      var _ = Access.of(request.getVolumeCapability(), INVALID_ARGUMENT);
    }
    try (Registration _ = pendingVolumes.begin(id)) {
      Volume volume = volumes.expand(id, Requests.size(range, existing(id).sizeBytes()));
      // A loop device keeps its size until it is told, so a block volume needs the node too.
      return ControllerExpandVolumeResponse.newBuilder()
          .setCapacityBytes(volume.sizeBytes())
          .setNodeExpansionRequired(true);
    }
  }

  private MessageLite.Builder snapshot(CreateSnapshotRequest request) throws InterruptedException {
    String id = Requests.idOf(request.getName());
    String volume = Requests.required("source_volume_id", request.getSourceVolumeId());
    try (Registration _ = pendingSnapshots.begin(id)) {
      return CreateSnapshotResponse.newBuilder().setSnapshot(message(volumes.snapshot(volume, id)));
    }
  }

  private MessageLite.Builder deleteSnapshot(DeleteSnapshotRequest request)
      throws InterruptedException {
    String id = Requests.required("snapshot_id", request.getSnapshotId());
    try (Registration _ = pendingSnapshots.begin(id)) {
      var _ = volumes.deleteSnapshot(id);
      return DeleteSnapshotResponse.newBuilder();
    }
  }

  private MessageLite.Builder listSnapshots(ListSnapshotsRequest request)
      throws InterruptedException {
    String id = request.getSnapshotId();
    String volume = request.getSourceVolumeId();
    Requests.Page<Snapshot> page =
        Requests.page(
            volumes.snapshots().stream()
                .filter(it -> id.isEmpty() || it.name().equals(id))
                .filter(it -> volume.isEmpty() || it.volume().equals(volume)),
            Snapshot::name,
            request.getStartingToken(),
            request.getMaxEntries());
    var response = ListSnapshotsResponse.newBuilder().setNextToken(page.next());
    for (Snapshot snapshot : page.entries()) {
      response.addEntries(ListSnapshotsResponse.Entry.newBuilder().setSnapshot(message(snapshot)));
    }
    return response;
  }

  private Volume existing(String id) throws InterruptedException {
    return volumes.find(id).orElseThrow(() -> VolumeException.noVolume(id));
  }

  private static Csi.Volume.Builder message(Volume volume) {
    var message =
        Csi.Volume.newBuilder()
            .setVolumeId(volume.name())
            .setCapacityBytes(volume.sizeBytes())
            .addAccessibleTopology(Topologies.of(volume));
    String from = volume.source().name();
    var source = VolumeContentSource.newBuilder();
    return switch (volume.source().kind()) {
      case EMPTY -> message;
      case VOLUME ->
          message.setContentSource(
              source.setVolume(VolumeContentSource.VolumeSource.newBuilder().setVolumeId(from)));
      case SNAPSHOT ->
          message.setContentSource(
              source.setSnapshot(
                  VolumeContentSource.SnapshotSource.newBuilder().setSnapshotId(from)));
    };
  }

  private static Csi.Snapshot.Builder message(Snapshot snapshot) {
    return Csi.Snapshot.newBuilder()
        .setSnapshotId(snapshot.name())
        .setSourceVolumeId(snapshot.volume())
        .setSizeBytes(snapshot.sizeBytes())
        .setCreationTime(Timestamp.newBuilder().setSeconds(snapshot.created().getEpochSecond()))
        .setReadyToUse(true);
  }
}
