package io.mycelium.fleet.routes;

import com.fasterxml.jackson.databind.JsonNode;
import io.mycelium.fleet.api.ApiRecord;
import io.mycelium.fleet.api.Field;
import io.mycelium.fleet.api.NamedFile;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/** The facts of a task. */
public sealed interface TaskStatusFacts extends ApiRecord {
  /** The answer to a command. */
  record Accepted(String task, String state, long attempt) implements TaskStatusFacts {}

  /** The further facts of the answer to a submission that asks for reuse. */
  record Reuse(
      @Field("Whether another request has started the task") boolean reused,
      @Field("The inputs of the component that the key does not cover") List<String> leftOut)
      implements TaskStatusFacts {}

  /** The facts that every listed task has. */
  record Summary(
      String task,
      String kind,
      @Field(
              schema = "TaskState",
              oneOf = "submitted placed preparing running cancelling succeeded failed cancelled")
          String state,
      long attempt,
      String node,
      @Field(max = 1) double progress,
      String reason)
      implements TaskStatusFacts {}

  /** The facts from the task's entity. */
  record Details(
      List<String> loads,
      String operation,
      String input,
      String timeLimit,
      @Nullable List<String> requires,
      @Nullable List<String> notOn,
      @Field("Why each node does not take a waiting task") @Nullable Map<String, String> whyNot)
      implements TaskStatusFacts {}

  /**
   * The basic scheduling options; one that is not set is left out. The other options are facts
   * without a record.
   */
  record Options(
      @Field("How often a failed operation is repeated") @Nullable Integer retries,
      @Field(min = -100, max = 100, value = "Higher ones leave a queue first")
          @Nullable Integer priority,
      @Field("The earliest start") @Nullable Instant at,
      @Field("The tasks that must succeed first") @Nullable List<String> after,
      @Field("The processors that an attempt reserves") @Nullable Double cpus,
      @Field("The labels that its node must have, as KEY=VALUE") @Nullable List<String> where)
      implements TaskStatusFacts {}

  /** The result as text, and as bytes unless the text is exact. */
  record Result(String result, byte @Nullable [] resultBase64) implements TaskStatusFacts {}

  /** The release that an ended task ran last, as NAME@VERSION. */
  record Ran(String release) implements TaskStatusFacts {}

  /** The task's files; an empty list is left out. */
  record Files(
      @Nullable List<NamedFile> inputs,
      @Field("Of the attempt that ended the task") @Nullable List<NamedFile> outputs,
      @Field("Of ended attempts") @Nullable List<LogFile> logs)
      implements TaskStatusFacts {}

  /** The stored log of an attempt, or by the name {@code stdout} its standard output. */
  record LogFile(long attempt, String name, long sizeBytes, String digest) implements ApiRecord {}

  /** The structured status of a running attempt that has published one. */
  record Status(@Field(of = Object.class) JsonNode status) implements TaskStatusFacts {}

  /** The warnings of a task that has some. */
  record Warnings(
      @Field("The strings in the field warnings of its JSON result or status")
          List<String> warnings)
      implements TaskStatusFacts {}

  /** Why a failed task has failed. */
  record Failure(
      @Field("A stable code of the core or the component") String code,
      @Field("The reason without exception classes and stack frames") String message)
      implements TaskStatusFacts {}

  /** The further facts of a task in a list. */
  record Listed(
      String operation, @Field("When it ended; left out while it is open") @Nullable Instant ended)
      implements TaskStatusFacts {}

  /** The earlier attempts of a task in a list. */
  record Earlier(
      @Field("When it was last retried on request") @Nullable Instant retried,
      @Field("The last 16 nodes that had an earlier attempt") @Nullable List<String> earlierNodes)
      implements TaskStatusFacts {}

  /** The version, signer and submitter of a task. */
  record Provenance(
      @Field("Of the last attempt that ran") @Nullable String version,
      @Field("The keys that signed that release; only in answers of the audit")
          @Nullable String signer,
      @Field("Who submitted the task") @Nullable String principal)
      implements TaskStatusFacts {}

  /** The state of the content of a task that was submitted while erasure was on. */
  record Content(
      @Field(
              oneOf = "erasable erased encrypted",
              value = "Without its key, as in an export, it is encrypted")
          String content)
      implements TaskStatusFacts {}

  /** The pauses of the last attempt, if it had any. */
  record Pauses(
      @Field("Whether it waits for its node; the state is then running") boolean paused,
      @Field("From when another node may take the paused task") @Nullable Instant waitsUntil,
      @Field("How often it went on after a pause") int adoptions)
      implements TaskStatusFacts {}

  /** The usage of the last attempt, once it has ended. */
  record Used(UsageApi.AttemptUsageFacts usage) implements TaskStatusFacts {}

  /** Marks an archived task, whose result and files only the audit shows. */
  record Archived(boolean archived) implements TaskStatusFacts {}

  /** The facts from the task's submission in the event log. */
  record Origin(String component, Instant submitted) implements TaskStatusFacts {}
}
