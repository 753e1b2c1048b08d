package io.mycelium.testbed.support;

import io.mycelium.testbed.Fleet;
import io.mycelium.testbed.HostFleet;
import io.mycelium.testbed.HostInternals;
import io.mycelium.testbed.Internals;
import io.mycelium.testbed.TaskOrder;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.InstantSource;
import java.util.ArrayList;
import java.util.List;
import java.util.LongSummaryStatistics;
import java.util.Map;
import java.util.NavigableMap;
import java.util.TreeMap;
import java.util.function.LongPredicate;
import java.util.stream.Stream;

/**
 * Tasks with an effect outside the fleet: each attempt appends its number and the time to the
 * task's file, five times a second. The files show when the attempts really ran.
 */
public record Ticks(Path folder) {
  public static final String COMPONENT = "ticker";

  /**
   * When the machine's monotonic clock was zero. Ticks count from it, so no clock step moves them.
   */
  private static final long ORIGIN_MS =
      InstantSource.system().millis() - System.nanoTime() / 1_000_000;

  private static final String SOURCE =
      """
      package demo;
      import io.mycelium.api.*;
      import java.nio.file.*;
      import java.time.*;
      import java.util.*;
      public final class Main implements Component {
        private ComponentContext context;
        public void start(ComponentContext c) { context = c; }
        public byte[] run(TaskContext t) throws Exception {
          String[] order = new String(t.input()).split("\\"")[3].split(" ", 3);
          long millis = Long.parseLong(order[0]);
          long origin = Long.parseLong(order[1]);
          Path folder = Path.of(order[2]);
          switch (t.operation()) {
            case "idle" -> t.awaitCancelled(Duration.ofMillis(millis));
            case "tick" -> tick(t, folder, millis, origin);
            default -> {
              String loop = "while :; do echo $0 $(date +%s%3N) >>$1.program; sleep 0.2; done";
              var command = List.of("sh", "-c", loop, "" + t.attempt(), t.task().value());
              var path = Map.of("PATH", "/usr/bin:/bin");
              var spec = new Processes.Spec(t.task(), command, path, folder, 1 << 24);
              var program = context.processes().start(spec);
              try {
                tick(t, folder, millis, origin);
              } finally {
                program.stop(Duration.ZERO);
              }
            }
          }
          return ("" + t.attempt()).getBytes();
        }
        private void tick(TaskContext t, Path folder, long millis, long origin) throws Exception {
          Path file = folder.resolve(t.task().value());
          InstantSource clock = () -> Instant.ofEpochMilli(origin + System.nanoTime() / 1_000_000);
          long end = clock.millis() + millis;
          do {
            String line = t.attempt() + " " + clock.millis() + "\\n";
            Files.writeString(file, line, StandardOpenOption.CREATE, StandardOpenOption.APPEND);
            t.progress(0.5, "ticking");
          } while (clock.millis() < end && !t.awaitCancelled(Duration.ofMillis(200)));
        }
      }
      """;

  private static final WrittenComponent WRITTEN =
      new WrittenComponent(COMPONENT, "1.0.0", SOURCE, "", "", "");

  /** Publishes the component. */
  public static Ticks publish(Fleet fleet) {
    WRITTEN.publish(fleet);
    return in(fleet.work());
  }

  /** The same from the client host. */
  public static Ticks publish(HostFleet fleet) {
    Path work = fleet.work();
    Path bundle =
        fleet.publisher().sign(WRITTEN.prepare(Internals.home(), work), "1h", "ticker.bundle");
    String publisher = work.resolve("publisher.pub").toString();
    fleet.verbs().done("release", "delegate", COMPONENT, publisher, "--key", "" + fleet.rootKey());
    fleet.publisher().release(bundle);
    HostInternals.awaitRelease(fleet, COMPONENT);
    return in(work);
  }

  /** The component's prepared folder, for a test that publishes it itself. */
  public static Path prepare(Path work) {
    return WRITTEN.prepare(Internals.home(), work);
  }

  public static Ticks in(Path work) {
    try {
      return new Ticks(Files.createDirectories(work.resolve("ticks")));
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  /** A task that ticks for this long. */
  public TaskOrder task(String id, Duration time) {
    return order("tick", id, time);
  }

  /** The same with a program that ticks into {@code ID.program} until it is killed. */
  public TaskOrder withProgram(String id, Duration time) {
    return order("program", id, time);
  }

  /** A task that only takes this long. */
  public TaskOrder idle(String id, Duration time) {
    return order("idle", id, time);
  }

  private TaskOrder order(String operation, String id, Duration time) {
    return TaskOrder.running(COMPONENT, operation)
        .withId(id)
        .with(Map.of("order", time.toMillis() + " " + ORIGIN_MS + " " + folder));
  }

  /** The times of the ticks in a file, by attempt. */
  public NavigableMap<Long, LongSummaryStatistics> of(String file) {
    NavigableMap<Long, LongSummaryStatistics> attempts = new TreeMap<>();
    try {
      Path path = folder.resolve(file);
      for (String line : Files.exists(path) ? Files.readAllLines(path) : List.<String>of()) {
        String[] words = line.split(" ", -1);
        // A program whose date command was killed writes no time.
        if (words.length == 2 && !words[1].isEmpty()) {
          attempts
              .computeIfAbsent(Long.parseLong(words[0]), _ -> new LongSummaryStatistics())
              .accept(Long.parseLong(words[1]));
        }
      }
      return attempts;
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  /** Each attempt that ticked after the next one had begun, unless its last tick is excused. */
  public List<String> overlaps(LongPredicate isExcused) {
    List<String> overlaps = new ArrayList<>();
    try (Stream<Path> files = Files.list(folder)) {
      for (String file : files.map(each -> each.getFileName().toString()).toList()) {
        var attempts = of(file);
        attempts.forEach(
            (attempt, ticks) -> {
              var next = attempts.higherEntry(attempt);
              if (next != null
                  && next.getValue().getMin() < ticks.getMax()
                  && !isExcused.test(ticks.getMax())) {
                overlaps.add(
                    "%s: attempt %d ran until %d, the next from %d"
                        .formatted(file, attempt, ticks.getMax(), next.getValue().getMin()));
              }
            });
      }
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
    return overlaps;
  }
}
