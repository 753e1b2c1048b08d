package io.mycelium.cli.dev;

import io.mycelium.cli.Verbs;
import io.mycelium.cli.base.BaseCommand;
import io.mycelium.cli.base.RegistryOptions;
import io.mycelium.cli.bundle.ProgramFolder;
import io.mycelium.cli.client.FleetOptions;
import io.mycelium.cli.output.ExitCodes;
import io.mycelium.cli.output.ProgressLines;
import io.mycelium.cli.output.Refusals;
import io.mycelium.cli.publish.MavenBuild;
import io.mycelium.distribution.bundle.PreparedBundle;
import io.mycelium.distribution.trust.VerificationException;
import io.mycelium.fleet.operator.OperatorWords;
import io.mycelium.fleet.operator.RefusedException;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Consumer;
import java.util.function.Supplier;
import picocli.CommandLine;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** The edit, build and publish loop of a component author. */
@Command(
    name = "dev",
    description =
        "Builds a component and publishes it to a local fleet, again after each change. Starts"
            + " the fleet if it does not run, and delegates the component's name to a"
            + " development key.")
public final class DevCommand extends BaseCommand {
  private final Supplier<CommandLine> program;
  private final Set<String> noted = new HashSet<>();

  @Mixin private final FleetOptions options = new FleetOptions();
  @Mixin private final RegistryOptions registry = new RegistryOptions();

  @Parameters(
      paramLabel = "DIR",
      arity = "0..1",
      description = "The folder with component.yaml or pom.xml (default: the current folder).")
  private Path module = Path.of("");

  @Option(
      names = "--once",
      description = "Builds and publishes once, and leaves the fleet running.")
  private boolean once;

  @Option(
      names = "--replace",
      description =
          "Also takes over a component that other keys have published in this fleet: its new"
              + " tasks will run your builds.")
  private boolean replace;

  @Option(
      names = "--maven",
      paramLabel = "ARG",
      description = "An argument for Maven, such as --maven=-Pfast; may be repeated.")
  private List<String> mavenArguments = new ArrayList<>();

  /** Runs the other commands through this program. */
  public DevCommand(Supplier<CommandLine> program) {
    this.program = program;
  }

  @Override
  public Integer call() {
    Path folder = module.toAbsolutePath().normalize();
    boolean isProgram = ProgramFolder.isProgram(folder);
    MavenBuild maven = new MavenBuild(folder, mavenArguments, this::print);
    DevFleet fleet = new DevFleet(options, new Verbs(program, options.data()), this::print);
    Build build = isProgram ? use -> program(folder, fleet, use) : use -> use.accept(maven.run());
    Runtime.getRuntime().addShutdownHook(new Thread(maven::cancel));
    if (once) {
      build.run(bundle -> publish(bundle, fleet));
      return ExitCodes.DONE;
    }
    Runtime.getRuntime().addShutdownHook(new Thread(fleet::stopIfStarted));
    while (true) {
      watchOnce(build, fleet, SourceFiles.read(folder));
    }
  }

  /** Makes a bundle, whose files last while it is used. */
  private interface Build {
    void run(Consumer<PreparedBundle> use);
  }

  private void program(Path folder, DevFleet fleet, Consumer<PreparedBundle> use) {
    Consumer<String> status = new ProgressLines(err(), "image: ");
    try {
      ProgramFolder.refuseSecrets(folder, options.data());
      try (ProgramFolder read =
          ProgramFolder.read(folder, null, new ProgramFolder.ImageAccess(registry, status))) {
        read.notes().stream().filter(noted::add).forEach(this::print);
        use.accept(fleet.withImages(read, replace, status));
      }
    } catch (IOException e) {
      throw Refusals.cannotBe("read", folder, e);
    }
  }

  private void watchOnce(Build build, DevFleet fleet, SourceFiles built) {
    AtomicBoolean outdated = new AtomicBoolean();
    try {
      build.run(
          bundle -> {
            outdated.set(built.changed());
            if (!outdated.get()) {
              publish(bundle, fleet);
            }
          });
    } catch (RefusedException | VerificationException e) {
      print(OperatorWords.of(e));
    }
    if (outdated.get()) {
      print("the sources changed during the build");
      return;
    }
    print("watching %s; press Ctrl-C to stop".formatted(built.module()));
    built.awaitChange();
  }

  private void publish(PreparedBundle bundle, DevFleet fleet) {
    try {
      fleet.publish(bundle, replace);
    } catch (IOException e) {
      throw new RefusedException("the build can't be published: " + RefusedException.reason(e), e);
    }
  }
}
