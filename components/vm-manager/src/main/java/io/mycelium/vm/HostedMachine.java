package io.mycelium.vm;

import io.mycelium.api.NodeId;
import io.mycelium.api.TaskId;
import io.mycelium.support.Deadline;
import io.mycelium.vm.Requests.Request;
import java.io.IOException;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicReference;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** A machine whose guest runs on this node, from its start until it ends, moves or is left. */
final class HostedMachine {
  private static final Duration POLL = Duration.ofMillis(100);
  private static final Duration WANTED_INTERVAL = Duration.ofSeconds(2);
  private static final Duration SHUTDOWN_DELAY = Duration.ofSeconds(3);
  private static final Duration SOURCE_LIMIT = Duration.ofSeconds(5);
  private static final long MAX_CONSOLE_BYTES = 4 << 20;

  /** After QEMU has run this long, its earlier crashes no longer count. */
  private static final Duration MIN_UPTIME = Duration.ofSeconds(10);

  /** How the hosting has ended. */
  enum Outcome {
    /** The guest has powered off. */
    OFF,
    /** Its task was cancelled. */
    CANCELLED,
    /** Another guest owns the machine. */
    MOVED,
    /** QEMU has ended unasked; the record says whether the machine goes on. */
    LOST,
    /** The control thread has failed, and so does the task. */
    FAILED,
    /** The slot is unloading, and QEMU runs on for the next one. */
    LEFT
  }

  /** An outcome, with a sentence for the task's log or failure. */
  record End(Outcome outcome, String reason) {}

  private final Facilities facilities;
  private final MachineRecord started;
  private final MachineSpec spec;
  private final Guest guest;
  private final String origin;
  private final Checkpointer checkpointer;
  private final ReplicaSet replicas;
  private final List<MachineSpec.Port> unforwarded;
  private final Deadline settled = Deadline.after(MIN_UPTIME);
  private final AtomicInteger attempts = new AtomicInteger();
  private final AtomicReference<@Nullable End> end = new AtomicReference<>();
  private final CountDownLatch finished = new CountDownLatch(1);
  private Deadline nextWantedCheck = Deadline.after(WANTED_INTERVAL);
  private volatile String activity = "";
  private volatile String portProblem = "";

  /**
   * Hosts a guest that owns the record.
   *
   * @param origin how it came here, for people
   * @param unforwarded the ports that are still to be bound
   */
  HostedMachine(
      Facilities facilities,
      MachineRecord started,
      Guest guest,
      String origin,
      List<MachineSpec.Port> unforwarded) {
    this.facilities = facilities;
    this.started = started;
    this.spec = started.spec();
    this.guest = guest;
    this.origin = origin;
    this.unforwarded = new ArrayList<>(unforwarded);
    this.checkpointer = new Checkpointer(facilities, started, guest);
    this.replicas = new ReplicaSet(facilities, started, checkpointer);
  }

  TaskId task() {
    return started.task();
  }

  String id() {
    return started.owner().id();
  }

  String origin() {
    return origin;
  }

  /** Counts the attempts that watch it; without one it asks by itself whether it is wanted. */
  AtomicInteger attempts() {
    return attempts;
  }

  /** The nodes from which it could resume now. */
  List<NodeId> replicaNodes() {
    return record().stream()
        .flatMap(it -> it.readyNodes().stream())
        .filter(replicas::isCurrent)
        .toList();
  }

  String state() {
    return !activity.isEmpty() ? activity : guest.isPaused() ? "paused" : "running";
  }

  /** What an operator should know; empty if all is well. */
  String problem() {
    return Stream.of(checkpointer.problem(), replicas.problem(), portProblem)
        .filter(it -> !it.isEmpty())
        .findFirst()
        .orElse("");
  }

  int throttlePercent() {
    return checkpointer.throttlePercent();
  }

  /** Its end, once everything is cleaned up. */
  Optional<End> awaitEnd(Duration atMost) throws InterruptedException {
    return finished.await(atMost.toNanos(), TimeUnit.NANOSECONDS)
        ? Optional.ofNullable(end.get())
        : Optional.empty();
  }

  /** Ends the hosting; the first outcome stays. */
  void end(Outcome outcome, String reason) {
    if (end.compareAndSet(null, new End(outcome, reason)) && outcome != Outcome.LEFT) {
      guest.kill(reason);
    }
  }

  /** Kills the guest if its task is cancelled or over; returns whether it did. */
  boolean endIfUnwanted() {
    boolean unwanted = !facilities.context().tasks().isWanted(task());
    if (unwanted) {
      end(Outcome.CANCELLED, "the machine was switched off, because its task was cancelled");
    }
    return unwanted;
  }

  /** Kills the guest if the record names another; cheap, so it is called at each change. */
  void endIfReplaced() {
    if (record().isEmpty() && activity.isEmpty()) {
      end(Outcome.MOVED, "another node has taken over");
    }
  }

  private Optional<MachineRecord> record() {
    return facilities.store().cached(spec.name()).filter(it -> it.isOwnedBy(id()));
  }

  /**
   * The control thread. A store that is away must not stop a guest, so failures are only logged.
   */
  void run(Runnable cleanUp) {
    var _ = facilities.context().executor().submit(checkpointer::run);
    try {
      while (end.get() == null) {
        long seen = facilities.store().changes();
        try {
          step();
        } catch (IOException | RuntimeException e) {
          facilities
              .context()
              .log()
              .warn("machine %s: %s".formatted(spec.name(), MachineException.textOf(e)));
          var _ = guest.awaitEnd(Duration.ofSeconds(1));
        }
        facilities.store().awaitChange(seen, end.get() == null ? POLL : Duration.ZERO);
      }
    } catch (InterruptedException e) {
      end(Outcome.LEFT, "the component was unloaded");
    } finally {
      finish(cleanUp);
    }
  }

  private void step() throws IOException, InterruptedException {
    MachineRecord machine = record().orElse(null);
    if (machine == null || checkpointer.isFenced()) {
      end(Outcome.MOVED, "another node has taken over");
    } else if (guest.awaitEnd(Duration.ZERO)) {
      guestEnded(machine);
    } else {
      if (attempts.get() == 0 && nextWantedCheck.isOver()) {
        nextWantedCheck = Deadline.after(WANTED_INTERVAL);
        var _ = endIfUnwanted();
      }
      forwardPorts();
      limitConsole();
      replicas.reconcile(machine);
      facilities.requests().serve(spec.name(), task(), this::handle);
      if (machine.crashes() > 0 && settled.isOver()) {
        var _ = facilities.store().update(spec.name(), id(), it -> it.withCrashes(0));
      }
    }
  }

  private void guestEnded(MachineRecord machine) throws InterruptedException {
    if (guest.hasPoweredOff()) {
      end(Outcome.OFF, "the guest has powered off");
    } else {
      activity = "starting";
      boolean canResume = !machine.readyNodes().isEmpty();
      // The signal that stops a node may reach QEMU first. The unload then ends this as LEFT.
      Deadline.pause(canResume ? Duration.ZERO : SHUTDOWN_DELAY);
      end(Outcome.LOST, guest.failure());
    }
  }

  /** After a migration within one host, the source may still have the port. */
  private void forwardPorts() throws InterruptedException {
    String address = LocalMachines.forwardAddress(facilities.context());
    for (MachineSpec.Port port : List.copyOf(unforwarded)) {
      if (guest.forward(address, port)) {
        unforwarded.remove(port);
      }
    }
    portProblem =
        unforwarded.isEmpty() || !settled.isOver()
            ? ""
            : "port %d of %s is in use, and is not forwarded until it is free"
                .formatted(unforwarded.getFirst().host(), address);
  }

  private void limitConsole() throws IOException {
    Path log = guest.identity().folder().resolve(MachineFolders.CONSOLE_LOG);
    if (Files.size(log) > MAX_CONSOLE_BYTES) {
      FileChannel.open(log, StandardOpenOption.WRITE, StandardOpenOption.TRUNCATE_EXISTING).close();
    }
  }

  private Map<String, Object> handle(Request request) throws InterruptedException {
    try {
      return switch (request.operation()) {
        case "pause", "resume" -> {
          guest.setPaused(request.operation().equals("pause"));
          checkpointer.epochNow();
          yield Map.of("state", state());
        }
        case "stop" -> shutDown(request);
        case "migrate" -> migrate(request);
        default ->
            throw new MachineException(
                "the machine's host does not know '%s'".formatted(request.operation()));
      };
    } finally {
      activity = "";
    }
  }

  private Map<String, Object> shutDown(Request request) throws InterruptedException {
    activity = "stopping";
    guest.setPaused(false);
    // A guest that is still booting misses the button, so it is pressed again.
    for (Deadline limit = Deadline.after(request.limit()); !limit.isOver() && end.get() == null; ) {
      guest.pressPowerButton();
      if (guest.awaitEnd(Duration.ofSeconds(1))) {
        end(Outcome.OFF, guest.hasPoweredOff() ? "the guest has powered off" : guest.failure());
        return Map.of("state", "stopped");
      }
    }
    throw new MachineException(
        "the guest has ignored the power button for %d s and keeps running; raise --timeout, or switch it off with 'mycelium vm stop %s --force'"
            .formatted(request.limit().toSeconds(), spec.name()));
  }

  private Map<String, Object> migrate(Request request) throws InterruptedException {
    if (!request.to().matches("[0-9a-f]{64}") || !facilities.isMember(new NodeId(request.to()))) {
      throw new MachineException(
          "'%s' is not the id of a running node; see 'mycelium get nodes'".formatted(request.to()));
    }
    NodeId target = new NodeId(request.to());
    if (target.equals(facilities.context().node())) {
      // If this request has just brought the guest here, its source answers with the times.
      for (Deadline limit = Deadline.after(SOURCE_LIMIT);
          !settled.isOver()
              && !limit.isOver()
              && facilities.requests().pending(spec.name()).equals(Optional.of(request)); ) {
        Deadline.pause(POLL);
      }
      return Map.of("node", target.value());
    }
    if (spec.isBoundToItsNode()) {
      throw new MachineException(
          "machine %s has a writable disk, which exists only on its node; only machines with volumes or read-only disks can migrate"
              .formatted(spec.name()));
    }
    activity = "migrating";
    MachineRecord machine =
        record().orElseThrow(() -> new MachineException("another node has taken over"));
    Map<String, Object> result =
        new Migration(facilities, guest.identity(), replicas, checkpointer, request)
            .run(machine, target);
    end(Outcome.MOVED, "migrated to " + target.value());
    return result;
  }

  /** Each step is tried even if the one before has failed. */
  private void finish(Runnable cleanUp) {
    End last =
        Objects.requireNonNullElse(
            end.get(), new End(Outcome.FAILED, "its control thread has failed"));
    Outcome outcome = last.outcome();
    List<MachineRecord.Replica> listed = record().map(MachineRecord::replicas).orElse(List.of());
    List<Runnable> steps = new ArrayList<>(List.of(checkpointer::close));
    if (outcome == Outcome.LEFT) {
      steps.add(guest::disconnect);
    } else {
      steps.addAll(
          List.of(
              () -> guest.kill(last.reason()),
              cleanUp,
              () -> store(last),
              () -> listed.forEach(replicas::cancelUnlessRunning)));
    }
    for (Runnable step : steps) {
      try {
        step.run();
      } catch (RuntimeException e) {
        facilities
            .context()
            .log()
            .error("machine %s was not cleaned up fully".formatted(spec.name()), e);
      }
    }
    finished.countDown();
  }

  /** The end stays in the record until an attempt has seen it, since none may be watching now. */
  private void store(End last) {
    MachineStore store = facilities.store();
    switch (last.outcome()) {
      case CANCELLED -> store.delete(spec.name(), id());
      case LOST -> store.update(spec.name(), id(), it -> it.crashed(last.reason()));
      case OFF -> store.update(spec.name(), id(), it -> it.ownerEnded(MachineRecord.Owner.OFF));
      case FAILED -> store.update(spec.name(), id(), it -> it.ownerEnded(last.reason()));
      case MOVED, LEFT -> {}
    }
  }
}
