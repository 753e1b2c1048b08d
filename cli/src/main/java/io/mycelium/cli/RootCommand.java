package io.mycelium.cli;

import io.mycelium.api.ComponentId;
import io.mycelium.cli.audit.AuditCommand;
import io.mycelium.cli.audit.AuditWitnessCommand;
import io.mycelium.cli.autostart.AutostartCommand;
import io.mycelium.cli.base.BaseCommand;
import io.mycelium.cli.bundle.BundleCommand;
import io.mycelium.cli.client.FleetOptions;
import io.mycelium.cli.config.ApplyCommand;
import io.mycelium.cli.config.ConfigCommand;
import io.mycelium.cli.config.DiffCommand;
import io.mycelium.cli.config.ExportCommand;
import io.mycelium.cli.dashboard.DashboardCommand;
import io.mycelium.cli.declared.DeclaredVerbs;
import io.mycelium.cli.exec.EngineCommand;
import io.mycelium.cli.exec.ExecCommand;
import io.mycelium.cli.fleet.BackupCommand;
import io.mycelium.cli.fleet.BackupScheduleCommand;
import io.mycelium.cli.fleet.CacheCommand;
import io.mycelium.cli.fleet.DescribeCommand;
import io.mycelium.cli.fleet.DoctorCommand;
import io.mycelium.cli.fleet.DownCommand;
import io.mycelium.cli.fleet.EventsCommand;
import io.mycelium.cli.fleet.GetCommand;
import io.mycelium.cli.fleet.JoinCommand;
import io.mycelium.cli.fleet.JoinTokenCommand;
import io.mycelium.cli.fleet.LeaveCommand;
import io.mycelium.cli.fleet.MemoryCommand;
import io.mycelium.cli.fleet.NodeCommand;
import io.mycelium.cli.fleet.NodeVerbsCommand;
import io.mycelium.cli.fleet.RestartCheckCommand;
import io.mycelium.cli.fleet.RestartCommand;
import io.mycelium.cli.fleet.RestoreCommand;
import io.mycelium.cli.fleet.StatusCommand;
import io.mycelium.cli.fleet.TokenCommand;
import io.mycelium.cli.fleet.UpCommand;
import io.mycelium.cli.fleet.WaitCommand;
import io.mycelium.cli.fleet.WardenProcessCommand;
import io.mycelium.cli.journal.JournalCommand;
import io.mycelium.cli.keys.KeysCommand;
import io.mycelium.cli.keys.NodeRemoveCommand;
import io.mycelium.cli.keys.PrivateKeys;
import io.mycelium.cli.login.ContextCommand;
import io.mycelium.cli.login.LoginCommand;
import io.mycelium.cli.login.LogoutCommand;
import io.mycelium.cli.notify.NotifyCommand;
import io.mycelium.cli.output.TerminalText;
import io.mycelium.cli.publish.InitCommand;
import io.mycelium.cli.publish.PublishCommand;
import io.mycelium.cli.release.ReleaseCommand;
import io.mycelium.cli.release.ReleaseWitnessCommand;
import io.mycelium.cli.release.RolloutCommand;
import io.mycelium.cli.resident.ResidentVerbsCommand;
import io.mycelium.cli.resident.ServiceVerbsCommand;
import io.mycelium.cli.secret.SecretCommand;
import io.mycelium.cli.security.CertificateCommand;
import io.mycelium.cli.security.PolicyCommand;
import io.mycelium.cli.task.JobVerbsCommand;
import io.mycelium.cli.task.LogsCommand;
import io.mycelium.cli.task.RunCommand;
import io.mycelium.cli.task.ScheduleVerbsCommand;
import io.mycelium.cli.task.TaskCommand;
import io.mycelium.cli.vm.VmConsoleCommand;
import io.mycelium.distribution.extension.BundledExtensions;
import io.mycelium.distribution.source.SourceException;
import io.mycelium.distribution.trust.VerificationException;
import io.mycelium.fleet.client.NoResultException;
import io.mycelium.fleet.operator.Durations;
import io.mycelium.fleet.operator.OperatorWords;
import io.mycelium.fleet.operator.ProgramVersion;
import io.mycelium.fleet.operator.RefusedException;
import io.mycelium.fleet.operator.WardenException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.function.Supplier;
import java.util.stream.Stream;
import picocli.AutoComplete;
import picocli.CommandLine;
import picocli.CommandLine.Command;
import picocli.CommandLine.TypeConversionException;

/** The program, with its verbs and its way to report errors. */
@Command(
    name = "mycelium",
    description = "Runs your scripts, jobs and services on a fleet of your own machines.",
    versionProvider = RootCommand.Versions.class)
public final class RootCommand extends BaseCommand {
  private static final Set<String> HELP = Set.of("-h", "--help");
  private static final Set<String> VERSION = Set.of("-V", "--version");

  private static final List<Class<?>> VERBS =
      List.of(
          UpCommand.class,
          JoinCommand.class,
          LeaveCommand.class,
          JoinTokenCommand.class,
          DownCommand.class,
          RestartCommand.class,
          AutostartCommand.class,
          StatusCommand.class,
          DashboardCommand.class,
          GetCommand.class,
          DescribeCommand.class,
          WaitCommand.class,
          EventsCommand.class,
          LogsCommand.class,
          AuditCommand.class,
          JournalCommand.class,
          InitCommand.class,
          PublishCommand.class,
          RunCommand.class,
          ExecCommand.class,
          EngineCommand.class,
          TaskCommand.class,
          JobVerbsCommand.class,
          ScheduleVerbsCommand.class,
          ResidentVerbsCommand.class,
          ServiceVerbsCommand.class,
          SecretCommand.class,
          NotifyCommand.class,
          ConfigCommand.class,
          ApplyCommand.class,
          DiffCommand.class,
          ExportCommand.class,
          PolicyCommand.class,
          CertificateCommand.class,
          KeysCommand.class,
          BundleCommand.class,
          ReleaseCommand.class,
          RolloutCommand.class,
          NodeVerbsCommand.class,
          CacheCommand.class,
          MemoryCommand.class,
          NodeCommand.class,
          TokenCommand.class,
          LoginCommand.class,
          LogoutCommand.class,
          ContextCommand.class,
          BackupCommand.class,
          BackupScheduleCommand.class,
          RestoreCommand.class,
          DoctorCommand.class,
          AutoComplete.GenerateCompletion.class,
          RestartCheckCommand.class,
          WardenProcessCommand.class);

  /** The command line with its exit codes and its way to show errors. */
  public static CommandLine commandLine() {
    return commandLine(PrivateKeys.ofProcess());
  }

  /** The same with other sources of passphrases. */
  public static CommandLine commandLine(PrivateKeys keys) {
    return withDeclared(commandLine(keys, VERBS, ""), DeclaredVerbs.bundled());
  }

  /** Adds the declared verbs that are not taken, and sets up all commands alike. */
  private static CommandLine withDeclared(CommandLine line, DeclaredVerbs declared) {
    declared
        .commands()
        .forEach(
            (verb, command) -> {
              if (verb.equals(VmConsoleCommand.VERB)
                  && !command.getSubcommands().containsKey("console")) {
                command.addSubcommand(new VmConsoleCommand());
              }
              if (!line.getSubcommands().containsKey(verb)) {
                line.addSubcommand(verb, command);
              }
            });
    return setUp(line);
  }

  private static CommandLine commandLine(PrivateKeys keys, List<Class<?>> verbs, String called) {
    CommandLine line = new CommandLine(new RootCommand(), new Commands(keys));
    verbs.forEach(line::addSubcommand);
    line.getSubcommands().values().forEach(verb -> MethodCommands.addTo(verb, called));
    return setUp(line);
  }

  /** Picocli applies these settings to the commands that it has at the time. */
  private static CommandLine setUp(CommandLine line) {
    line.registerConverter(Path.class, new PathConverter());
    line.registerConverter(Duration.class, RootCommand::duration);
    line.setCaseInsensitiveEnumValuesAllowed(true);
    // A verb reads @FILE itself, so picocli must not expand the file into arguments.
    line.setExpandAtFiles(false);
    LocalCommands.describe(line);
    GroupedHelp.describe(line);
    line.setExecutionStrategy(LocalCommands::execute);
    line.setParameterExceptionHandler(new UsageErrors(""));
    line.setExecutionExceptionHandler(RootCommand::failed);
    return line;
  }

  /**
   * The command line with only the called verb, because building all verbs takes longer than most
   * of them run. Empty for an unknown verb, and for the verb that describes the others.
   */
  public static Optional<CommandLine> commandLineOf(String... arguments) {
    return commandLineOf(PrivateKeys.ofProcess(), arguments);
  }

  /** As much of the command line as these arguments need. */
  public static CommandLine commandLineFor(String... arguments) {
    return commandLineFor(PrivateKeys.ofProcess(), arguments);
  }

  /** The same with other sources of passphrases. */
  public static CommandLine commandLineFor(PrivateKeys keys, String... arguments) {
    return commandLineFor(keys, List::of, arguments);
  }

  /** The same with further built-in commands, which are only made if they may be needed. */
  public static CommandLine commandLineFor(Supplier<List<CommandLine>> more, String... arguments) {
    return commandLineFor(PrivateKeys.ofProcess(), more, arguments);
  }

  private static CommandLine commandLineFor(
      PrivateKeys keys, Supplier<List<CommandLine>> more, String... arguments) {
    String verb = arguments.length == 0 ? "" : arguments[0];
    Optional<CommandLine> alone = commandLineOf(keys, arguments);
    if (alone.isPresent()) {
      return alone.get();
    }
    Optional<ComponentId> bundled = BundledExtensions.namedBy(verb);
    List<CommandLine> further = bundled.isPresent() ? List.of() : more.get();
    boolean isCompletion = verb.equals("generate-completion");
    boolean isHelp =
        verb.isEmpty() || isCompletion || Stream.of(arguments).anyMatch(HELP::contains);
    for (CommandLine command : further) {
      if (command.getCommandName().equals(verb)) {
        return setUp(commandLine(keys, List.of(), "").addSubcommand(command));
      }
    }
    DeclaredVerbs declared =
        isHelp
            ? DeclaredVerbs.ofPrompt(fleetOf(arguments))
            : verb.startsWith("-")
                ? DeclaredVerbs.bundled()
                : DeclaredVerbs.of(fleetOf(arguments), bundled.orElse(null));
    CommandLine line = withDeclared(commandLine(keys, List.of(), ""), declared.only(verb));
    if (line.getSubcommands().containsKey(verb) && !isCompletion) {
      return line;
    }
    CommandLine all = commandLine(keys, VERBS, "");
    further.forEach(all::addSubcommand);
    var _ = withDeclared(all, declared);
    declared
        .problem()
        .filter(_ -> !isHelp)
        .map(e -> new UsageErrors("The commands of components are unknown: " + e.getMessage()))
        .ifPresent(all::setParameterExceptionHandler);
    return all;
  }

  /** The fleet that the arguments name. Wrong ones are reported when the command is parsed. */
  private static FleetOptions fleetOf(String... arguments) {
    FleetOptions fleet = new FleetOptions();
    CommandLine lenient =
        new CommandLine(fleet)
            .setUnmatchedArgumentsAllowed(true)
            .setUnmatchedOptionsArePositionalParams(true)
            .setExpandAtFiles(false)
            .registerConverter(Path.class, new PathConverter());
    lenient.getCommandSpec().parser().collectErrors(true);
    var _ = lenient.parseArgs(arguments);
    return fleet;
  }

  private static Optional<CommandLine> commandLineOf(PrivateKeys keys, String... arguments) {
    String verb = arguments.length == 0 ? "" : arguments[0];
    String called = arguments.length < 2 ? "" : arguments[1];
    if (arguments.length == 1 && VERSION.contains(verb)) {
      return Optional.of(commandLine(keys, List.of(), ""));
    }
    return VERBS.stream()
        .filter(type -> !type.equals(AutoComplete.GenerateCompletion.class))
        .filter(type -> type.getAnnotation(Command.class).name().equals(verb))
        .findFirst()
        .map(type -> commandLine(keys, List.of(type), called));
  }

  private static Duration duration(String text) {
    try {
      return Durations.parse(text);
    } catch (IllegalArgumentException e) {
      throw new TypeConversionException(e.getMessage());
    }
  }

  private static int failed(Exception e, CommandLine line, CommandLine.ParseResult parsed)
      throws Exception {
    if (isRefusal(e)) {
      String message = Durations.inMessage(OperatorWords.of(e));
      line.getErr().println("mycelium: " + TerminalText.block(message, 2));
      return line.getCommandSpec().exitCodeOnExecutionException();
    }
    throw e;
  }

  private static boolean isRefusal(Exception e) {
    return e instanceof RefusedException
        || e instanceof WardenException
        || e instanceof NoResultException
        || e instanceof SourceException
        || e instanceof VerificationException;
  }

  /** The answer to {@code --version}, with the commit that the launcher names. */
  static final class Versions implements CommandLine.IVersionProvider {
    @Override
    public String[] getVersion() {
      return new String[] {ProgramVersion.described(System.getenv("MYCELIUM_COMMIT"))};
    }
  }

  /** Creates the commands, and passes the private keys to those that sign. */
  private record Commands(PrivateKeys keys) implements CommandLine.IFactory {
    @Override
    public <K> K create(Class<K> type) throws Exception {
      if (type.equals(KeysCommand.class)) {
        return type.cast(new KeysCommand(keys));
      }
      if (type.equals(NodeRemoveCommand.class)) {
        return type.cast(new NodeRemoveCommand(keys));
      }
      if (type.equals(PublishCommand.class)) {
        return type.cast(new PublishCommand(keys));
      }
      if (type.equals(BundleCommand.class)) {
        return type.cast(new BundleCommand(keys));
      }
      if (type.equals(ReleaseCommand.class)) {
        return type.cast(new ReleaseCommand(keys));
      }
      if (type.equals(AuditWitnessCommand.class)) {
        return type.cast(new AuditWitnessCommand(keys));
      }
      if (type.equals(ReleaseWitnessCommand.class)) {
        return type.cast(new ReleaseWitnessCommand(keys));
      }
      return CommandLine.defaultFactory().create(type);
    }
  }
}
