package io.mycelium.cli.fleet;

import io.mycelium.distribution.store.StatementStore;
import io.mycelium.fleet.operator.RefusedException;
import io.mycelium.machine.identity.FleetDirectory;
import io.mycelium.machine.journal.JournalSetup;
import io.mycelium.machine.settings.NodeFolders;
import io.mycelium.machine.warden.OwnProgram;
import io.mycelium.machine.warden.OwnProgram.MachineKind;
import io.mycelium.machine.warden.WardenClient;
import io.mycelium.machine.warden.WardenProgram;
import io.mycelium.machine.warden.WardenState;
import java.io.File;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** Starts a warden in a process of its own and waits until all its nodes are ready. */
final class DetachedWarden {
  /** The time for the JVMs and the journal to start, before a node's own limit applies. */
  private static final Duration LEAD = Duration.ofMinutes(1);

  private static final Duration END_LIMIT = Duration.ofSeconds(60);
  private static final long POLL_MS = 25;
  private static final String ERROR = "mycelium: ";

  private final WardenProgram.Settings settings;
  private final boolean adopting;
  private final Path data;
  private @Nullable Duration readyLimit;

  /**
   * A warden that has not been started.
   *
   * @param adopting whether nodes are running already; if so, a failed start does not stop them
   */
  DetachedWarden(WardenProgram.Settings settings, boolean adopting) {
    this.settings = settings;
    this.adopting = adopting;
    this.data = settings.root();
  }

  /**
   * The file that receives the warden's output.
   *
   * @param from the offset at which the output of this start begins
   */
  private record Log(Path file, long from) {}

  /** Returns when all nodes are ready; throws the reason if they can't become ready. */
  void start(FleetReport report) throws InterruptedException {
    Log log;
    Process process;
    try {
      log = log();
      process =
          OwnProgram.process(
                  OwnProgram.inOwnSession(
                      OwnProgram.warden(
                          List.of(
                              "--data",
                              data.toString(),
                              "--nodes",
                              Integer.toString(settings.nodes()),
                              "--http-port",
                              Integer.toString(settings.ports().first())),
                          kind())))
              .redirectInput(ProcessBuilder.Redirect.from(Path.of("/dev/null").toFile()))
              .redirectOutput(ProcessBuilder.Redirect.appendTo(log.file().toFile()))
              .redirectErrorStream(true)
              .start();
    } catch (IOException e) {
      throw new RefusedException(
          "the warden of %s can't be started (%s); choose another directory with --data"
              .formatted(data, e),
          e);
    }
    // The warden's session does not get the terminal's Ctrl-C.
    AtomicBoolean isWaiting = new AtomicBoolean(true);
    Runnable abort =
        () -> {
          if (isWaiting.getAndSet(false)) {
            if (!adopting) {
              process.destroy();
            }
            keep(log);
          }
        };
    Runtime.getRuntime().addShutdownHook(Thread.ofPlatform().unstarted(abort));
    try {
      awaitReady(process, log, report);
    } finally {
      if (isWaiting.getAndSet(false)) {
        keep(log);
      }
    }
  }

  private MachineKind kind() {
    if (FleetDirectory.open(data).filter(FleetDirectory::isWorker).isPresent()) {
      return MachineKind.WORKER;
    }
    return JournalSetup.current(data).isPresent()
        ? MachineKind.DATABASE
        : MachineKind.EMBEDDED_JOURNAL;
  }

  // A directory that is still to be founded must be empty, so the log begins beside it.
  private Log log() throws IOException {
    Path own = ownLog();
    if (Files.isDirectory(data)) {
      return new Log(own, Files.exists(own) ? Files.size(own) : 0);
    }
    Path parent = data.resolveSibling("");
    Files.createDirectories(parent);
    return new Log(Files.createTempFile(parent, ".mycelium-warden", ".log"), 0);
  }

  private Path ownLog() {
    return data.resolve("warden.log");
  }

  private void keep(Log log) {
    try {
      if (!log.file().equals(ownLog())) {
        if (Files.isDirectory(data)) {
          Files.move(log.file(), ownLog());
        } else {
          Files.delete(log.file());
        }
      }
    } catch (IOException e) {
      throw new RefusedException("the log %s can't be moved: %s".formatted(log.file(), e), e);
    }
  }

  private void awaitReady(Process process, Log log, FleetReport report)
      throws InterruptedException {
    long progressed = System.nanoTime();
    long ready = 0;
    long read = 0;
    while (!isTooLong(Duration.ofNanos(System.nanoTime() - progressed))) {
      Optional<WardenState> state =
          WardenClient.find(data)
              .map(WardenClient::state)
              .filter(each -> each.pid() == process.pid());
      if (state.isPresent()) {
        report.show(state.get());
        long now = state.get().nodes().stream().filter(WardenState.NodeState::isReady).count();
        long readNow = releasesRead();
        if (now > ready || readNow > read) {
          // Nodes start a few at a time, and a long release log takes minutes to verify, so
          // progress with either restarts the time limit.
          read = readNow;
          ready = now;
          progressed = System.nanoTime();
        }
        if (FleetReport.isComplete(state.get())) {
          FleetReport.requireOneRunning(state.get());
          return;
        }
      }
      if (report.refusal().isPresent()) {
        fail(process, report.refusal().get());
      }
      if (process.waitFor(POLL_MS, TimeUnit.MILLISECONDS)) {
        throw new RefusedException(lastError(log));
      }
    }
    fail(
        process,
        "no further node became ready within %d s; see %s/nodes/*/node.log. On a slow machine, raise mycelium.start-limit in %s"
            .formatted(readyLimit().toSeconds(), data, data.resolve(FleetDirectory.OPERATOR_FILE)));
  }

  /** Only a slow start spends time on reading the settings. */
  private boolean isTooLong(Duration wait) {
    return wait.compareTo(LEAD) > 0 && wait.compareTo(readyLimit()) > 0;
  }

  private Duration readyLimit() {
    if (readyLimit == null) {
      readyLimit = LEAD.plus(SettingsCheck.longestStartLimit(data).orElse(LEAD));
    }
    return readyLimit;
  }

  /** A number that rises while the nodes read the release log. */
  private long releasesRead() {
    File[] nodes = data.resolve("nodes").toFile().listFiles();
    return Stream.of(nodes == null ? new File[0] : nodes)
        .map(node -> new NodeFolders(node.toPath()).releases().resolve(StatementStore.INDEX))
        .mapToLong(index -> index.toFile().length())
        .sum();
  }

  private void fail(Process process, String why) throws InterruptedException {
    if (adopting) {
      throw new RefusedException(
          why
              + ("; the warden (process %d) keeps the started nodes running and"
                      + " retries the others")
                  .formatted(process.pid()));
    }
    process.destroy();
    process.waitFor(END_LIMIT.toSeconds(), TimeUnit.SECONDS);
    throw new RefusedException(why);
  }

  private static String lastError(Log log) {
    try {
      byte[] all = Files.readAllBytes(log.file());
      int from = log.from() > all.length ? 0 : (int) log.from();
      List<String> lines =
          new String(all, from, all.length - from, StandardCharsets.UTF_8).lines().toList();
      return lines.stream()
          .filter(line -> line.startsWith(ERROR))
          .reduce((first, second) -> second)
          .map(line -> line.substring(ERROR.length()))
          .orElse("the warden ended: " + (lines.isEmpty() ? "no output" : lines.getLast()));
    } catch (IOException e) {
      return "the warden ended, and %s can't be read: %s".formatted(log.file(), e);
    }
  }
}
