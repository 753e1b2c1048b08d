package io.mycelium.node.api.live;

import io.mycelium.actors.agent.file.FleetFiles;
import io.mycelium.actors.event.Cause;
import io.mycelium.actors.event.TaskOrigin;
import io.mycelium.actors.instance.ListedFiles;
import io.mycelium.actors.instance.TaskFile;
import io.mycelium.actors.job.JobPlan;
import io.mycelium.actors.job.Launch;
import io.mycelium.actors.placement.Processors;
import io.mycelium.actors.step.Recipe;
import io.mycelium.actors.step.StepLogActor;
import io.mycelium.actors.step.StepLogCommand;
import io.mycelium.actors.step.StepsRecorded;
import io.mycelium.actors.step.StoredTask;
import io.mycelium.actors.task.SharedWaits;
import io.mycelium.actors.task.TaskReply;
import io.mycelium.actors.task.TaskState;
import io.mycelium.actors.task.body.Work;
import io.mycelium.api.ComponentId;
import io.mycelium.api.FileLists;
import io.mycelium.api.FileLists.Entry;
import io.mycelium.api.FileNames;
import io.mycelium.api.KeyValueStore;
import io.mycelium.api.NodeId;
import io.mycelium.api.Steps;
import io.mycelium.api.TaskId;
import io.mycelium.distribution.bundle.FieldVariables;
import io.mycelium.distribution.bundle.Manifest;
import io.mycelium.distribution.download.Progress;
import io.mycelium.distribution.extension.Step;
import io.mycelium.distribution.file.FileStoreException;
import io.mycelium.distribution.file.InlineFiles;
import io.mycelium.fleet.api.ApiException;
import io.mycelium.fleet.api.UnavailableException;
import io.mycelium.fleet.routes.JobsApi;
import io.mycelium.fleet.routes.StepsApi;
import io.mycelium.fleet.routes.UsageApi;
import io.mycelium.node.api.http.Route;
import io.mycelium.node.api.job.FollowedJobs;
import io.mycelium.node.api.job.LaunchRules;
import io.mycelium.node.api.job.Launches;
import io.mycelium.node.api.job.StepAdmission;
import io.mycelium.node.api.reuse.RunRecords;
import io.mycelium.node.api.reuse.SharedTasks;
import io.mycelium.node.api.reuse.TaskSearch.Wanted;
import io.mycelium.node.api.reuse.UnfinishedReruns;
import io.mycelium.node.api.task.RecentTasks;
import io.mycelium.node.api.task.WaitingTasks;
import io.mycelium.persistence.JournalUnavailableException;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import java.util.function.Function;
import java.util.function.IntFunction;
import java.util.function.Supplier;
import java.util.stream.Gatherers;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/** Serves {@link Steps} to the components on this member, and their routes. */
public final class StepPorts {
  /** As many submissions as a job has under way, which share the commits of the journal. */
  private static final int AT_ONCE = 64;

  private static final int MAX_CONTENT_BYTES = 512 << 10;
  private static final Duration MAX_WAIT = Duration.ofSeconds(10);

  private final KindPorts ports;
  private final SharedTasks shared;
  private final FleetFiles files;
  private final StepAdmission admission;
  private final RunRecords records;
  private final RecentTasks runs;
  private final UnfinishedReruns reruns;
  private final SharedWaits waits = new SharedWaits();
  private final StepPaces paces = new StepPaces();

  /** Starts the region of the runs' records. */
  public StepPorts(KindPorts ports) {
    Launches launches = ports.jobs().launches();
    this.ports = ports;
    this.shared = launches.shared();
    this.files = launches.admission().files();
    this.admission = new StepAdmission(ports.context(), launches);
    this.records = new RunRecords(ports.context().journal(), new WaitingTasks(ports.asking()));
    this.runs = new RecentTasks(ports.context().journal());
    this.reruns = new UnfinishedReruns(ports.context().journal());
    ports
        .regions()
        .spread(
            StepLogActor.KEY,
            new StepLogCommand.Stop(),
            (id, shard) -> StepLogActor.create(id, ports.clock(), shard));
  }

  /** The routes that show the steps of runs. */
  public List<Route> routes() {
    return List.of(
        Route.of(StepsApi.LIST_STEPS, request -> records.steps(new TaskId(request.path("task")))),
        Route.of(UsageApi.LIST_STEP_USAGE, request -> records.usage(request.task())),
        Route.of(
            StepsApi.LIST_STEP_ITEMS,
            request ->
                records.items(
                    new TaskId(request.path("task")),
                    request.path("step"),
                    request.query("state", ""),
                    request.number("cursor", 0))));
  }

  /** The port of a component on a node. */
  public Steps of(ComponentId component, NodeId node) {
    return new Port(component, node);
  }

  private KeyValueStore rerunStore(StepAdmission.Run run) {
    return ports.context().store(UnfinishedReruns.STORE, run.principal());
  }

  /** Keeps a component's interrupt away from the node's connections and files. */
  private <T> T call(Supplier<T> work) {
    try {
      return CompletableFuture.supplyAsync(work, ports.context().blocking()).join();
    } catch (CompletionException e) {
      String message = String.valueOf(e.getCause() == null ? e : e.getCause().getMessage());
      throw switch (e.getCause()) {
        case null -> e;
        case ApiException refusal when LaunchRules.refused(refusal).hasEnded() ->
            new IllegalArgumentException(message);
        case FileStoreException failure
            when failure.reason() != FileStoreException.Reason.UNAVAILABLE ->
            new IllegalArgumentException(message);
        case ApiException _,
            FileStoreException _,
            UnavailableException _,
            JournalUnavailableException _,
            UncheckedIOException _ ->
            new UncheckedIOException(message, new IOException(message));
        case IllegalArgumentException _ -> new IllegalArgumentException(message);
        default -> new IllegalStateException(message, e.getCause());
      };
    }
  }

  /** The first statuses, as many as fit into an answer, and at least one. */
  private static List<Steps.Status> bounded(List<Steps.Status> all) {
    int count = 0;
    for (long size = 0; count < all.size(); count++) {
      size += all.get(count).outputs().size() + 2L;
      if (count > 0 && size > Steps.MAX_PER_CALL) {
        break;
      }
    }
    return List.copyOf(all.subList(0, count));
  }

  private static Steps.Status status(Launch launch, String task, boolean own, List<Entry> outputs) {
    return new Steps.Status(state(launch), task, own, launch.reason(), outputs);
  }

  private static Steps.State state(Launch launch) {
    return switch (launch.status()) {
      case DELAYED -> Steps.State.NEW;
      case OPEN -> Steps.State.OPEN;
      case SUCCEEDED -> Steps.State.SUCCEEDED;
      case FAILED -> Steps.State.FAILED;
    };
  }

  private final class Port implements Steps {
    private final ComponentId component;
    private final NodeId node;

    Port(ComponentId component, NodeId node) {
      this.component = component;
      this.node = node;
    }

    private StepAdmission.Run known(TaskId id) {
      return runs.find(id)
          .filter(task -> task.first().body().loads().getFirst().component().equals(component))
          .map(task -> new StepAdmission.Run(id, task))
          .orElseThrow(
              () ->
                  new IllegalArgumentException(
                      "%s does not run the task %s".formatted(component, id)));
    }

    private <T> T within(TaskId id, Function<StepAdmission.Run, T> work) {
      return call(
          () -> {
            StepAdmission.Run run = known(id);
            if (!(run.task().state() instanceof TaskState.Running running)
                || !running.node().equals(node)) {
              throw new IllegalStateException("task %s has no attempt on this node".formatted(id));
            }
            return work.apply(run);
          });
    }

    @Override
    public List<Entry> inputs(TaskId run) {
      return within(
          run,
          current -> ListedFiles.entries(current.task().state().order().body().work().files()));
    }

    @Override
    public byte[] read(TaskId run, Entry list) {
      return within(
          run,
          _ ->
              FileLists.encode(
                  FileLists.expand(
                      List.of(list.named("./list-1")),
                      entry -> files.read(TaskFile.of(entry).content()))));
    }

    @Override
    public byte[] content(TaskId run, Entry file, long offset) {
      long start = Math.clamp(offset, 0, file.sizeBytes());
      long end = Math.min(start + MAX_CONTENT_BYTES, file.sizeBytes());
      return within(run, _ -> files.read(TaskFile.of(file).content(), start, end));
    }

    @Override
    public Entry write(TaskId run, byte[] list) {
      return within(
          run,
          _ -> {
            FileNames.check(FileLists.decode(list).stream().map(Entry::name).toList());
            claim(run, list);
            files.write(List.of(list));
            return TaskFile.of("", InlineFiles.identify(list)).entry();
          });
    }

    @Override
    public Resolved resolve(TaskId run, Step step) {
      return within(
          run,
          current -> {
            StepAdmission.Admitted admitted =
                admission.admit(current, asRecorded(current, step), false);
            Recipe recipe = admitted.asker().recipe();
            long places = Processors.places(recipe.task(admitted.work()), ports.regions().view());
            Manifest manifest =
                ports
                    .context()
                    .registry()
                    .manifest(recipe.component(), recipe.version())
                    .orElseThrow()
                    .manifest();
            return new Resolved(
                recipe.version().toString(),
                recipe.content().hex(),
                admission.settingsAndSecrets(recipe).hex(),
                admitted.whyNotReused(),
                Math.clamp(Processors.ITEMS_EACH * places, JobPlan.MIN_WIDTH, JobsApi.MAX_PARALLEL),
                FieldVariables.readBy(manifest, step.operation()),
                manifest
                    .program()
                    .map(program -> program.specOf(step.operation()).outputs())
                    .orElse(List.of()));
          });
    }

    private Step asRecorded(StepAdmission.Run run, Step step) {
      String versions =
          records.read(
              run.id(),
              steps ->
                  steps.steps().stream()
                      .filter(
                          recorded ->
                              steps.request().equals(run.trace())
                                  && recorded.name().equals(step.name()))
                      .map(
                          recorded ->
                              recorded.release().substring(recorded.release().indexOf('@') + 1))
                      .findFirst()
                      .orElse(step.versions()));
      return step.withVersions(versions);
    }

    @Override
    public List<Status> start(TaskId run, Step step, List<Item> items, boolean dryRun) {
      return within(run, current -> start(current, step, items, dryRun, items.size()));
    }

    @Override
    public List<Status> startWithin(TaskId run, Step step, List<Item> items, int room) {
      return within(run, current -> start(current, step, items, false, room));
    }

    private List<Status> start(
        StepAdmission.Run run, Step step, List<Item> items, boolean dryRun, int room) {
      StepAdmission.Admitted admitted = admission.admit(run, step, !dryRun);
      boolean submits =
          !dryRun && run.task().state() instanceof TaskState.Running now && !now.cancelling();
      if (submits && step.rerun() && admitted.whyNotReused().isEmpty()) {
        reruns.begin(admitted.asker(), step.name(), step.operation(), rerunStore(run));
      }
      List<Wanted> wanted = new ArrayList<>();
      for (Item item : items) {
        Work work;
        try {
          work = admitted.work(step, item).withFiles(ListedFiles.files(item.files()));
        } catch (IllegalArgumentException e) {
          if (wanted.isEmpty()) {
            return List.of(
                status(Launch.failed(String.valueOf(e.getMessage())), "", false, List.of()));
          }
          // The answer ends early, so the next call begins with this item.
          break;
        }
        wanted.add(
            new Wanted(admitted.key(step, item, work, run.id()), work, reused(run, step, item)));
      }
      SharedTasks.Asker asker = admitted.asker();
      List<SharedTasks.Found> found = shared.findAll(asker, wanted, room);
      IntFunction<SharedTasks.Found> taken =
          i ->
              submits
                  ? shared.obtain(asker, wanted.get(i), found.get(i), run.id())
                  : shared.allowed(asker, wanted.get(i).work(), found.get(i));
      return bounded(
          IntStream.range(0, found.size())
              .boxed()
              .gather(Gatherers.mapConcurrent(AT_ONCE, i -> take(run, step, () -> taken.apply(i))))
              .toList());
    }

    /** The task whose result an earlier attempt of the run has reused for an item. */
    private @Nullable TaskId reused(StepAdmission.Run run, Step step, Item item) {
      return run.task().state().attempt() == 1
          ? null
          : records
              .read(run.id(), steps -> steps.reused(run.trace(), step.name(), item.name()))
              .orElse(null);
    }

    private Status take(StepAdmission.Run run, Step step, Supplier<SharedTasks.Found> taken) {
      SharedTasks.Found found;
      try {
        found = taken.get();
      } catch (ApiException e) {
        return status(LaunchRules.refused(e), "", false, List.of());
      }
      StoredTask task = found.events();
      List<Entry> outputs = List.of();
      if (task != null && task.hasSucceeded()) {
        byte[] result = task.isErasable() ? shared.describe(found.task()).result() : task.result();
        if (result == null) {
          return status(Launch.delayed("the earlier task is erased"), "", false, outputs);
        }
        claim(run.id(), result);
        outputs =
            new ArrayList<>(
                ListedFiles.entries(FollowedJobs.passedOn(task.outputs(), result, files)));
        if (step.options().containsKey(StepAdmission.STDOUT)
            && StoredTask.printed(task.outputs(), result).isEmpty()) {
          files.write(List.of(result));
          outputs.add(StoredTask.asFile(result).entry().named("./stdout"));
        }
        if (!found.isOwn()) {
          return new Status(
              State.SUCCEEDED,
              found.task().value(),
              false,
              found.launch().reason(),
              outputs,
              task.startedMs(),
              "");
        }
      }
      return status(found.launch(), found.task().value(), found.isOwn(), outputs);
    }

    private List<TaskFile> outputs(TaskId run, TaskReply.Description task) {
      byte[] result = task.result();
      if (result == null) {
        return List.of();
      }
      claim(run, result);
      return FollowedJobs.passedOn(task.outputs(), result, files);
    }

    /** No event names a list or a stored result until a later step starts or the run ends. */
    private void claim(TaskId run, byte[] content) {
      if (content.length > 0) {
        files.claims().addOutputs(run.value(), List.of(InlineFiles.identify(content)));
      }
    }

    @Override
    public List<Status> await(TaskId run, List<String> tasks, Duration atMost) {
      List<CompletableFuture<TaskReply>> ends =
          tasks.stream()
              .map(TaskId::new)
              .filter(task -> TaskOrigin.claimedBy(task) instanceof TaskOrigin.Step)
              .map(task -> waits.endOf(task, ports.context().entities()))
              .toList();
      CompletableFuture.anyOf(ends.toArray(CompletableFuture[]::new))
          .handle((_, _) -> true)
          .completeOnTimeout(
              false, Math.min(atMost.toMillis(), MAX_WAIT.toMillis()), TimeUnit.MILLISECONDS)
          .join();
      List<TaskReply.Description> ended =
          ends.stream()
              .filter(end -> end.state() == Future.State.SUCCESS)
              .map(CompletableFuture::resultNow)
              .filter(reply -> reply instanceof TaskReply.Description task && task.hasEnded())
              .map(TaskReply.Description.class::cast)
              .toList();
      return ended.isEmpty() ? List.of() : within(run, current -> statuses(current, ended));
    }

    /** The run knows which of these tasks are its own. */
    private List<Status> statuses(StepAdmission.Run run, List<TaskReply.Description> ended) {
      ended.stream()
          .map(task -> task.body().loads().getFirst().component())
          .distinct()
          .forEach(used -> admission.require(run, used));
      return bounded(
          ended.stream()
              .gather(Gatherers.mapConcurrent(AT_ONCE, task -> ended(run.id(), task)))
              .toList());
    }

    private Status ended(TaskId run, TaskReply.Description task) {
      Launch end =
          task.content() == null || task.result() != null
              ? Launch.of(task)
              : Launch.failed("see its task");
      return new Status(
          state(end),
          task.task().value(),
          false,
          end.reason(),
          ListedFiles.entries(outputs(run, task)),
          0,
          "",
          paces.width(run, task, ports.clock().millis()));
    }

    @Override
    public void record(TaskId run, long attempt, List<Progress> steps) {
      var _ =
          within(
              run,
              current -> {
                if (attempt != current.task().state().attempt()) {
                  throw new IllegalStateException(
                      "attempt %d of %s is over".formatted(attempt, run));
                }
                steps.stream()
                    .filter(step -> step.state().equals("succeeded"))
                    .map(Progress::step)
                    .distinct()
                    .forEach(step -> reruns.finish(current.trace(), step, rerunStore(current)));
                StepsRecorded event =
                    new StepsRecorded(
                        attempt,
                        current.trace(),
                        steps.stream().map(StepsRecorded.Step::of).toList());
                Cause cause =
                    new Cause("component:" + component, "record-steps", run, current.trace());
                return ports
                    .asking()
                    .<StepLogCommand, StepLogActor.Stored>untilAnswered(
                        StepLogActor.KEY,
                        run.value(),
                        replyTo -> new StepLogCommand.Append(event, cause, replyTo));
              });
    }

    @Override
    public void cancel(TaskId id, List<String> tasks) {
      var _ =
          call(
              () -> {
                StepAdmission.Run run = known(id);
                if (run.task().state() instanceof TaskState.Ended
                    || (run.task().state() instanceof TaskState.Running now && now.cancelling())) {
                  tasks.forEach(
                      task -> shared.cancel(new TaskId(task), run.principal(), run.trace()));
                }
                return run;
              });
    }
  }
}
