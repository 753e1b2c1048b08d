package io.mycelium.storage.csi;

import static io.grpc.Status.Code.ALREADY_EXISTS;
import static io.grpc.Status.Code.INVALID_ARGUMENT;
import static io.grpc.Status.Code.NOT_FOUND;
import static io.grpc.Status.Code.RESOURCE_EXHAUSTED;
import static io.mycelium.storage.csi.Calls.refusal;

import io.mycelium.api.Members;
import io.mycelium.api.NodeId;
import io.mycelium.storage.csi.Csi.CapacityRange;
import io.mycelium.storage.csi.Csi.CreateVolumeRequest;
import io.mycelium.storage.csi.Csi.TopologyRequirement;
import io.mycelium.storage.csi.Csi.VolumeContentSource;
import io.mycelium.storage.volume.NodeVolumes;
import io.mycelium.storage.volume.Sizes;
import io.mycelium.storage.volume.Source;
import io.mycelium.storage.volume.Volume;
import io.mycelium.storage.volume.VolumeException;
import io.mycelium.storage.volume.VolumeException.Reason;
import io.mycelium.storage.volume.Volumes;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/** Chooses the size and the node of a new volume, and creates it. */
record Provisioner(NodeVolumes volumes, Members members) {
  /** What a copy is made from. It is made on the same node. */
  private record Origin(long sizeBytes, NodeId node) {
    static Origin of(Volume volume) {
      return new Origin(volume.sizeBytes(), new NodeId(volume.nodes().getFirst()));
    }
  }

  Volume create(String id, CreateVolumeRequest request) throws InterruptedException {
    long minBytes = minBytes(request);
    int replicas = Requests.replicas(request.getParametersMap());
    Source source = source(request);
    CapacityRange range = request.getCapacityRange();
    TopologyRequirement places = request.getAccessibilityRequirements();
    Optional<Origin> existing = volumes.find(id).map(Origin::of);
    Optional<Origin> origin = existing.isPresent() ? existing : origin(source);
    if (origin.isEmpty()) {
      return place(id, Requests.newSize(range, minBytes), replicas, places);
    }
    long size = origin.get().sizeBytes();
    boolean isAccessible = replicas > 1 || Topologies.allows(places, origin.get().node());
    if (existing.isPresent() && !(Requests.allows(range, size) && isAccessible)) {
      throw refusal(
          ALREADY_EXISTS,
          "volume %s exists with %s on node %s; choose another name"
              .formatted(id, Sizes.text(size), origin.get().node().shortForm()));
    }
    if (!isAccessible) {
      throw refusal(
          RESOURCE_EXHAUSTED,
          "a copy of %s is made on its node %s; use it there"
              .formatted(source.name(), origin.get().node().shortForm()));
    }
    return volumes.create(
        new Volumes.Request(id, Requests.size(range, size), replicas, Optional.empty(), source));
  }

  private Volume place(String id, long sizeBytes, int replicas, TopologyRequirement places)
      throws InterruptedException {
    String problem = "no reachable node has the requisite topology; see 'mycelium get nodes'";
    for (NodeId node : Topologies.candidates(places, reachable())) {
      try {
        return volumes.create(
            new Volumes.Request(id, sizeBytes, replicas, Optional.of(node), Source.EMPTY));
      } catch (VolumeException e) {
        if (e.reason() != Reason.NO_SPACE) {
          throw e;
        }
        problem = String.valueOf(e.getMessage());
      }
    }
    throw refusal(RESOURCE_EXHAUSTED, problem);
  }

  /** This node comes first. */
  List<NodeId> reachable() {
    return Stream.concat(Stream.of(members.self()), members.all().stream())
        .filter(Members.Member::reachable)
        .map(Members.Member::node)
        .distinct()
        .toList();
  }

  private Optional<Origin> origin(Source source) throws InterruptedException {
    Optional<Origin> origin =
        switch (source.kind()) {
          case EMPTY -> Optional.empty();
          case VOLUME -> volumes.find(source.name()).map(Origin::of);
          case SNAPSHOT ->
              volumes.snapshots().stream()
                  .filter(it -> it.name().equals(source.name()))
                  .findFirst()
                  .map(it -> new Origin(it.sizeBytes(), new NodeId(it.node())));
        };
    if (origin.isEmpty() && !source.equals(Source.EMPTY)) {
      throw refusal(NOT_FOUND, "the source '%s' does not exist".formatted(source.name()));
    }
    return origin;
  }

  private static long minBytes(CreateVolumeRequest request) {
    if (request.getModifiableCount() > 0) {
      throw refusal(INVALID_ARGUMENT, "mutable_parameters are not supported; leave them out");
    }
    return request.getVolumeCapabilitiesList().stream()
        .mapToLong(capability -> Access.of(capability, INVALID_ARGUMENT).minBytes())
        .max()
        .orElseThrow(() -> refusal(INVALID_ARGUMENT, "volume_capabilities are required"));
  }

  private static Source source(CreateVolumeRequest request) {
    VolumeContentSource source = request.getVolumeContentSource();
    if (!request.hasVolumeContentSource()) {
      return Source.EMPTY;
    }
    return source.hasSnapshot()
        ? new Source(
            Source.Kind.SNAPSHOT,
            Requests.required("snapshot_id", source.getSnapshot().getSnapshotId()))
        : new Source(
            Source.Kind.VOLUME, Requests.required("volume_id", source.getVolume().getVolumeId()));
  }
}
