package io.mycelium.node.api.actors;

import io.mycelium.actors.event.Entities;
import io.mycelium.api.TaskId;
import io.mycelium.fleet.api.ListQuery;
import io.mycelium.fleet.api.Resource;
import io.mycelium.node.api.FleetViews;
import io.mycelium.persistence.JournalReader;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.function.Supplier;

/** The views of a node, from its event log and the entities. */
public record JournalViews(
    JournalReader journal,
    Entities entities,
    TaskBoard tasks,
    Timeline timeline,
    Supplier<Object> lastVerification)
    implements FleetViews {
  @Override
  public Map<String, Long> taskCounts() {
    return tasks.countsByState();
  }

  @Override
  public List<Resource> attempts(TaskId task) {
    return TaskAttempts.read(journal, task).shown();
  }

  @Override
  public Map<String, Object> at(Instant time, ListQuery query) {
    return timeline.at(time, query);
  }

  @Override
  public List<Resource> volumes(List<String> up) {
    return VolumeList.read(new EntityClient(entities, journal), up);
  }

  @Override
  public Object verification() {
    return lastVerification.get();
  }
}
