package io.mycelium.storage;

import io.mycelium.api.NodeId;
import io.mycelium.api.Registration;
import io.mycelium.api.TaskContext;
import io.mycelium.storage.replication.ReplicationManager;
import io.mycelium.storage.volume.Blocks;
import io.mycelium.storage.volume.Claim;
import io.mycelium.storage.volume.Copies;
import io.mycelium.storage.volume.Damage;
import io.mycelium.storage.volume.History;
import io.mycelium.storage.volume.Label;
import io.mycelium.storage.volume.ReplacedBlocks;
import io.mycelium.storage.volume.Sizes;
import io.mycelium.storage.volume.SnapshotFiles;
import io.mycelium.storage.volume.Storage;
import io.mycelium.storage.volume.VolumeException;
import io.mycelium.storage.volume.VolumeException.Reason;
import io.mycelium.storage.volume.VolumeFiles;
import io.mycelium.storage.volume.VolumeRecord;
import io.mycelium.support.Fields;
import java.time.Instant;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;

/**
 * The operations {@code verify} and {@code recover}. A recovery begins a history that no other copy
 * belongs to, so each of them is set aside before it is rebuilt.
 */
record Recovery(Storage storage, ReplicationManager replication, TaskContext task) {
  /** Scrubs the copies; the result also says which it has compared, and what it has found. */
  Map<?, ?> verify(String name) throws InterruptedException {
    VolumeRecord volume = storage.volume(name).requireReady();
    NodeId primary = volume.copies().primary();
    if (!primary.equals(storage.self())) {
      return forward(primary, "verify", Map.of("name", name));
    }
    var _ = storage.files().usable(volume);
    List<NodeId> compared = replication.verify(volume, task);
    Map<String, Object> result = new HashMap<>(view(storage.volume(name)));
    result.put("compared", compared.stream().map(NodeId::value).toList());
    result.put("difference", storage.volume(name).copies().notes().difference());
    Damage damage = storage.volume(name).copies().damage();
    result.put(
        "lost",
        damage.lost().isEmpty()
            ? ""
            : Objects.toString(damage.refusal(name, primary).getMessage()));
    result.put(
        "repaired", damage.repairs() > volume.copies().damage().repairs() ? damage.repaired() : "");
    result.put(
        "checksums",
        storage.files().checksums().exist(volume.id()) && damage.unchecked().isEmpty());
    return result;
  }

  /** Makes a node's copy, or a snapshot, the content of a volume. */
  Map<?, ?> recover(Fields input) throws InterruptedException {
    String name =
        Operations.name(
            input.only("name", "from", "from-snapshot", "put-back", "accept-damage"), "name");
    if (input.has("from") == input.has("from-snapshot")) {
      throw new VolumeException(
          Reason.INVALID, "a recovery has one source; give from or from-snapshot");
    }
    if (input.has("put-back") && !input.has("from")) {
      throw new VolumeException(Reason.INVALID, "put-back needs the node of its file; give from");
    }
    boolean acceptsDamage = input.flag("accept-damage");
    if (acceptsDamage && (!input.has("from") || input.has("put-back"))) {
      throw new VolumeException(Reason.INVALID, "accept-damage needs from, and no put-back");
    }
    VolumeRecord volume = storage.volume(name).requireReady();
    volume.claim().requireFree(name);
    replication.health(name).requireUpdated(volume);
    Optional<VolumeRecord> snapshot =
        input.has("from")
            ? Optional.empty()
            : Optional.of(storage.snapshot(Operations.name(input, "from-snapshot")).requireReady());
    NodeId node =
        snapshot.map(it -> it.copies().primary()).orElseGet(() -> new NodeId(input.text("from")));
    if (!node.equals(storage.self())) {
      String key = snapshot.isEmpty() ? "from" : "from-snapshot";
      Map<String, Object> same = new HashMap<>(Map.of("name", name, key, input.text(key)));
      if (input.has("put-back")) {
        same.put("put-back", input.number("put-back"));
      }
      if (acceptsDamage) {
        same.put("accept-damage", true);
      }
      return forward(node, "recover", same);
    }
    try (Registration _ = storage.locks().lock(name)) {
      if (snapshot.isPresent()) {
        fromSnapshot(storage.volume(name), snapshot.get());
      } else if (input.has("put-back")) {
        putBack(storage.volume(name), input.number("put-back"));
      } else {
        replication.exclusively(volume, () -> fromFile(storage.volume(name), acceptsDamage));
      }
    }
    for (NodeId other : volume.copies().nodes()) {
      if (!storage.volume(name).copies().nodes().contains(other)) {
        storage.trash(other).add(volume.id());
      }
    }
    return view(replication.awaitCopies(storage.volume(name), task));
  }

  private void fromSnapshot(VolumeRecord volume, VolumeRecord snapshot)
      throws InterruptedException {
    install(
        volume,
        next(volume, snapshot.sizeBytes()),
        new SnapshotFiles(storage.files()).content(snapshot).reporting(snapshot, task),
        "recovered from snapshot " + snapshot.name());
  }

  private void putBack(VolumeRecord volume, long number) throws InterruptedException {
    Blocks.Content replaced =
        new ReplacedBlocks(storage.files(), volume)
            .content(
                number, () -> task.log("the file is damaged; its blocks up to there are used"));
    if (!volume.copies().current().contains(storage.self())) {
      throw new VolumeException(
          Reason.CONFLICT,
          "node %s has no current copy of %s; wait for its rebuild, or use 'mycelium volume move'"
              .formatted(storage.self(), volume.name()));
    }
    // After an interrupted recovery the file is older than the record.
    Label label = storage.files().whole(volume);
    storage.files().requireLostBlocksMarked(volume);
    Blocks.Content present = storage.content(volume, label).reporting(volume, task);
    install(
        volume,
        next(volume, volume.sizeBytes()),
        sink -> {
          present.readInto(sink);
          replaced.readInto(sink);
        },
        "recovered with the replaced blocks of file " + number);
  }

  private void install(VolumeRecord volume, Label label, Blocks.Content content, String note)
      throws InterruptedException {
    storage.files().prepare(label, content);
    replication.exclusively(
        volume,
        () -> {
          begin(volume, label, note, false);
          storage.files().install(volume.id());
        });
  }

  private void fromFile(VolumeRecord volume, boolean acceptsDamage) {
    VolumeFiles files = storage.files();
    long length = files.length(volume.id());
    Optional<Label> stored = files.stored(volume.id());
    String problem =
        length <= 0
            ? "is missing or empty"
            : stored.filter(it -> !it.id().equals(volume.id())).isPresent()
                ? "belongs to another volume"
                : stored.filter(it -> it.generation() == Label.INCOMPLETE).isPresent()
                    ? "is partly rebuilt"
                    : "";
    if (!problem.isEmpty()) {
      throw new VolumeException(
          Reason.CONFLICT,
          "the file %s on node %s %s; choose another node, or name a file with --from-file"
              .formatted(files.of(volume.id()), storage.self(), problem));
    }
    if (!acceptsDamage) {
      files.requireLostBlocksMarked(volume);
    }
    // A file that is only a label's length too long has a damaged label, which is written over.
    long content = stored.map(Label::sizeBytes).orElse(Math.max(1, length - Label.BYTES));
    Label label = next(volume, Sizes.rounded(content));
    files.requireRoom(label.sizeBytes() - length);
    String padding =
        stored.isEmpty() && length < volume.sizeBytes()
            ? ", with zeroes from byte %d on".formatted(length)
            : "";
    begin(volume, label, "recovered from the copy on " + storage.self() + padding, !acceptsDamage);
    if (acceptsDamage) {
      files.checksums().delete(volume.id());
    }
    files.write(label);
  }

  /** A clean label that is newer than the record and the present file. */
  private Label next(VolumeRecord volume, long contentBytes) {
    long present = storage.files().stored(volume.id()).map(Label::generation).orElse(0L);
    long generation = Label.cleanAfter(Math.max(present, volume.copies().history().floor()));
    long size = Math.max(volume.sizeBytes(), contentBytes);
    return new Label(volume.id(), size, History.newBranch(), generation);
  }

  /** If the file is not changed after this, it is too old to be served, and a repeat mends that. */
  private void begin(VolumeRecord volume, Label label, String note, boolean keepsDamage) {
    History history =
        new History(
            label.generation(), List.of(new History.Branch(label.branch(), label.generation())));
    var _ =
        storage
            .volumes()
            .update(
                volume,
                it -> {
                  it.claim().requireFree(it.name());
                  Copies copies = it.copies().recoveredOn(storage.self(), history).noting(note);
                  return it.withSize(Math.max(it.sizeBytes(), label.sizeBytes()))
                      .with(copies.with(it.copies().damage().scrubbed(Instant.EPOCH)))
                      .withDamage(damage -> damage.with(Damage.Doubt.NONE))
                      .withDamage(damage -> keepsDamage ? damage : damage.withLost(""))
                      .with(Claim.NONE);
                });
    task.log(note);
  }

  private Map<?, ?> forward(NodeId node, String operation, Map<String, ?> input)
      throws InterruptedException {
    return new Forwarding(storage, task).call(node, operation, input).values();
  }

  private Map<String, Object> view(VolumeRecord volume) {
    return Operations.json(replication.health(volume.name()).of(volume));
  }
}
