package io.mycelium.consensus.bft;

import io.mycelium.api.Component;
import io.mycelium.api.ComponentContext;
import io.mycelium.api.TaskContext;
import java.time.Duration;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/** The BFT part as a component of its own, which several nodes can load in one JVM. */
public final class BftOnly implements Component {
  private @Nullable BFTConsensusEngine engine;

  @Override
  public void start(ComponentContext context) {
    engine = new BFTConsensusEngine(context);
  }

  @Override
  public byte[] run(TaskContext task) throws Exception {
    BFTConsensusEngine started = Objects.requireNonNull(engine);
    if (!task.operation().equals("serve")) {
      return started.run(task);
    }
    try (AutoCloseable _ = started.serve(task)) {
      var _ = task.awaitCancelled(Duration.ofHours(1));
      return new byte[0];
    }
  }

  @Override
  public void stop() {
    Objects.requireNonNull(engine).stop();
  }
}
