package io.mycelium.services.network;

import io.mycelium.api.ComponentContext;
import io.mycelium.api.Registration;
import io.mycelium.api.TaskContext;
import io.mycelium.support.Fields;
import java.io.IOException;
import java.nio.file.Files;
import java.time.Duration;
import java.time.InstantSource;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.ReentrantLock;
import org.jspecify.annotations.Nullable;

/** The operation {@code network.serve}: keeps this node in all overlays, and answers questions. */
final class OverlayAgent {
  private static final Duration ADOPT_EVERY = Duration.ofSeconds(10);

  private final ComponentContext context;
  private final TaskContext task;
  private final InstantSource clock;
  private final HostNetwork network;
  private final OverlayKeys keys;
  private final Map<String, NodeOverlay> overlays = new ConcurrentHashMap<>();

  /** A plan must not see a change that is half made. */
  private final ReentrantLock changing = new ReentrantLock();

  OverlayAgent(ComponentContext context, TaskContext task, InstantSource clock) throws IOException {
    this.context = context;
    this.task = task;
    this.clock = clock;
    Commands commands = new Commands(context.processes(), task.task(), context.scratch().path());
    network = new HostNetwork(commands, "mycelium-" + context.node().shortForm());
    keys =
        new OverlayKeys(Files.createDirectories(context.data().path().resolve("overlays")), clock);
  }

  /** Runs until it is cancelled. The overlays stay then, so that an update interrupts nothing. */
  void serve(Duration interval) throws IOException, InterruptedException {
    Semaphore changes = new Semaphore(0);
    // The wireguard-go processes of an earlier version are ended unless they are adopted.
    Runnable adopt = () -> context.processes().adopted();
    adopt.run();
    try (Registration _ = new AgentCalls(context).serve(this::answer);
        Registration _ = context.timers().every(ADOPT_EVERY, adopt);
        Registration _ = context.keyValue().watch(OverlayStore.PREFIX, _ -> changes.release())) {
      network.requireTools();
      while (!task.cancelled()) {
        changes.drainPermits();
        try {
          reconcile(new OverlayStore(context.keyValue()).overlays());
        } catch (IOException | RuntimeException e) {
          task.log("the overlays were not checked: " + e.getMessage());
        }
        var _ = changes.tryAcquire(interval.toMillis(), TimeUnit.MILLISECONDS);
      }
    }
  }

  private void reconcile(Map<String, Overlay> declared) throws IOException, InterruptedException {
    changing.lockInterruptibly();
    try {
      HostState host = network.state();
      for (String name : host.overlays()) {
        if (!declared.containsKey(name)) {
          network.remove(name, host);
          task.log(name + ": removed");
        }
      }
      overlays.keySet().retainAll(declared.keySet());
      for (Overlay overlay : declared.values()) {
        overlays.computeIfAbsent(overlay.name(), _ -> newOverlay()).reconcile(overlay, host);
      }
      keys.retain(declared.keySet());
    } finally {
      changing.unlock();
    }
  }

  private NodeOverlay newOverlay() {
    return new NodeOverlay(context, network, keys, clock, task::log);
  }

  private Map<String, @Nullable Object> answer(String question, Fields input)
      throws InterruptedException {
    Map<String, @Nullable Object> answer = new LinkedHashMap<>();
    if (question.equals(AgentCalls.STATUS)) {
      NodeOverlay overlay = overlays.get(input.nonBlank("name"));
      answer.putAll(overlay == null ? Map.of("state", "absent") : overlay.status());
    } else if (question.equals(AgentCalls.PLAN)) {
      changing.lockInterruptibly();
      try {
        Overlay overlay = Overlay.of(input);
        answer.put("steps", overlays.getOrDefault(overlay.name(), newOverlay()).plan(overlay));
      } catch (IOException | RuntimeException e) {
        answer.put("problem", String.valueOf(e.getMessage()));
      } finally {
        changing.unlock();
      }
    }
    return answer;
  }
}
