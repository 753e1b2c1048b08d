package io.mycelium.fleet.routes;

import com.fasterxml.jackson.databind.JsonNode;
import io.mycelium.fleet.api.Access;
import io.mycelium.fleet.api.ApiError;
import io.mycelium.fleet.api.ApiRecord;
import io.mycelium.fleet.api.Field;
import io.mycelium.fleet.api.ListPage;
import io.mycelium.fleet.api.NamedFile;
import io.mycelium.fleet.api.Resource;
import io.mycelium.fleet.api.ResourceKind;
import io.mycelium.fleet.api.TaskSubmission;
import io.mycelium.fleet.routes.TasksApi.TaskBody;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/** The routes that submit and change jobs, and list their items. */
public final class JobsApi {
  /** The most items of one page. */
  public static final int MAX_PAGE_ITEMS = 1_000;

  /** The most pages of a job. */
  public static final int MAX_PAGES = 1_000;

  /** The most input files of all items of a job. */
  public static final int MAX_FILES = 200_000;

  /** The most open items that a job may name. */
  public static final int MAX_PARALLEL = 1_000;

  /** The fewest open items of a job that names no number. */
  public static final int DEFAULT_PARALLEL = 16;

  /** Names no number of open items, so that it follows the fleet's processors. */
  public static final int FOLLOW_FLEET = 0;

  static final String PARALLEL =
      "The most items that are open at a time; by default two for each processor, and at least "
          + DEFAULT_PARALLEL;

  /** The size limit of a request, which keeps a page within the limit of an event. */
  public static final int MAX_BYTES = 768 << 10;

  private static final Group API = new Group("jobs");
  private static final String REQUEST =
      "Any text of up to 256 characters; a request that repeats it has no further effect";

  static final Detail REQUEST_ID = Detail.query("id", String.class, REQUEST);

  public static final Operation<JobItemPage, Resource> STORE_ITEMS =
      API.order(
              "/v1/job-items",
              "storeJobItems",
              StoredItemsFacts.class,
              "Stores a page of items for jobs and schedules, and answers with its digest")
          .takes(Body.json(JobItemPage.class), MAX_BYTES)
          .with(Detail.IDEMPOTENT);

  public static final Operation<JobBody, Resource> SUBMIT_JOB =
      API.order(
              "/v1/jobs",
              "submitJob",
              JobFacts.class,
              "Submits a job; repeating the same name with the same body is idempotent")
          .takes(Body.json(JobBody.class), MAX_BYTES)
          .with(Detail.IDEMPOTENT, new Detail.Adds(ResourceKind.JOBS));

  public static final Operation<Void, Resource> CANCEL_JOB =
      API.order(
              "/v1/jobs/{job}/cancel",
              "cancelJob",
              JobFacts.class,
              "Cancels a job's open tasks, and starts no others")
          .with(Detail.IDEMPOTENT);

  public static final Operation<Void, Resource> RETRY_JOB =
      API.order(
              "/v1/jobs/{job}/retry",
              "retryJob",
              JobFacts.class,
              "Runs the items of an ended job that have not succeeded, with the current releases and settings")
          .with(REQUEST_ID);

  public static final Operation<Void, Resource> ERASE_JOB =
      API.order(
              "/v1/jobs/{job}/erase",
              "eraseJob",
              TasksApi.ErasureFacts.class,
              "Destroys the inputs, results, files and logs of an erasable job; repeat it until it is done")
          .needs(Access.ADMIN)
          .with(
              Detail.query(
                  "all", boolean.class, "Whether to erase sealed work with its name or ids too"),
              Detail.IDEMPOTENT);

  public static final Operation<Void, ListPage> LIST_ITEMS =
      API.get(
              "/v1/jobs/{job}/items",
              "listJobItems",
              Body.list(JobItemFacts.class),
              "A page of a job's items, in their order")
          .with(
              Detail.query(
                  "state",
                  String.class,
                  "Only those that are waiting, running, succeeded or failed"),
              Detail.query("cursor", String.class, "The field next of the page before"))
          .fails(ApiError.INVALID, ApiError.NOT_FOUND);

  private JobsApi() {}

  /** Refuses a number of open items that is out of range. */
  public static int checkedParallel(int parallel) {
    if (parallel < 1 || parallel > MAX_PARALLEL) {
      throw new IllegalArgumentException(
          "parallel is %d; give a number from 1 to %d".formatted(parallel, MAX_PARALLEL));
    }
    return parallel;
  }

  /** The fields that all tasks of a job or schedule share. */
  @Field(closed = true)
  public record TaskTemplate(
      @Field(required = true) String component,
      @Field(orElse = "\"*\"") String versions,
      @Field(required = true) String operation,
      byte @Nullable [] input,
      @Field("Any JSON value, instead of input") @Nullable JsonNode inputJson,
      @Field("The options of a task") Map<String, JsonNode> options,
      @Field("Input files of every task, which must have been uploaded") List<NamedFile> files)
      implements ApiRecord {
    /** An operation of any version of a component, without options. */
    public static TaskTemplate of(String component, String operation) {
      return new TaskTemplate(component, "*", operation, null, null, Map.of(), List.of());
    }

    /** The fields of a task of the kind {@code run-component}, without its id. */
    public static TaskTemplate of(TaskSubmission task) {
      return new TaskTemplate(
          task.component(),
          task.versions(),
          task.operation(),
          task.input(),
          null,
          TaskBody.texts(task.options()),
          task.files());
    }

    /** The template as a task with this id. */
    public TaskSubmission submission(String id) {
      return new TaskBody(
              id,
              "run-component",
              component,
              versions,
              operation,
              input,
              inputJson,
              null,
              options,
              files)
          .submission();
    }
  }

  /** One item of a job. */
  @Field(schema = "NewJobItem", closed = true)
  public record JobItem(
      @Field(
              required = true,
              value = "A relative path, which names the item and the folder of its outputs")
          String name,
      @Field("Replaces the input of the template") byte @Nullable [] input,
      @Field("Any JSON value, instead of input") @Nullable JsonNode inputJson,
      @Field("Further input files, which must have been uploaded") List<NamedFile> files)
      implements ApiRecord {
    /** An item with an input of its own. */
    public static JobItem of(String name, byte[] input) {
      return new JobItem(name, input, null, List.of());
    }

    /** An item with one input file. */
    public static JobItem of(String name, NamedFile file) {
      return new JobItem(name, null, null, List.of(file));
    }
  }

  /** Consecutive items. */
  @Field(schema = "NewJobItems")
  public record JobItemPage(@Field(required = true, max = MAX_PAGE_ITEMS) List<JobItem> items)
      implements ApiRecord {}

  /** A stored page of items. */
  public record StoredItemsFacts(String digest, int items) implements ApiRecord {}

  /** A job as a request has it. */
  @Field(schema = "NewJob")
  public record JobBody(
      @Field(required = true, max = 100) String name,
      @Field(required = true) @Nullable TaskTemplate task,
      @Field(min = 1, max = MAX_PARALLEL, value = PARALLEL) int parallel,
      @Field(max = MAX_PAGE_ITEMS, value = "The items of a small job") List<JobItem> items,
      @Field(max = MAX_PAGES, value = "Instead of items: the digests of stored pages")
          List<String> pages,
      @Field(name = "notify", value = "The webhook that is told when the job ends")
          @Nullable String webhook,
      @Field(
              "Whether the items' files may still be missing; an item then waits up to a day for them")
          @Nullable Boolean uploading)
      implements ApiRecord {
    /** Treats an empty webhook as none, since a missing field is read as empty. */
    public JobBody {
      webhook = "".equals(webhook) ? null : webhook;
    }
  }

  /** The progress of a job. */
  public record JobFacts(
      String job,
      String component,
      String operation,
      @Field(oneOf = "running cancelling succeeded failed cancelled") String state,
      int items,
      int succeeded,
      int failed,
      int running,
      int waiting,
      int parallel,
      Instant submitted,
      String principal,
      @Field("Why an open item does not run") String reason,
      @Field("The first ten failures; absent in lists") @Nullable List<JobItemFacts> failures,
      @Field(
              "With the option reuse, after the job's end: the items that did not run; absent in lists")
          @Nullable Integer reused,
      @Field("With the option reuse: the inputs of the component that the key does not cover")
          @Nullable List<String> leftOut,
      @Field(
              oneOf = "erasable erased",
              value = "Only if it was submitted with tasks.erasable on; absent in lists")
          @Nullable String content,
      @Field(
              "After the job's end, if its results come from different releases, settings or secrets; absent in lists")
          @Nullable List<String> warnings,
      @Field("True if all items that count as running still wait for a node; otherwise absent")
          @Nullable Boolean unplaced)
      implements ApiRecord {

    /** Whether no item is open. */
    public boolean hasEnded() {
      return running == 0;
    }

    /** Whether every item has succeeded. */
    public boolean hasSucceeded() {
      return succeeded == items;
    }
  }

  /** An item and its task, which exists once the item has started. */
  public record JobItemFacts(
      String item,
      String task,
      @Field(oneOf = "waiting running succeeded failed") String state,
      @Field(
              "Why a running item has no node yet, or why one of the first ten failed; the task has the other failures")
          String reason)
      implements ApiRecord {}
}
