package io.mycelium.fleet.client;

import io.mycelium.api.TaskId;
import io.mycelium.fleet.api.ApiError;
import io.mycelium.fleet.api.FeedPage;
import io.mycelium.fleet.api.ListPage;
import io.mycelium.fleet.api.LogQuery;
import io.mycelium.fleet.api.Protocol;
import io.mycelium.fleet.api.Records;
import io.mycelium.fleet.api.Resource;
import io.mycelium.fleet.api.ResourceKind;
import io.mycelium.fleet.api.TaskSubmission;
import io.mycelium.fleet.operator.RefusedException;
import io.mycelium.fleet.operator.UndecidedException;
import io.mycelium.fleet.routes.AuditApi;
import io.mycelium.fleet.routes.Call;
import io.mycelium.fleet.routes.ResourcesApi;
import io.mycelium.fleet.routes.TasksApi;
import io.mycelium.fleet.routes.TasksApi.LogLineFacts;
import io.mycelium.fleet.routes.TasksApi.Submitted;
import io.mycelium.fleet.routes.TasksApi.TaskBatch;
import io.mycelium.fleet.routes.TasksApi.TaskBody;
import java.net.ConnectException;
import java.net.URI;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Submits tasks to a fleet, waits for them, and reads its lists, logs and events. It changes to
 * another node when one fails. Calls block, and may be made from several threads.
 *
 * <p>A refusal is a {@link RefusedException} with the API's error code. An {@link
 * UndecidedException} means that the request may have taken effect; a submission can be repeated,
 * because the task's id makes it the same task.
 */
public final class FleetClient {
  /** The longest wait of one request, short enough that proxies keep it open. */
  private static final Duration WAIT_PER_REQUEST = Duration.ofSeconds(20);

  /** The pause after a failure, or after the answer of a node that could not wait. */
  private static final Duration PAUSE = Duration.ofMillis(150);

  private static final int PAGE = 500;

  private final ApiClient api;

  /** A client that sends its requests through this one. */
  public FleetClient(ApiClient api) {
    this.api = api;
  }

  /**
   * A client of these nodes. It sends nothing yet.
   *
   * @param caDigest the digest of the fleet's certificate authority, as {@code mycelium status}
   *     shows it; empty for plain HTTP, or for a proxy that the JDK trusts
   */
  public static FleetClient of(List<URI> nodes, String token, String caDigest) {
    if (nodes.isEmpty()) {
      throw new IllegalArgumentException("give the URL of at least one node");
    }
    return new FleetClient(ApiClient.ofAny(nodes, token.strip(), caDigest));
  }

  /** A client of a context that {@code mycelium login} has stored. */
  public static FleetClient ofContext(String name) {
    return new FleetClient(ContextFiles.client(ContextFiles.folder(), name));
  }

  /** For the routes that this class has no method for. */
  public ApiClient api() {
    return api;
  }

  /** Uploads the inputs of tasks, and downloads their outputs. */
  public FileTransfers files() {
    return new FileTransfers(api);
  }

  /** Runs one task for each of many items. */
  public JobClient jobs() {
    return new JobClient(api);
  }

  /** Runs tasks and jobs at the times of cron lines. */
  public ScheduleClient schedules() {
    return new ScheduleClient(api);
  }

  /** Changes live settings, and applies fleet files. */
  public ConfigClient config() {
    return new ConfigClient(api);
  }

  /** Keeps healthy replicas behind one port. */
  public ServiceClient services() {
    return new ServiceClient(api);
  }

  /** Submits a task, and returns its present state. */
  public Task submit(TaskSubmission task) {
    return post(task, Duration.ZERO);
  }

  /**
   * Submits any number of tasks with few requests, and returns an answer for each, in their order.
   * One task's refusal does not affect the others. After an exception, some may have been accepted:
   * repeat the call.
   */
  public List<Submitted> submitAll(List<TaskSubmission> tasks) {
    List<Submitted> answers = new ArrayList<>();
    for (TaskBatch batch : TaskBatch.of(tasks)) {
      try {
        answers.addAll(api.send(TasksApi.SUBMIT_TASKS.at().body(batch)).tasks());
      } catch (RefusedException e) {
        throw answers.isEmpty() || e instanceof UndecidedException
            ? e
            : new UndecidedException(
                "the first %d tasks were submitted, then: %s"
                    .formatted(answers.size(), e.getMessage()),
                e);
      }
    }
    return answers;
  }

  /**
   * Submits a task and waits for its end. Until the limit, it also repeats a request that no node
   * could take.
   *
   * @return the task, which goes on if it has not ended within the limit
   */
  public Task run(TaskSubmission task, Duration limit) {
    AtomicBoolean accepted = new AtomicBoolean();
    AtomicReference<TaskId> id = new AtomicReference<>(task.id());
    AtomicBoolean mayExist = new AtomicBoolean();
    try {
      return untilEnded(
          limit,
          wait -> {
            try {
              Task now =
                  accepted.get() ? get(Objects.requireNonNull(id.get()), wait) : post(task, wait);
              id.set(idOf(task, now));
              accepted.set(true);
              return now;
            } catch (UndecidedException e) {
              mayExist.set(true);
              throw e;
            } catch (RefusedException e) {
              throw accepted.get() && ApiError.OVERLOADED.caused(e)
                  ? new UndecidedException(String.valueOf(e.getMessage()), e)
                  : e;
            }
          });
    } catch (UndecidedException e) {
      throw e;
    } catch (RefusedException e) {
      throw accepted.get() || (mayExist.get() && e.code().isEmpty())
          ? new UndecidedException(
              "task %s may be running: %s".formatted(task.id(), e.getMessage()), e)
          : e;
    }
  }

  /** Waits for a task that was submitted before, as {@link #run} does. */
  public Task await(TaskId task, Duration limit) {
    return untilEnded(limit, wait -> get(task, wait));
  }

  /**
   * Does {@link #run} on a virtual thread. Cancelling the future ends only the wait; {@link
   * #cancel} stops the task.
   */
  public CompletableFuture<Task> runAsync(TaskSubmission task, Duration limit) {
    return AsyncCall.start(() -> run(task, limit));
  }

  /** Does {@link #await} in the same way. */
  public CompletableFuture<Task> awaitAsync(TaskId task, Duration limit) {
    return AsyncCall.start(() -> await(task, limit));
  }

  /** The task, unless the fleet has none of this id. */
  public Optional<Task> task(TaskId task) {
    try {
      return Optional.of(get(task, Duration.ZERO));
    } catch (RefusedException e) {
      if (ApiError.NOT_FOUND.caused(e)) {
        return Optional.empty();
      }
      throw e;
    }
  }

  /** Asks a task to stop; refused with {@code conflict} if it has ended. */
  public void cancel(TaskId task) {
    var _ = api.json(TasksApi.CANCEL_TASK.at(task));
  }

  /** Passes on each line of a task's log, and returns when the task has ended. */
  public void followLog(TaskId task, Consumer<String> lines) {
    followLog(task, LogQuery.ALL, line -> lines.accept(line.line()));
  }

  /** The same for the lines that a query selects, with their attempts and times. */
  public void followLog(TaskId task, LogQuery query, Consumer<LogLineFacts> lines) {
    api.follow(
        TasksApi.logOf(task, query),
        line -> {
          lines.accept(Records.read(line.path("facts"), LogLineFacts.class));
          return true;
        });
  }

  /** The lines that a task has logged so far. Pages are fetched as the stream is read. */
  public Stream<LogLineFacts> log(TaskId task, LogQuery query) {
    return logItems(task, query).map(line -> line.as(LogLineFacts.class));
  }

  /** The same as resources, whose names are the indexes of the lines. */
  public Stream<Resource> logItems(TaskId task, LogQuery query) {
    return Stream.iterate(
            Optional.of(api.send(TasksApi.logOf(task, query))),
            Optional::isPresent,
            page ->
                page.filter(FeedPage::more)
                    .map(
                        before ->
                            api.send(TasksApi.logOf(task, query.continuedAfter(before.next())))))
        .flatMap(page -> page.orElseThrow().items().stream());
  }

  /**
   * The lines of all listed tasks that contain a text, with the facts of {@link LogLineFacts}.
   *
   * @param component empty for all components
   */
  public Stream<Resource> searchLogs(String component, String text, @Nullable Instant since) {
    return pages(
        TasksApi.SEARCH_LOGS
            .at()
            .query("component", component)
            .query("grep", text)
            .query("since", since));
  }

  /**
   * Passes on the fleet's events until {@code goOn} answers false. An event's name is its index.
   *
   * @param after the index of the last event that is known; 0 for none
   */
  public void followEvents(long after, Predicate<Resource> goOn) {
    api.follow(
        AuditApi.LIST_EVENTS.at().query("after", after),
        event -> goOn.test(Records.read(event, Resource.class)));
  }

  /**
   * The resources of a kind. Pages are fetched as the stream is read.
   *
   * @param filters query parameters of the list, such as {@code state} and {@code component}
   */
  public Stream<Resource> list(ResourceKind kind, Map<String, String> filters) {
    Map<String, String> query = new TreeMap<>(filters);
    query.putIfAbsent("limit", Integer.toString(PAGE));
    return pages(ResourcesApi.all(kind).query(query));
  }

  Stream<Resource> pages(Call<Void, ListPage> first) {
    return Stream.iterate(
            Optional.of(api.send(first)),
            Optional::isPresent,
            page ->
                page.map(ListPage::next)
                    .filter(next -> !next.isEmpty())
                    .map(next -> api.send(first.query("cursor", next))))
        .flatMap(page -> page.orElseThrow().items().stream());
  }

  private static Task untilEnded(Duration limit, Function<Duration, Task> request) {
    long end = System.nanoTime() + limit.toNanos();
    while (true) {
      long start = System.nanoTime();
      Duration wait = Duration.ofNanos(Math.clamp(end - start, 0, WAIT_PER_REQUEST.toNanos()));
      try {
        Task task = request.apply(wait);
        if (task.hasEnded() || System.nanoTime() - end >= 0) {
          return task;
        }
      } catch (RefusedException e) {
        if (!mayPass(e) || System.nanoTime() - end >= 0 || Thread.currentThread().isInterrupted()) {
          throw e;
        }
      }
      if (System.nanoTime() - start < PAUSE.toNanos()) {
        Polling.pause(PAUSE);
      }
    }
  }

  static boolean mayPass(RefusedException refusal) {
    return refusal instanceof UndecidedException || refusal.getCause() instanceof ConnectException;
  }

  private Task post(TaskSubmission task, Duration wait) {
    return new Task(api.json(waiting(TasksApi.SUBMIT_TASK.at().body(TaskBody.of(task)), wait)));
  }

  /** With the option {@code reuse}, the fleet chooses the id. */
  private static TaskId idOf(TaskSubmission task, Task answer) {
    return task.options().containsKey("reuse") ? answer.id() : task.id();
  }

  private Task get(TaskId task, Duration wait) {
    return new Task(api.json(waiting(ResourcesApi.one(ResourceKind.TASKS, task), wait)));
  }

  private static Call<?, ?> waiting(Call<?, ?> call, Duration wait) {
    return call.query(Protocol.WAIT, wait.toMillis() + "ms");
  }
}
