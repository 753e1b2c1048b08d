package io.mycelium.benchmarks.component;

import io.mycelium.api.Component;
import io.mycelium.api.ComponentContext;
import io.mycelium.api.TaskContext;

/**
 * A component whose tasks misbehave until they are cancelled. Its class file is copied alone into a
 * jar, so it must use nothing but the JDK and the component API.
 */
public final class MisbehavingComponent implements Component {
  static final String BUSY_LOOP = "busy loop";
  static final String ALLOCATION = "allocation";
  static final String LOG_FLOOD = "log flood";

  private final byte[][] megabytes = new byte[16][];

  @SuppressWarnings("NullAway.Init")
  private ComponentContext context;

  /** For the runtime. */
  public MisbehavingComponent() {}

  @Override
  public void start(ComponentContext context) {
    this.context = context;
  }

  @Override
  public byte[] run(TaskContext task) {
    for (int i = 0; !task.cancelled(); i = (i + 1) % megabytes.length) {
      switch (task.operation()) {
        case BUSY_LOOP -> {}
        case ALLOCATION -> megabytes[i] = new byte[1 << 20];
        case LOG_FLOOD -> context.log().info("flood");
        default -> throw new IllegalArgumentException("unknown operation: " + task.operation());
      }
    }
    return new byte[0];
  }
}
