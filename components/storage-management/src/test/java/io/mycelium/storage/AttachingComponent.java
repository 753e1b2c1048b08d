package io.mycelium.storage;

import static io.mycelium.storage.volume.VolumeException.FIELDS;
import static java.nio.charset.StandardCharsets.UTF_8;

import io.mycelium.api.Component;
import io.mycelium.api.ComponentContext;
import io.mycelium.api.TaskContext;

/** The component, with operations that attach, detach, and tell the folder of its files. */
public final class AttachingComponent implements Component {
  private final StorageManagement component = new StorageManagement();
  private volatile String folder = "";

  @Override
  public void start(ComponentContext context) throws Exception {
    folder = context.data().path().resolve("volumes").toString();
    component.start(context);
  }

  @Override
  public byte[] run(TaskContext task) throws Exception {
    String user = FIELDS.read(task.input()).text("user");
    return switch (task.operation()) {
      case "attach" -> component.volumes(task).attach("data", user).toString().getBytes(UTF_8);
      case "folder" -> folder.getBytes(UTF_8);
      case "detach" -> {
        component.volumes(task).detach("data", user);
        yield new byte[0];
      }
      default -> component.run(task);
    };
  }
}
