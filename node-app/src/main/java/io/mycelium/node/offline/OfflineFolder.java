package io.mycelium.node.offline;

import io.mycelium.actors.registry.ComponentRegistry;
import io.mycelium.actors.registry.StoredReleases;
import io.mycelium.actors.task.OfflineRun;
import io.mycelium.distribution.DurableFile;
import io.mycelium.node.link.LinkCodec;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.stream.Stream;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** The files that let a worker run residents without a link. Calls block. Thread-safe. */
public final class OfflineFolder {
  private static final Logger LOG = LoggerFactory.getLogger(OfflineFolder.class);
  private static final String RUN = ".run";

  private final Path root;
  private StandingOrders.Saved orders;
  private List<Long> releases = List.of();

  /**
   * The time that the worker has been without the fleet.
   *
   * @param contactMs the wall-clock time of the last contact
   * @param offlineMs the running time since then, which no change of the clock can shorten
   */
  public record Absence(long contactMs, long offlineMs) {
    /** The longer of the counted time and that by the clock. */
    public long lengthMs(long nowMs) {
      return Math.max(offlineMs, nowMs - contactMs);
    }
  }

  /** Reads the folder, which need not exist. */
  public OfflineFolder(Path root) {
    this.root = root;
    this.orders = read("orders", StandingOrders.Saved.class).orElse(StandingOrders.Saved.NONE);
  }

  /** The stored orders. */
  public synchronized StandingOrders.Saved orders() {
    return orders;
  }

  /** Stores the orders as they are now, if they have changed. */
  public synchronized void save(StandingOrders current) {
    StandingOrders.Saved now = current.saved();
    if (!now.equals(orders)) {
      try {
        write("orders", now);
      } catch (UncheckedIOException e) {
        // A full disk must not keep an order that the fleet has taken back.
        if (!now.orders().containsAll(orders.orders())
            && root.resolve("orders").toFile().delete()) {
          orders = StandingOrders.Saved.NONE;
        }
        throw e;
      }
      orders = now;
    }
  }

  /** Stores the release log, if it has changed. */
  public synchronized void save(ComponentRegistry registry) {
    List<Long> now = List.of(registry.lastIndex(), registry.verified().head().lastIndex());
    StoredReleases position = StoredReleases.of(registry);
    try {
      registry.store().force();
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
    if (!now.equals(releases)) {
      write("releases", position);
      releases = now;
    }
  }

  /** Stores the absence. */
  public synchronized void save(Absence absence) {
    write("absence", absence);
  }

  /** Stores a run, or its later state. */
  synchronized void save(OfflineRun run) {
    write(run.task() + "@" + run.attempt() + RUN, run);
  }

  /** The stored release log. */
  public Optional<StoredReleases> releases() {
    return read("releases", StoredReleases.class);
  }

  /** The stored absence; without one, every order has expired. */
  public Absence absence() {
    return read("absence", Absence.class).orElse(new Absence(0, 0));
  }

  /** Hands over the stored runs, oldest first, and deletes each afterwards. */
  public void drainRuns(Consumer<OfflineRun> report) {
    try (Stream<Path> files = Files.isDirectory(root) ? Files.list(root) : Stream.empty()) {
      Map<OfflineRun, Path> runs = new HashMap<>();
      files
          .filter(file -> file.toString().endsWith(RUN))
          .forEach(
              file ->
                  read(String.valueOf(file.getFileName()), OfflineRun.class)
                      .ifPresent(run -> runs.put(run, file)));
      for (OfflineRun run :
          runs.keySet().stream().sorted(Comparator.comparingLong(OfflineRun::fromMs)).toList()) {
        report.accept(run);
        Files.delete(Objects.requireNonNull(runs.get(run)));
      }
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  private <T> Optional<T> read(String name, Class<T> type) {
    Path file = root.resolve(name);
    try {
      return Files.exists(file)
          ? Optional.of(LinkCodec.read(Files.readAllBytes(file), type))
          : Optional.empty();
    } catch (IOException | IllegalArgumentException e) {
      LOG.warn("{} can't be read, and is ignored: {}", file, e.getMessage());
      return Optional.empty();
    }
  }

  private void write(String name, Object value) {
    try {
      DurableFile.replace(
          Files.createDirectories(root).resolve(name),
          LinkCodec.write(value.getClass(), value),
          DurableFile.OWNER_ONLY);
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }
}
