package io.mycelium.fleet.client;

import com.fasterxml.jackson.databind.JsonNode;
import io.mycelium.api.TaskId;
import io.mycelium.fleet.api.NamedFile;
import io.mycelium.fleet.api.Records;
import io.mycelium.fleet.routes.TaskStatusFacts;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.Objects;
import java.util.Set;

/**
 * A task as a node has described it.
 *
 * @param json the whole answer, with the facts that this record has no method for
 */
public record Task(JsonNode json) {
  private static final Set<String> ENDED = Set.of("succeeded", "failed", "cancelled");

  /** The task's id. */
  public TaskId id() {
    return new TaskId(json.path("name").asText());
  }

  /** The task's state in lower case, such as {@code running} or {@code failed}. */
  public String state() {
    return facts(TaskStatusFacts.Summary.class).state();
  }

  /** The reason why the task waits or has failed, or its latest progress message. */
  public String reason() {
    return facts(TaskStatusFacts.Summary.class).reason();
  }

  /** Whether the task has succeeded, has failed or was cancelled. */
  public boolean hasEnded() {
    return ENDED.contains(state());
  }

  /** Whether the task has succeeded, and so has a result. */
  public boolean hasSucceeded() {
    return state().equals("succeeded");
  }

  /**
   * The bytes that its operation returned.
   *
   * @throws NoResultException with the state and the reason, unless the task has succeeded
   */
  public byte[] result() {
    if (!hasSucceeded()) {
      throw new NoResultException(this);
    }
    TaskStatusFacts.Result result = facts(TaskStatusFacts.Result.class);
    return Objects.requireNonNullElse(
        result.resultBase64(), result.result().getBytes(StandardCharsets.UTF_8));
  }

  /** The output files of an ended task, sorted by name; see {@link FileTransfers#expand}. */
  public List<NamedFile> outputs() {
    return Objects.requireNonNullElse(facts(TaskStatusFacts.Files.class).outputs(), List.of());
  }

  /** One part of the task's facts. */
  public <T extends TaskStatusFacts> T facts(Class<T> part) {
    return Records.read(json.path("facts"), part);
  }
}
