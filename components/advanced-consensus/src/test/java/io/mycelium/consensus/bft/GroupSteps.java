package io.mycelium.consensus.bft;

import io.mycelium.api.Component;
import io.mycelium.api.ComponentContext;
import io.mycelium.api.TaskContext;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/** Changes and reads a group of one member, each time as a node that has just started. */
public final class GroupSteps implements Component {
  private @Nullable ComponentContext context;

  @Override
  public void start(ComponentContext context) {
    this.context = context;
  }

  @Override
  public byte[] run(TaskContext task) {
    ComponentContext started = Objects.requireNonNull(context);
    GroupStore store = new GroupStore(started, "main", SimulatedGroup.DIGESTS);
    int number = Integer.parseInt(new Bytes(task.input()).text());
    switch (task.operation()) {
      case "form" -> store.form(SimulatedGroup.members(number, SimulatedGroup.DIGESTS));
      case "advance" -> advance(store, number);
      case "large" -> {
        new EpochLog(started.audit(), "other").add(1, new Bytes(new byte[number]));
        Bytes read = new EpochLog(started.audit(), "other").get(1).orElseThrow();
        return Bytes.of("" + read.length()).array();
      }
      default -> {}
    }
    Epoch latest = store.latest().orElseThrow();
    return Bytes.of(
            "epoch %d, first of %d".formatted(latest.number(), store.epoch(1).orElseThrow().size()))
        .array();
  }

  private static void advance(GroupStore store, int epochs) {
    Bytes secret = SimulatedGroup.secret(0);
    for (int i = 0; i < epochs; i++) {
      Epoch epoch = store.latest().orElseThrow();
      store.consent(Restart.of(epoch, 0, secret, secret, Checkpoint.genesis(epoch)));
      store.restart(epoch, 1);
      var _ = store.latest();
      store.tidy();
    }
  }
}
