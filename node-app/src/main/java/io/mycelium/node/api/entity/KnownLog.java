package io.mycelium.node.api.entity;

import io.mycelium.actors.registry.ComponentRegistry;
import io.mycelium.actors.release.ReleaseLogActor;
import io.mycelium.actors.release.ReleaseLogCommand;
import io.mycelium.actors.release.ReleaseLogReply;
import java.time.Duration;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;

/** Waits until this node uses the statements that were just appended to the release log. */
public final class KnownLog {
  /** How long a release that was just published may take to be known on another node. */
  public static final Duration LIMIT = Duration.ofSeconds(5);

  private KnownLog() {}

  /** Waits for one statement; returns whether this node knows it now. */
  public static boolean await(ComponentRegistry registry, long index) {
    CountDownLatch longer = new CountDownLatch(1);
    try (ComponentRegistry.Listening _ =
        registry.listen(
            () -> {
              if (registry.lastIndex() >= index) {
                longer.countDown();
              }
            })) {
      return registry.lastIndex() >= index || longer.await(LIMIT.toMillis(), TimeUnit.MILLISECONDS);
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      return false;
    }
  }

  /** Waits for the log's current end; returns whether this node has reached it. */
  public static boolean await(ComponentRegistry registry, EntityClient asking) {
    return asking.untilAnswered(
                ReleaseLogActor.KEY, ReleaseLogActor.ID, ReleaseLogCommand.Head::new)
            instanceof ReleaseLogReply.TreeHead head
        && await(registry, head.lastIndex());
  }
}
