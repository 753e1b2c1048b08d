package io.mycelium.host;

import static org.assertj.core.api.Assertions.assertThat;

import io.mycelium.host.sample.Greeter;
import java.time.Duration;
import java.util.concurrent.Callable;
import java.util.concurrent.FutureTask;
import java.util.concurrent.TimeUnit;
import org.apache.pekko.actor.typed.ActorSystem;
import org.apache.pekko.actor.typed.javadsl.Behaviors;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

/** The host in an application that has actors of its own. */
final class BesidePekkoTest extends HostFixture {
  private final ActorSystem<Runnable> actor =
      ActorSystem.create(
          Behaviors.<Runnable>receiveMessage(
              work -> {
                work.run();
                return Behaviors.same();
              }),
          "application");

  @AfterEach
  void terminate() throws Exception {
    actor.terminate();
    actor.getWhenTerminated().toCompletableFuture().get(30, TimeUnit.SECONDS);
  }

  private <T> T inActor(Callable<T> work) throws Exception {
    FutureTask<T> task = new FutureTask<>(work);
    actor.tell(task);
    return task.get(30, TimeUnit.SECONDS);
  }

  @Test
  void component_thatAnActorCalls_seesNoPekko_andIsUnloadedWhileTheActorLives() throws Exception {
    publisher.publish("greeter", "1.0.0", "classpath");
    ComponentHost host = inActor(() -> start(builder().grace(Duration.ZERO)));

    try (Lease<Greeter> lease = inActor(() -> greeter(host))) {
      assertThat(inActor(() -> lease.service().greet("pekko").text())).isEqualTo("not visible");
    }

    awaitEvent("slot-unloaded", "greeter 1.0.0");
    host.close();
    assertThat(inActor(() -> Thread.currentThread().getName())).startsWith("application-pekko");
  }
}
