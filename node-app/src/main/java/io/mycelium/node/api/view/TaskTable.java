package io.mycelium.node.api.view;

import io.mycelium.audit.views.TaskLine;
import io.mycelium.audit.views.TaskView;
import io.mycelium.distribution.extension.Extension;
import io.mycelium.distribution.extension.Table;
import io.mycelium.fleet.api.Resource;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.TreeMap;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** Turns the tasks of one operation of a component into the rows of its table. */
public final class TaskTable {
  /** The facts that a status can't replace. */
  private static final Set<String> FIXED = Set.of("node", "task", "submitted", "ended");

  private static final Set<String> ENDED = Set.of("succeeded", "failed", "cancelled");

  private final String component;
  private final Table.Tasks source;
  private final Pattern numbered;
  private final Pattern progress;

  public TaskTable(Extension extension, Table.Tasks source) {
    this.component = extension.component().value();
    this.source = source;
    this.numbered = Pattern.compile(Pattern.quote(extension.verb()) + "\\.(.+)\\.\\d{1,9}");
    this.progress = Pattern.compile(source.progress());
  }

  boolean includes(TaskLine line) {
    return line.submission().operation().equals(source.operation())
        && line.submission().components().getFirst().equals(component);
  }

  /** Whether an id has the form {@code VERB.NAME.N}. */
  boolean isNumbered(String id) {
    return numbered.matcher(id).matches();
  }

  String nameOf(String id) {
    Matcher parts = numbered.matcher(id);
    return parts.matches() ? parts.group(1) : id;
  }

  /** The row of a task as {@link TaskView} shows it. */
  public Resource row(Resource task) {
    String state = task.text("state");
    Map<String, Object> facts = new LinkedHashMap<>();
    facts.put(
        "state",
        switch (state) {
          case "submitted" -> "waiting";
          case "cancelling" -> "stopping";
          case "succeeded", "cancelled" -> "stopped";
          case "failed" -> "failed";
          default -> "starting";
        });
    facts.put("node", task.text("node"));
    facts.put("detail", task.text(state.equals("failed") ? "message" : "reason"));
    facts.put("task", task.name());
    facts.put("submitted", task.text("submitted"));
    facts.put("ended", ENDED.contains(state));
    if (state.equals("running")) {
      status(task)
          .forEach(
              (key, value) -> {
                String name = key.toString();
                if (!FIXED.contains(name)) {
                  facts.put(
                      name.toString(), facts.containsKey(name) ? String.valueOf(value) : value);
                }
              });
    }
    return new Resource(nameOf(task.name()), facts);
  }

  private Map<?, ?> status(Resource task) {
    if (task.facts().get("status") instanceof Map<?, ?> status) {
      return status;
    }
    Matcher text = progress.matcher(task.text("reason"));
    Map<String, String> groups = new TreeMap<>();
    if (text.matches()) {
      progress
          .namedGroups()
          .forEach(
              (name, group) -> groups.put(name, Objects.requireNonNullElse(text.group(group), "")));
    }
    return groups;
  }
}
