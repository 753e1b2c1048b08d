package io.mycelium.cli.fleet;

import io.mycelium.cli.autostart.RunningUnit;
import io.mycelium.cli.autostart.UnitVariables;
import io.mycelium.cli.base.FleetCommand;
import io.mycelium.fleet.api.Resource;
import io.mycelium.fleet.operator.OperatorWords;
import io.mycelium.fleet.operator.ProgramVersion;
import io.mycelium.fleet.operator.RefusedException;
import io.mycelium.fleet.operator.WardenException;
import io.mycelium.machine.identity.FleetDirectory;
import io.mycelium.machine.identity.FleetMember;
import io.mycelium.machine.warden.ProcessMark;
import io.mycelium.machine.warden.RestartOrder;
import io.mycelium.machine.warden.RestartPlan;
import io.mycelium.machine.warden.WardenClient;
import io.mycelium.runtime.confinement.DirectoryTag;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

/** Replaces the warden and the nodes of this machine by this program. */
@Command(
    name = "restart",
    description =
        "Replaces this machine's warden and nodes by the program that you call, and keeps the programs in the sandbox. Use it to upgrade, and to apply mycelium.conf. Checks settings and versions first, and names the work that starts again.")
public final class RestartCommand extends FleetCommand {
  @Option(
      names = "--dry-run",
      description = "Checks, names the work that would start again, and stops nothing.")
  private boolean dryRun;

  @Option(
      names = "--force",
      description =
          "Restarts although a node or the fleet does not confirm that the programs are kept.")
  private boolean force;

  @Override
  public Integer call() throws InterruptedException {
    Path data = fleet.data();
    WardenClient warden =
        WardenClient.find(data)
            .orElseThrow(
                () ->
                    new RefusedException(
                        "no warden runs in %s; start its systemd unit, or run 'mycelium up --detach'. Paused programs go on then"
                            .formatted(data)));
    RestartOrder order = new RestartOrder(launcher(), UnitVariables.ofThisCommand(), force);
    RestartPlan plan;
    ProcessMark starter;
    try {
      plan = check(warden, order);
      describe(plan, order);
      if (dryRun) {
        return done(result("checked", plan), "the checks have passed; nothing was stopped");
      }
      starter = warden.restart(order);
    } catch (WardenException e) {
      throw new RefusedException("not restarted: " + OperatorWords.of(e));
    }
    note("restarting; this goes on if you interrupt the command");
    new RestartWait(data, warden.state().process(), starter, plan.mode())
        .untilReady(new FleetReport(err(), err()));
    return done(
        result("restarted", plan),
        "the nodes in %s have restarted with version %s".formatted(data, ProgramVersion.CURRENT));
  }

  private RestartPlan check(WardenClient warden, RestartOrder order) {
    note("checking the versions and the settings");
    Optional<RunningUnit> unit = RunningUnit.withMainProcess(warden.state().pid());
    RestartPlan plan = warden.restartPlan();
    Optional<String> refusal =
        RestartRules.refusal(plan, unit, ProgramVersion.CURRENT.toString(), force);
    if (refusal.isPresent()) {
      throw new WardenException(refusal.get());
    }
    warden.checkRestart(order);
    return plan;
  }

  private void describe(RestartPlan plan, RestartOrder order) {
    note("programs that pause and go on: " + plan.kept());
    note(
        "tasks that start again: "
            + (plan.repeated().count() == 0 ? "none" : plan.repeated().text()));
    if (FleetDirectory.open(fleet.data()).filter(RestartCommand::servesWorkersAlone).isPresent()) {
      note(
          "the workers have no other member, so their programs may pause too, and their other tasks may start again");
    }
    if (!plan.bootCommand().isEmpty()
        && !DirectoryTag.real(Path.of(plan.bootCommand())).toString().equals(order.launcher())) {
      note(
          "warning: the unit was started with %s, which is another installation; for the next boot, point that link here, or run 'mycelium autostart enable'"
              .formatted(plan.bootCommand()));
    }
  }

  private static boolean servesWorkersAlone(FleetDirectory here) {
    List<String> own = here.nodeNames();
    List<FleetMember> others =
        own.stream()
            .flatMap(name -> FleetMember.readCopy(here.node(name)).stream())
            .filter(node -> !node.removed() && !own.contains(node.name()))
            .toList();
    return !others.isEmpty() && others.stream().allMatch(FleetMember::worker);
  }

  private Resource result(String state, RestartPlan plan) {
    return new Resource(
        fleet.data().toString(),
        new TreeMap<>(
            Map.of(
                "state",
                state,
                "version",
                ProgramVersion.CURRENT.toString(),
                "kept",
                plan.kept(),
                "repeated",
                plan.repeated().count(),
                "repeated-tasks",
                plan.repeated().first())));
  }

  private static String launcher() {
    String called = System.getenv("MYCELIUM_COMMAND");
    if (called == null) {
      throw new RefusedException("the launcher's path is unknown; run this with bin/mycelium");
    }
    return DirectoryTag.real(Path.of(called)).toString();
  }
}
