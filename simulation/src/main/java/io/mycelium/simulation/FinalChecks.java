package io.mycelium.simulation;

import static java.util.stream.Collectors.toMap;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import io.mycelium.actors.instance.ComponentActor;
import io.mycelium.actors.instance.ComponentCommand;
import io.mycelium.actors.instance.ComponentDescription;
import io.mycelium.actors.job.JobActor;
import io.mycelium.actors.job.JobCommand;
import io.mycelium.actors.job.JobName;
import io.mycelium.actors.job.JobReply;
import io.mycelium.actors.job.JobState;
import io.mycelium.actors.keyvalue.KeyValueActor;
import io.mycelium.actors.keyvalue.KeyValueCommand;
import io.mycelium.actors.keyvalue.KeyValueEntry;
import io.mycelium.actors.keyvalue.KeyValueReply;
import io.mycelium.actors.node.NodeActor;
import io.mycelium.actors.node.NodeCommand;
import io.mycelium.actors.node.NodeDescription;
import io.mycelium.actors.node.NodeState;
import io.mycelium.actors.release.ReleaseActor;
import io.mycelium.actors.release.ReleaseCommand;
import io.mycelium.actors.release.ReleaseLogActor;
import io.mycelium.actors.release.ReleaseLogCommand;
import io.mycelium.actors.release.ReleaseLogReply;
import io.mycelium.actors.release.ReleaseReply;
import io.mycelium.actors.release.ReleaseState;
import io.mycelium.actors.schedule.ScheduleActor;
import io.mycelium.actors.schedule.ScheduleCommand;
import io.mycelium.actors.schedule.ScheduleReply;
import io.mycelium.actors.schedule.ScheduleState;
import io.mycelium.actors.task.TaskActor;
import io.mycelium.actors.task.TaskCommand;
import io.mycelium.actors.task.TaskReply;
import io.mycelium.actors.task.TaskState;
import io.mycelium.actors.token.TokenActor;
import io.mycelium.actors.token.TokenCommand;
import io.mycelium.actors.token.TokenHash;
import io.mycelium.actors.token.TokenReply;
import io.mycelium.api.TaskId;
import io.mycelium.runtime.event.Folding;
import io.mycelium.runtime.lifecycle.ComponentState;
import io.mycelium.runtime.lifecycle.InstanceId;
import io.mycelium.testbed.Checker;
import io.mycelium.testbed.LoggedEvent;
import io.mycelium.testbed.Observation;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.BiPredicate;
import java.util.function.Function;
import java.util.function.Supplier;
import java.util.stream.IntStream;
import org.apache.pekko.actor.typed.ActorRef;
import org.apache.pekko.cluster.sharding.typed.javadsl.EntityTypeKey;

/** Compares the entities of an idle fleet with their replays, and runs the testbed's checkers. */
final class FinalChecks {
  private static final List<Checker> SHARED =
      List.of(
          Checker.NOTHING_LOST,
          Checker.ONE_OUTCOME,
          Checker.NO_STALE_EFFECT,
          Checker.REFERENCE_COUNTS,
          Checker.ONE_HOLDER);

  private final World world;
  private final SimulatedJournal journal;
  private final Map<String, JsonNode> live = new TreeMap<>();

  FinalChecks(World world) {
    this.world = world;
    this.journal = world.journal;
  }

  /** Asks the entities for their states, and compares each answer when it arrives. */
  void askEntities() {
    compare(
        NodeActor.KEY,
        journal.nodes,
        NodeCommand.Describe::new,
        (NodeDescription is, NodeState replayed) -> is.state().equals(replayed));
    askInstances();
    compare(
        TaskActor.KEY,
        journal.tasks,
        TaskCommand.Describe::new,
        (TaskReply reply, TaskState replayed) ->
            reply instanceof TaskReply.Description is
                && replayed instanceof TaskState.Ended end
                && is.attempt() == end.attempt()
                && is.phase().name().equals(end.outcome().name()));
    compare(
        JobActor.KEY,
        journal.jobs,
        JobCommand.Describe::new,
        (JobReply reply, JobState replayed) ->
            reply instanceof JobReply.Description is && is.state().equals(replayed));
    compare(
        ScheduleActor.KEY,
        journal.schedules,
        ScheduleCommand.Describe::new,
        (ScheduleReply reply, ScheduleState replayed) ->
            reply instanceof ScheduleReply.Description is && is.state().equals(replayed));
    compare(
        ReleaseActor.KEY,
        journal.releases,
        ReleaseCommand.Describe::new,
        (ReleaseReply reply, ReleaseState replayed) ->
            reply instanceof ReleaseReply.Description is && is.state().equals(replayed));
    askStores();
  }

  private void askStores() {
    compareContents(
        KeyValueActor.KEY,
        StoreWorkload.STORE,
        (ActorRef<KeyValueReply> to) -> new KeyValueCommand.Page("", "", to),
        reply ->
            ((KeyValueReply.Entries) reply)
                .entries().stream()
                    .collect(toMap(KeyValueEntry::key, entry -> StoreChecks.text(entry.value()))));
    compareContents(
        TokenActor.KEY,
        TokenActor.ID,
        (ActorRef<TokenReply> to) ->
            new TokenCommand.Merge(List.of(), List.of(), -1, Workload.CAUSE, to),
        reply ->
            ((TokenReply.Current) reply)
                .tokens().stream().collect(toMap(TokenHash::sha256, TokenHash::name)));
    compareContents(
        ReleaseLogActor.KEY,
        ReleaseLogActor.ID,
        (ActorRef<ReleaseLogReply> to) -> new ReleaseLogCommand.Read(1, Integer.MAX_VALUE, to),
        reply -> {
          List<byte[]> all = ((ReleaseLogReply.Statements) reply).statements();
          return IntStream.range(0, all.size())
              .boxed()
              .collect(toMap(at -> "" + (at + 1), at -> StoreChecks.text(all.get(at))));
        });
  }

  private <M, R> void compareContents(
      EntityTypeKey<M> key,
      String id,
      Function<ActorRef<R>, M> read,
      Function<R, Map<String, String>> contents) {
    compare(
        key,
        id,
        () -> world.stores.contents(key.name() + "|" + id),
        read,
        (reply, logged) -> contents.apply(reply).equals(logged));
  }

  void askInstances() {
    compare(
        ComponentActor.KEY,
        journal.instances,
        ComponentCommand.Describe::new,
        (ComponentDescription is, ComponentState replayed) -> {
          live.put(
              "instances/" + new InstanceId(is.node(), is.component()),
              JsonNodeFactory.instance.objectNode().put("leases", is.state().leases().size()));
          return is.state().equals(replayed);
        });
  }

  private <M, R, E, S extends Folding<E, S>> void compare(
      EntityTypeKey<M> key,
      SimulatedJournal.Replay<E, S> replay,
      Function<ActorRef<R>, M> describe,
      BiPredicate<R, S> agrees) {
    replay.states.keySet().forEach(id -> compare(key, id, () -> replay.of(id), describe, agrees));
  }

  private <M, R, S> void compare(
      EntityTypeKey<M> key,
      String id,
      Supplier<S> replayed,
      Function<ActorRef<R>, M> describe,
      BiPredicate<R, S> agrees) {
    S before = replayed.get();
    world.clients.ask(
        key,
        id,
        describe,
        reply -> {
          if (!before.equals(replayed.get())) {
            // An event was stored meanwhile, so the answer may be of either state.
            compare(key, id, replayed, describe, agrees);
          } else if (!agrees.test(reply, before)) {
            world.safety.broken(
                new Violation("REPLAY", "%s %s differs from its replay".formatted(key.name(), id)));
          }
        });
  }

  void checkLog() {
    // An instance that sealing has removed counts nothing; its leases ended with its node.
    List<LoggedEvent> kept =
        journal.log.stream().filter(event -> journal.highest(event.entity()) > 0).toList();
    for (Checker checker : SHARED) {
      List<LoggedEvent> log = checker == Checker.REFERENCE_COUNTS ? kept : journal.log;
      var fleet = new Observation(log, world.clients.acknowledged, Map.of(), live, Map.of());
      checker.violations(fleet).stream()
          .sorted()
          .forEach(detail -> world.safety.broken(new Violation(checker.name(), detail)));
    }
    journal.jobs.states.forEach(this::checkItems);
  }

  /** Without faults, a task must need none of the repairs that would hide a bug. */
  void checkFlawless(String task) {
    boolean atOnce =
        journal.tasks.of(task) instanceof TaskState.Ended end
            && end.outcome() == TaskState.Outcome.SUCCEEDED
            && end.attempt() == 1;
    if (!atOnce
        || journal.instances.states.values().stream()
            .anyMatch(state -> !state.leases().isEmpty())) {
      world.safety.broken(
          new Violation("FLAWLESS", task + (atOnce ? " keeps a lease" : " has lost an attempt")));
    }
  }

  void checkItems(String name, JobState job) {
    for (int item = 0; item < job.plan().items(); item++) {
      TaskId task = new JobName(name).task(item);
      boolean succeeded =
          journal.tasks.of(task.value()) instanceof TaskState.Ended end
              && end.outcome() == TaskState.Outcome.SUCCEEDED;
      boolean counted = job.statusOf(item) == JobState.Status.SUCCEEDED;
      // A cancelled job with reuse leaves its tasks to others, and need not count their results.
      if (job.plan().recipe() == null
          ? succeeded != counted
          : counted != world.reuse.hasResult(task) && (counted || job.cancelledBy() == null)) {
        world.safety.broken(
            new Violation(
                "JOB_COUNTS",
                "the job wrongly counts %s as %s".formatted(task, job.statusOf(item).text())));
      }
    }
  }
}
