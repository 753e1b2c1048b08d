package io.mycelium.kit.harness;

import io.mycelium.api.Audit;
import io.mycelium.api.ComponentId;
import io.mycelium.api.NodeId;
import io.mycelium.runtime.port.PortNames;
import java.time.Instant;
import java.time.InstantSource;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Predicate;

/** The audit events of all components of a test, in memory. */
final class HarnessAudit {
  /** Small, so that tests exercise paging and a page fits into a frame of the process tier. */
  private static final int PAGE = 4;

  private final List<Audit.Entry> entries = new ArrayList<>();

  synchronized List<Audit.Entry> entries() {
    return List.copyOf(entries);
  }

  private synchronized long add(
      ComponentId component, NodeId node, String type, int version, byte[] event) {
    PortNames.checkEvent(type, version, event);
    long number =
        1
            + entries.stream()
                .filter(e -> e.component().equals(component) && e.node().equals(node))
                .count();
    Instant now = InstantSource.system().instant();
    entries.add(
        new Audit.Entry(
            entries.size() + 1L, component, node, number, now, type, version, event.clone()));
    return number;
  }

  private List<Audit.Entry> page(long after, Predicate<ComponentId> wanted) {
    return entries().stream()
        .filter(entry -> entry.cursor() > after && wanted.test(entry.component()))
        .limit(PAGE)
        .toList();
  }

  Audit port(ComponentId component, NodeId node, boolean readsAll) {
    return new Audit() {
      @Override
      public long append(String type, int version, byte[] event) {
        return add(component, node, type, version, event);
      }

      @Override
      public List<Entry> read(long after) {
        return page(after, component::equals);
      }

      @Override
      public List<Entry> readAll(long after) {
        PortNames.checkReadsAll(readsAll);
        return page(after, _ -> true);
      }

      @Override
      public TaskPage readTasks(String cursor) {
        PortNames.checkReadsAll(readsAll);
        return new TaskPage(List.of(), "");
      }
    };
  }
}
