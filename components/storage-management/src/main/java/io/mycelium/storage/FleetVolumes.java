package io.mycelium.storage;

import io.mycelium.api.NodeId;
import io.mycelium.api.TaskContext;
import io.mycelium.storage.replication.ReplicationManager;
import io.mycelium.storage.volume.Claim;
import io.mycelium.storage.volume.Names;
import io.mycelium.storage.volume.NodeVolumes;
import io.mycelium.storage.volume.Records;
import io.mycelium.storage.volume.Sizes;
import io.mycelium.storage.volume.Snapshot;
import io.mycelium.storage.volume.Source;
import io.mycelium.storage.volume.Storage;
import io.mycelium.storage.volume.Volume;
import io.mycelium.storage.volume.VolumeException;
import io.mycelium.storage.volume.VolumeException.Reason;
import io.mycelium.storage.volume.VolumeRecord;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;

/** The fleet's own volumes, for one task on any node. */
final class FleetVolumes implements NodeVolumes {
  private final Storage storage;
  private final LocalChanges local;
  private final ReplicationManager replication;
  private final TaskContext task;
  private final Forwarding forwarding;

  FleetVolumes(
      Storage storage, LocalChanges local, ReplicationManager replication, TaskContext task) {
    this.replication = replication;
    this.storage = storage;
    this.local = local;
    this.task = task;
    this.forwarding = new Forwarding(storage, task);
  }

  @Override
  public Volume create(Request request) throws InterruptedException {
    var _ = Operations.replicas(request.replicas());
    Optional<VolumeRecord> existing = storage.volumes().load(Names.checked(request.name()));
    existing.ifPresent(it -> requireSame(it, request));
    if (existing.filter(VolumeRecord::ready).isPresent()) {
      return view(existing.get());
    }
    Optional<VolumeRecord> content = content(request);
    long size =
        Sizes.rounded(
            request.sizeBytes() == 0
                ? content.map(VolumeRecord::sizeBytes).orElse(0L)
                : request.sizeBytes());
    NodeId home =
        existing
            .or(() -> content)
            .map(it -> it.copies().primary())
            .or(request::node)
            .orElseGet(() -> replication.firstNode(request.name(), size));
    if (!home.equals(storage.self())) {
      var _ = forwarding.call(home, "create", input(request, size, home));
      return view(storage.volume(request.name()));
    }
    List<NodeId> others =
        existing.isPresent()
            ? existing.get().copies().nodes().stream().skip(1).toList()
            : replication.otherNodes(request.name(), size, request.replicas());
    VolumeRecord draft = local.draft(request.name(), size, request.source(), others);
    VolumeRecord created = local.create(storage.volumes(), draft, content, task);
    requireSame(created, request);
    return view(replication.awaitCopies(created.requireReady(), task));
  }

  private static Map<String, Object> input(Request request, long size, NodeId node) {
    Map<String, Object> input =
        new HashMap<>(
            Map.of(
                "name", request.name(),
                "size", size,
                "replicas", request.replicas(),
                "on", node.value()));
    if (!request.source().equals(Source.EMPTY)) {
      input.put(
          "from-" + request.source().kind().name().toLowerCase(Locale.ROOT),
          request.source().name());
    }
    return input;
  }

  private static void requireSame(VolumeRecord volume, Request request) {
    boolean same =
        (request.sizeBytes() == 0 || volume.sizeBytes() == Sizes.rounded(request.sizeBytes()))
            && volume.copies().nodes().size() == request.replicas()
            && volume.source().equals(request.source())
            && (volume.isReplicated()
                || request.node().stream().allMatch(volume.copies().primary()::equals));
    if (!same) {
      throw new VolumeException(
          Reason.CONFLICT,
          "volume %s exists with another size, number of replicas, node or source; see 'mycelium volume list', or choose another name"
              .formatted(volume.name()));
    }
  }

  /** The record whose content a new volume gets. */
  private Optional<VolumeRecord> content(Request request) {
    String name = request.source().name();
    Optional<VolumeRecord> content =
        switch (request.source().kind()) {
          case EMPTY -> Optional.empty();
          case VOLUME -> Optional.of(storage.volume(name));
          case SNAPSHOT -> Optional.of(snapshotNamed(name));
        };
    if (content.isEmpty()) {
      return content;
    }
    VolumeRecord from = content.get().requireReady();
    if (request.sizeBytes() != 0 && Sizes.rounded(request.sizeBytes()) < from.sizeBytes()) {
      throw new VolumeException(
          Reason.OUT_OF_RANGE,
          "a copy of %s needs at least %s, not %s"
              .formatted(name, Sizes.text(from.sizeBytes()), Sizes.text(request.sizeBytes())));
    }
    if (!request.node().stream().allMatch(from.copies().primary()::equals)) {
      throw new VolumeException(
          Reason.WRONG_NODE,
          "a copy of %s is made on its node %s; choose that one"
              .formatted(name, from.copies().primary()));
    }
    return content;
  }

  private VolumeRecord snapshotNamed(String name) {
    return storage
        .snapshots()
        .load(name)
        .orElseThrow(
            () ->
                new VolumeException(
                    Reason.NOT_FOUND,
                    "there is no snapshot '%s'; see 'mycelium volume list --snapshots'"
                        .formatted(name)));
  }

  @Override
  public Optional<Volume> find(String name) {
    return storage.volumes().load(name).map(this::view);
  }

  @Override
  public List<Volume> list() {
    return storage.volumes().loadAll().stream().map(this::view).toList();
  }

  @Override
  public Volume expand(String name, long sizeBytes) throws InterruptedException {
    long size = Sizes.rounded(sizeBytes);
    VolumeRecord volume = storage.volume(name).requireReady();
    if (volume.sizeBytes() > size) {
      return view(volume);
    }
    if (!isHere(volume)) {
      var _ =
          forwarding.call(volume.copies().primary(), "expand", Map.of("name", name, "size", size));
      return view(storage.volume(name));
    }
    var _ = storage.files().existing(volume);
    storage.files().requireRoom(size - volume.sizeBytes());
    replication.requireRoom(volume, size - volume.sizeBytes());
    VolumeRecord expanded = storage.volumes().update(volume, it -> grown(it, size));
    storage.files().grow(volume.id(), size);
    return view(expanded);
  }

  /** An NBD client learns the size only once, so only a file that is used directly grows in use. */
  private static VolumeRecord grown(VolumeRecord volume, long size) {
    if (volume.sizeBytes() >= size) {
      return volume;
    }
    if (volume.isReplicated() || volume.claim().state() != Claim.State.ATTACHED) {
      volume.claim().requireFree(volume.name());
    }
    return volume.withSize(size);
  }

  @Override
  public boolean delete(String name) throws InterruptedException {
    return remove(storage.volumes(), name);
  }

  @Override
  public Snapshot snapshot(String volume, String name) throws InterruptedException {
    Source source = new Source(Source.Kind.VOLUME, volume);
    VolumeRecord snapshot = storage.snapshots().load(Names.checked(name)).orElse(null);
    if (snapshot == null || (!snapshot.ready() && snapshot.source().equals(source))) {
      VolumeRecord from = storage.volume(volume).requireReady();
      if (isHere(from)) {
        VolumeRecord draft = local.draft(name, from.sizeBytes(), source, List.of());
        snapshot = local.create(storage.snapshots(), draft, Optional.of(from), task);
      } else {
        var _ =
            forwarding.call(
                from.copies().primary(), "snapshot", Map.of("name", volume, "snapshot", name));
        snapshot = snapshotNamed(name);
      }
    }
    if (!snapshot.source().equals(source)) {
      throw new VolumeException(
          Reason.CONFLICT,
          "snapshot %s exists, of volume %s; choose another name"
              .formatted(name, snapshot.source().name()));
    }
    return snapshot.requireReady().snapshot();
  }

  @Override
  public List<Snapshot> snapshots() {
    return storage.snapshots().loadAll().stream()
        .filter(VolumeRecord::ready)
        .map(VolumeRecord::snapshot)
        .toList();
  }

  @Override
  public boolean deleteSnapshot(String name) throws InterruptedException {
    return remove(storage.snapshots(), name);
  }

  /** A node that is down deletes its file when it next runs the component. */
  private boolean remove(Records table, String name) throws InterruptedException {
    VolumeRecord record = table.load(name).orElse(null);
    if (record == null) {
      return false;
    }
    requireUnused(record);
    record.copies().nodes().forEach(node -> storage.trash().add(node, record.id()));
    var _ =
        table.change(
            name,
            stored -> {
              stored.ifPresent(FleetVolumes::requireUnused);
              return stored.filter(it -> !it.id().equals(record.id()));
            });
    for (NodeId node : record.copies().nodes()) {
      try {
        if (node.equals(storage.self())) {
          storage.emptyTrash();
        } else {
          var _ = forwarding.call(node, "empty-trash", Map.of());
        }
      } catch (VolumeException e) {
        task.log("a file of %s is deleted later: %s".formatted(name, e.getMessage()));
      }
    }
    return true;
  }

  private static void requireUnused(VolumeRecord volume) {
    volume.claim().requireFree(volume.name());
  }

  /** Whether the node that has attached a volume has left the fleet. */
  private boolean isAbandoned(Claim claim) {
    return !claim.node().isEmpty() && !storage.isMember(new NodeId(claim.node()));
  }

  @Override
  public long capacity(NodeId node) throws InterruptedException {
    return node.equals(storage.self())
        ? storage.files().freeBytes()
        : forwarding.call(node, "capacity", Map.of()).number("bytes");
  }

  @Override
  public Path attach(String name, String user) throws InterruptedException {
    VolumeRecord volume = storage.volume(name).requireReady();
    if (volume.isReplicated()) {
      try {
        return replication.openFile(claim(volume, user), user, task.task());
      } catch (VolumeException e) {
        if (!isAttached(volume, user)) {
          release(name, user);
        }
        throw e;
      }
    }
    if (!isHere(volume)) {
      throw new VolumeException(
          Reason.WRONG_NODE,
          "volume %s is on node %s; use it there".formatted(name, volume.copies().primary()));
    }
    Path file = storage.files().existing(volume);
    storage.files().grow(volume.id(), claim(volume, user).sizeBytes());
    return file;
  }

  private VolumeRecord claim(VolumeRecord volume, String user) {
    Claim next = new Claim(user, 0, Claim.State.ATTACHED, storage.self().value());
    return storage
        .volumes()
        .update(
            volume,
            it -> it.with(isAbandoned(it.claim()) ? next : it.claim().replacedBy(next, it.name())));
  }

  @Override
  public void detach(String name, String user) throws InterruptedException {
    VolumeRecord volume = storage.volumes().load(name).orElse(null);
    if (volume == null) {
      return;
    }
    boolean isOurs = isAttached(volume, user);
    // A file may be left here although another node has taken the claim.
    if (volume.isReplicated()
        && (isOurs || !volume.claim().node().equals(storage.self().value()))) {
      replication.closeFile(volume, task.task());
    }
    if (isOurs) {
      release(name, user);
    }
  }

  private void release(String name, String user) {
    var _ =
        storage
            .volumes()
            .change(
                name,
                stored ->
                    stored.map(it -> isAttached(it, user) ? it.with(it.claim().released()) : it));
  }

  private static boolean isAttached(VolumeRecord volume, String user) {
    return volume.claim().state() == Claim.State.ATTACHED && volume.claim().user().equals(user);
  }

  private boolean isHere(VolumeRecord volume) {
    return volume.copies().primary().equals(storage.self());
  }

  private Volume view(VolumeRecord volume) {
    return volume.volume(storage::isUp);
  }
}
