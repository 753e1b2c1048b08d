package io.mycelium.benchmarks.host;

import io.mycelium.api.Component;
import io.mycelium.api.ComponentContext;
import io.mycelium.api.TaskContext;

/** The measured component, which is also the plug-in of PF4J and Felix. */
public final class EchoComponent implements Component, Echo {
  private String version = "";

  /** For the class loaders. */
  public EchoComponent() {}

  @Override
  public void start(ComponentContext context) {
    version = context.version().toString();
    var _ = context.services().offer(Echo.class, this);
  }

  @Override
  public byte[] run(TaskContext task) {
    return task.input();
  }

  @Override
  public String echo(String text) {
    return text;
  }

  @Override
  public String version() {
    return version;
  }
}
