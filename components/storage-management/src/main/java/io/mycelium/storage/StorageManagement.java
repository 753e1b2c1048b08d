package io.mycelium.storage;

import io.mycelium.api.Component;
import io.mycelium.api.ComponentContext;
import io.mycelium.api.HttpRoutes.Response;
import io.mycelium.api.TaskContext;
import io.mycelium.api.json.Json;
import io.mycelium.storage.csi.MyceliumCSIDriver;
import io.mycelium.storage.longhorn.LonghornIntegration;
import io.mycelium.storage.replication.ReplicationManager;
import io.mycelium.storage.volume.Claim;
import io.mycelium.storage.volume.Fields;
import io.mycelium.storage.volume.NodeVolumes;
import io.mycelium.storage.volume.Storage;
import io.mycelium.storage.volume.Trash;
import io.mycelium.storage.volume.WriteBarrier;
import java.io.IOException;
import java.time.Duration;
import java.time.InstantSource;
import java.util.Map;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/** The component {@code storage-management}: wires its parts, and dispatches its operations. */
public final class StorageManagement implements Component {
  private static final Duration ADOPTION_INTERVAL = Duration.ofSeconds(2);

  private @Nullable Storage storage;
  private @Nullable ReplicationManager replication;
  private @Nullable LocalChanges local;
  private @Nullable MyceliumCSIDriver csi;

  @Override
  public void start(ComponentContext context) throws IOException {
    Storage opened = Storage.open(context);
    csi = new MyceliumCSIDriver(context);
    WriteBarrier attachedFiles = csi.barrier();
    storage = opened;
    replication = new ReplicationManager(opened);
    local = new LocalChanges(opened, attachedFiles, replication, InstantSource.system());
    var _ = context.timers().every(ADOPTION_INTERVAL, replication::adopt);
    var _ = context.http().route("GET", "/volumes", _ -> listed(opened));
    var _ = context.keyValue().watch(Trash.keyOf(context.node()), _ -> opened.emptyTrash());
  }

  @Override
  public byte[] run(TaskContext task) throws IOException, InterruptedException {
    Storage opened = Objects.requireNonNull(storage);
    ReplicationManager replicas = Objects.requireNonNull(replication);
    NodeVolumes volumes = volumes(task);
    Fields input = Fields.of(task.input());
    return Json.bytes(
        switch (task.operation()) {
          case "serve" -> {
            replicas.serve(task);
            yield Map.of();
          }
          case "release" -> release(opened, Operations.name(input.only("name"), "name"));
          case "address" -> replicas.address(Operations.name(input.only("name"), "name"));
          case Forwarding.OPERATION ->
              Forwarding.answer(input, (name, fields) -> forwarded(opened, volumes, name, fields));
          case "csi.serve" -> Objects.requireNonNull(csi).serve(task, volumes, input);
          default -> command(opened.context(), task, volumes, input);
        });
  }

  /** The commands act on Longhorn if its address is set. */
  private static Object command(
      ComponentContext context, TaskContext task, NodeVolumes own, Fields input)
      throws InterruptedException {
    String url = context.configuration().text("longhorn-url", "");
    if (url.isBlank()) {
      return new Operations(own).run(task.operation(), input);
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

  private static Object release(Storage storage, String name) {
    var released = storage.volumes().update(storage.volume(name), it -> it.with(Claim.NONE));
    return Operations.json(released.volume(storage::isUp));
  }

  private static Response listed(Storage storage) {
    var items =
        storage.volumes().loadAll().stream()
            .map(volume -> Operations.json(volume.volume(storage::isUp)))
            .toList();
    return new Response(200, "application/json", Json.bytes(Map.of("items", items)));
  }

  private static Object forwarded(
      Storage storage, NodeVolumes volumes, String operation, Fields input)
      throws InterruptedException {
    return switch (operation) {
      case "capacity" -> Map.of("bytes", volumes.capacity(storage.self()));
      case "empty-trash" -> {
        storage.emptyTrash();
        yield Map.of();
      }
      default -> new Operations(volumes).run(operation, input);
    };
  }
}
