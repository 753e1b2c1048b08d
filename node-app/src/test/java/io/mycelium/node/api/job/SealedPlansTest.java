package io.mycelium.node.api.job;

import static org.assertj.core.api.Assertions.assertThat;

import io.mycelium.actors.event.Entities;
import io.mycelium.actors.event.Envelope;
import io.mycelium.actors.event.TaskOrigin;
import io.mycelium.actors.job.ItemPage;
import io.mycelium.actors.job.ItemPageActor;
import io.mycelium.actors.job.ItemPageCommand;
import io.mycelium.actors.job.JobActor;
import io.mycelium.actors.job.JobEvent;
import io.mycelium.actors.job.JobName;
import io.mycelium.actors.job.JobPlan;
import io.mycelium.actors.job.JobReply;
import io.mycelium.actors.job.Submitter;
import io.mycelium.actors.step.Recipe;
import io.mycelium.actors.task.body.NetworkTask;
import io.mycelium.api.ComponentId;
import io.mycelium.api.Version;
import io.mycelium.audit.proof.H2Log;
import io.mycelium.audit.proof.LogSealer;
import io.mycelium.audit.proof.SealLog;
import io.mycelium.audit.proof.SignedLog;
import io.mycelium.audit.sealing.SealedRemoval;
import io.mycelium.audit.views.VersionGate;
import io.mycelium.distribution.Digest;
import io.mycelium.fleet.api.NodeNames;
import io.mycelium.fleet.api.Resource;
import io.mycelium.fleet.routes.JobsApi.JobBody;
import io.mycelium.fleet.routes.JobsApi.TaskTemplate;
import io.mycelium.node.api.entity.EntityClient;
import io.mycelium.node.api.task.TaskBodies;
import io.mycelium.node.content.KeyRecords;
import io.mycelium.node.content.PlanKeys;
import io.mycelium.node.notify.FakeFleet;
import io.mycelium.persistence.JournalReader;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.Function;
import java.util.stream.Stream;
import org.apache.pekko.actor.testkit.typed.javadsl.TestInbox;
import org.apache.pekko.actor.typed.ActorRef;
import org.apache.pekko.cluster.sharding.typed.javadsl.EntityTypeKey;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** A removal leaves the pages and the reused tasks that a job needs. */
final class SealedPlansTest {
  private static final Submitter ADA = new Submitter("ada", "OPERATOR", "");
  private static final TaskTemplate TASK = TaskTemplate.of("count", "main");

  private H2Log h2;
  private SignedLog log;
  private PlanKeys keys;

  @BeforeEach
  void start(@TempDir Path journal, @TempDir Path node) {
    h2 = new H2Log(journal);
    log = new SignedLog(h2.store(), node);
    keys = PlanKeys.of(new KeyRecords(h2.store().records()));
  }

  @AfterEach
  void stop() {
    h2.close();
  }

  @Test
  void sealedPageOfANewPlan_outlastsTheRemovalThatDoesNotKnowThePlan(@TempDir Path folder)
      throws IOException {
    Digest used = store(page("used"));
    var _ = store(page("unused"));
    log.seal(LogSealer.FILE_BYTES);
    JobBody job = new JobBody("books", TASK, 1, List.of(), List.of(used.hex()), null, null);
    JobPlans plans = plans(folder);

    var _ = plans.plan(job, ADA);
    var _ = plans.plan(job, ADA);

    assertThat(log.free()).as("the unused page").isEqualTo(1);
    assertThat(h2.store().reader().events("ItemPage|" + used.hex(), 1, 9, 9))
        .as("renewed once")
        .hasSize(2);
  }

  @Test
  void openJob_keepsTheSealedStepsOfItsItemsUnderEachRecipe_exceptOfErasedOnes()
      throws IOException {
    ItemPage plain = page("kept", "erased");
    Digest stored = store(keys.uploads().encrypted(plain));
    NetworkTask template = TaskBodies.of(TASK.submission("books"));
    Recipe recipe =
        new Recipe(
            new ComponentId("count"),
            Version.parse("1.0.0"),
            Envelope.GENESIS,
            Envelope.GENESIS,
            List.of(),
            false);
    JobPlan asked =
        new JobPlan(template, List.of(new JobPlan.Page(stored, 2, 0, true)), 1).withRecipe(recipe);
    JobPlan plan = keys.encrypted(PlanKeys.owner(new JobName("books")), asked, null);
    log.write("Job|books", JobActor.EVENTS, List.of(new JobEvent.Submitted(plan, ADA, log.now())));
    List<String> steps =
        plain.items().stream()
            .map(item -> TaskOrigin.Step.idOf(plan.keyOf(item.task(template)), 1).value())
            .toList();
    Digest changed = Digest.of(new byte[1]);
    var retry =
        new JobEvent.Retried(
            ADA,
            null,
            new Recipe(recipe.component(), recipe.version(), changed, changed, List.of(), false));
    log.write("Job|books", JobActor.EVENTS, List.of(retry));
    Digest key = retry.appliedTo(plan).keyOf(plain.items().getFirst().task(template));
    String retried = TaskOrigin.Step.idOf(key, 1).value();
    log.run(retried);
    steps.forEach(log::run);
    keys.destroyItems(List.of(plan.keys() + " 0"), 1, 2);
    log.seal(LogSealer.FILE_BYTES);

    JournalReader journal = h2.store().reader();
    var _ =
        new SealedRemoval(
                journal,
                h2.store().removal(),
                SealLog.sealedIndex(journal),
                new StepKeys(journal, keys.records()))
            .run();

    assertThat(journal.persistenceIds("Task|", "", 9))
        .containsExactlyInAnyOrder("Task|" + steps.getFirst(), "Task|" + retried);
  }

  private static ItemPage page(String... names) {
    return new ItemPage(
        Stream.of(names)
            .map(name -> new ItemPage.Item(name, name.getBytes(StandardCharsets.UTF_8), List.of()))
            .toList());
  }

  private Digest store(ItemPage page) {
    Digest digest = ItemPageActor.digest(page);
    log.write("ItemPage|" + digest.hex(), ItemPageActor.EVENTS, List.of(page));
    return digest;
  }

  private JobPlans plans(Path folder) {
    JournalReader journal = h2.store().reader();
    List<Resource> nodes = List.of(new Resource("n", Map.of("version", "0.3.0")));
    return new JobPlans(
        new EntityClient(new StoredPages(), journal),
        journal,
        new VersionGate(() -> nodes, () -> NodeNames.NONE),
        new FakeFleet(folder).webhooks,
        keys,
        () -> false);
  }

  /** The entities of pages that exist, which write only when they are told to do it again. */
  private final class StoredPages implements Entities {
    @Override
    public <M> void tell(EntityTypeKey<M> key, String id, M message) {
      throw new AssertionError("nothing is told without an answer: " + message);
    }

    @Override
    @SuppressWarnings("unchecked")
    public <M, R> CompletionStage<R> ask(
        EntityTypeKey<M> key, String id, Function<ActorRef<R>, M> message, Duration timeout) {
      if (message.apply(TestInbox.<R>create().getRef()) instanceof ItemPageCommand.Store order
          && order.again()) {
        var _ = store(order.page());
      }
      return CompletableFuture.completedFuture((R) new JobReply.PageStored());
    }
  }
}
