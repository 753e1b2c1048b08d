package io.mycelium.runtime.layer;

import io.mycelium.runtime.SlotPrograms;
import io.mycelium.runtime.context.SlotThreads;
import io.mycelium.runtime.loader.SlotLoader;
import io.mycelium.runtime.memory.ClassMemory;
import io.mycelium.runtime.memory.MemoryFigure;
import io.mycelium.runtime.memory.MemoryFigure.Kind;
import io.mycelium.runtime.memory.ThreadMemory;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.OptionalLong;
import java.util.function.LongSupplier;

/**
 * Measures the memory of the slots in this JVM. Classes, threads and programs are counted
 * periodically, arenas and WebAssembly memory always, and the heap on request. Until the heap is
 * measured, a slot counts with its declared memory if that is more, so that memory it may still
 * fill is not given to others.
 */
final class SlotMeasures {
  private final ClassMemory classes;
  private final ThreadMemory around = new ThreadMemory(SlotLoader.class::isInstance);
  private final long bytesEach = ThreadMemory.bytesEach();
  private final LongSupplier nanos;
  private volatile HeapReading heap = new HeapReading(Map.of(), 0);

  private record HeapReading(Map<Long, Long> byLoader, long atNanos) {}

  SlotMeasures(ClassMemory classes, LongSupplier nanos) {
    this.classes = classes;
    this.nanos = nanos;
  }

  /** Counts classes and threads if that is due; takes some milliseconds. */
  void countIfDue() {
    classes.countIfDue();
    around.countIfWanted();
  }

  /** Records the measured heap that the loaders of slots retain, by loader number. */
  void heapMeasured(Map<Long, Long> byLoader) {
    heap = new HeapReading(Map.copyOf(byLoader), nanos.getAsLong());
  }

  /**
   * The sum of the figures.
   *
   * @param declaredBytes the memory that the manifest declares; 0 for none
   */
  long bytes(
      SlotCode code,
      SlotThreads threads,
      long arenaBytes,
      SlotPrograms.Held programs,
      long declaredBytes) {
    long others = besideTheHeap(code, threads, arenaBytes);
    Long dumped = heap.byLoader().get(code.number());
    return others
        + Math.max(dumped == null ? declaredBytes - others : dumped, code.heapBytes())
        + programs.residentBytes();
  }

  /** The parts of that sum; the parameters are those of {@link #bytes}. */
  List<MemoryFigure> figures(
      SlotCode code,
      SlotThreads threads,
      long arenaBytes,
      SlotPrograms.Held programs,
      long declaredBytes) {
    List<MemoryFigure> figures = new ArrayList<>();
    figures.add(classes(code));
    figures.add(heap(code, declaredBytes - besideTheHeap(code, threads, arenaBytes)));
    figures.add(
        new MemoryFigure(
            Kind.ARENAS, arenaBytes, "counted by context.arena", "other arenas are not counted"));
    figures.add(threads(code, threads));
    figures.addAll(programs.figures());
    return figures;
  }

  private long besideTheHeap(SlotCode code, SlotThreads threads, long arenaBytes) {
    return classes.of(loader(code)).orElse(code.classBytes()) + arenaBytes + stacks(code, threads);
  }

  /**
   * The stacks of the threads that the runtime started, and of those started outside the context.
   */
  private long stacks(SlotCode code, SlotThreads threads) {
    return threads.platform() * code.stackBytes() + around.of(loader(code)) * bytesEach;
  }

  private MemoryFigure threads(SlotCode code, SlotThreads threads) {
    return new MemoryFigure(
        Kind.THREADS,
        stacks(code, threads),
        ("%d platform threads, at %d KiB for each that the component started itself; %d"
                + " virtual threads")
            .formatted(
                threads.platform() + around.of(loader(code)),
                bytesEach >> 10,
                threads.count() - threads.platform()),
        "actual stack use may be higher or lower; stacks of virtual threads are on the heap");
  }

  private MemoryFigure classes(SlotCode code) {
    OptionalLong counted = classes.of(loader(code));
    return counted.isPresent()
        ? new MemoryFigure(
            Kind.CLASSES,
            counted.getAsLong(),
            "metaspace that the JVM has committed for its loader",
            "measured %s ago".formatted(seconds(classes.age())))
        : new MemoryFigure(
            Kind.CLASSES,
            code.classBytes(),
            "the class files that were defined",
            "the JVM uses one to five times as much; it is measured within %s"
                .formatted(seconds(ClassMemory.INTERVAL)));
  }

  private MemoryFigure heap(SlotCode code, long declaredLeft) {
    HeapReading measured = heap;
    Long bytes = measured.byLoader().get(code.number());
    if (bytes != null && bytes >= code.heapBytes()) {
      return new MemoryFigure(
          Kind.HEAP,
          bytes,
          "retained size in a heap dump",
          "measured %s ago; objects shared by several slots are counted for one of them"
              .formatted(seconds(Duration.ofNanos(nanos.getAsLong() - measured.atNanos()))));
    }
    if (bytes == null && declaredLeft > code.heapBytes()) {
      return new MemoryFigure(
          Kind.HEAP,
          declaredLeft,
          "not measured: the memory declared in its manifest, minus its other parts",
          "unknown until 'memory measure'");
    }
    return code.heapBytes() > 0
        ? new MemoryFigure(
            Kind.HEAP,
            code.heapBytes(),
            "the memory of its modules",
            "the runtime's own overhead is not counted")
        : new MemoryFigure(Kind.HEAP, 0, "not measured", "unknown until 'memory measure'");
  }

  private static String loader(SlotCode code) {
    String name = code.loader().getName();
    return name == null ? "" : name;
  }

  private static String seconds(Duration duration) {
    return duration.toSeconds() + " s";
  }
}
