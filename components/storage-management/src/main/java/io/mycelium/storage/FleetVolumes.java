package io.mycelium.storage;

import io.mycelium.api.NodeId;
import io.mycelium.api.TaskContext;
import io.mycelium.storage.replication.ReplicationManager;
import io.mycelium.storage.volume.Claim;
import io.mycelium.storage.volume.Copies;
import io.mycelium.storage.volume.History;
import io.mycelium.storage.volume.Label;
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
import io.mycelium.storage.volume.VolumeFiles;
import io.mycelium.storage.volume.VolumeRecord;
import java.nio.file.Path;
import java.time.Instant;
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
      requireSameSource(existing.get(), "volume");
      return view(existing.get());
    }
    Optional<VolumeRecord> content = content(request);
    long size =
        Sizes.rounded(
            request.sizeBytes() == 0
                ? content.map(VolumeRecord::sizeBytes).orElse(0L)
                : request.sizeBytes());
    NodeId home =
        content
            .map(it -> it.copies().primary())
            .or(request::node)
            .or(() -> existing.map(it -> it.copies().primary()).filter(storage::isUp))
            .orElseGet(() -> replication.firstNode(request.name(), size));
    if (!home.equals(storage.self())) {
      var _ = forwarding.call(home, "create", input(request, size, home));
      return view(storage.volume(request.name()));
    }
    List<NodeId> others = replication.otherNodes(request.name(), size, request.replicas());
    VolumeRecord draft = local.draft(request.name(), size, request.source(), others, content);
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
            && volume.copies().staying().size() == request.replicas()
            && volume.source().equals(request.source())
            && (!volume.ready()
                || request.node().stream().allMatch(volume.copies().nodes()::contains));
    if (!same) {
      throw new VolumeException(
          Reason.CONFLICT,
          "volume %s exists with another size, number of replicas, node or source; see 'mycelium volume list', or choose another name"
              .formatted(volume.name()));
    }
  }

  /** A repeated command must not answer with a copy of an earlier source of the same name. */
  private void requireSameSource(VolumeRecord copy, String kind) {
    Source source = copy.source();
    Records table = source.kind() == Source.Kind.SNAPSHOT ? storage.snapshots() : storage.volumes();
    if (table.load(source.name()).filter(it -> it.created().isAfter(copy.created())).isPresent()) {
      throw new VolumeException(
          Reason.CONFLICT,
          "%s %s exists, made from an earlier %s that was deleted; choose another name, or delete it"
              .formatted(kind, copy.name(), source.name()));
    }
  }

  /** The record whose content a new volume gets. */
  private Optional<VolumeRecord> content(Request request) {
    String name = request.source().name();
    Optional<VolumeRecord> content =
        switch (request.source().kind()) {
          case EMPTY -> Optional.empty();
          case VOLUME -> Optional.of(storage.volume(name));
          case SNAPSHOT -> Optional.of(storage.snapshot(name));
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

  @Override
  public Optional<Volume> find(String name) {
    return storage.volumes().load(name).map(this::view);
  }

  @Override
  public List<Volume> list() {
    return storage.volumes().loadAll().stream().map(replication.health("")::of).toList();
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
    var _ = storage.files().usable(volume);
    var _ = grown(volume, size);
    storage.files().requireRoom(size - volume.sizeBytes());
    replication.requireRoom(volume, size - volume.sizeBytes());
    // Without a label, a file that is smaller than its volume would count as damaged.
    if (storage.files().stored(volume.id()).isEmpty()) {
      storage.files().grow(volume, size);
    }
    VolumeRecord expanded = storage.volumes().update(volume, it -> grown(it, size));
    storage.files().grow(expanded, size);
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
        VolumeRecord draft =
            local.draft(name, from.sizeBytes(), source, List.of(), Optional.of(from));
        snapshot = local.create(storage.snapshots(), draft, Optional.of(from), task);
      } else {
        var _ =
            forwarding.call(
                from.copies().primary(), "snapshot", Map.of("name", volume, "snapshot", name));
        snapshot = storage.snapshot(name);
      }
    }
    if (!snapshot.source().equals(source)) {
      throw new VolumeException(
          Reason.CONFLICT,
          "snapshot %s exists, %s; choose another name"
              .formatted(
                  name,
                  snapshot.source().equals(Source.EMPTY)
                      ? "from an import"
                      : "of volume " + snapshot.source().name()));
    }
    requireSameSource(snapshot, "snapshot");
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
    record.copies().nodes().forEach(node -> storage.trash(node).add(record.id()));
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
          replication.trash().empty();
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

  @Override
  public void releaseIfAbandoned(String name) {
    if (storage.volumes().load(name).filter(it -> isAbandoned(it.claim())).isPresent()) {
      var _ =
          storage
              .volumes()
              .change(
                  name,
                  stored -> stored.map(it -> isAbandoned(it.claim()) ? it.with(Claim.NONE) : it));
    }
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
    VolumeFiles files = storage.files();
    replication.exclusively(
        volume,
        () -> {
          var _ = files.usable(volume);
          VolumeRecord claimed = claim(volume, user);
          files.grow(claimed, claimed.sizeBytes());
          files.removeLabel(claimed);
        });
    return files.of(volume.id());
  }

  private VolumeRecord claim(VolumeRecord volume, String user) {
    Claim next = new Claim(user, 0, Claim.State.ATTACHED, storage.self().value());
    return storage
        .volumes()
        .update(
            volume,
            it -> {
              Copies copies = it.copies();
              if (it.isReplicated()
                  ? copies.staying().size() == 1 || !volume.isReplicated()
                  : volume.isReplicated() || !isHere(it)) {
                throw VolumeException.unavailable(
                    "volume %s is moving; try again".formatted(it.name()));
              }
              if (!it.isReplicated() && !copies.damage().lost().isEmpty()) {
                // Nothing checks the reads of a file that is used directly.
                throw copies.damage().refusal(it.name(), storage.self());
              }
              return it.with(
                      isAbandoned(it.claim()) ? next : it.claim().replacedBy(next, it.name()))
                  .with(it.isReplicated() ? copies : withoutLabel(copies));
            });
  }

  /** Ends the epoch, and accepts a file without a label. The last generation is remembered. */
  private static Copies withoutLabel(Copies copies) {
    long generation = Math.max(copies.history().floor(), copies.history().last().start());
    return copies
        .servedBy(copies.primary())
        .with(copies.damage().withUnchecked(""))
        .with(new History(0, List.of(new History.Branch(0, generation))));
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
    if (isOurs && volume.isAttachedDirectly() && isHere(volume)) {
      label(volume);
    }
    if (isOurs) {
      release(name, user);
    }
  }

  /**
   * Labels a file again after its direct use, and has it scrubbed. A damaged one stays as it is.
   */
  private void label(VolumeRecord volume) {
    History next = History.beginningAt(Label.cleanAfter(volume.copies().history().last().start()));
    try {
      storage.files().write(storage.files().usable(volume).at(next.last().id(), next.floor()));
    } catch (VolumeException e) {
      task.log("volume %s gets no label: %s".formatted(volume.name(), e.getMessage()));
      return;
    }
    var _ =
        storage
            .volumes()
            .update(
                volume,
                it ->
                    it.with(it.copies().with(next))
                        .withDamage(damage -> damage.scrubbed(Instant.EPOCH)));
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
    return replication.health(volume.name()).of(volume);
  }
}
