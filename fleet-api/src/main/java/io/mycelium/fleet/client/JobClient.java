package io.mycelium.fleet.client;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.mycelium.fleet.api.ApiError;
import io.mycelium.fleet.api.Json;
import io.mycelium.fleet.api.Records;
import io.mycelium.fleet.api.ResourceKind;
import io.mycelium.fleet.operator.RefusedException;
import io.mycelium.fleet.routes.JobResultsApi;
import io.mycelium.fleet.routes.JobsApi;
import io.mycelium.fleet.routes.JobsApi.JobBody;
import io.mycelium.fleet.routes.JobsApi.JobFacts;
import io.mycelium.fleet.routes.JobsApi.JobItem;
import io.mycelium.fleet.routes.JobsApi.JobItemFacts;
import io.mycelium.fleet.routes.JobsApi.JobItemPage;
import io.mycelium.fleet.routes.JobsApi.TaskTemplate;
import io.mycelium.fleet.routes.ResourcesApi;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Iterator;
import java.util.List;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** Submits and follows jobs. Calls block, and fail as those of {@link FleetClient} do. */
public final class JobClient {
  private static final Duration POLL_EVERY = Duration.ofMillis(200);
  private static final Duration POLL_FAILING_EVERY = Duration.ofSeconds(2);
  private static final int PAGE_BYTES = JobsApi.MAX_BYTES / 2;

  private final ApiClient api;

  /** A client that sends its requests through this one. */
  public JobClient(ApiClient api) {
    this.api = api;
  }

  /** Submits a job of any size. Repeating the call continues the same job. */
  public JobFacts submit(String name, TaskTemplate task, int parallel, Stream<JobItem> items) {
    return submit(new JobBody(name, task, parallel, List.of(), store(items), null, null));
  }

  /** Submits a job with one request. */
  public JobFacts submit(JobBody job) {
    return api.send(JobsApi.SUBMIT_JOB.at().body(job)).as(JobFacts.class);
  }

  /** Stores items page by page, and returns the digests for a job or a schedule. */
  public List<String> store(Stream<JobItem> items) {
    List<String> digests = new ArrayList<>();
    List<JobItem> page = new ArrayList<>();
    int pageBytes = 0;
    for (Iterator<JobItem> rest = items.iterator(); rest.hasNext(); ) {
      JobItem item = rest.next();
      int bytes = Json.write(item).getBytes(UTF_8).length;
      if (page.size() == JobsApi.MAX_PAGE_ITEMS
          || (pageBytes > 0 && pageBytes + bytes > PAGE_BYTES)) {
        digests.add(storePage(page));
        page.clear();
        pageBytes = 0;
      }
      page.add(item);
      pageBytes += bytes;
    }
    digests.add(storePage(page));
    return digests;
  }

  private String storePage(List<JobItem> items) {
    return api.send(JobsApi.STORE_ITEMS.at().body(new JobItemPage(items))).name();
  }

  /** The job's progress. */
  public JobFacts status(String job) {
    return api.send(ResourcesApi.one(ResourceKind.JOBS, job)).as(JobFacts.class);
  }

  /** Waits for a job's end, also through failures of nodes. The job goes on after the limit. */
  public JobFacts await(String job, Duration limit) {
    long end = System.nanoTime() + limit.toNanos();
    while (true) {
      Duration pause = POLL_EVERY;
      try {
        JobFacts now = status(job);
        // The node reads pages of items to name the failures.
        pause = now.failed() == 0 ? POLL_EVERY : POLL_FAILING_EVERY;
        if (now.hasEnded() || System.nanoTime() - end >= 0) {
          return now;
        }
      } catch (RefusedException e) {
        if (!isPassing(e) || System.nanoTime() - end >= 0) {
          throw e;
        }
      }
      Polling.pause(pause);
    }
  }

  /** Does {@link #await} on a virtual thread. Cancelling the future ends only the wait. */
  public CompletableFuture<JobFacts> awaitAsync(String job, Duration limit) {
    return AsyncCall.start(() -> await(job, limit));
  }

  /** Whether a request for a job's status may succeed when it is repeated. */
  public static boolean isPassing(RefusedException failure) {
    return (FleetClient.mayPass(failure) || ApiError.OVERLOADED.caused(failure))
        && !Thread.currentThread().isInterrupted();
  }

  /** The items in a state, or all for an empty one. Pages are fetched as the stream is read. */
  public Stream<JobItemFacts> items(String job, String state) {
    return new FleetClient(api)
        .pages(JobsApi.LIST_ITEMS.at(job).query("state", state))
        .map(item -> item.as(JobItemFacts.class));
  }

  /**
   * Passes on the results of many items, with few requests.
   *
   * @param numbers the items, counted from 1
   * @param withContents whether small output files are included
   * @param goOn gets the results of each request, and says whether to send another
   */
  public void results(
      String job,
      List<Integer> numbers,
      boolean withContents,
      Predicate<List<JobResultsApi.JobResultFacts>> goOn) {
    for (int done = 0; done < numbers.size(); ) {
      String items =
          numbers.subList(done, Math.min(numbers.size(), done + JobResultsApi.MAX_ITEMS)).stream()
              .map(Object::toString)
              .collect(Collectors.joining(","));
      List<JobResultsApi.JobResultFacts> results =
          api.json(
                  JobResultsApi.LIST_RESULTS
                      .at(job)
                      .query("items", items)
                      .query("contents", withContents))
              .path("items")
              .valueStream()
              .map(each -> Records.read(each.path("facts"), JobResultsApi.JobResultFacts.class))
              .toList();
      if (results.isEmpty() || !goOn.test(results)) {
        return;
      }
      done += results.size();
    }
  }

  /** Cancels the open tasks, and starts no others. */
  public JobFacts cancel(String job) {
    return api.send(JobsApi.CANCEL_JOB.at(job)).as(JobFacts.class);
  }

  /** Runs the items of an ended job that have not succeeded. */
  public JobFacts retry(String job) {
    return api.send(JobsApi.RETRY_JOB.at(job).query("id", UUID.randomUUID())).as(JobFacts.class);
  }
}
