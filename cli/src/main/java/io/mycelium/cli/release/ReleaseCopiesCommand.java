package io.mycelium.cli.release;

import com.fasterxml.jackson.databind.JsonNode;
import io.mycelium.cli.base.CommandGroup;
import io.mycelium.cli.base.FleetCommand;
import io.mycelium.cli.client.Answers;
import io.mycelium.cli.client.FleetReleases;
import io.mycelium.cli.output.ExitCodes;
import io.mycelium.cli.output.ProgressLines;
import io.mycelium.cli.output.Refusals;
import io.mycelium.cli.statement.MavenTarget;
import io.mycelium.cli.task.TaskWaiting;
import io.mycelium.distribution.bundle.ContentLayout;
import io.mycelium.distribution.bundle.Manifest;
import io.mycelium.distribution.release.Release;
import io.mycelium.distribution.release.ReleaseLog;
import io.mycelium.distribution.source.BundleTarget;
import io.mycelium.distribution.source.DirectorySource;
import io.mycelium.distribution.source.MavenCoordinates;
import io.mycelium.distribution.source.ReleaseFolder;
import io.mycelium.distribution.source.SourceSettings;
import io.mycelium.distribution.source.Sources;
import io.mycelium.distribution.source.StatementFile;
import io.mycelium.distribution.source.access.Addresses;
import io.mycelium.distribution.trust.PublicKeySet;
import io.mycelium.distribution.trust.VerificationException;
import io.mycelium.fleet.api.Resource;
import io.mycelium.fleet.client.ApiClient;
import io.mycelium.fleet.operator.RefusedException;
import io.mycelium.fleet.routes.ReleasesApi;
import io.mycelium.fleet.routes.ReleasesApi.PreheatBody;
import io.mycelium.fleet.routes.ReleasesApi.PreheatFacts;
import io.mycelium.machine.source.FleetSource;
import java.io.IOException;
import java.net.URI;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Consumer;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.ParameterException;
import picocli.CommandLine.Parameters;

/** The verbs of {@code release} that copy releases as they are; they need no key. */
public abstract sealed class ReleaseCopiesCommand extends CommandGroup permits ReleaseRulesCommand {
  private static final String WHICH = "Only the bundles of these components.";

  ReleaseCopiesCommand(String choices) {
    super(choices);
  }

  @Command(name = "mirror", description = "Copies the bundles of the releases to a trusted source.")
  public int mirror(
      @Mixin FleetCommand verb,
      @Mixin SourceOptions source,
      @Option(
              names = "--to",
              paramLabel = "ADDRESS",
              required = true,
              description = "For example oci://registry.example/fleet/bundles.")
          String to,
      @Parameters(paramLabel = "COMPONENT", arity = "0..*", description = WHICH)
          @Nullable Set<String> components) {
    List<String> leftOut = new ArrayList<>();
    List<String> missing = new ArrayList<>();
    URI address = address(to);
    try (BundleTarget target = target(source.of(address))) {
      with(
          verb,
          releases -> {
            List<Release> chosen =
                FleetReleases.usable(releases.log(), chosen(components)).stream()
                    .filter(release -> isFoundIn(address, release, leftOut::add))
                    .filter(release -> releases.has(release, missing::add))
                    .toList();
            int added = releases.copyTo(target, chosen);
            return Map.of(
                "to", Addresses.shown(address), "bundles", chosen.size(), "new-bundles", added);
          });
      leftOut.forEach(this::note);
      return exitCode(missing);
    } catch (IllegalArgumentException e) {
      throw new RefusedException(String.valueOf(e.getMessage()), e);
    }
  }

  @Command(
      name = "export",
      description =
          "Writes the release log and the bundles to a folder, for offline transfer or for hosts.")
  public int export(
      @Mixin FleetCommand verb,
      @Parameters(paramLabel = "FOLDER") Path folder,
      @Parameters(paramLabel = "COMPONENT", arity = "0..*", description = WHICH)
          @Nullable Set<String> components) {
    List<String> missing = new ArrayList<>();
    with(
        verb,
        releases -> {
          ReleaseLog log = releases.wholeLog();
          List<Release> chosen =
              FleetReleases.usable(log, chosen(components)).stream()
                  .filter(release -> releases.has(release, missing::add))
                  .toList();
          // A fleet's own source has its bundles already, under other names.
          FleetSource source = new FleetSource(folder);
          List<Release> absent =
              chosen.stream().filter(is -> !source.has(is.publication().root())).toList();
          new ReleaseFolder(folder).export(log, target -> releases.copyTo(target, absent));
          return Map.of(
              "to",
              folder.toString(),
              "statements",
              log.head().lastIndex(),
              "bundles",
              chosen.size());
        });
    return exitCode(missing);
  }

  @Command(
      name = "import",
      description = "Imports a folder that 'export' wrote in another part of the same fleet.")
  public int importFrom(@Mixin FleetCommand verb, @Parameters(paramLabel = "FOLDER") Path folder) {
    List<String> refused = new ArrayList<>();
    with(
        verb,
        releases -> {
          ReleaseLog log = read(folder, verb.fleet.root());
          List<Release> brought =
              FleetReleases.usable(log, Set.of()).stream()
                  .filter(release -> FleetReleases.isIn(folder, release))
                  .toList();
          // The bundles are stored before their statements let any node ask for them.
          releases.copyFrom(new DirectorySource(folder), brought);
          int added =
              releases.append(
                  log,
                  (index, why) -> refused.add("statement %d is refused: %s".formatted(index, why)));
          releases.upload(folder, brought, refused::add);
          return Map.of(
              "from",
              folder.toString(),
              "new-statements",
              added,
              "refused-statements",
              refused.size(),
              "bundles",
              brought.size());
        });
    return exitCode(refused);
  }

  /** Prints the failures that a command has continued after, and returns its exit code. */
  private int exitCode(List<String> failures) {
    failures.forEach(this::note);
    return ExitCodes.of(failures.isEmpty());
  }

  @Command(
      name = "preheat",
      description =
          "Downloads a release's bundle to nodes in each zone before a task needs it,"
              + " without loading it.")
  public int preheat(
      @Mixin FleetCommand verb,
      @Parameters(paramLabel = "COMPONENT") String component,
      @Parameters(paramLabel = "VERSION") String version,
      @Option(
              names = "--zones",
              paramLabel = "ZONE",
              split = ",",
              description = "In these zones only, separated by commas.")
          @Nullable List<String> zones,
      @Option(
              names = "--copies",
              paramLabel = "N",
              defaultValue = "1",
              description = "The number of nodes in each zone (default: ${DEFAULT-VALUE}).")
          int copies,
      @Mixin TaskWaiting waiting)
      throws InterruptedException {
    ApiClient client = verb.fleet.client();
    PreheatBody order = new PreheatBody(version, zones == null ? List.of() : zones, copies);
    JsonNode ordered = client.json(ReleasesApi.PREHEAT_RELEASE.at(component).body(order));
    Answers.facts(ordered, PreheatFacts.class).shortages().forEach(this::note);
    Preheat preheat = new Preheat(client, ordered);
    if (waiting.isWanted()) {
      preheat.await(waiting.limit(), new ProgressLines(err(), ""));
    }
    verb.list(preheat.items(), Preheat.COLUMNS);
    return ExitCodes.of(!waiting.isWanted() || preheat.isDone());
  }

  /** Parsed here, because picocli would print a malformed address with its password. */
  private URI address(String text) {
    try {
      return Addresses.parse(text);
    } catch (IllegalArgumentException e) {
      throw new ParameterException(line(), "--to: " + e.getMessage(), e);
    }
  }

  private static BundleTarget target(SourceSettings source) {
    return MavenCoordinates.isMaven(source.address())
        ? new MavenTarget(source)
        : Sources.target(source);
  }

  /** Whether nodes will find a release at the address; if not, {@code why} gets the reason. */
  private static boolean isFoundIn(URI address, Release release, Consumer<String> why) {
    Manifest manifest = release.verified().manifest();
    if (!MavenCoordinates.isMaven(address) || !MavenTarget.renames(manifest.version())) {
      return true;
    }
    why.accept(
        ("%s is skipped: Maven renames snapshots, so nodes could not find it; publish it"
                + " under another version")
            .formatted(ContentLayout.of(manifest).name()));
    return false;
  }

  private static ReleaseLog read(Path folder, PublicKeySet root) {
    Path file = folder.resolve(StatementFile.NAME);
    try {
      return StatementFile.read(file, root.id());
    } catch (VerificationException e) {
      throw new RefusedException(
          ("%s is not from this fleet: %s; publish another fleet's releases again here, with"
                  + " a key authorized by 'release delegate'")
              .formatted(file, e.getMessage()),
          e);
    } catch (IOException e) {
      throw Refusals.cannotBe("read", file, e);
    }
  }

  private static Set<String> chosen(@Nullable Set<String> components) {
    return components == null ? Set.of() : components;
  }

  private void with(FleetCommand verb, Function<FleetReleases, Map<String, Object>> work) {
    verb.show(
        new Resource(
            "copies",
            withProgress("", status -> work.apply(new FleetReleases(verb.fleet, status)))));
  }
}
