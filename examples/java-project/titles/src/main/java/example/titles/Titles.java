package example.titles;

import example.contract.Renderer;
import io.mycelium.api.Component;
import io.mycelium.api.ComponentContext;
import io.mycelium.api.TaskContext;
import io.mycelium.api.json.Json;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Map;
import java.util.concurrent.CancellationException;

/** Waits for a Markdown file, and returns its title. The node loads a provider of the contract. */
public final class Titles implements Component {
  private volatile Renderer renderer;

  @Override
  public void start(ComponentContext context) {
    renderer = context.services().require(Renderer.class);
  }

  @Override
  public byte[] run(TaskContext task) throws IOException, InterruptedException {
    if (!(Json.object(task.input()).get("file") instanceof String name)) {
      throw new IllegalArgumentException("the field 'file' must be a path");
    }
    Path file = Path.of(name);
    while (!Files.exists(file)) {
      task.progress(0.1, "waiting for " + file);
      if (task.awaitCancelled(Duration.ofMillis(200))) {
        throw new CancellationException();
      }
    }
    return Json.bytes(Map.of("title", renderer.render(Files.readString(file)).title()));
  }
}
