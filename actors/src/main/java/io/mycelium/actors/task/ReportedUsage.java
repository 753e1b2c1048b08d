package io.mycelium.actors.task;

import io.mycelium.actors.event.Feature;
import io.mycelium.actors.instance.RunnerReport;
import io.mycelium.actors.placement.FleetViews;
import java.util.List;

/** Puts the usage in a runner's report into the event that ends the attempt. */
final class ReportedUsage {
  private ReportedUsage() {}

  /** Has the gate checked before a program ends, since it answers false until its first check. */
  static void expect(TaskState.Attempting attempt, FleetViews fleet) {
    if (fleet.current().releases().isProgram(attempt.needs().getFirst().component())) {
      var _ = fleet.allows(Feature.USAGE);
    }
  }

  /** The events of the report; unchanged while a node could not read the usage. */
  static List<TaskEvent> added(List<TaskEvent> events, RunnerReport report, FleetViews fleet) {
    return report.usage() == null || !fleet.allows(Feature.USAGE)
        ? events
        : events.stream()
            .map(
                event -> event instanceof TaskEvent.Measured end ? end.with(report.usage()) : event)
            .toList();
  }
}
