package io.mycelium.node.api.job;

import io.mycelium.actors.job.JobActor;
import io.mycelium.actors.job.JobCommand;
import io.mycelium.actors.job.JobEvent;
import io.mycelium.actors.job.JobName;
import io.mycelium.actors.job.JobPlan;
import io.mycelium.actors.job.JobReply;
import io.mycelium.actors.job.JobState;
import io.mycelium.actors.job.Launch;
import io.mycelium.actors.step.Recipe;
import io.mycelium.actors.task.TaskActor;
import io.mycelium.actors.task.TaskCommand;
import io.mycelium.actors.task.TaskReply;
import io.mycelium.api.TaskId;
import io.mycelium.fleet.api.ApiError;
import io.mycelium.fleet.api.ApiException;
import io.mycelium.fleet.api.ListPage;
import io.mycelium.fleet.api.ListQuery;
import io.mycelium.fleet.api.Resource;
import io.mycelium.fleet.api.ResourceKind;
import io.mycelium.fleet.routes.JobsApi.JobFacts;
import io.mycelium.fleet.routes.JobsApi.JobItemFacts;
import io.mycelium.node.api.ListFilter;
import io.mycelium.node.api.entity.EntityClient;
import io.mycelium.node.api.entity.EntityNames;
import io.mycelium.node.api.entity.KindRefusals;
import io.mycelium.node.api.entity.Listing;
import io.mycelium.node.api.task.BatchedItems;
import io.mycelium.node.api.task.WaitingTasks;
import io.mycelium.node.api.usage.Usages;
import io.mycelium.node.content.KeyRecords;
import io.mycelium.node.content.PlanKeys;
import io.mycelium.node.wiring.NodeContext;
import io.mycelium.persistence.JournalReader;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import java.util.stream.Gatherers;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/** Shows jobs and their items. Calls block, and may throw {@code UnavailableException}. */
public record JobQueries(
    EntityClient asking,
    JournalReader journal,
    PlanKeys keys,
    JobIndex index,
    ItemTasks itemTasks,
    MixedResults mixed)
    implements Listing {
  private static final int ASKED_AT_ONCE = 8;
  private static final Duration COMPARISON_WAIT = Duration.ofSeconds(3);
  private static final int LISTED_ITEMS = 500;
  public static final int MAX_OPEN_JOBS = 1_000;

  /** The most jobs that the filters of one page reject before it ends with a cursor. */
  private static final int MAX_PASSED = 200;

  public JobQueries(EntityClient asking, NodeContext context) {
    this(
        asking,
        context.journal(),
        PlanKeys.of(KeyRecords.of(context)),
        new JobIndex(asking.names(JobActor.KEY)),
        new ItemTasks(context.journal()),
        new MixedResults(context.journal(), new JobComparisons(COMPARISON_WAIT)));
  }

  /** A reader of a plan's items for one request. */
  PlainItems items(JobPlan plan) {
    return new PlainItems(plan, new ItemReader(journal), keys);
  }

  EntityNames names() {
    return new EntityNames(journal, JobActor.KEY);
  }

  Optional<JobReply.Description> find(JobName name) {
    return find(asking, name);
  }

  public static Optional<JobReply.Description> find(EntityClient asking, JobName name) {
    return asking.names(JobActor.KEY).has(name.value()) ? ask(asking, name) : Optional.empty();
  }

  /** Refuses a further job while too many are open. */
  void requireRoom() {
    if (names().open().size() >= MAX_OPEN_JOBS) {
      throw new ApiException(
          ApiError.OVERLOADED,
          "the fleet has %d open jobs, which is the limit; wait for one, or cancel one"
              .formatted(MAX_OPEN_JOBS));
    }
  }

  JobState require(JobName name) {
    return find(name).orElseThrow(() -> KindRefusals.missing(ResourceKind.JOBS, name)).state();
  }

  private static Optional<JobReply.Description> ask(EntityClient asking, JobName name) {
    return asking.untilAnswered(JobActor.KEY, name.value(), JobCommand.Describe::new)
            instanceof JobReply.Description job
        ? Optional.of(job)
        : Optional.empty();
  }

  @Override
  public List<Resource> list() {
    return page(ResourceKind.JOBS, ListQuery.ALL).items();
  }

  @Override
  public Optional<Resource> describe(String typed) {
    JobName name = new JobName(typed);
    return find(name).map(job -> shown(name, job));
  }

  /** Jobs in the order of their times. Only as many entities are asked as the page needs. */
  @Override
  public ListPage page(ResourceKind kind, ListQuery query) {
    List<String> all = EntityClient.reading(index::oldestFirst);
    List<String> names = query.newestFirst() ? all.reversed() : all;
    int start = names.indexOf(query.cursor()) + 1;
    if (start == 0 && !query.cursor().isEmpty()) {
      throw new IllegalArgumentException(
          "cursor '%s' is not in the list of jobs; start again without a cursor"
              .formatted(query.cursor()));
    }
    Predicate<String> mayPass =
        query.state().matches("running|cancelling")
            ? Set.copyOf(names().open())::contains
            : _ -> true;
    ListQuery filters =
        new ListQuery(
            query.state(),
            query.component(),
            query.node(),
            query.since(),
            query.until(),
            false,
            query.limit(),
            "",
            "",
            query.within());
    long most = query.limit() == 0 ? Long.MAX_VALUE : (long) query.limit() + MAX_PASSED;
    List<String> candidates =
        names.stream().skip(start).filter(query::finds).filter(mayPass).limit(most).toList();
    List<Resource> found =
        candidates.stream()
            .map(JobName::new)
            .gather(
                Gatherers.mapConcurrent(
                    ASKED_AT_ONCE,
                    name ->
                        ask(asking, name).map(job -> summary(name, job, null)).stream().toList()))
            .flatMap(job -> ListFilter.page(kind, job, filters).items().stream())
            .limit(query.limit() == 0 ? Long.MAX_VALUE : query.limit() + 1L)
            .toList();
    ListPage page = ListFilter.page(kind, found, filters);
    return page.next().isEmpty() && candidates.size() == most
        ? new ListPage(page.items(), candidates.getLast())
        : page;
  }

  public ListPage items(JobName name, String state, long from) {
    if (!state.matches("|waiting|running|succeeded|failed")) {
      throw new IllegalArgumentException(
          "state '%s' is none of waiting, running, succeeded, failed".formatted(state));
    }
    JobState job = require(name);
    PlainItems reader = items(job.plan());
    int total = job.plan().items();
    int[] found =
        IntStream.range(Math.clamp(from, 0, total), total)
            .filter(item -> state.isEmpty() || job.statusOf(item).text().equals(state))
            .limit(LISTED_ITEMS + 1L)
            .toArray();
    Map<Integer, String> open =
        IntStream.of(found)
            .filter(item -> job.statusOf(item) == JobState.Status.RUNNING)
            .boxed()
            .collect(Collectors.toMap(item -> item, item -> openTask(name, job, item, reader)));
    Map<String, String> waits = new WaitingTasks(asking).reasons(open.values().stream());
    return new ListPage(
        IntStream.of(found)
            .limit(LISTED_ITEMS)
            .mapToObj(
                item ->
                    item(
                        name,
                        job,
                        item,
                        reader,
                        waits.getOrDefault(open.getOrDefault(item, ""), "")))
            .map(item -> Resource.of(item.item(), item))
            .toList(),
        found.length > LISTED_ITEMS ? Integer.toString(found[LISTED_ITEMS]) : "");
  }

  /** The usage of a job's items, of which {@code usages} may have read some. */
  public Resource usage(JobName name, Usages usages) {
    JobState job = require(name);
    PlainItems reader = items(job.plan());
    return usages.ofJob(name, job, item -> itemTasks.of(name, job, item, reader));
  }

  Resource shown(JobName name, JobReply.Description job) {
    PlainItems reader = items(job.state().plan());
    return summary(
        name,
        job,
        job.state().failures().stream()
            .map(JobEvent.Failure::item)
            .sorted()
            .map(item -> item(name, job.state(), item, reader, ""))
            .toList());
  }

  private JobItemFacts item(JobName name, JobState job, int item, PlainItems reader, String wait) {
    TaskId task = itemTasks.of(name, job, item, reader);
    return new JobItemFacts(
        reader.name(item),
        task.value(),
        job.statusOf(item).text(),
        job.failures().stream()
            .filter(failure -> failure.item() == item)
            .map(JobEvent.Failure::reason)
            .findFirst()
            .map(reason -> job.plan().isErasable() ? failureOf(task).orElse(reason) : reason)
            .orElse(wait));
  }

  /** Only the task of an erasable job's item has the message of its failure. */
  private Optional<String> failureOf(TaskId id) {
    return (asking.untilAnswered(TaskActor.KEY, id.value(), TaskCommand.Describe::new)
                instanceof TaskReply.Description known
            ? Optional.of(known)
            : new BatchedItems(asking).describe(id))
        .filter(task -> task.phase() == TaskReply.Phase.FAILED)
        .filter(task -> task.content() == TaskReply.Content.ERASABLE)
        .map(task -> Launch.failed(task.detail()).reason());
  }

  private Resource summary(
      JobName name, JobReply.Description described, @Nullable List<JobItemFacts> failures) {
    JobState job = described.state();
    JobPlan plan = job.plan();
    Recipe recipe = plan.recipe();
    int succeeded = job.items().succeeded();
    Optional<String> wait = described.delay().isEmpty() ? Optional.empty() : whyNoneRuns(name, job);
    // Released clients take a job without running items for ended, so waiting ones count too.
    int running = job.items().open().size();
    return Resource.of(
        name.value(),
        new JobFacts(
            name.value(),
            plan.template().loads().getFirst().component().value(),
            plan.template().work().operation(),
            job.status().text(),
            plan.items(),
            succeeded,
            job.failed(),
            running,
            plan.items() - succeeded - job.failed() - running,
            job.parallel(),
            Objects.requireNonNull(job.submitted()).time(),
            job.submitter().name(),
            job.isOpen() ? wait.orElse(described.delay()) : "",
            failures,
            recipe == null || failures == null || job.isOpen() ? null : reused(name),
            recipe == null ? null : recipe.leftOut(),
            failures == null ? null : content(plan),
            failures == null || job.isOpen() ? null : warnings(name, job),
            wait.isPresent() ? true : null));
  }

  private @Nullable List<String> warnings(JobName name, JobState job) {
    PlainItems reader = items(job.plan());
    List<String> warnings =
        EntityClient.reading(
            () -> mixed.warnings(name, job, item -> itemTasks.of(name, job, item, reader)));
    return warnings.isEmpty() ? null : warnings;
  }

  private Optional<String> whyNoneRuns(JobName name, JobState job) {
    PlainItems reader = items(job.plan());
    return new WaitingTasks(asking)
        .whyNoneRuns(
            job.items().open().stream()
                .map(
                    item ->
                        job.plan().batch() > 1
                            ? name.batch(job.plan(), item)
                            : itemTasks.of(name, job, item, reader))
                .map(TaskId::value));
  }

  /** An item of a batch has a task of its own only if the batch has not decided it. */
  private String openTask(JobName name, JobState job, int item, PlainItems reader) {
    String own = itemTasks.of(name, job, item, reader).value();
    return job.plan().batch() == 1 || asking.names(TaskActor.KEY).has(own)
        ? own
        : name.batch(job.plan(), item).value();
  }

  private @Nullable String content(JobPlan plan) {
    if (!plan.isErasable()) {
      return null;
    }
    return items(plan).isErased() ? "erased" : "erasable";
  }

  private int reused(JobName name) {
    AtomicInteger items = new AtomicInteger();
    return EntityClient.reading(
        () -> {
          journal.forEach(
              names().prefix() + name,
              1,
              row -> {
                if (JobActor.EVENTS.decode(row.envelope().payload())
                    instanceof JobEvent.ItemsEnded ended) {
                  items.addAndGet(Objects.requireNonNullElse(ended.reused(), 0));
                }
              });
          return items.get();
        });
  }
}
