package io.mycelium.node.erasure;

import io.mycelium.actors.agent.file.FleetFiles;
import io.mycelium.actors.event.Entities;
import io.mycelium.actors.instance.TaskFile;
import io.mycelium.actors.step.StoredTask;
import io.mycelium.actors.task.StepId;
import io.mycelium.actors.task.TaskActor;
import io.mycelium.actors.task.TaskCommand;
import io.mycelium.actors.task.TaskKeys;
import io.mycelium.actors.task.TaskReply;
import io.mycelium.api.KeyValueStore;
import io.mycelium.api.NodeId;
import io.mycelium.api.TaskId;
import io.mycelium.audit.erasure.Erasure;
import io.mycelium.audit.erasure.TaskTraces;
import io.mycelium.distribution.Digest;
import io.mycelium.distribution.file.FileCopy;
import io.mycelium.fleet.api.ApiError;
import io.mycelium.fleet.api.ApiException;
import io.mycelium.fleet.api.Resource;
import io.mycelium.fleet.api.UnavailableException;
import io.mycelium.fleet.routes.TasksApi;
import io.mycelium.node.api.http.Route;
import io.mycelium.node.log.RelayedLogs;
import io.mycelium.persistence.JournalReader;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Function;
import java.util.function.Supplier;
import java.util.stream.Gatherers;
import java.util.stream.Stream;
import org.apache.pekko.actor.typed.ActorRef;

/** Erases tasks on request. A request that finds the work under way reports its progress. */
public final class TaskEraser {
  private static final Duration ANSWER_AFTER = Duration.ofSeconds(5);
  private static final Duration ENTITY_LIMIT = Duration.ofSeconds(15);

  private final Ports ports;
  private final Map<TaskId, Run> runs = new ConcurrentHashMap<>();

  /**
   * The dependencies of an erasure.
   *
   * @param journal the log with its archives
   * @param store the log of erasures, written in the name of a principal
   * @param needed the files of open tasks, jobs and schedules; empty while that is not known
   * @param members all members that are not removed, running or not
   */
  public record Ports(
      JournalReader journal,
      Entities entities,
      TaskKeys keys,
      Function<String, KeyValueStore> store,
      FleetFiles files,
      Supplier<Optional<Set<Digest>>> needed,
      RelayedLogs.Relay relay,
      Supplier<Set<NodeId>> members) {}

  private record Run(CompletableFuture<TasksApi.ErasureFacts> end, AtomicLong read) {}

  /** An eraser on one member. */
  public TaskEraser(Ports ports) {
    this.ports = ports;
  }

  /** The route. */
  public Route route() {
    return Route.of(
        TasksApi.ERASE_TASK,
        request ->
            Resource.of(
                request.path("task"),
                erase(new TaskId(request.path("task")), request.who().name())));
  }

  private TasksApi.ErasureFacts erase(TaskId task, String who) {
    Run run =
        runs.computeIfAbsent(
            task,
            _ -> {
              AtomicLong read = new AtomicLong();
              return new Run(
                  CompletableFuture.supplyAsync(
                      () -> run(task, who, read), Thread::startVirtualThread),
                  read);
            });
    boolean ended =
        run.end()
            .handle((_, _) -> true)
            .completeOnTimeout(false, ANSWER_AFTER.toMillis(), TimeUnit.MILLISECONDS)
            .join();
    if (!ended) {
      return new TasksApi.ErasureFacts(false, run.read().get(), 0, Map.of(), List.of());
    }
    runs.remove(task, run);
    if (run.end().state() == Future.State.SUCCESS) {
      return run.end().resultNow();
    }
    Throwable failure = run.end().exceptionNow();
    throw failure instanceof ApiException refusal
        ? refusal
        : new UnavailableException(
            "task %s is not wholly erased (%s); repeat the command"
                .formatted(task, failure.getMessage()),
            failure);
  }

  private TasksApi.ErasureFacts run(TaskId task, String who, AtomicLong read) {
    requireErasable(task, traces(task));
    KeyValueStore log = ports.store().apply(who);
    append(log, new Erasure(task, false, 0, List.of(), List.of(), 0));
    // A step may have passed its result on as a file, which no event of its own names.
    List<Digest> printed =
        StepId.isOne(task)
                && ask(task, TaskCommand.Describe::new) instanceof TaskReply.Description step
                && step.result() != null
            ? StoredTask.printed(step.outputs(), step.result())
                .filter(file -> file.sizeBytes() > 0)
                .map(TaskFile::digest)
                .stream()
                .toList()
            : List.of();
    if (!(ask(task, TaskCommand.Erase::new) instanceof TaskReply.Description erased)
        || !erased.hasEnded()) {
      throw open(task);
    }
    // The entity repeats no deletion of a key that it can't read, but the store may have half done
    // it.
    ports.keys().destroy(task).toCompletableFuture().join();
    // Without its key the task takes no more events, so these are all.
    return deleteFiles(task, traces(task).with(printed), log, read);
  }

  private TaskReply ask(TaskId task, Function<ActorRef<TaskReply>, TaskCommand> command) {
    return ports
        .entities()
        .ask(TaskActor.KEY, task.value(), command, ENTITY_LIMIT)
        .toCompletableFuture()
        .join();
  }

  /** Erases the files that a node names when it learns of an erasure late. Blocks. */
  public void eraseFurther(Erasure erasure, List<Digest> files) {
    TaskTraces traces =
        new TaskTraces(
            true, true, erasure.attempts(), Set.copyOf(erasure.nodes()), Set.copyOf(files));
    // An entry for files that stay would make the node name them again, without end.
    if (!files.isEmpty()
        && !kept(
                traces,
                traces.sharedWith(ports.journal(), erasure.task(), ports.files()::read, _ -> {}))
            .keySet()
            .containsAll(files.stream().map(Digest::hex).toList())) {
      var _ = deleteFiles(erasure.task(), traces, ports.store().apply("core"), new AtomicLong());
    }
  }

  /** The files that are kept, each with the work that needs it. */
  private Map<String, String> kept(TaskTraces traces, TaskTraces.Shared shared) {
    Map<String, String> kept = new TreeMap<>();
    shared.users().forEach((file, other) -> kept.put(file.hex(), "task " + other));
    Set<Digest> planned =
        ports
            .needed()
            .get()
            .orElseThrow(
                () -> new IllegalStateException("the event log or a list of files can't be read"));
    traces.files().stream()
        .filter(planned::contains)
        .forEach(file -> kept.putIfAbsent(file.hex(), "a job or a schedule"));
    return kept;
  }

  private TasksApi.ErasureFacts deleteFiles(
      TaskId task, TaskTraces traces, KeyValueStore log, AtomicLong read) {
    long untilMs = lastKeptMs(traces.files());
    TaskTraces.Shared shared =
        traces.sharedWith(ports.journal(), task, ports.files()::read, read::set);
    Map<String, String> kept = kept(traces, shared);
    List<Digest> files =
        traces.files().stream().filter(file -> !kept.containsKey(file.hex())).toList();
    Set<NodeId> behind = new TreeSet<>();
    Set<Digest> further = new TreeSet<>();
    for (List<NodeId> nodes : parts(List.copyOf(shared.nodes()))) {
      for (List<Digest> part : parts(files)) {
        Erasure erasure = new Erasure(task, true, traces.attempts(), nodes, part, untilMs);
        append(log, erasure);
        Stream.concat(ports.members().get().stream(), nodes.stream())
            .distinct()
            .forEach(
                node ->
                    LocalErasure.on(node, erasure, ports.relay())
                        .ifPresentOrElse(further::addAll, () -> behind.add(node)));
      }
    }
    // Two erasures at the same time must not both leave a file to the other task.
    if (!traces.files().containsAll(further)
        || shared.users().values().stream()
            .anyMatch(TaskTraces.erased(ports.journal())::containsKey)) {
      return deleteFiles(task, traces.with(further), log, read);
    }
    return new TasksApi.ErasureFacts(
        true, read.get(), files.size(), kept, behind.stream().map(NodeId::value).toList());
  }

  /** A holder's clock may be ahead of this node's. */
  private long lastKeptMs(Set<Digest> files) {
    long nowMs = ports.files().peers().folder().nowMs();
    return ports
        .files()
        .peers()
        .survey(List.copyOf(files), false, ANSWER_AFTER)
        .copies()
        .values()
        .stream()
        .flatMap(copies -> copies.values().stream())
        .mapToLong(FileCopy::keptAtMs)
        .reduce(nowMs, Math::max);
  }

  private static <T> List<List<T>> parts(List<T> all) {
    return all.isEmpty()
        ? List.of(all)
        : all.stream().gather(Gatherers.windowFixed(Erasure.MAX_NAMED)).toList();
  }

  private TaskTraces traces(TaskId task) {
    return TaskTraces.of(ports.journal(), task, ports.files()::read)
        .orElseThrow(
            () ->
                ports.journal().stub(TaskActor.KEY.name() + "|" + task).isPresent()
                    ? new ApiException(
                        ApiError.CONFLICT,
                        "task %s is in an archive that this node lacks; put it back, or ask the machine that has it"
                            .formatted(task))
                    : new ApiException(
                        ApiError.NOT_FOUND,
                        "there is no task '%s'; give its whole id".formatted(task)));
  }

  private static void requireErasable(TaskId task, TaskTraces traces) {
    if (!traces.erasable()) {
      throw new ApiException(
          ApiError.CONFLICT,
          "task %s can't be erased: its content lies in plain in hashed events, because it was submitted while tasks.erasable was off, or by a job, schedule, service or resident; 'mycelium config set tasks.erasable true' covers later tasks"
              .formatted(task));
    }
    if (!traces.ended()) {
      throw open(task);
    }
  }

  private static ApiException open(TaskId task) {
    return new ApiException(
        ApiError.CONFLICT,
        "task %s has not ended; wait for it, or run 'mycelium task cancel %s --wait'"
            .formatted(task, task));
  }

  private static void append(KeyValueStore log, Erasure erasure) {
    byte[] value = erasure.json().getBytes(StandardCharsets.UTF_8);
    long version = 0;
    while (log.put(Erasure.KEY, value, version)
        instanceof KeyValueStore.WriteResult.Conflict(long actual)) {
      version = actual;
    }
  }
}
