package io.mycelium.node.api.node;

import io.mycelium.actors.agent.memory.MemoryReading;
import io.mycelium.actors.agent.memory.MemoryReading.SlotMemory;
import io.mycelium.api.NodeId;
import io.mycelium.fleet.api.Outcome;
import io.mycelium.fleet.api.Principal;
import io.mycelium.fleet.api.Report;
import io.mycelium.fleet.api.Resource;
import io.mycelium.fleet.routes.NodesApi.HeapMeasurementFacts;
import io.mycelium.fleet.routes.NodesApi.MemoryReportFacts;
import io.mycelium.fleet.routes.NodesApi.SlotFigure;
import io.mycelium.fleet.routes.NodesApi.SlotMemoryFacts;
import io.mycelium.node.api.MemoryControl;
import io.mycelium.runtime.leak.RetainedHeap;
import io.mycelium.runtime.memory.MemoryFigure;
import java.util.EnumMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.function.Supplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** The memory of the components of this node as the API shows it. */
public final class MemoryOrders implements MemoryControl {
  private static final Logger LOG = LoggerFactory.getLogger(MemoryOrders.class);

  private final NodeId node;
  private final Supplier<MemoryReading> reading;
  private final Supplier<CompletableFuture<RetainedHeap.Answer>> measure;

  /**
   * The memory of a node.
   *
   * @param reading the last measurement of the memory in use
   * @param measure measures the heap; completes within the time limit of that search
   */
  public MemoryOrders(
      NodeId node,
      Supplier<MemoryReading> reading,
      Supplier<CompletableFuture<RetainedHeap.Answer>> measure) {
    this.node = node;
    this.reading = reading;
    this.measure = measure;
  }

  @Override
  public Report slots() {
    MemoryReading now = reading.get();
    MemoryReportFacts facts =
        new MemoryReportFacts(
            node.value(),
            now.usedBytes(),
            now.idleBytes(),
            now.leakedBytes(),
            now.limits().targetBytes(),
            now.limits().softBytes(),
            now.limits().hardBytes(),
            now.evictions(),
            now.regretted(),
            now.idleRegretted());
    return new Report(facts.fields(), now.slots().stream().map(MemoryOrders::slot).toList());
  }

  private static Resource slot(SlotMemory slot) {
    Map<MemoryFigure.Kind, Long> parts = new EnumMap<>(MemoryFigure.Kind.class);
    slot.figures().forEach(figure -> parts.put(figure.kind(), figure.bytes()));
    return Resource.of(
        "%s-%d".formatted(slot.slot().component(), slot.slot().generation()),
        new SlotMemoryFacts(
            slot.slot().component().value(),
            slot.slot().generation(),
            slot.version().toString(),
            slot.state(),
            slot.users(),
            slot.bytes(),
            parts.get(MemoryFigure.Kind.CLASSES),
            parts.get(MemoryFigure.Kind.HEAP),
            parts.get(MemoryFigure.Kind.ARENAS),
            parts.get(MemoryFigure.Kind.THREADS),
            parts.get(MemoryFigure.Kind.PROCESSES),
            parts.get(MemoryFigure.Kind.PROGRAMS),
            slot.figures().stream().map(MemoryOrders::figure).toList()));
  }

  private static SlotFigure figure(MemoryFigure figure) {
    String part = figure.kind().name().toLowerCase(Locale.ROOT);
    return new SlotFigure(part, figure.bytes(), figure.method(), figure.error());
  }

  @Override
  public Outcome measure(Principal who) {
    LOG.info("{} has the heap measured", who.name());
    return switch (measure.get().join()) {
      case RetainedHeap.Answer.Sizes(Map<Long, Long> byLoader) -> {
        List<Long> sizes = List.copyOf(byLoader.values());
        yield Outcome.done(
            node.value(),
            new HeapMeasurementFacts(
                sizes.size(), sizes.stream().mapToLong(Long::longValue).sum()));
      }
      case RetainedHeap.Answer.NoDump(String reason) ->
          new Outcome.Refused(
              Outcome.Reason.UNAVAILABLE, "the heap can't be measured now: " + reason);
    };
  }
}
