package io.mycelium.cli.fleet;

import io.mycelium.api.NodeId;
import io.mycelium.cli.base.FleetCommand;
import io.mycelium.cli.client.LocalNodes;
import io.mycelium.cli.client.SecondsConverter;
import io.mycelium.cli.output.ExitCodes;
import io.mycelium.cli.output.ProgressLines;
import io.mycelium.cli.output.TerminalText;
import io.mycelium.cli.task.Unfinished;
import io.mycelium.distribution.Deadline;
import io.mycelium.distribution.release.RevokedNode;
import io.mycelium.fleet.api.Resource;
import io.mycelium.fleet.client.Polling;
import io.mycelium.fleet.operator.RefusedException;
import io.mycelium.fleet.operator.WardenException;
import io.mycelium.fleet.routes.DrainWork;
import io.mycelium.machine.identity.FleetDirectory;
import io.mycelium.machine.identity.RevokedNodes;
import io.mycelium.machine.join.LeaveClient;
import io.mycelium.machine.settings.NodeFolders;
import io.mycelium.machine.settings.UncopiedLogs;
import io.mycelium.machine.warden.ControlLine;
import io.mycelium.machine.warden.WardenClient;
import io.mycelium.machine.warden.WardenState;
import java.time.Duration;
import java.time.InstantSource;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.UUID;
import java.util.function.BooleanSupplier;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

/** Takes the worker of this directory out of its fleet. */
@Command(
    name = "leave",
    description =
        "Drains this worker, removes it from its fleet for good, and stops it. Needs no token, and deletes no file.")
public final class LeaveCommand extends FleetCommand {
  private static final Duration POLL = Duration.ofMillis(200);
  private static final Duration LOG_PATIENCE = Duration.ofSeconds(20);
  private static final Duration STOP_LIMIT = Duration.ofSeconds(60);
  private static final int MAX_NAMED = 5;

  @Option(
      names = "--timeout",
      paramLabel = "DURATION",
      converter = SecondsConverter.class,
      defaultValue = "5m",
      description = "How long its tasks get to move or end (default: ${DEFAULT-VALUE}).")
  private Duration timeout = Duration.ZERO;

  @Option(
      names = "--force",
      description =
          "Leaves even if tasks are still here after the timeout, logs have no other copy, or the directory comes from another disk or machine.")
  private boolean force;

  private long incarnation;

  @Override
  public Integer call() {
    FleetDirectory here = worker();
    String name = here.nodeNames().getFirst();
    if (here.revocation(name).isEmpty()) {
      Unfinished unfinished =
          Unfinished.of(
              "%s may be drained or stopped, but has not finished leaving".formatted(name),
              "To go on, repeat the command.");
      try (Unfinished.Hook _ = unfinished.onExit(err())) {
        leave(here, name);
      }
    }
    String done =
        "%s has left the fleet; %s still has the data of its components, and can be deleted"
            .formatted(name, here.root());
    done(new Resource(name, Map.of("state", "left")), done);
    // The warden goes last: in a container, its end also ends this command.
    Optional<WardenClient> warden = WardenClient.find(here.root());
    if (warden.isPresent()) {
      var _ = warden.get().order("stop", "");
      if (!warden.get().awaitEnd(STOP_LIMIT)) {
        say("note: its warden still runs; stop it with 'mycelium down'");
      }
    }
    return ExitCodes.DONE;
  }

  private FleetDirectory worker() {
    if (FleetDirectory.open(fleet.data()).filter(FleetDirectory::isWorker).isEmpty()) {
      throw new RefusedException(
          "%s is not the directory of a worker; name one with --data, or take a node out with 'mycelium node remove NODE'"
              .formatted(fleet.data()));
    }
    return FleetDirectory.open(fleet.data()).orElseThrow();
  }

  private void leave(FleetDirectory here, String name) {
    LeaveClient members =
        new LeaveClient(here, name, InstantSource.system(), this::incarnation, this::say);
    members.requireOriginal(force);
    UncopiedLogs logs = new UncopiedLogs(new NodeFolders(here.node(name)));
    boolean runs = runs();
    if (runs) {
      drain(members, name);
      say("handing over its logs");
      await(() -> logs.all().isEmpty(), LOG_PATIENCE);
    }
    if (!force && !logs.all().isEmpty()) {
      throw refusal(
          name,
          "it has the only copy of the logs of %s; they are copied while it %s"
              .formatted(
                  some(logs.all()),
                  runs
                      ? "is connected and a member has free space for them (mycelium.files.max-bytes)"
                      : "runs, so start it with 'mycelium up'"),
          runs);
    }
    remove(members, name, runs).notes().forEach(note -> say("note: " + note));
    // The warden finds this reason, and starts neither the worker nor its offline residents.
    var _ =
        RevokedNodes.open(here.revoked())
            .keep(
                List.of(
                    new RevokedNode(
                        new NodeId(here.identity(name).nodeId()), 0, FleetDirectory.LEFT)));
    if (!logs.all().isEmpty()) {
      say(
          "note: the logs of %s are only in %s"
              .formatted(some(logs.all()), logs.node().attemptLogs()));
    }
  }

  private void drain(LeaveClient members, String name) {
    say("draining " + name);
    String id = UUID.randomUUID().toString();
    ProgressLines progress = new ProgressLines(err(), "");
    DrainWork work = members.drain(id, timeout);
    for (; work.isRunning(); work = members.drain(id, timeout)) {
      if (!work.lines().isEmpty()) {
        progress.accept(TerminalText.line(work.lines().getLast().text()));
      }
      Polling.pause(POLL);
    }
    if (!force && !work.reason().isEmpty()) {
      throw refusal(name, "its drain has ended early: " + work.reason(), false);
    }
    if (!work.tasks().isEmpty()) {
      String left =
          "%s did not move or end within %d s".formatted(some(work.tasks()), timeout.toSeconds());
      if (!force) {
        throw refusal(name, left + "; cancel them, or raise --timeout", true);
      }
      say("note: " + left);
    }
  }

  /** A worker that stops in order tells the fleet, which then need not wait for its lease. */
  private DrainWork remove(LeaveClient members, String name, boolean runs) {
    if (!runs) {
      return members.remove();
    }
    say("stopping " + name);
    var _ = fleet.warden().order("end", name);
    await(() -> !runs(), STOP_LIMIT);
    try {
      return members.remove();
    } catch (WardenException e) {
      var _ = fleet.warden().order("release", name);
      throw e;
    }
  }

  /** The incarnation of this directory's last process that this command has seen ready. */
  private long incarnation() {
    for (WardenState.NodeState node : LocalNodes.all(fleet.data())) {
      ControlLine.Ready ready = node.ready();
      if (ready != null && node.isRunning()) {
        incarnation = ready.artery().uid();
      }
    }
    return incarnation;
  }

  private boolean runs() {
    return !LocalNodes.running(fleet.data()).isEmpty();
  }

  private static void await(BooleanSupplier condition, Duration limit) {
    Deadline end = Deadline.after(limit);
    while (!condition.getAsBoolean() && !end.isOver()) {
      Polling.pause(POLL);
    }
  }

  private static RefusedException refusal(String name, String why, boolean drained) {
    return new RefusedException(
        "%s has not left: %s. --force leaves all the same%s"
            .formatted(
                name,
                why,
                drained
                    ? "; it stays drained until 'mycelium node resume %s'".formatted(name)
                    : ""));
  }

  private static String some(List<String> names) {
    return TerminalText.some(names, MAX_NAMED);
  }

  private void say(String text) {
    note(TerminalText.line(text));
  }
}
