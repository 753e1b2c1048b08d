package io.mycelium.machine.warden;

import io.mycelium.fleet.operator.WardenException;
import io.mycelium.machine.backup.ComponentArchives;
import io.mycelium.machine.backup.ComponentBackup;
import io.mycelium.machine.backup.FleetBackup;
import io.mycelium.machine.backup.LastBackup;
import io.mycelium.machine.backup.ScheduledBackup;
import io.mycelium.machine.identity.ClockRecord;
import io.mycelium.machine.identity.DirectoryOrigin;
import io.mycelium.machine.identity.Endorsement;
import io.mycelium.machine.identity.FleetDirectory;
import io.mycelium.machine.identity.FleetLock;
import io.mycelium.machine.identity.NodeRenewal;
import io.mycelium.machine.identity.PrivateFiles;
import io.mycelium.machine.identity.WardenKey;
import io.mycelium.machine.journal.ServedJournal;
import io.mycelium.machine.lease.LeaseWatch;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.SecureRandom;
import java.time.InstantSource;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HexFormat;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.Executors;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Consumer;
import java.util.stream.Collectors;

/** The process of a warden from its first check to its end. */
public final class WardenProgram {
  private static final int SECRET_BYTES = 16;
  private static final InstantSource CLOCK = InstantSource.system();

  private WardenProgram() {}

  /**
   * The settings of the warden.
   *
   * @param root the fleet directory
   * @param nodes how many nodes; 0 for as many as the fleet had before
   * @param ports where their APIs listen
   * @param detached whether this process runs in the background
   */
  public record Settings(Path root, int nodes, HttpPorts ports, boolean detached) {
    /** The settings of a warden in the foreground. */
    public Settings(Path root, int nodes, HttpPorts ports) {
      this(root, nodes, ports, false);
    }

    /** Refuses more nodes than one machine may have. */
    public Settings {
      if (nodes < 0 || nodes > FleetDirectory.MAX_NODES) {
        throw new WardenException(
            "the number of nodes is %d, it must be 1 to %d on one machine"
                .formatted(nodes, FleetDirectory.MAX_NODES));
      }
      root = root.toAbsolutePath().normalize();
    }
  }

  /**
   * Keeps the nodes of a fleet running until told to stop; refuses unusable settings. Nodes that
   * run already, because their warden has died, are adopted.
   *
   * @param changes called with each change of the state
   */
  public static void run(Settings settings, Consumer<WardenState> changes)
      throws InterruptedException {
    Path root = settings.root();
    FleetDirectory.requireUsable(root);
    // A worker waits by itself until its clock agrees with the fleet's.
    if (FleetDirectory.open(root).filter(FleetDirectory::isWorker).isEmpty()) {
      ClockRecord.requirePlausible(root, CLOCK.instant());
    }
    requireFreePorts(settings);
    SecureRandom random = new SecureRandom();
    CountDownLatch finished = new CountDownLatch(1);
    FleetLock lock = FleetLock.take(root);
    try (lock;
        ScheduledExecutorService timer =
            Executors.newSingleThreadScheduledExecutor(Thread.ofVirtual().factory())) {
      FleetDirectory fleet = FleetDirectory.openOrFound(root, CLOCK, random);
      List<String> names = names(fleet.nodeNames(), settings);
      // Reports problems of the existing nodes before one is added.
      fleet.nodeIds();
      KeptPort.dropIfCopied(root, former -> endLeftovers(fleet, former));
      LastBackup.of(root)
          .ifPresent(backup -> ClockRecord.noteIfRestored(root, backup, CLOCK.instant()));
      Runnable noteTime = () -> ClockRecord.note(root, CLOCK.instant());
      noteTime.run();
      long everyMs = ClockRecord.INTERVAL.toMillis();
      var _ = timer.scheduleWithFixedDelay(noteTime, everyMs, everyMs, TimeUnit.MILLISECONDS);
      Endorsement.createIn(fleet);
      ComponentArchives.handOver(fleet);
      names.forEach(name -> fleet.admit(name, CLOCK, random));
      if (fleet.isWorker()) {
        DirectoryOrigin.of(root).recordOnce();
      }
      keep(fleet, names, settings, random, changes, finished);
    } finally {
      finished.countDown();
    }
  }

  private static void endLeftovers(FleetDirectory fleet, Path formerRoot) {
    for (String name : fleet.nodeNames()) {
      Path node = fleet.node(name);
      LeaseWatch.endBeforeMove(node, formerRoot.resolve(fleet.root().relativize(node)));
    }
  }

  // Before anything is founded or started, so that a refusal leaves nothing behind.
  private static void requireFreePorts(Settings settings) {
    List<String> existing =
        FleetDirectory.open(settings.root()).map(FleetDirectory::nodeNames).orElse(List.of());
    Set<String> running =
        WardenState.read(settings.root()).stream()
            .flatMap(state -> state.nodes().stream())
            .filter(WardenState.NodeState::isRunning)
            .map(WardenState.NodeState::name)
            .collect(Collectors.toSet());
    List<String> names = names(existing, settings);
    settings.ports().requireFree(names.stream().filter(name -> !running.contains(name)).toList());
  }

  private static void keep(
      FleetDirectory fleet,
      List<String> names,
      Settings settings,
      SecureRandom random,
      Consumer<WardenState> changes,
      CountDownLatch finished)
      throws InterruptedException {
    List<WardenState.NodeState> before =
        WardenState.read(fleet.root()).map(WardenState::nodes).orElse(List.of());
    byte[] secret = new byte[SECRET_BYTES];
    random.nextBytes(secret);
    try (NodeLauncher launcher = launcher(fleet, names, before);
        ServedJournal journal = journal(fleet);
        BackupTimer backups = BackupTimer.of(fleet.root(), CLOCK)) {
      WardenPlan plan =
          new WardenPlan(
              fleet,
              names,
              settings.ports(),
              journal.connectionFile(),
              HexFormat.of().formatHex(secret),
              (file, progress) ->
                  FleetBackup.write(
                      fleet,
                      copy -> journal.backup(copy, progress),
                      file,
                      ComponentBackup.wantsStoredFiles(fleet),
                      progress),
              progress ->
                  ScheduledBackup.copyJournal(fleet, copy -> journal.backup(copy, progress)),
              new NodeRenewal(fleet, CLOCK, random)::renew,
              new NodeRenewal(fleet, CLOCK, random)::replace,
              journal::replacePasswords,
              launcher,
              new Successor(fleet.root(), settings.detached()));
      DeathRelay relay = new DeathRelay(fleet);
      WardenKey key = WardenKey.open(fleet.root());
      AtomicBoolean isFirstState = new AtomicBoolean(true);
      Warden warden =
          new Warden(
              plan,
              before,
              new Deaths(fleet.fleet(), key, CLOCK, relay),
              key,
              state -> {
                PrivateFiles.write(WardenState.file(fleet.root()), state);
                if (isFirstState.getAndSet(false)) {
                  var _ = RestartOrder.mark(fleet.root()).toFile().delete();
                }
                changes.accept(state);
              });
      // Any orderly end of this process ends its nodes first, and then the journal.
      Runtime.getRuntime()
          .addShutdownHook(Thread.ofPlatform().unstarted(() -> end(warden, finished)));
      launcher.closeSoon();
      if (!fleet.isWorker()) {
        backups.start();
      }
      HeapShrinker.start(journal::dropCache);
      warden.awaitStopped();
      if (warden.isRestarting()) {
        relay.finish();
      } else {
        removeState(fleet);
      }
    }
  }

  /** The first node's JVM starts while the journal opens, unless the node runs or is held. */
  private static NodeLauncher launcher(
      FleetDirectory fleet, List<String> names, List<WardenState.NodeState> before) {
    NodeLauncher launcher = new NodeLauncher(fleet.isWorker());
    String first = Collections.min(names);
    if (before.stream()
        .noneMatch(node -> node.name().equals(first) && (node.isRunning() || node.isHeld()))) {
      launcher.startAhead(fleet.node(first));
    }
    return launcher;
  }

  private static void end(Warden warden, CountDownLatch finished) {
    warden.close();
    try {
      finished.await();
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
    }
  }

  private static ServedJournal journal(FleetDirectory fleet) {
    try {
      return ServedJournal.start(fleet);
    } catch (RuntimeException e) {
      throw new WardenException("the journal can't be served: " + e.getMessage(), e);
    }
  }

  private static List<String> names(List<String> existing, Settings settings) {
    List<String> names = new ArrayList<>(existing);
    if (settings.nodes() > 0 && settings.nodes() < names.size()) {
      throw new WardenException(
          "--nodes %d is fewer than the %d nodes that the fleet in %s has; leave --nodes out to run"
                  .formatted(settings.nodes(), names.size(), settings.root())
              + " them all");
    }
    for (int i = 1; names.size() < settings.nodes(); i++) {
      String name = "node-" + i;
      if (!names.contains(name)) {
        names.add(name);
      }
    }
    if (names.isEmpty()) {
      throw new WardenException("the fleet has no nodes yet; give their number with --nodes");
    }
    return names;
  }

  private static void removeState(FleetDirectory fleet) {
    Path state = WardenState.file(fleet.root());
    try {
      Files.deleteIfExists(state);
    } catch (IOException e) {
      throw new WardenException("%s can't be removed: %s".formatted(state, e), e);
    }
  }
}
