package io.mycelium.cli.demo;

import io.mycelium.cli.base.BaseCommand;
import io.mycelium.cli.output.JsonFile;
import io.mycelium.distribution.FileTree;
import io.mycelium.machine.warden.WardenClient;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Optional;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

/** Runs and measures the main use case on real input, on a fleet of its own. */
@Command(
    name = "demo",
    description = "Runs and measures an end-to-end demonstration on a temporary fleet.")
public final class DemoCommand extends BaseCommand {
  private static final String NEXT =
      """

      Next, run a script of your own on a fleet that stays:
        mycelium up --nodes 1 --detach
        mycelium init hello
        mycelium publish hello
        mycelium run hello main name=Ada
      docs/operating/first-steps.md goes on to a job, a schedule, a service and a second machine.\
      """;

  private final Supplier<CommandLine> program;

  @Option(
      names = "--json",
      paramLabel = "FILE",
      description = "Also writes the measurements to a file.")
  private @Nullable Path json;

  @Option(
      names = "--events",
      paramLabel = "FILE",
      description =
          "Also writes the events of all components to a file, as one JSON object per line.")
  private @Nullable Path events;

  @Option(
      names = "--journal",
      paramLabel = "ADDRESS",
      description = "Keeps the event log at a new postgresql:// or cassandra:// address.")
  private String journal = "";

  @Option(names = "--keep", description = "Keeps the fleet directory for inspection afterwards.")
  private boolean keep;

  @Option(
      names = "--home",
      paramLabel = "DIR",
      description = "The directory with the prepared components and the documentation.",
      defaultValue = "${env:MYCELIUM_HOME}")
  private @Nullable Path home;

  /** A demo that runs its commands through this program. */
  public DemoCommand(Supplier<CommandLine> program) {
    this.program = program;
  }

  @Override
  public Integer call() throws IOException {
    if (home == null) {
      throw usage("the components were not found: run ./mycelium demo, or pass --home");
    }
    if (json != null) {
      JsonFile.require(json);
    }
    Optional<String> missing = PreparedComponents.missing(home);
    if (missing.isPresent()) {
      note("mycelium: " + missing.get());
      return 1;
    }
    Path work = Files.createTempDirectory("mycelium-demo");
    Path fleet = work.resolve("fleet");
    Report report = new Report();
    // Ctrl-C must not leave a fleet behind.
    Thread ending = Thread.ofPlatform().unstarted(() -> end(fleet));
    Runtime.getRuntime().addShutdownHook(ending);
    Shell shell = new Shell(program, fleet, out(), System::nanoTime);
    try {
      new MainJob(shell, new MainJob.Places(home, work, fleet, journal), report, out()).run();
      if (events != null && report.ok()) {
        Files.write(events, shell.eventLines("Component|"));
      }
    } finally {
      end(fleet);
      if (keep) {
        print("the fleet's directory is " + fleet);
      } else {
        FileTree.delete(work);
      }
    }
    report.print(out());
    if (report.ok()) {
      print(NEXT);
      if (report.hasSkipped()) {
        print(
            "Such a fleet runs programs only in the sandbox, so first install bubblewrap ('sudo apt install bubblewrap'); 'mycelium doctor' checks it.");
      }
    }
    if (json != null) {
      report.write(json);
    }
    return report.ok() ? 0 : 1;
  }

  private static void end(Path fleet) {
    WardenClient.find(fleet)
        .ifPresent(
            warden -> {
              warden.order("stop", "");
              warden.awaitEnd(java.time.Duration.ofSeconds(60));
            });
  }
}
