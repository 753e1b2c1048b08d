package acme;

import io.mycelium.api.Component;
import io.mycelium.api.ComponentContext;
import io.mycelium.api.TaskContext;
import io.mycelium.api.json.Json;
import java.util.Map;
import java.util.ServiceLoader;
import java.util.function.UnaryOperator;

/** Passes a text to a service provider in a library. */
public final class Main implements Component {
  @Override
  public void start(ComponentContext context) {}

  @Override
  @SuppressWarnings("unchecked")
  public byte[] run(TaskContext task) {
    UnaryOperator<Object> shout = ServiceLoader.load(UnaryOperator.class).findFirst().orElseThrow();
    return Json.bytes(Map.of("text", shout.apply(Json.object(task.input()).get("text"))));
  }
}
