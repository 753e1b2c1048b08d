package io.mycelium.node.api.service;

import io.mycelium.actors.resident.ResidentReply;
import io.mycelium.actors.resident.ResidentReply.NodeLine;
import io.mycelium.actors.resident.ResidentReply.Status;
import io.mycelium.actors.resident.ResidentRule;
import io.mycelium.audit.views.EventView;
import io.mycelium.fleet.api.Resource;
import io.mycelium.fleet.routes.ResidentStatusFacts;
import java.util.List;
import java.util.Locale;
import java.util.Objects;

/** Residents as they are shown. */
final class ResidentView {
  private ResidentView() {}

  static Resource of(ResidentReply.Description resident) {
    ResidentRule rule = resident.rule();
    List<NodeLine> lines = resident.nodes();
    return Resource.of(
        resident.name(),
        new ResidentStatusFacts.Summary(
            resident.name(),
            rule.component().value(),
            rule.selector().toString(),
            resident.status().name().toLowerCase(Locale.ROOT),
            lines.stream().filter(line -> line.status() == Status.RUNNING).count(),
            lines.stream().filter(ResidentView::isWanted).count(),
            resident.reason(),
            rule.range().toString(),
            rule.work().operation(),
            EventView.ofBytes(rule.work().input()),
            rule.work().requirements().capabilities(),
            lines.stream()
                .filter(line -> line.task() != null)
                .map(line -> line.node().value())
                .toList(),
            lines.stream().map(ResidentView::of).toList()));
  }

  /** A resident whose entity did not answer in time. */
  static Resource silent(String name) {
    return Resource.of(
        name,
        new ResidentStatusFacts.Silent(name, "unknown", "its entity did not answer; ask again"));
  }

  private static boolean isWanted(NodeLine line) {
    return line.status() != Status.WAITING && line.status() != Status.STOPPING;
  }

  private static ResidentStatusFacts.ResidentTask of(NodeLine line) {
    return new ResidentStatusFacts.ResidentTask(
        line.node().value(),
        line.status().name().toLowerCase(Locale.ROOT),
        Objects.toString(line.task(), ""),
        Objects.toString(line.version(), ""),
        line.failures(),
        line.reason());
  }
}
