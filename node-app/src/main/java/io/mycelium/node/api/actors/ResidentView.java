package io.mycelium.node.api.actors;

import io.mycelium.actors.resident.ResidentReply;
import io.mycelium.actors.resident.ResidentReply.NodeLine;
import io.mycelium.actors.resident.ResidentReply.Status;
import io.mycelium.actors.resident.ResidentRule;
import io.mycelium.audit.views.EventView;
import io.mycelium.fleet.api.Resource;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;

/** Residents as they are shown. */
final class ResidentView {
  private ResidentView() {}

  static Resource of(ResidentReply.Description resident) {
    ResidentRule rule = resident.rule();
    List<NodeLine> lines = resident.nodes();
    Map<String, Object> facts = new LinkedHashMap<>();
    facts.put("resident", resident.name());
    facts.put("component", rule.component().value());
    facts.put("on", rule.selector().toString());
    facts.put("state", resident.status().name().toLowerCase(Locale.ROOT));
    facts.put("running", lines.stream().filter(line -> line.status() == Status.RUNNING).count());
    facts.put("wanted", lines.stream().filter(ResidentView::isWanted).count());
    facts.put("reason", resident.reason());
    facts.put("versions", rule.range().toString());
    facts.put("operation", rule.work().operation());
    facts.put("input", EventView.ofBytes(rule.work().input()));
    facts.put("requires", rule.work().requirements().capabilities());
    facts.put(
        "nodes",
        lines.stream()
            .filter(line -> line.task() != null)
            .map(line -> line.node().value())
            .toList());
    facts.put("tasks", lines.stream().map(ResidentView::of).toList());
    return new Resource(resident.name(), facts);
  }

  /** A resident whose entity did not answer in time. */
  static Resource silent(String name) {
    Map<String, Object> facts = new LinkedHashMap<>();
    facts.put("resident", name);
    facts.put("state", "unknown");
    facts.put("reason", "its entity did not answer; ask again");
    return new Resource(name, facts);
  }

  private static boolean isWanted(NodeLine line) {
    return line.status() != Status.WAITING && line.status() != Status.STOPPING;
  }

  private static Map<String, Object> of(NodeLine line) {
    Map<String, Object> facts = new LinkedHashMap<>();
    facts.put("node", line.node().value());
    facts.put("state", line.status().name().toLowerCase(Locale.ROOT));
    facts.put("task", Objects.toString(line.task(), ""));
    facts.put("version", Objects.toString(line.version(), ""));
    facts.put("failures", line.failures());
    facts.put("reason", line.reason());
    return facts;
  }
}
