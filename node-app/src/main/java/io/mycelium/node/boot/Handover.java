package io.mycelium.node.boot;

import io.mycelium.distribution.Deadline;
import io.mycelium.machine.warden.HandoverReport;
import java.time.Duration;
import java.util.Collection;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.TimeUnit;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Runs the handover of a stopping member's last copies for a bounded time, and reports on it. */
final class Handover {
  private static final Logger LOG = LoggerFactory.getLogger(Handover.class);
  private static final Duration REPORT_EVERY = Duration.ofSeconds(1);
  private static final int MAX_NAMED = 10;

  /**
   * One kind of data.
   *
   * @param work hands it over; may block for any time, and is interrupted at the limit
   * @param remaining the last copies that the work has found and not handed over
   */
  record Part(String kind, Runnable work, Supplier<Collection<?>> remaining) {}

  private Handover() {}

  /** Runs the parts side by side, and returns the last report. */
  static HandoverReport run(
      List<Part> parts,
      Deadline end,
      BooleanSupplier othersRun,
      Consumer<HandoverReport> progress) {
    progress.accept(HandoverReport.of("", ""));
    ExecutorService threads = Executors.newVirtualThreadPerTaskExecutor();
    CompletableFuture<Boolean> checkedAll =
        CompletableFuture.allOf(
                parts.stream()
                    .map(part -> CompletableFuture.runAsync(part.work(), threads))
                    .toArray(CompletableFuture<?>[]::new))
            .thenApply(_ -> true)
            .exceptionally(
                failure -> {
                  LOG.info("the handover is incomplete: {}", failure.toString());
                  return false;
                })
            .completeOnTimeout(false, end.left().toMillis(), TimeUnit.MILLISECONDS);
    while (!checkedAll
        .thenApply(_ -> true)
        .completeOnTimeout(false, REPORT_EVERY.toMillis(), TimeUnit.MILLISECONDS)
        .join()) {
      progress.accept(HandoverReport.of(progress(parts), ""));
    }
    String warning = warning(parts, checkedAll.join(), othersRun.getAsBoolean());
    threads.shutdownNow();
    return HandoverReport.of("", warning);
  }

  private static String progress(List<Part> parts) {
    int left = parts.stream().mapToInt(part -> part.remaining().get().size()).sum();
    return left == 0
        ? ""
        : "handing over last copies, for at most %d s; %d left"
            .formatted(HandoverReport.LIMIT.toSeconds(), left);
  }

  private static String warning(List<Part> parts, boolean checkedAll, boolean othersRun) {
    String named =
        parts.stream().flatMap(part -> named(part).stream()).collect(Collectors.joining("; "));
    if (named.isEmpty()) {
      return checkedAll
          ? ""
          : "its search for last copies did not finish; run 'mycelium get problems' on another member";
    }
    if (!othersRun) {
      return "no other member runs, so this machine may have the only copies of " + named;
    }
    return "no other running member has %s%s. Work that needs them can't run until 'mycelium up' here, after which they are copied to a member with free space"
        .formatted(named, checkedAll ? "" : "; and perhaps more");
  }

  private static Optional<String> named(Part part) {
    List<String> all = part.remaining().get().stream().map(Object::toString).toList();
    return all.isEmpty()
        ? Optional.empty()
        : Optional.of(
            "the %s%s %s%s"
                .formatted(
                    part.kind(),
                    all.size() > 1 ? "s" : "",
                    all.stream().limit(MAX_NAMED).collect(Collectors.joining(", ")),
                    all.size() > MAX_NAMED
                        ? " and %d more".formatted(all.size() - MAX_NAMED)
                        : ""));
  }
}
