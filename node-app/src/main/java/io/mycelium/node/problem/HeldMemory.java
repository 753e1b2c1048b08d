package io.mycelium.node.problem;

import io.mycelium.actors.event.TaskOrigin;
import io.mycelium.actors.task.TaskActivity;
import io.mycelium.api.TaskId;
import io.mycelium.fleet.api.ApiRecord;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * Memory for components that the tasks of one member hold on a node.
 *
 * @param node its short id
 * @param component that of a slot, which tasks share; empty for the sum of their {@code
 *     memory-bytes}
 * @param endless whether a service or a resident holds it
 */
public record HeldMemory(String node, String component, long bytes, boolean endless)
    implements ApiRecord {
  /** Keeps a report within one message; a report of this length may be incomplete. */
  static final int MAX_REPORTED = 1_000;

  static List<HeldMemory> of(Map<TaskId, TaskActivity> open) {
    Set<HeldMemory> held = new HashSet<>();
    Map<String, Long> own = new HashMap<>();
    open.forEach(
        (_, activity) -> {
          if (!activity.nodes().isEmpty()) {
            String node = activity.nodes().getFirst().shortForm();
            boolean endless = activity.origin() instanceof TaskOrigin.Endless;
            activity
                .memory()
                .slotBytes()
                .forEach(
                    (component, bytes) ->
                        held.add(new HeldMemory(node, component.value(), bytes, endless)));
            if (!endless && activity.memory().ownBytes() > 0) {
              own.merge(node, activity.memory().ownBytes(), Long::sum);
            }
          }
        });
    own.forEach((node, bytes) -> held.add(new HeldMemory(node, "", bytes, false)));
    return held.stream().limit(MAX_REPORTED).toList();
  }

  /** The bytes that each node gets back when its tasks end, by the reports of all members. */
  static Map<String, Long> freedByNode(List<HeldMemory> all) {
    Set<HeldMemory> slots = Set.copyOf(all);
    return Stream.concat(
            all.stream().filter(each -> each.component.isEmpty()),
            slots.stream()
                .filter(each -> !each.component.isEmpty() && !slots.contains(each.asEndless())))
        .collect(Collectors.toMap(HeldMemory::node, HeldMemory::bytes, Long::sum));
  }

  private HeldMemory asEndless() {
    return new HeldMemory(node, component, bytes, true);
  }
}
