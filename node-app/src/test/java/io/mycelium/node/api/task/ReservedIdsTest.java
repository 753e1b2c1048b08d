package io.mycelium.node.api.task;

import static org.assertj.core.api.Assertions.assertThat;

import io.mycelium.actors.event.Entities;
import io.mycelium.actors.resident.ResidentReply;
import io.mycelium.actors.resident.ResidentRule;
import io.mycelium.actors.resident.Selector;
import io.mycelium.actors.service.Scaling;
import io.mycelium.actors.service.ServiceCommand;
import io.mycelium.actors.service.ServiceReply;
import io.mycelium.actors.service.ServiceRule;
import io.mycelium.actors.task.body.Work;
import io.mycelium.api.ComponentId;
import io.mycelium.api.NodeId;
import io.mycelium.api.TaskId;
import io.mycelium.api.VersionRange;
import io.mycelium.node.api.entity.EntityClient;
import io.mycelium.persistence.MemoryJournal;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.Function;
import org.apache.pekko.actor.typed.ActorRef;
import org.apache.pekko.cluster.sharding.typed.javadsl.EntityTypeKey;
import org.junit.jupiter.api.Test;

final class ReservedIdsTest {
  private final ReservedIds ids =
      new ReservedIds(new EntityClient(new OneService(), new MemoryJournal()));

  @Test
  void idLikeAReplicas_isFreeAsInEarlierReleases() {
    assertThat(ids.refusal(new TaskId("service.web.20270101"))).isEmpty();
  }

  @Test
  void idThatNoExistingOwnerWouldUse_isFree() {
    for (String id :
        List.of(
            "service.shop.7",
            "resident.web.7",
            "job.web.7",
            "service.web.07",
            "service.web.check")) {
      assertThat(ids.refusal(new TaskId(id))).as(id).isEmpty();
    }
  }

  /** The entities of a fleet that has only the service {@code web}. */
  private static final class OneService implements Entities {
    @Override
    public <M> void tell(EntityTypeKey<M> key, String id, M message) {
      throw new AssertionError("a check must change nothing: " + message);
    }

    @Override
    @SuppressWarnings("unchecked")
    public <M, R> CompletionStage<R> ask(
        EntityTypeKey<M> key, String id, Function<ActorRef<R>, M> message, Duration timeout) {
      Object reply = key.equals(ServiceCommand.KEY) ? service(id) : new ResidentReply.Unknown();
      return CompletableFuture.completedFuture((R) reply);
    }

    private static ServiceReply service(String name) {
      if (!name.equals("web")) {
        return new ServiceReply.Unknown();
      }
      Work work =
          new Work(
              "run",
              new byte[0],
              Work.Requirements.NONE,
              new Work.OnCutOff.Stop(),
              Work.MAX_TIME_LIMIT);
      ResidentRule tasks =
          new ResidentRule(
              new ComponentId("site"), VersionRange.ANY, work, Selector.parse("all", NodeId::new));
      Scaling scaling = new Scaling(1, 1, 1, Duration.ofMinutes(1));
      ServiceRule rule = new ServiceRule(tasks, scaling, 80, Duration.ZERO, List.of());
      return new ServiceReply.Description(
          name,
          rule,
          ServiceReply.Status.RUNNING,
          "",
          1,
          0,
          List.of(),
          List.of(),
          List.of(),
          List.of(),
          false);
    }
  }
}
