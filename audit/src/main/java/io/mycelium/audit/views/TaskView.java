package io.mycelium.audit.views;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.fasterxml.jackson.core.JsonProcessingException;
import com.fasterxml.jackson.databind.JsonNode;
import io.mycelium.actors.instance.TaskFile;
import io.mycelium.actors.task.TaskFailure;
import io.mycelium.actors.task.TaskReply;
import io.mycelium.actors.task.TaskWarnings;
import io.mycelium.actors.task.body.Work;
import io.mycelium.api.NodeId;
import io.mycelium.audit.option.TaskOptionTable;
import io.mycelium.fleet.api.Json;
import io.mycelium.fleet.api.NamedFile;
import io.mycelium.fleet.api.Resource;
import io.mycelium.fleet.routes.TaskStatusFacts;
import io.mycelium.runtime.FailureCode;
import io.mycelium.runtime.exec.TerminalLine;
import java.time.Instant;
import java.util.Arrays;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/** Tasks as they are shown. */
public final class TaskView {
  private TaskView() {}

  public static Resource of(TaskLine line) {
    double progress = line.state().equals("succeeded") ? 1 : 0;
    TaskStatusFacts summary =
        new TaskStatusFacts.Summary(
            line.task(),
            line.submission().kind(),
            line.state(),
            line.attempt(),
            line.node(),
            progress,
            line.reason());
    String code = line.code().isEmpty() ? null : line.code();
    return submitted(explained(Resource.of(line.task(), summary), code), line);
  }

  /** A task as its entity describes it, with the facts that only the log has. */
  public static Resource of(TaskReply.Description task, TaskLine line) {
    return submitted(of(task, line.node()), line);
  }

  /** A task as its entity describes it, with its past. */
  public static Resource of(TaskReply.Description task, TaskReply.Past past) {
    NodeId node = past.lastNode();
    return submitted(
        of(task, node == null ? "" : node.value()),
        task.body().loads().getFirst().component().value(),
        Instant.ofEpochMilli(past.submittedMs()));
  }

  private static Resource submitted(Resource task, TaskLine line) {
    TaskLine.Submission submission = line.submission();
    Instant ended = line.hasEnded() ? Instant.ofEpochMilli(line.changedMs()) : null;
    TaskLine.Earlier earlier = line.earlier();
    Instant retried = earlier.retriedMs() == 0 ? null : Instant.ofEpochMilli(earlier.retriedMs());
    List<String> nodes = earlier.nodes().isEmpty() ? null : earlier.nodes();
    return submitted(
        task.with(new TaskStatusFacts.Listed(submission.operation(), ended))
            .with(new TaskStatusFacts.Earlier(retried, nodes)),
        submission.components().getFirst(),
        Instant.ofEpochMilli(submission.timeMs()));
  }

  private static Resource submitted(Resource task, String component, Instant time) {
    return task.with(new TaskStatusFacts.Origin(component, time));
  }

  public static Resource of(TaskReply.Description task, String lastNode) {
    Work work = task.body().work();
    List<String> requires = work.requirements().capabilities();
    List<String> notOn = work.requirements().notOn().stream().map(NodeId::value).toList();
    Map<String, String> whyNot = new LinkedHashMap<>();
    task.nodes().forEach(node -> whyNot.put(node.node().value(), node.reason()));
    Resource shown =
        Resource.of(
                task.task().value(),
                new TaskStatusFacts.Summary(
                    task.task().value(),
                    TaskLine.kindOf(task.body()),
                    task.phase().name().toLowerCase(Locale.ROOT),
                    task.attempt(),
                    task.node() == null ? lastNode : task.node().value(),
                    task.fraction(),
                    task.detail()))
            .with(
                new TaskStatusFacts.Details(
                    task.body().loads().stream().map(Object::toString).toList(),
                    work.operation(),
                    EventView.ofBytes(work.input()),
                    work.timeLimit().toString(),
                    requires.isEmpty() ? null : requires,
                    notOn.isEmpty() ? null : notOn,
                    whyNot.isEmpty() ? null : whyNot));
    shown = shown.with(TaskOptionTable.facts(work));
    shown = withStatus(explained(shown, task.code()), task.status()).with(files(task));
    TaskReply.Past past = task.past();
    if (past != null) {
      shown =
          shown.with(
              new TaskStatusFacts.Provenance(
                  past.version() == null ? null : past.version().toString(),
                  null,
                  past.principal()));
    } else if (TaskFailure.of(task.code(), task.detail()).is(FailureCode.ARCHIVED)) {
      shown = shown.with(new TaskStatusFacts.Archived(true));
    }
    TaskReply.Pauses pauses = past == null ? null : past.pauses();
    if (pauses != null) {
      shown =
          shown.with(
              new TaskStatusFacts.Pauses(
                  task.awaitsAdoption(), pauses.waitsUntil(), pauses.adoptions()));
    }
    if (past != null && (past.usage() != null || task.version() != null)) {
      shown = shown.with(new TaskStatusFacts.Used(UsageView.of(past.usage())));
    }
    if (task.content() != null) {
      shown =
          shown.with(new TaskStatusFacts.Content(task.content().name().toLowerCase(Locale.ROOT)));
    }
    if (task.version() != null) {
      shown =
          shown.with(
              new TaskStatusFacts.Ran(
                  task.body().loads().getFirst().component() + "@" + task.version()));
    }
    List<String> warnings = TaskWarnings.of(task);
    if (!warnings.isEmpty()) {
      shown = shown.with(new TaskStatusFacts.Warnings(warnings));
    }
    if (task.result() == null) {
      return shown;
    }
    String text = EventView.ofBytes(shown(task.result()));
    boolean exact = Arrays.equals(text.getBytes(UTF_8), task.result());
    return shown.with(new TaskStatusFacts.Result(text, exact ? null : task.result()));
  }

  /** A result that was written for a terminal, as it would look there. */
  private static byte[] shown(byte[] result) {
    String text = new String(result, UTF_8);
    return text.contains("\uFFFD") ? result : TerminalLine.shown(text).getBytes(UTF_8);
  }

  private static TaskStatusFacts.Files files(TaskReply.Description task) {
    List<TaskStatusFacts.LogFile> logs =
        task.logs().stream()
            .map(
                kept ->
                    new TaskStatusFacts.LogFile(
                        kept.attempt(),
                        kept.log().name(),
                        kept.log().sizeBytes(),
                        kept.log().digest().hex()))
            .toList();
    return new TaskStatusFacts.Files(
        named(task.body().work().files()), named(task.outputs()), logs.isEmpty() ? null : logs);
  }

  /** Files as the API shows them; null for none. */
  public static @Nullable List<NamedFile> named(List<TaskFile> files) {
    return files.isEmpty()
        ? null
        : files.stream()
            .map(file -> new NamedFile(file.name(), file.sizeBytes(), file.digest().hex()))
            .toList();
  }

  /** Adds the code and the plain message if the task has failed. */
  private static Resource explained(Resource task, @Nullable String code) {
    if (!task.text("state").equals("failed")) {
      return task;
    }
    TaskFailure failure = TaskFailure.of(code, task.text("reason"));
    return task.with(new TaskStatusFacts.Failure(failure.code(), failure.message()));
  }

  private static Resource withStatus(Resource task, String status) {
    try {
      JsonNode fields = Json.MAPPER.readTree(status);
      return fields.isObject() ? task.with(new TaskStatusFacts.Status(fields)) : task;
    } catch (JsonProcessingException _) {
      return task;
    }
  }
}
