package io.mycelium.fleet.routes;

import static io.mycelium.fleet.api.ApiError.INVALID;
import static io.mycelium.fleet.api.ApiError.NOT_FOUND;
import static io.mycelium.fleet.routes.Body.json;
import static io.mycelium.fleet.routes.Detail.IDEMPOTENT;
import static io.mycelium.fleet.routes.Detail.query;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.TextNode;
import io.mycelium.api.FileNames;
import io.mycelium.api.TaskContext;
import io.mycelium.api.TaskId;
import io.mycelium.fleet.api.Access;
import io.mycelium.fleet.api.ApiError;
import io.mycelium.fleet.api.ApiException;
import io.mycelium.fleet.api.ApiRecord;
import io.mycelium.fleet.api.FeedPage;
import io.mycelium.fleet.api.Field;
import io.mycelium.fleet.api.Json;
import io.mycelium.fleet.api.ListPage;
import io.mycelium.fleet.api.LogQuery;
import io.mycelium.fleet.api.NamedFile;
import io.mycelium.fleet.api.Protocol;
import io.mycelium.fleet.api.Resource;
import io.mycelium.fleet.api.ResourceKind;
import io.mycelium.fleet.api.TaskSubmission;
import io.mycelium.fleet.api.Times;
import java.nio.charset.StandardCharsets;
import java.time.Instant;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/** The routes that change tasks and residents, and the log of a task. */
public final class TasksApi {
  /** The size limit of a task: its input in base64, the names of its files and the other fields. */
  public static final int MAX_TASK_BYTES = 1 << 20;

  /** The most tasks of one request; together they have the size limit of one. */
  public static final int MAX_BATCH_TASKS = 1_000;

  static final String WAIT =
      "Answers with the task's details when it has ended, or after this time, such as 30s; at most 5min. A busy node may answer earlier";
  private static final Group API = new Group("tasks");

  private static final Detail SINCE =
      query(
          "since",
          Times.class,
          "Only lines of this time or later: RFC 3339, or a duration such as -2h");

  private static final Detail TRACEPARENT =
      new Detail.Parameter(
          "header",
          "traceparent",
          String.class,
          "W3C Trace Context; the task's events have it as the fact trace. An invalid one is ignored");

  public static final Operation<TaskBody, Resource> SUBMIT_TASK =
      API.order(
              "/v1/tasks",
              "submitTask",
              TaskStatusFacts.class,
              "Submits a task; repeating the same id with the same body is idempotent")
          .takes(json(TaskBody.class), MAX_TASK_BYTES)
          .with(TRACEPARENT, query(Protocol.WAIT, String.class, WAIT), IDEMPOTENT);

  public static final Operation<TaskBatch, BatchAnswer> SUBMIT_TASKS =
      API.post(
              "/v1/task-batches",
              "submitTasks",
              json(BatchAnswer.class),
              "Submits many tasks, each by itself, and answers for each; repeating the request is idempotent")
          .takes(json(TaskBatch.class), MAX_TASK_BYTES)
          .with(TRACEPARENT, IDEMPOTENT)
          .fails(INVALID);

  public static final Operation<Void, Resource> CANCEL_TASK =
      API.order("/v1/tasks/{task}/cancel", "cancelTask", TaskStatusFacts.class, "Cancels a task");

  public static final Operation<Void, Resource> RETRY_TASK =
      API.order(
              "/v1/tasks/{task}/retry",
              "retryTask",
              TaskStatusFacts.class,
              "Runs a failed or cancelled task again")
          .with(
              query(
                  "force",
                  boolean.class,
                  "Whether to start although an attempt may still run under on-cut-off"));

  public static final Operation<Void, Resource> ERASE_TASK =
      API.order(
              "/v1/tasks/{task}/erase",
              "eraseTask",
              ErasureFacts.class,
              "Destroys the input, result, files and logs of an erasable task, item or run with its steps; repeat it until it is done")
          .needs(Access.ADMIN)
          .with(
              query("all", boolean.class, "Whether to erase sealed tasks with the same id too"),
              Detail.IDEMPOTENT);

  public static final Operation<Void, Resource> RERUN_TASK =
      API.order(
              "/v1/tasks/{task}/rerun",
              "rerunTask",
              TaskStatusFacts.class,
              "Submits a new task with the release, input, files and options of one that has ended")
          .with(query("id", String.class, "The id of the new task; a new one by default"));

  public static final Operation<Void, Resource> MOVE_TASK =
      API.order(
              "/v1/nodes/{node}/move/{task}",
              "moveTask",
              TaskStatusFacts.class,
              "Moves a task off a drained node: by the step that its component declares, or by a restart if another node can run it")
          .with(IDEMPOTENT);

  public static final Operation<Void, byte[]> GET_TASK_INPUT =
      API.get(
              "/v1/tasks/{task}/input",
              "getTaskInput",
              Body.BYTES,
              "The exact bytes of a task's input")
          .needs(Access.OPERATOR)
          .fails(INVALID, NOT_FOUND);

  public static final Operation<Void, FeedPage> GET_TASK_LOG =
      API.get(
              "/v1/tasks/{task}/log",
              "getTaskLog",
              json(FeedPage.class, LogLineFacts.class),
              "A page of a task's log; a stream of server-sent events when text/event-stream is accepted")
          .with(
              query(
                  "after",
                  long.class,
                  "Only lines after this index, such as next of the page before"),
              query(
                  "attempt",
                  long.class,
                  "Only this attempt; by default the latest and those that follow"),
              query("tail", long.class, "Only this many of the last lines; ignored with after"),
              SINCE,
              new Detail.Stream("The events line, each a LogLine, then end"))
          .fails(INVALID, NOT_FOUND);

  public static final Operation<Void, ListPage> SEARCH_LOGS =
      API.get(
              "/v1/logs",
              "searchLogs",
              json(ListPage.class, LogLineFacts.class),
              "Searches the logs of the listed tasks, oldest task first; a page may be empty and still have a next")
          .with(
              query("component", String.class, "Only tasks of this component"),
              query("grep", String.class, "Only lines that contain this text"),
              SINCE,
              query("cursor", String.class, "next of the page before"))
          .fails(INVALID);

  public static final Operation<ResidentBody, Resource> ADD_RESIDENT =
      API.order(
              "/v1/residents",
              "addResident",
              ResidentStatusFacts.class,
              "Adds a resident; repeating the same rule is idempotent")
          .takes(json(ResidentBody.class), MAX_TASK_BYTES)
          .with(IDEMPOTENT, new Detail.Adds(ResourceKind.RESIDENTS));

  public static final Operation<Void, Resource> RESTART_RESIDENT =
      API.order(
          "/v1/residents/{resident}/restart",
          "restartResident",
          ResidentStatusFacts.class,
          "Begins to replace a resident's tasks, as an update does");

  public static final Operation<Void, Resource> REMOVE_RESIDENT =
      API.order(
          "/v1/residents/{resident}/remove",
          "removeResident",
          ResidentStatusFacts.class,
          "Cancels a resident's tasks, and removes it when they have ended");

  /** A line of a task's log. */
  public record LogLineFacts(
      long attempt,
      String line,
      String task,
      String node,
      @Field("Absent for some notices") @Nullable Instant time,
      @Field(
              value = "Present if the line is not the task's, but says which lines are not shown",
              oneOf = "missing unreachable")
          @Nullable String notice)
      implements ApiRecord {
    /** Lines were not kept, or have expired. */
    public static final String MISSING = "missing";

    /** The attempt's node did not answer, and no copy of its log was found. */
    public static final String UNREACHABLE = "unreachable";
  }

  /** The request for lines of a task's log. */
  public static Call<Void, FeedPage> logOf(Object task, LogQuery query) {
    return GET_TASK_LOG
        .at(task)
        .query("attempt", query.attempt() == 0 ? null : query.attempt())
        .query("tail", query.tail())
        .query("since", query.since())
        .query("after", query.after() == 0 ? null : query.after());
  }

  /** A task as a request has it. */
  @Field(schema = "Task", closed = true)
  public record TaskBody(
      @Field(required = true, max = 128) String id,
      @Field(
              orElse = "\"run-component\"",
              oneOf = "run-component network-coordination manage-storage host-virtual-machine")
          String kind,
      String component,
      @Field(orElse = "\"*\"") String versions,
      String operation,
      @Field("At most " + TaskContext.MAX_INPUT_BYTES + " bytes") byte @Nullable [] input,
      @Field("Any JSON value, instead of input; the task gets it as compact UTF-8 text")
          @Nullable JsonNode inputJson,
      @Field("The only node that may run the task, by name or id") @Nullable String node,
      @Field(
              max = TaskSubmission.MAX_OPTIONS,
              value = TaskBody.OPTION_NAMES + ". Each value is a string or a list of strings")
          Map<String, JsonNode> options,
      @Field(
              max = FileNames.MAX_FILES,
              omitEmpty = true,
              value = "Input files, which must have been uploaded")
          @Nullable List<NamedFile> files)
      implements ApiRecord {
    /** The place in a description where the schema lists the declared options. */
    public static final String OPTION_NAMES = "{option names}";

    /** The request for a task. */
    public static TaskBody of(TaskSubmission task) {

      return new TaskBody(
          task.id().value(),
          task.kind(),
          task.component(),
          task.versions(),
          task.operation(),
          task.input(),
          null,
          null,
          texts(task.options()),
          task.files());
    }

    /** Options as a request has them. */
    public static Map<String, JsonNode> texts(Map<String, String> options) {
      Map<String, JsonNode> json = new TreeMap<>();
      options.forEach((name, value) -> json.put(name, new TextNode(value)));
      return json;
    }

    /** The task; refuses fields that contradict each other. */
    public TaskSubmission submission() {
      if (input != null && inputJson != null) {
        throw new ApiException(
            ApiError.INVALID, "the task has both 'input' and 'input-json'; give one of them");
      }
      byte[] bytes =
          inputJson == null
              ? Objects.requireNonNullElse(input, new byte[0])
              : Json.write(inputJson).getBytes(StandardCharsets.UTF_8);
      Map<String, String> texts = new HashMap<>();
      options.forEach(
          (name, value) -> {
            if (value.isNull() || value.valueStream().anyMatch(JsonNode::isNull)) {
              throw new ApiException(
                  ApiError.INVALID,
                  "option %s has the value null; give a value, or leave it out".formatted(name));
            }
            texts.put(name, option(value));
          });
      if (node != null
          && !node.isEmpty()
          && !texts.computeIfAbsent("node", _ -> node).equals(node)) {
        throw new ApiException(
            ApiError.INVALID,
            "the field 'node' and the option 'node' name different nodes; give one");
      }
      return new TaskSubmission(new TaskId(id), kind, component, versions, operation, bytes, texts)
          .withFiles(Objects.requireNonNullElse(files, List.of()));
    }

    /**
     * An option as text; the items of a list are separated by commas, and so are the KEY=VALUE of
     * an object.
     */
    public static String option(JsonNode value) {
      if (value.isObject()) {
        return value
            .propertyStream()
            .map(field -> field.getKey() + "=" + field.getValue().asText(""))
            .collect(Collectors.joining(","));
      }
      return value.isArray()
          ? value.valueStream().map(TaskBody::option).collect(Collectors.joining(","))
          : value.asText();
    }
  }

  /** Tasks that are submitted with one request. */
  public record TaskBatch(@Field(required = true, max = MAX_BATCH_TASKS) List<TaskBody> tasks)
      implements ApiRecord {
    private static final int EMPTY_BYTES = "{\"tasks\":[]}".length();

    /** The tasks in their order, split into batches that keep the limits of a request. */
    public static List<TaskBatch> of(List<TaskSubmission> tasks) {
      List<List<TaskBody>> batches = new ArrayList<>();
      int room = 0;
      for (TaskSubmission task : tasks) {
        TaskBody body = TaskBody.of(task);
        int bytes = SUBMIT_TASK.request().write(body).length + 1;
        if (bytes > room || batches.getLast().size() == MAX_BATCH_TASKS) {
          batches.add(new ArrayList<>());
          room = MAX_TASK_BYTES - EMPTY_BYTES;
        }
        batches.getLast().add(body);
        room -= bytes;
      }
      return batches.stream().map(TaskBatch::new).toList();
    }
  }

  /** The answer for each task of a batch, in the order of the request. */
  public record BatchAnswer(List<Submitted> tasks) implements ApiRecord {}

  /** The result of submitting one task of a batch. */
  @Field(schema = "SubmittedTask")
  public record Submitted(
      String id,
      @Field("Present if the task is stored, by this request or an earlier one")
          @Nullable String state,
      @Field("Otherwise the error code that the task alone would have got, such as conflict")
          @Nullable String code,
      @Field("Explains the code") @Nullable String message)
      implements ApiRecord {
    /** Whether the task is stored. With the code {@code unavailable} it may be, too. */
    public boolean wasAccepted() {
      return state != null && !state.isEmpty();
    }
  }

  /** A resident as a request has it. */
  @Field(schema = "Resident")
  public record ResidentBody(
      @Field(required = true, max = 63) String name,
      @Field(required = true, value = "all, sclerotia, zone=ZONE or node=NODE,...") String on,
      @Field(orElse = "false", value = "Replaces another rule of this name") boolean replace,
      @Field(required = true) String component,
      @Field(orElse = "\"*\"") String versions,
      @Field(required = true) String operation,
      @Field("At most " + TaskContext.MAX_INPUT_BYTES + " bytes") byte @Nullable [] input,
      @Field("Any JSON value, instead of input; the task gets it as compact UTF-8 text")
          @Nullable JsonNode inputJson,
      @Field(
              max = TaskSubmission.MAX_OPTIONS,
              value = "Each value is a string or a list of strings")
          Map<String, JsonNode> options,
      @Field("How many nodes an update replaces at once; 1 by default") @Nullable Integer batch)
      implements ApiRecord {

    /** The template of its tasks. */
    public TaskSubmission task() {
      return new TaskBody(
              "resident",
              "run-component",
              component,
              versions,
              operation,
              input,
              inputJson,
              null,
              options,
              null)
          .submission();
    }
  }

  /** The progress or the result of an erasure. */
  public record ErasureFacts(
      @Field("Whether this request has ended; see also confirmed") boolean done,
      @Field("The events that were searched for other uses of the files") long eventsRead,
      int deletedFiles,
      @Field("The files that stay, each with what needs it; at most 1,000")
          Map<String, String> keptFiles,
      @Field("The nodes that have not answered; they delete their copies when they are back")
          List<String> pendingNodes,
      @Field("The tasks that are erased so far, with items and steps") int erasedTasks,
      @Field("Sentences on other content that stays") List<String> notes,
      @Field("Whether every node of the fleet has confirmed its deletions; else repeat the request")
          boolean confirmed,
      @Field("Sentences on copies that no erasure reaches, such as backups")
          List<String> outOfReach)
      implements ApiRecord {}

  private TasksApi() {}
}
