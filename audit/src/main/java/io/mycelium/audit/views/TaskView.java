package io.mycelium.audit.views;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.mycelium.actors.task.TaskReply;
import io.mycelium.actors.task.Work;
import io.mycelium.api.NodeId;
import io.mycelium.fleet.api.Resource;
import java.time.Instant;
import java.util.Arrays;
import java.util.Base64;
import java.util.LinkedHashMap;
import java.util.Locale;
import java.util.Map;

/** Tasks as they are shown. */
public final class TaskView {
  private TaskView() {}

  public static Resource of(TaskLine line) {
    Map<String, Object> facts = new LinkedHashMap<>();
    facts.put("task", line.task());
    facts.put("kind", line.submission().kind());
    facts.put("state", line.state());
    facts.put("attempt", line.attempt());
    facts.put("node", line.node());
    facts.put("progress", line.state().equals("succeeded") ? 1.0 : 0.0);
    facts.put("reason", line.reason());
    return submitted(new Resource(line.task(), facts), line);
  }

  /** A task as its entity describes it, with what only the log knows. */
  public static Resource of(TaskReply.Description task, TaskLine line) {
    return submitted(of(task, line.node()), line);
  }

  private static Resource submitted(Resource task, TaskLine line) {
    TaskLine.Submission submission = line.submission();
    return submitted(
        task, submission.components().getFirst(), Instant.ofEpochMilli(submission.timeMs()));
  }

  static Resource submitted(Resource task, String component, Instant time) {
    Map<String, Object> facts = new LinkedHashMap<>(task.facts());
    facts.put("component", component);
    facts.put("submitted", time.toString());
    return new Resource(task.name(), facts);
  }

  public static Resource of(TaskReply.Description task, String lastNode) {
    Work work = task.body().work();
    Map<String, Object> facts = new LinkedHashMap<>();
    facts.put("task", task.task().value());
    facts.put("kind", TaskLine.kindOf(task.body()));
    facts.put("state", task.phase().name().toLowerCase(Locale.ROOT));
    facts.put("attempt", task.attempt());
    facts.put("node", task.node() == null ? lastNode : task.node().value());
    facts.put("progress", task.fraction());
    facts.put("reason", task.detail());
    facts.put("loads", task.body().loads().stream().map(Object::toString).toList());
    facts.put("operation", work.operation());
    facts.put("input", EventView.ofBytes(work.input()));
    facts.put("time-limit", work.timeLimit().toString());
    if (!work.requirements().capabilities().isEmpty()) {
      facts.put("requires", work.requirements().capabilities());
    }
    if (!work.requirements().notOn().isEmpty()) {
      facts.put("not-on", work.requirements().notOn().stream().map(NodeId::value).toList());
    }
    if (!task.nodes().isEmpty()) {
      Map<String, Object> why = new LinkedHashMap<>();
      task.nodes().forEach(node -> why.put(node.node().value(), node.reason()));
      facts.put("why-not", why);
    }
    if (task.result() != null) {
      String shown = EventView.ofBytes(task.result());
      facts.put("result", shown);
      if (!Arrays.equals(shown.getBytes(UTF_8), task.result())) {
        facts.put("result-base64", Base64.getEncoder().encodeToString(task.result()));
      }
    }
    return new Resource(task.task().value(), facts);
  }
}
