package io.mycelium.storage;

import io.mycelium.api.Component;
import io.mycelium.api.ComponentContext;
import io.mycelium.api.TaskContext;
import io.mycelium.api.json.Json;
import io.mycelium.storage.volume.Fields;
import io.mycelium.storage.volume.NodeVolumes;
import io.mycelium.storage.volume.Storage;
import io.mycelium.storage.volume.Trash;
import io.mycelium.storage.volume.WriteBarrier;
import java.io.IOException;
import java.time.InstantSource;
import java.util.Map;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/** The component {@code storage-management}: wires its parts, and dispatches its operations. */
public final class StorageManagement implements Component {
  private @Nullable Storage storage;
  private @Nullable LocalChanges local;

  @Override
  public void start(ComponentContext context) throws IOException {
    Storage opened = Storage.open(context);
    WriteBarrier attachedFiles = (_, _) -> () -> {};
    storage = opened;
    local = new LocalChanges(opened, attachedFiles, InstantSource.system());
    var _ = context.keyValue().watch(Trash.keyOf(context.node()), _ -> opened.emptyTrash());
  }

  @Override
  public byte[] run(TaskContext task) throws IOException, InterruptedException {
    Storage opened = Objects.requireNonNull(storage);
    NodeVolumes volumes = new FleetVolumes(opened, Objects.requireNonNull(local), task);
    Fields input = Fields.of(task.input());
    return Json.bytes(
        switch (task.operation()) {
          case Forwarding.OPERATION ->
              Forwarding.answer(input, (name, fields) -> forwarded(opened, volumes, name, fields));
          default -> new Operations(volumes).run(task.operation(), input);
        });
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
