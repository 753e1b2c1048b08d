package io.mycelium.node.cli.release;

import io.mycelium.api.ComponentId;
import io.mycelium.distribution.bundle.PreparedBundle;
import io.mycelium.distribution.release.ReleaseLog;
import io.mycelium.distribution.release.ReleaseStatement;
import io.mycelium.distribution.release.SignedStatement;
import io.mycelium.distribution.trust.NamePattern;
import io.mycelium.distribution.trust.SigningKey;
import io.mycelium.node.api.Resource;
import io.mycelium.node.api.http.Json;
import io.mycelium.node.cli.client.FleetOptions;
import io.mycelium.node.cli.keys.Statements;
import io.mycelium.node.cli.output.ExitCodes;
import io.mycelium.node.cli.output.OutputOptions;
import io.mycelium.node.identity.FleetDirectory;
import io.mycelium.node.operator.ProgramVersion;
import io.mycelium.node.operator.RefusedException;
import io.mycelium.node.operator.Ticker;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.SecureRandom;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.Callable;
import java.util.function.Consumer;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.ParentCommand;
import picocli.CommandLine.Spec;

/** Publishes the first-party components under a new key that is never stored. */
@Command(
    name = "install-bundled",
    description =
        "Signs and publishes the components that come with this installation. Versions that the"
            + " fleet already has are skipped.",
    mixinStandardHelpOptions = true)
final class InstallBundledCommand implements Callable<Integer> {
  /** They are for benchmarks and authors. */
  private static final Set<String> LEFT_OUT = Set.of("empty", "template");

  @Spec
  @SuppressWarnings("NullAway.Init")
  private CommandSpec spec;

  @ParentCommand
  @SuppressWarnings("NullAway.Init")
  private ReleaseCommand release;

  @Mixin private final FleetOptions fleet = new FleetOptions();
  @Mixin private final OutputOptions output = new OutputOptions();

  @Option(
      names = "--key",
      paramLabel = "KEY",
      description = "The root key, which delegates the names (default: the fleet directory's).")
  private @Nullable Path rootKey;

  @Option(
      names = "--home",
      paramLabel = "DIR",
      description = "The checkout or installation with the components (default: this one).",
      defaultValue = "${env:MYCELIUM_HOME:-.}")
  private Path home = Path.of("");

  @Override
  public Integer call() {
    try {
      List<PreparedBundle> bundles = prepared();
      ReleaseLog log = Statements.log(fleet);
      List<PreparedBundle> missing = bundles.stream().filter(each -> !isIn(log, each)).toList();
      if (!missing.isEmpty()) {
        SigningKey root = release.keys().read(rootKey());
        SigningKey publisher = SigningKey.generate(new SecureRandom());
        for (PreparedBundle bundle : missing) {
          install(bundle, root, publisher);
        }
      }
      List<Resource> items =
          bundles.stream().map(each -> shown(each, missing.contains(each))).toList();
      spec.commandLine()
          .getOut()
          .println(output.list(Json.MAPPER.valueToTree(items), List.of("release", "state")));
      return ExitCodes.DONE;
    } catch (IOException e) {
      throw new RefusedException(
          "the components in %s can't be installed: %s".formatted(home, RefusedException.reason(e)),
          e);
    }
  }

  private List<PreparedBundle> prepared() throws IOException {
    List<PreparedBundle> bundles = new ArrayList<>();
    Path components = home.resolve("components");
    try (Stream<Path> folders =
        Files.isDirectory(components) ? Files.list(components) : Stream.empty()) {
      for (Path folder : folders.sorted().toList()) {
        for (Path bundle : List.of(folder.resolve("target/bundle"), folder.resolve("bundle"))) {
          if (Files.isDirectory(bundle) && !LEFT_OUT.contains(folder.getFileName().toString())) {
            bundles.add(PreparedBundle.read(bundle));
          }
        }
      }
    }
    if (bundles.isEmpty()) {
      throw new RefusedException(
          ("%s has no components; unpack them with: tar -xzf components-%s.tar.gz"
                  + " --strip-components=1 -C '%s'")
              .formatted(components, ProgramVersion.CURRENT, home));
    }
    return bundles;
  }

  private static boolean isIn(ReleaseLog log, PreparedBundle bundle) {
    return log.releases(bundle.declaration().component()).stream()
        .anyMatch(
            each -> each.verified().manifest().version().equals(bundle.declaration().version()));
  }

  private Path rootKey() {
    return Optional.ofNullable(rootKey)
        .or(
            () ->
                FleetDirectory.open(fleet.data())
                    .map(FleetDirectory::rootKey)
                    .filter(Files::exists))
        .orElseThrow(
            () -> new RefusedException("the fleet's root key is not here: name it with --key"));
  }

  private void install(PreparedBundle bundle, SigningKey root, SigningKey publisher)
      throws IOException {
    ComponentId component = bundle.declaration().component();
    Consumer<String> status = text -> spec.commandLine().getErr().println(component + ": " + text);
    ReleaseStatement delegation =
        new ReleaseStatement.Delegate(
            new NamePattern(component.value()), publisher.publicKeys(), 1);
    var _ =
        Statements.send(fleet, SignedStatement.sign(delegation, Statements.fleetOf(fleet), root));
    Path file = Files.createTempFile("mycelium-", "-" + bundle.fileName());
    try {
      status.accept("signing and publishing");
      var _ = bundle.sign(publisher, file);
      var _ = Ticker.during(step -> release.publish(fleet, file, file, publisher, step), status);
    } finally {
      Files.deleteIfExists(file);
    }
  }

  private static Resource shown(PreparedBundle bundle, boolean installed) {
    String name = bundle.declaration().component() + "@" + bundle.declaration().version();
    return new Resource(
        name, Map.of("release", name, "state", installed ? "published" : "already published"));
  }
}
