package io.mycelium.consensus;

import static java.util.Objects.requireNonNull;

import io.mycelium.api.Component;
import io.mycelium.api.ComponentContext;
import io.mycelium.api.TaskContext;
import io.mycelium.api.json.Json;
import io.mycelium.consensus.bft.BFTConsensusEngine;
import io.mycelium.consensus.part.Part;
import io.mycelium.consensus.raft.RaftCoordinator;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.atomic.AtomicBoolean;
import org.jspecify.annotations.Nullable;

/** The component: passes operations to its parts, and runs their members in {@code serve}. */
public final class AdvancedConsensus implements Component {
  private final List<Part> parts = new ArrayList<>();
  private final AtomicBoolean serving = new AtomicBoolean();
  private @Nullable BackupFiles backup;

  /** For the node. */
  public AdvancedConsensus() {}

  @Override
  public void start(ComponentContext context) throws Exception {
    parts.add(new BFTConsensusEngine(context));
    parts.add(new RaftCoordinator(context));
    backup = new BackupFiles(context.data().path(), parts);
  }

  @Override
  public byte[] run(TaskContext task) throws Exception {
    if (task.operation().equals("serve")) {
      return serve(task);
    }
    if (task.operation().equals("mycelium.backup")) {
      requireNonNull(backup).write();
      return Json.bytes(Map.of());
    }
    for (Part part : parts) {
      if (part.handles(task.operation())) {
        return part.run(task);
      }
    }
    throw Part.unknown(task.operation());
  }

  @Override
  public void stop() throws Exception {
    for (Part part : parts) {
      part.stop();
    }
  }

  private byte[] serve(TaskContext task) throws Exception {
    if (!serving.compareAndSet(false, true)) {
      throw new IllegalStateException(
          "another task already runs 'serve' on this node; keep one resident of advanced-consensus");
    }
    try {
      requireNonNull(backup).restore();
      serve(task, parts);
      return Json.bytes(Map.of());
    } finally {
      serving.set(false);
    }
  }

  private static void serve(TaskContext task, List<Part> rest) throws Exception {
    if (rest.isEmpty()) {
      awaitCancelled(task);
      return;
    }
    try (AutoCloseable _ = rest.getFirst().serve(task)) {
      serve(task, rest.subList(1, rest.size()));
    }
  }

  /** Returns with the interrupt cleared, so that the members can close their files in order. */
  private static void awaitCancelled(TaskContext task) {
    try {
      while (!task.awaitCancelled(Duration.ofHours(1))) {}
    } catch (InterruptedException _) {
      // A cancellation also interrupts the thread.
    }
    Thread.interrupted();
  }
}
