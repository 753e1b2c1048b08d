package io.mycelium.runtime.memory;

import java.util.List;

/**
 * One part of a slot's memory.
 *
 * @param kind the kind of memory
 * @param bytes its size
 * @param method the human-readable method of measurement
 * @param error the human-readable margin of error
 */
public record MemoryFigure(Kind kind, long bytes, String method, String error) {
  /** The parts. */
  public enum Kind {
    /** The metaspace of the slot's classes. */
    CLASSES,
    /** The heap that the slot retains. */
    HEAP,
    /** Memory outside of the heap that was taken by {@code context.arena}. */
    ARENAS,
    /** The stacks of the slot's threads, unless they are on the heap. */
    THREADS,
    /** The slot's own processes. */
    PROCESSES,
    /** The slot's external programs, which pass to the next slot. */
    PROGRAMS
  }

  /**
   * The memory that an unload frees: all but that of external programs, which outlive the slot.
   *
   * @param figures the parts of the slot's memory
   * @param whole the slot's total memory
   */
  public static long bytesWithoutPrograms(List<MemoryFigure> figures, long whole) {
    long programs =
        figures.stream()
            .filter(figure -> figure.kind() == Kind.PROGRAMS)
            .mapToLong(MemoryFigure::bytes)
            .sum();
    return Math.max(0, whole - programs);
  }

  /** Refuses a negative size. */
  public MemoryFigure {
    if (bytes < 0) {
      throw new IllegalArgumentException("%s takes %d bytes".formatted(kind, bytes));
    }
  }
}
