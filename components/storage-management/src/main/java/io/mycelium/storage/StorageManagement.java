package io.mycelium.storage;

import static io.mycelium.storage.volume.VolumeException.FIELDS;

import io.mycelium.api.Component;
import io.mycelium.api.ComponentContext;
import io.mycelium.api.HttpRoutes.Response;
import io.mycelium.api.NodeId;
import io.mycelium.api.TaskContext;
import io.mycelium.api.json.Json;
import io.mycelium.storage.csi.MyceliumCSIDriver;
import io.mycelium.storage.longhorn.LonghornIntegration;
import io.mycelium.storage.replication.Health;
import io.mycelium.storage.replication.ReplicationManager;
import io.mycelium.storage.replication.Trash;
import io.mycelium.storage.volume.Claim;
import io.mycelium.storage.volume.NodeVolumes;
import io.mycelium.storage.volume.Sizes;
import io.mycelium.storage.volume.Storage;
import io.mycelium.storage.volume.VolumeException;
import io.mycelium.storage.volume.VolumeRecord;
import io.mycelium.storage.volume.WriteBarrier;
import io.mycelium.support.Fields;
import java.io.IOException;
import java.time.Duration;
import java.time.InstantSource;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/** The component {@code storage-management}: wires its parts, and dispatches its operations. */
public final class StorageManagement implements Component {
  private static final Duration ADOPTION_INTERVAL = Duration.ofSeconds(2);
  private static final Duration TRASH_INTERVAL = Duration.ofSeconds(30);

  private @Nullable Storage storage;
  private @Nullable ReplicationManager replication;
  private @Nullable LocalChanges local;
  private @Nullable MyceliumCSIDriver csi;

  @Override
  public void start(ComponentContext context) throws IOException {
    Storage opened = Storage.open(context, InstantSource.system());
    csi = new MyceliumCSIDriver(context);
    WriteBarrier attachedFiles = csi.barrier();
    storage = opened;
    replication = new ReplicationManager(opened);
    local = new LocalChanges(opened, attachedFiles, replication);
    var _ = context.timers().every(ADOPTION_INTERVAL, replication::adopt);
    var _ = context.http().route("GET", "/volumes", _ -> listed(opened));
    new Transfers(opened).register(context.http());
    Trash trash = replication.trash();
    var _ = context.keyValue().watch(opened.trash(context.node()).key(), _ -> trash.empty());
    var _ = context.timers().every(TRASH_INTERVAL, trash::retry);
  }

  @Override
  public byte[] run(TaskContext task) throws IOException, InterruptedException {
    Storage opened = Objects.requireNonNull(storage);
    ReplicationManager replicas = Objects.requireNonNull(replication);
    NodeVolumes volumes = volumes(task);
    Fields input = FIELDS.read(task.input());
    return Json.bytes(
        switch (task.operation()) {
          case "serve" -> {
            replicas.serve(task);
            yield Map.of();
          }
          case "release" -> release(opened, Operations.name(input.only("name"), "name"));
          case "address" -> replicas.address(Operations.name(input.only("name"), "name"));
          case "mycelium.drain" ->
              new Drain(
                      opened,
                      new Moves(opened, replicas, task),
                      node(input.only("node", "step"), "node"))
                  .run(input.text("step"));
          case Forwarding.OPERATION ->
              Forwarding.answer(input, (name, fields) -> forwarded(opened, task, name, fields));
          case "csi.serve" -> Objects.requireNonNull(csi).serve(task, volumes, input);
          default -> command(opened, task, input);
        });
  }

  /** The commands act on Longhorn if its address is set. */
  private Object command(Storage opened, TaskContext task, Fields input)
      throws InterruptedException {
    ComponentContext context = opened.context();
    String url = context.configuration().text("longhorn-url", "");
    if (url.isBlank()) {
      return own(opened, task, task.operation(), input);
    }
    if (List.of("move", "replicate", "verify", "recover", "export", "import")
        .contains(task.operation())) {
      throw new VolumeException(
          VolumeException.Reason.INVALID,
          "'%s' is only for the fleet's own volumes; use Longhorn's tools, or unset longhorn-url"
              .formatted(task.operation()));
    }
    try (var longhorn = new LonghornIntegration(url, context, task)) {
      return new Operations(longhorn).run(task.operation(), input);
    }
  }

  NodeVolumes volumes(TaskContext task) {
    return new FleetVolumes(
        Objects.requireNonNull(storage),
        Objects.requireNonNull(local),
        Objects.requireNonNull(replication),
        task);
  }

  /** An operation on the fleet's own volumes. */
  private Object own(Storage opened, TaskContext task, String operation, Fields input)
      throws InterruptedException {
    ReplicationManager replicas = Objects.requireNonNull(replication);
    Moves moves = new Moves(opened, replicas, task);
    return switch (operation) {
      case "move" -> move(moves, input.only("name", "from", "to", "snapshot"));
      case "replicate" ->
          Operations.json(
              moves.replicate(
                  name(input.only("name", "replicas")),
                  Operations.replicas(input.number("replicas"))));
      case "verify" -> new Recovery(opened, replicas, task).verify(name(input.only("name")));
      case "recover" -> new Recovery(opened, replicas, task).recover(input);
      case "export" -> located(opened.snapshot(name(input.only("name"))).requireReady());
      case "import" ->
          located(
              Objects.requireNonNull(local)
                  .beginImport(
                      name(input.only("name", "size")), Sizes.rounded(input.number("size"))));
      default -> new Operations(volumes(task)).run(operation, input);
    };
  }

  private static Object move(Moves moves, Fields input) throws InterruptedException {
    if (input.flag("snapshot")) {
      return Operations.json(moves.moveSnapshot(name(input), node(input, "to")).snapshot());
    }
    Optional<NodeId> from = input.has("from") ? Optional.of(node(input, "from")) : Optional.empty();
    return Operations.json(moves.move(name(input), from, node(input, "to")));
  }

  /** A snapshot, with the id that its transfer needs. */
  private static Object located(VolumeRecord snapshot) {
    Map<String, Object> json = new HashMap<>(Operations.json(snapshot.snapshot()));
    json.put("id", snapshot.id());
    return json;
  }

  private static String name(Fields input) {
    return Operations.name(input, "name");
  }

  private static NodeId node(Fields input, String key) {
    try {
      return new NodeId(input.text(key));
    } catch (IllegalArgumentException e) {
      throw new VolumeException(
          VolumeException.Reason.INVALID,
          "the field '%s' must be a node's id; see 'mycelium get nodes -o json'".formatted(key));
    }
  }

  private Object release(Storage opened, String name) {
    var released = opened.volumes().update(opened.volume(name), it -> it.with(Claim.NONE));
    return Operations.json(Objects.requireNonNull(replication).health(name).of(released));
  }

  private Response listed(Storage opened) {
    Health health = Objects.requireNonNull(replication).health("");
    var items = opened.volumes().loadAll().stream().map(health::of).map(Operations::json).toList();
    return new Response(200, "application/json", Json.bytes(Map.of("items", items)));
  }

  private Object forwarded(Storage opened, TaskContext task, String operation, Fields input)
      throws InterruptedException {
    return switch (operation) {
      case "capacity" -> Map.of("bytes", opened.files().freeBytes());
      case "empty-trash" -> {
        Objects.requireNonNull(replication).trash().empty();
        yield Map.of();
      }
      default -> own(opened, task, operation, input);
    };
  }
}
