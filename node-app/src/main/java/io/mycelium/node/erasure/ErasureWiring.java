package io.mycelium.node.erasure;

import io.mycelium.actors.agent.file.FleetFiles;
import io.mycelium.actors.schedule.ScheduleActor;
import io.mycelium.actors.schedule.ScheduleCommand;
import io.mycelium.actors.schedule.ScheduleReply;
import io.mycelium.actors.task.TaskActor;
import io.mycelium.api.NodeId;
import io.mycelium.audit.erasure.Erasure;
import io.mycelium.audit.proof.JournalProof;
import io.mycelium.audit.proof.SealedJournal;
import io.mycelium.distribution.Deadline;
import io.mycelium.node.api.http.Route;
import io.mycelium.node.content.KeyRecords;
import io.mycelium.node.content.PlanKeys;
import io.mycelium.node.file.FileWiring;
import io.mycelium.node.reference.FileIndex;
import io.mycelium.node.reference.ReferenceSearch;
import io.mycelium.node.wiring.NodeContext;
import io.mycelium.node.wiring.NodeRelay;
import io.mycelium.persistence.JournalReader;
import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletionException;
import java.util.function.Function;
import java.util.function.Supplier;
import org.apache.pekko.actor.typed.ActorRef;
import org.apache.pekko.cluster.sharding.typed.javadsl.EntityTypeKey;

/** Wires the erasure of tasks, jobs and schedules on a member. */
public final class ErasureWiring {
  /** A node is told of an erasure at once; this is for one that it has missed, and for workers. */
  private static final Duration FOLLOW_EVERY = Duration.ofSeconds(10);

  private static final Duration EXPIRE_EVERY = Duration.ofHours(1);
  private static final Duration ENTITY_LIMIT = Duration.ofSeconds(5);
  private static final int TRIES = 4;

  /** The journal with its archives, with its sealed files, and its index of stored files. */
  public record Journals(JournalReader archived, JournalProof log, FileIndex index) {}

  private ErasureWiring() {}

  /** Starts to follow the log of erasures, and returns the routes. */
  public static List<Route> start(
      NodeContext context,
      LocalErasure local,
      FleetFiles store,
      FileWiring files,
      Journals journals) {
    JournalReader archived = journals.archived();
    NodeRelay relay = NodeRelay.of(context);
    StoredTaskKeys keys = StoredTaskKeys.of(context);
    PlanKeys plans = PlanKeys.of(KeyRecords.of(context));
    Supplier<SealedJournal> sealed = () -> journals.log().withSealed(Instant.MAX);
    Targets targets =
        new Targets(new EntityEvents(archived), plans, keys, new Namesakes(archived, sealed));
    Supplier<Set<NodeId>> known = () -> FileWiring.names(context).keySet();
    Supplier<Set<NodeId>> members = () -> context.reach().get().members();
    Function<String, ErasureLog> logs =
        who -> ErasureLog.of(archived, context.store(Erasure.STORE, who));
    FileEraser deleter =
        new FileEraser(
            store,
            new ReferenceSearch(
                files.references(),
                archived,
                journals.index(),
                task -> keys.read(task).isPresent()),
            new ErasureOrders(relay, members, known),
            Deadline::pauseUnlessInterrupted);
    files.eraseBy(deleter::eraseAgain);
    context.repeatBlocking(
        "following erasures",
        FOLLOW_EVERY,
        new ErasureFollower(
            archived,
            context.folders().appliedErasures(),
            new ErasureFollower.Nodes(
                erasure -> {
                  deleter.spareUsed(erasure.files(), erasure.untilMs());
                  return local.applyLate(targets.withoutLaterTasks(erasure));
                },
                (worker, erasure) ->
                    relay.reachable().contains(worker)
                        ? LocalErasure.lateOn(worker, targets.withoutLaterTasks(erasure), relay)
                        : Optional.empty(),
                members,
                known),
            (erasure, further) ->
                deleter.deleteFurther(
                    targets.withoutLaterTasks(erasure), further, logs.apply("core")),
            InstantSource.system()));
    context.repeatBlocking("expiring unused items", EXPIRE_EVERY, plans.uploads()::expire);
    return new ErasureRoutes(
            targets,
            new TaskEraser(
                archived,
                sealed,
                (task, command) -> ask(context, TaskActor.KEY, task.value(), command),
                keys,
                deleter),
            logs,
            (name, cause) -> {
              var _ =
                  ErasureWiring.<ScheduleCommand, ScheduleReply>ask(
                      context,
                      ScheduleActor.KEY,
                      name.value(),
                      replyTo -> new ScheduleCommand.Remove(cause, replyTo));
            },
            ErasureRoutes.Delays.DEFAULT)
        .routes();
  }

  /** A task that is passivated drops the commands that wait for its key, so they are repeated. */
  private static <C, R> R ask(
      NodeContext context, EntityTypeKey<C> type, String id, Function<ActorRef<R>, C> command) {
    for (int tried = 1; ; tried++) {
      try {
        return context.entities().ask(type, id, command, ENTITY_LIMIT).toCompletableFuture().join();
      } catch (CompletionException e) {
        if (tried == TRIES) {
          throw e;
        }
      }
    }
  }
}
