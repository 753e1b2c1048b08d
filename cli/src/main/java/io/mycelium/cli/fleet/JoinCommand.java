package io.mycelium.cli.fleet;

import io.mycelium.cli.base.BaseCommand;
import io.mycelium.cli.output.ExitCodes;
import io.mycelium.distribution.TextFile;
import io.mycelium.fleet.operator.OperatorWords;
import io.mycelium.fleet.operator.RefusedException;
import io.mycelium.fleet.operator.WardenException;
import io.mycelium.machine.identity.AuthorityFiles;
import io.mycelium.machine.identity.FleetDirectory;
import io.mycelium.machine.identity.FleetMember;
import io.mycelium.machine.identity.Machine;
import io.mycelium.machine.join.AuthorityNews;
import io.mycelium.machine.join.JoinClient;
import io.mycelium.machine.join.JoinToken;
import io.mycelium.machine.join.MemberAddresses;
import io.mycelium.machine.join.WorkerArchive;
import io.mycelium.machine.warden.HttpPorts;
import io.mycelium.machine.warden.WardenClient;
import io.mycelium.machine.warden.WardenProgram;
import java.io.IOException;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.InstantSource;
import java.util.Locale;
import java.util.Optional;
import java.util.function.BooleanSupplier;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** Adds this machine to a fleet, and runs its node. */
@Command(
    name = "join",
    description =
        "Joins this machine to a fleet and runs its node. In a directory that has joined before, it starts the node; a worker first follows its member to the URL.")
public final class JoinCommand extends BaseCommand {

  @Parameters(paramLabel = "URL", description = "Any node of the fleet, https://HOST:7480.")
  private String url = "";

  @Option(
      names = "--token",
      paramLabel = "TOKEN",
      description =
          "From 'mycelium join-token create'. Other users see it in the process list; --token-file and "
              + JoinToken.VARIABLE
              + " avoid that.")
  private @Nullable String token;

  @Option(names = "--token-file", paramLabel = "FILE", description = "A file with the token.")
  private @Nullable Path tokenFile;

  @Option(
      names = "--name",
      paramLabel = "NAME",
      description = "The node's name (default: the next free node-N or worker-N).")
  private String name = "";

  @Option(
      names = "--data",
      paramLabel = "DIR",
      description = "This machine's directory (default: ${DEFAULT-VALUE}).",
      defaultValue =
          "${env:MYCELIUM_DATA:-${env:MYCELIUM_DEFAULT_DATA:-${sys:user.home}/.mycelium/fleet}}")
  private Path data = Path.of("");

  @Option(
      names = "--worker",
      description =
          "Joins as a worker, which opens no port and has no access to the journal (default: as a member, unless the token or the embedded journal admits only workers).")
  private boolean worker;

  @Mixin private final MachineOptions address = new MachineOptions();

  @Option(
      names = "--detach",
      description = "Runs the node in the background and returns when it is ready.")
  private boolean detach;

  @Override
  public Integer call() throws InterruptedException {
    Path root = data.toAbsolutePath().normalize();
    URI server = JoinClient.url(url);
    String wanted = name.toLowerCase(Locale.ROOT);
    worker |= WorkerArchive.isThis();
    if (worker) {
      address.refuseForWorker();
    }
    Optional<FleetDirectory> member =
        Files.isDirectory(root) ? FleetDirectory.open(root) : Optional.empty();
    if (member.isPresent()) {
      requireSameNode(member.get(), server, wanted);
      if (member.get().isWorker()
          && follow(member.get(), server)
          && WardenClient.find(root).isPresent()) {
        note(
            "the worker runs already, and dials that address within seconds; it takes tasks once its earlier lease has ended, which can take 30 s");
        return ExitCodes.DONE;
      }
      prepareRestart(member.get());
    } else {
      JoinToken given =
          token()
              .orElseThrow(
                  () ->
                      new RefusedException(
                          "a join token is needed: get one with 'mycelium join-token create', and pass it with --token-file, %s or --token"
                              .formatted(JoinToken.VARIABLE)));
      JoinClient.Joined joined =
          new JoinClient(root, given, wanted, InstantSource.system())
              .join(server, address.advertise, address.bind, worker);
      String why =
          worker || joined.worker() == null ? "" : ", a worker, because " + joined.worker();
      note("admitted as %s%s; starting the node".formatted(joined.name(), why));
      if (joined.promotable()) {
        warnUnlessPromotable();
      }
    }
    // The machine is a member now, so its warden keeps trying.
    WardenStart.run(
        new WardenProgram.Settings(root, 0, HttpPorts.CHOSEN_BY_SYSTEM), detach, true, line());
    return ExitCodes.DONE;
  }

  private void warnUnlessPromotable() {
    try {
      JoinClient.requireMemberSoftware();
    } catch (WardenException e) {
      note(
          "warning: the token is --promotable, but this worker can't become a member: "
              + e.getMessage());
    }
  }

  private void requireSameNode(FleetDirectory fleet, URI server, String wanted) {
    Path root = fleet.root();
    if (Machine.of(root).isEmpty() || hasTokenOfAnother(fleet, server)) {
      throw new RefusedException(
          "%s belongs to another fleet (%s); choose another directory with --data"
              .formatted(root, fleet.fleet()));
    }
    if (!wanted.isEmpty() && !fleet.nodeNames().contains(wanted)) {
      throw new RefusedException(
          "%s has joined as %s and can't be renamed; leave --name out, or choose another directory with --data"
              .formatted(root, String.join(", ", fleet.nodeNames())));
    }
    if (worker && !fleet.isWorker()) {
      WorkerArchive.refuseMember(root);
      // The fleet may have promoted the worker, and its start script must go on working.
      err()
          .printf(
              "note: %s belongs to a member, which never becomes a worker; it starts as a member%n",
              root);
    }
    if (fleet.isWorker()) {
      address.refuseForWorker();
    }
  }

  /** Returns whether the member has moved. The same command starts a worker that has no network. */
  private boolean follow(FleetDirectory fleet, URI server) {
    MemberAddresses addresses = new MemberAddresses(fleet);
    try {
      Optional<FleetMember> moved = addresses.follow(server);
      moved.ifPresent(member -> note("%s is now at %s".formatted(member.name(), member.api())));
      return moved.isPresent();
    } catch (IOException e) {
      note(
          "warning: no member of this worker's fleet answers at %s (%s)%s"
              .formatted(
                  server,
                  OperatorWords.reason(e),
                  addresses.has(server)
                      ? ""
                      : "; the worker keeps its addresses, so repeat the command when one does"));
      return false;
    }
  }

  private void prepareRestart(FleetDirectory fleet) {
    Path root = fleet.root();
    WardenStart.requireStopped(root);
    if (fleet.isWorker()) {
      return;
    }
    Machine machine = Machine.of(root).orElseThrow().with(address.advertise, address.bind, null);
    MachineStart.requireOwnJournal(root, null);
    MachineStart.requireFree(machine, root);
    var _ = MachineStart.keepsJournal(root, null);
    MachineStart.store(machine, root);
  }

  private boolean hasTokenOfAnother(FleetDirectory fleet, URI server) {
    try {
      Optional<String> pin = token().map(JoinToken::authority);
      BooleanSupplier unknown = () -> !pin.map(new AuthorityFiles(fleet)::hasHad).orElse(true);
      // The fleet may have replaced its authority while this machine was off.
      return unknown.getAsBoolean()
          && (!new AuthorityNews(fleet).askAt(server) || unknown.getAsBoolean());
    } catch (RefusedException | WardenException e) {
      // A member needs no token, so its file may be gone.
      return false;
    }
  }

  private Optional<JoinToken> token() {
    if (token != null && tokenFile != null) {
      throw usage("give --token or --token-file, not both");
    }
    try {
      String text =
          tokenFile != null
              ? TextFile.read(tokenFile)
              : token != null ? token : System.getenv(JoinToken.VARIABLE);
      return Optional.ofNullable(text).filter(given -> !given.isBlank()).map(JoinToken::parse);
    } catch (IOException e) {
      throw new RefusedException("the token file can't be read: " + RefusedException.reason(e), e);
    }
  }
}
