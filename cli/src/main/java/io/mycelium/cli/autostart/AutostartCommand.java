package io.mycelium.cli.autostart;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.mycelium.cli.base.CommandGroup;
import io.mycelium.cli.base.FleetCommand;
import io.mycelium.cli.base.OutputCommand;
import io.mycelium.cli.output.ExitCodes;
import io.mycelium.fleet.api.Resource;
import io.mycelium.fleet.operator.RefusedException;
import io.mycelium.machine.identity.DirectoryOwner;
import io.mycelium.machine.identity.FleetDirectory;
import io.mycelium.machine.warden.WardenClient;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/** Has systemd start a fleet directory at boot. */
@Command(
    name = "autostart",
    description = "Starts this machine's nodes after each reboot, with systemd.")
public final class AutostartCommand extends CommandGroup {

  public AutostartCommand() {
    super("enable or disable");
  }

  @Command(
      name = "enable",
      description =
          "Writes and enables a unit for the directory: as root one of the system, which runs as"
              + " the directory's owner; otherwise one of the user, with lingering. The unit keeps"
              + " the variables for proxies and for Mycelium in a private file.")
  int enable(
      @Mixin FleetCommand verb,
      @Option(names = "--print", description = "Prints the unit, and changes nothing.")
          boolean print) {
    Path data = verb.fleet.data();
    SystemdUnit unit = unit(data);
    ServiceManager manager = unit.manager();
    if (print) {
      unit.text().lines().forEach(this::print);
      return ExitCodes.DONE;
    }
    refuseUnitOfSystem(manager, data);
    Autostart autostart = new Autostart(manager, SystemPrograms::onThisMachine);
    Optional<WardenClient> warden = WardenClient.find(data);
    Map<String, String> running =
        warden.map(each -> environmentOf(each.state().pid(), unit.owner())).orElse(Map.of());
    List<String> names =
        autostart.enable(unit, List.of(UnitVariables.of(running), UnitVariables.ofThisCommand()));
    String sentence =
        "enabled %s, which starts %s as %s at each boot\nits variables are in %s: %s\nto start it now: %s%s start %s"
            .formatted(
                manager.unitInUse(data),
                data,
                unit.owner(),
                manager.variablesOf(data),
                names.isEmpty() ? "none" : String.join(", ", names),
                warden.isPresent() ? "stop the fleet with 'mycelium down', then run " : "",
                manager.systemctl(),
                SystemdUnit.nameOf(data));
    report(verb, data, "enabled", sentence);
    autostart.linger();
    return ExitCodes.DONE;
  }

  @Command(
      name = "disable",
      description =
          "Disables and deletes the directory's unit. Running nodes go on, and lingering stays.")
  int disable(@Mixin FleetCommand verb) {
    Path data = verb.fleet.data();
    ServiceManager manager = manager();
    boolean found = new Autostart(manager, SystemPrograms::onThisMachine).disable(data);
    refuseUnitOfSystem(manager, data);
    String sentence =
        found
            ? "%s no longer starts at boot; 'mycelium down' stops its nodes if they run"
                .formatted(data)
            : "%s has no unit in %s; a user's own unit is disabled by that user"
                .formatted(data, manager.folder());
    report(verb, data, "disabled", sentence);
    return ExitCodes.DONE;
  }

  private void report(OutputCommand verb, Path data, String state, String sentence) {
    Resource result =
        new Resource(
            data.toString(), Map.of("state", state, "unit", manager().unitInUse(data).toString()));
    verb.done(result, sentence);
  }

  private static ServiceManager manager() {
    String home = System.getenv().getOrDefault("HOME", System.getProperty("user.home"));
    return ServiceManager.of(DirectoryOwner.currentUser(), Path.of(home).toAbsolutePath());
  }

  private static SystemdUnit unit(Path data) {
    ServiceManager manager = manager();
    if (!manager.isSystem()) {
      DirectoryOwner.require(data);
    }
    FleetDirectory fleet =
        FleetDirectory.open(data)
            .orElseThrow(
                () ->
                    new RefusedException(
                        "there is no fleet in %s; run 'mycelium up' or 'mycelium join' first, or name the directory with --data"
                            .formatted(data)));
    String launcher = System.getenv("MYCELIUM_COMMAND");
    if (launcher == null) {
      throw new RefusedException("the launcher's path is unknown; run this with bin/mycelium");
    }
    String owner = DirectoryOwner.of(data).orElse(manager.user());
    return new SystemdUnit(manager, Path.of(launcher), data, owner, fleet.isWorker());
  }

  private static void refuseUnitOfSystem(ServiceManager manager, Path data) {
    Path unit = ServiceManager.SYSTEM.unitInUse(data);
    if (!manager.isSystem() && Files.exists(unit)) {
      throw new RefusedException(
          "%s has the unit %s of the system; run this command as root".formatted(data, unit));
    }
  }

  /** The warden has the variables that sudo or a later shell lacks. */
  private static Map<String, String> environmentOf(long pid, String owner) {
    Path process = Path.of("/proc", Long.toString(pid));
    if (!DirectoryOwner.ownerOf(process).equals(Optional.of(owner))) {
      return Map.of();
    }
    try {
      return Stream.of(
              new String(Files.readAllBytes(process.resolve("environ")), UTF_8).split("\0"))
          .map(entry -> entry.split("=", 2))
          .filter(pair -> pair.length == 2)
          .collect(Collectors.toMap(pair -> pair[0], pair -> pair[1], (first, _) -> first));
    } catch (IOException ended) {
      return Map.of();
    }
  }
}
