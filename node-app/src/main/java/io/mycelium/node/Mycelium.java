package io.mycelium.node;

import io.mycelium.cli.CommandProvider;
import io.mycelium.cli.MissingBenchCommand;
import io.mycelium.cli.ProcessConsole;
import io.mycelium.cli.RootCommand;
import io.mycelium.cli.demo.DemoCommand;
import io.mycelium.cli.dev.DevCommand;
import io.mycelium.cli.startup.StartupCacheCommand;
import io.mycelium.distribution.source.access.Environment;
import io.mycelium.distribution.source.access.Proxies;
import io.mycelium.distribution.source.access.ProxySettings;
import io.mycelium.fleet.api.Json;
import io.mycelium.fleet.client.HttpClients;
import io.mycelium.fleet.operator.OperatorWords;
import io.mycelium.fleet.operator.WardenException;
import io.mycelium.machine.egress.CommandRoutes;
import io.mycelium.machine.egress.Egress;
import io.mycelium.machine.settings.TrustStore;
import io.mycelium.machine.warden.HeapShrinker;
import io.mycelium.machine.warden.NodeChannel;
import io.mycelium.machine.warden.NodeLog;
import io.mycelium.machine.warden.OwnProgram;
import io.mycelium.node.boot.BootstrapAgent;
import io.mycelium.runtime.layer.MaskedPrinting;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.ServiceLoader;
import org.slf4j.LoggerFactory;
import picocli.CommandLine;

/** The main class of the command line, the warden and the node, which are one program. */
public final class Mycelium {
  private Mycelium() {}

  /** Runs one command and exits with its exit code. */
  public static void main(String[] arguments) {
    // Digits and the case of letters must not depend on the user's language.
    Locale.setDefault(Locale.ENGLISH);
    Proxies.allowLoginForTunnels();
    if (System.getenv(TrustStore.VARIABLE) != null) {
      unlockTrustStore();
    }
    boolean node = List.of(arguments).equals(List.of(OwnProgram.NODE));
    System.exit(node ? runNode() : runCommand(arguments));
  }

  private static void unlockTrustStore() {
    try {
      TrustStore.unlock(System.getProperties());
    } catch (WardenException e) {
      System.err.println("mycelium: " + OperatorWords.of(e));
      System.exit(CommandLine.ExitCode.SOFTWARE);
    }
  }

  private static int runCommand(String... arguments) {
    if (arguments.length > 0 && !arguments[0].startsWith("-")) {
      // Nearly every command reads JSON, and Jackson's start takes as long as building the parser.
      Thread.ofPlatform().daemon().start(Mycelium::startJackson);
    }
    HttpClients.findRoutesWith(
        new CommandRoutes(new Egress(ProxySettings.DEFAULT, Environment.SYSTEM)));
    int code = ProcessConsole.execute(commandLineFor(arguments), arguments);
    HttpClients.closeAll();
    return code;
  }

  private static void startJackson() {
    var _ = Json.readObject("{}".getBytes(StandardCharsets.UTF_8), "a constant");
  }

  /** Runs a node. Only the warden starts one, so this skips the cost of building the parser. */
  private static int runNode() {
    // The property is missing in a manual start, which is refused below with an explanation.
    Optional.ofNullable(System.getProperty(OwnProgram.DIRECTORY))
        .map(Path::of)
        .ifPresent(NodeLog::hold);
    System.setOut(MaskedPrinting.to(System.out));
    System.setErr(MaskedPrinting.to(System.err));
    HeapShrinker.start();
    try {
      BootstrapAgent.run(new NodeChannel(System.in));
      return CommandLine.ExitCode.OK;
    } catch (WardenException e) {
      System.err.println("mycelium: " + OperatorWords.of(e));
      return CommandLine.ExitCode.SOFTWARE;
    } catch (RuntimeException e) {
      LoggerFactory.getLogger(Mycelium.class).error("this node can't run", e);
      return CommandLine.ExitCode.SOFTWARE;
    }
  }

  /** Builds only the part of the command line that these arguments need. */
  static CommandLine commandLineFor(String... arguments) {
    return RootCommand.commandLineFor(Mycelium::moreCommands, arguments);
  }

  /** Builds the command line with all its commands, but without those of a fleet's components. */
  static CommandLine commandLine() {
    CommandLine line = RootCommand.commandLine();
    moreCommands().forEach(line::addSubcommand);
    return line;
  }

  private static List<CommandLine> moreCommands() {
    List<CommandLine> provided = new ArrayList<>();
    for (CommandProvider provider : ServiceLoader.load(CommandProvider.class)) {
      provided.addAll(provider.commands(RootCommand::commandLine));
    }
    List<CommandLine> commands =
        new ArrayList<>(
            List.of(
                new CommandLine(new DevCommand(RootCommand::commandLine)),
                new CommandLine(new DemoCommand(RootCommand::commandLine)),
                new CommandLine(new StartupCacheCommand(RootCommand::commandLine))));
    commands.addAll(provided);
    if (provided.stream()
        .noneMatch(each -> each.getCommandName().equals(MissingBenchCommand.NAME))) {
      commands.add(new CommandLine(new MissingBenchCommand()));
    }
    return commands;
  }
}
