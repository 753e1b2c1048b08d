package io.mycelium.runtime.leak;

import java.io.IOException;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.StreamSupport;
import org.jspecify.annotations.Nullable;

/**
 * The slot that is blamed for a lack of memory. If the reachable objects fill at most half of the
 * heap, it is the slot whose code made the failing allocation; otherwise the one that retains more
 * than half of the heap. Without such a slot none is blamed, since the core may have filled the
 * heap too.
 *
 * @param slot the name of its loader
 * @param evidence the human-readable evidence
 */
record HeapBlame(String slot, String evidence) {
  private static final String LACK = "java.lang.OutOfMemoryError";
  private static final int HALF = 2;
  private static final int MEGABYTE = 1 << 20;

  /**
   * Finds the slot to blame.
   *
   * @param heap the heap when memory ran out, indexed with its arrays
   * @param maxHeapBytes the maximum size of the heap
   */
  static Optional<HeapBlame> of(Heap heap, long maxHeapBytes) throws IOException {
    RetainedSizes.Bytes bytes = RetainedSizes.of(heap);
    Map<Long, Long> loaderIds = new HashMap<>();
    HeapWalkMain.loaders(heap)
        .forEach((at, number) -> loaderIds.put(number, heap.file().id(at + 1)));
    Map<Long, String> names =
        Texts.of(heap, Set.copyOf(loaderIds.values()), "java.lang.ClassLoader", "name");
    long all = bytes.core() + bytes.byLoader().values().stream().mapToLong(each -> each).sum();
    if (all <= maxHeapBytes / HALF) {
      return asker(heap, names)
          .flatMap(
              name ->
                  named(
                      name,
                      "its code requested more than the heap can hold, with %d of %d MB in use"
                          .formatted(all / MEGABYTE, maxHeapBytes / MEGABYTE)));
    }
    return bytes.byLoader().entrySet().stream()
        .max(Comparator.comparingLong(Map.Entry::getValue))
        .filter(most -> most.getValue() > all / HALF)
        .flatMap(
            most ->
                named(
                    names.get(loaderIds.get(most.getKey())),
                    "it retained %d of %d MB when the heap was full"
                        .formatted(most.getValue() / MEGABYTE, all / MEGABYTE)));
  }

  private static Optional<HeapBlame> named(@Nullable String slot, String evidence) {
    return Optional.ofNullable(slot).map(name -> new HeapBlame(name, evidence));
  }

  /** In a dump, the thread that ran out of memory is the one that is constructing the error. */
  private static Optional<String> asker(Heap heap, Map<Long, String> names) {
    return StreamSupport.stream(heap.threads().spliterator(), false)
        .map(heap::frameClasses)
        .filter(frames -> !frames.isEmpty() && heap.className(frames.getFirst()).equals(LACK))
        .flatMap(List::stream)
        .flatMap(frame -> Optional.ofNullable(heap.type(frame)).stream())
        .flatMap(type -> Optional.ofNullable(names.get(type.loaderId())).stream())
        .findFirst();
  }
}
