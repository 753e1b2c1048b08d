package io.mycelium.storage.csi;

import static io.grpc.Status.Code.FAILED_PRECONDITION;
import static io.grpc.Status.Code.INVALID_ARGUMENT;
import static io.grpc.Status.Code.NOT_FOUND;
import static io.mycelium.storage.csi.Calls.refusal;

import com.google.protobuf.MessageLite;
import io.grpc.ServerServiceDefinition;
import io.mycelium.api.ComponentLog;
import io.mycelium.api.NodeId;
import io.mycelium.api.Registration;
import io.mycelium.storage.csi.Csi.NodeExpandVolumeRequest;
import io.mycelium.storage.csi.Csi.NodeExpandVolumeResponse;
import io.mycelium.storage.csi.Csi.NodeGetCapabilitiesRequest;
import io.mycelium.storage.csi.Csi.NodeGetCapabilitiesResponse;
import io.mycelium.storage.csi.Csi.NodeGetInfoRequest;
import io.mycelium.storage.csi.Csi.NodeGetInfoResponse;
import io.mycelium.storage.csi.Csi.NodeGetVolumeStatsRequest;
import io.mycelium.storage.csi.Csi.NodeGetVolumeStatsResponse;
import io.mycelium.storage.csi.Csi.NodePublishVolumeRequest;
import io.mycelium.storage.csi.Csi.NodePublishVolumeResponse;
import io.mycelium.storage.csi.Csi.NodeServiceCapability;
import io.mycelium.storage.csi.Csi.NodeStageVolumeRequest;
import io.mycelium.storage.csi.Csi.NodeStageVolumeResponse;
import io.mycelium.storage.csi.Csi.NodeUnpublishVolumeRequest;
import io.mycelium.storage.csi.Csi.NodeUnpublishVolumeResponse;
import io.mycelium.storage.csi.Csi.NodeUnstageVolumeRequest;
import io.mycelium.storage.csi.Csi.NodeUnstageVolumeResponse;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;

/** The Node service: checks requests, and admits one change of a volume at a time. */
record NodeService(NodeId node, Mounter mounter, Pending pending) {
  ServerServiceDefinition bind(ComponentLog log) {
    return new Calls("Node", log)
        .on("NodeGetCapabilities", NodeGetCapabilitiesRequest.parser(), _ -> capabilities())
        .on(
            "NodeGetInfo",
            NodeGetInfoRequest.parser(),
            _ ->
                NodeGetInfoResponse.newBuilder()
                    .setNodeId(node.value())
                    .setAccessibleTopology(Topologies.of(node)))
        .on("NodeStageVolume", NodeStageVolumeRequest.parser(), this::stage)
        .on("NodeUnstageVolume", NodeUnstageVolumeRequest.parser(), this::unstage)
        .on("NodePublishVolume", NodePublishVolumeRequest.parser(), this::publish)
        .on("NodeUnpublishVolume", NodeUnpublishVolumeRequest.parser(), this::unpublish)
        .on("NodeGetVolumeStats", NodeGetVolumeStatsRequest.parser(), this::statistics)
        .on("NodeExpandVolume", NodeExpandVolumeRequest.parser(), this::expand)
        .build();
  }

  /** The protocol definition lists only the capabilities that the driver has. */
  private static MessageLite.Builder capabilities() {
    var response = NodeGetCapabilitiesResponse.newBuilder();
    for (var type : NodeServiceCapability.RPC.Type.values()) {
      if (!List.of("UNKNOWN", "UNRECOGNIZED").contains(type.name())) {
        var rpc = NodeServiceCapability.RPC.newBuilder().setType(type);
        response.addCapabilities(NodeServiceCapability.newBuilder().setRpc(rpc));
      }
    }
    return response;
  }

  private MessageLite.Builder stage(NodeStageVolumeRequest request)
      throws IOException, InterruptedException {
    String id = Requests.required("volume_id", request.getVolumeId());
    Path staging = Requests.path("staging_target_path", request.getStagingTargetPath());
    Access access = Access.of(request.getVolumeCapability(), FAILED_PRECONDITION);
    try (Registration _ = pending.begin(id)) {
      mounter.stage(id, Mount.resolved(staging), access);
      return NodeStageVolumeResponse.newBuilder();
    }
  }

  private MessageLite.Builder unstage(NodeUnstageVolumeRequest request)
      throws IOException, InterruptedException {
    String id = Requests.required("volume_id", request.getVolumeId());
    Path staging = Requests.path("staging_target_path", request.getStagingTargetPath());
    try (Registration _ = pending.begin(id)) {
      mounter.unstage(id, Mount.resolved(staging));
      return NodeUnstageVolumeResponse.newBuilder();
    }
  }

  private MessageLite.Builder publish(NodePublishVolumeRequest request)
      throws IOException, InterruptedException {
    String id = Requests.required("volume_id", request.getVolumeId());
    Path target = Requests.path("target_path", request.getTargetPath());
    Access access = Access.of(request.getVolumeCapability(), FAILED_PRECONDITION);
    if (request.getStagingTargetPath().isEmpty()) {
      throw refusal(FAILED_PRECONDITION, "staging_target_path is required; stage the volume first");
    }
    Path staging = Requests.path("staging_target_path", request.getStagingTargetPath());
    boolean readOnly = request.getReadonly() || access.isReadOnly();
    try (Registration _ = pending.begin(id)) {
      mounter.publish(id, Mount.resolved(staging), Mount.resolved(target), access, readOnly);
      return NodePublishVolumeResponse.newBuilder();
    }
  }

  private MessageLite.Builder unpublish(NodeUnpublishVolumeRequest request)
      throws IOException, InterruptedException {
    String id = Requests.required("volume_id", request.getVolumeId());
    Path target = Requests.path("target_path", request.getTargetPath());
    try (Registration _ = pending.begin(id)) {
      mounter.unpublish(id, Mount.resolved(target));
      return NodeUnpublishVolumeResponse.newBuilder();
    }
  }

  private MessageLite.Builder statistics(NodeGetVolumeStatsRequest request)
      throws IOException, InterruptedException {
    String id = Requests.required("volume_id", request.getVolumeId());
    return NodeGetVolumeStatsResponse.newBuilder()
        .addAllUsage(mounter.fileSystems().usage(mountAt(id, request.getVolumePath())));
  }

  private MessageLite.Builder expand(NodeExpandVolumeRequest request)
      throws IOException, InterruptedException {
    String id = Requests.required("volume_id", request.getVolumeId());
    try (Registration _ = pending.begin(id)) {
      Mount mount = mountAt(id, request.getVolumePath());
      if (request.hasVolumeCapability()
          && !Access.of(request.getVolumeCapability(), INVALID_ARGUMENT).matches(mount)) {
        throw refusal(
            INVALID_ARGUMENT, "volume %s is mounted with another capability".formatted(id));
      }
      return NodeExpandVolumeResponse.newBuilder()
          .setCapacityBytes(mounter.expand(id, request.getCapacityRange()));
    }
  }

  private Mount mountAt(String id, String path) throws IOException, InterruptedException {
    if (path.isEmpty()) {
      throw refusal(INVALID_ARGUMENT, "volume_path is required");
    }
    Optional<Mount> mount =
        Requests.isPath(path)
            ? mounter.mountAt(id, Mount.resolved(Path.of(path)))
            : Optional.empty();
    return mount.orElseThrow(
        () -> refusal(NOT_FOUND, "volume %s is not mounted at '%.200s'".formatted(id, path)));
  }
}
