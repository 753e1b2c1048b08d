package io.mycelium.cli.release;

import io.mycelium.api.ComponentId;
import io.mycelium.cli.base.FleetCommand;
import io.mycelium.cli.client.BundledComponents;
import io.mycelium.cli.keys.Statements;
import io.mycelium.cli.output.ProgressLines;
import io.mycelium.distribution.bundle.PreparedBundle;
import io.mycelium.distribution.release.LogExcerpt;
import io.mycelium.distribution.release.Release;
import io.mycelium.distribution.release.ReleaseLog;
import io.mycelium.distribution.release.ReleaseStatement;
import io.mycelium.distribution.release.SignedStatement;
import io.mycelium.distribution.trust.NamePattern;
import io.mycelium.distribution.trust.SigningKey;
import io.mycelium.fleet.api.Resource;
import io.mycelium.fleet.operator.RefusedException;
import io.mycelium.fleet.operator.Ticker;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.SecureRandom;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;
import picocli.CommandLine.ParentCommand;

/** Publishes the first-party components under a new key that is never stored. */
@Command(
    name = "install-bundled",
    description =
        "Signs and publishes the components that come with this installation. Versions that the"
            + " fleet already has are skipped.")
final class InstallBundledCommand extends FleetCommand {

  @ParentCommand
  @SuppressWarnings("NullAway.Init")
  private ReleaseCommand release;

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

  @Parameters(paramLabel = "COMPONENT", description = "Only these components (default: all).")
  private List<String> only = new ArrayList<>();

  @Override
  public Integer call() {
    try {
      List<PreparedBundle> bundles = prepared();
      ReleaseLog log =
          Statements.about(
              fleet,
              bundles.stream()
                  .map(PreparedBundle::declaration)
                  .map(each -> LogExcerpt.version(each.component(), each.version()))
                  .toArray(String[]::new));
      List<PreparedBundle> missing =
          bundles.stream().filter(each -> published(log, each).isEmpty()).toList();
      missing.forEach(each -> requireOneSigner(log, each));
      if (!missing.isEmpty()) {
        SigningKey root = release.keys().read(rootKey());
        SigningKey publisher = SigningKey.generate(new SecureRandom());
        for (PreparedBundle bundle : missing) {
          install(bundle, root, publisher);
        }
      }
      List<Resource> items = bundles.stream().map(each -> shown(log, each)).toList();
      return list(items, List.of("release", "state", "note"));
    } catch (IOException e) {
      throw new RefusedException(
          "the components in %s can't be installed: %s".formatted(home, RefusedException.reason(e)),
          e);
    }
  }

  private List<PreparedBundle> prepared() throws IOException {
    List<PreparedBundle> bundles = BundledComponents.in(home);
    if (bundles.isEmpty()) {
      throw new RefusedException(
          "%s has no components; %s"
              .formatted(home.resolve("components"), BundledComponents.remedy(home)));
    }
    List<String> names = bundles.stream().map(InstallBundledCommand::nameOf).toList();
    for (String name : only) {
      if (!names.contains(name)) {
        throw new RefusedException(
            "'%s' is not bundled; there are: %s".formatted(name, String.join(", ", names)));
      }
    }
    return bundles.stream().filter(each -> only.isEmpty() || only.contains(nameOf(each))).toList();
  }

  private static String nameOf(PreparedBundle bundle) {
    return bundle.declaration().component().value();
  }

  private static Optional<Release> published(ReleaseLog log, PreparedBundle bundle) {
    return log.release(bundle.declaration().component(), bundle.declaration().version());
  }

  /** Before anything is sent, so that no name is delegated to a key that can't publish it. */
  private static void requireOneSigner(ReleaseLog log, PreparedBundle bundle) {
    int signers = log.trust().thresholdFor(bundle.declaration().component());
    if (signers > 1) {
      throw new RefusedException(
          "a release of %s needs %d signers, so nothing was published: sign it with 'bundle create' and 'bundle sign', or name only the other components"
              .formatted(nameOf(bundle), signers));
    }
  }

  private Path rootKey() {
    return Optional.ofNullable(rootKey)
        .or(fleet::rootKeyHere)
        .orElseThrow(
            () -> new RefusedException("the fleet's root key is not here: name it with --key"));
  }

  private void install(PreparedBundle bundle, SigningKey root, SigningKey publisher)
      throws IOException {
    ComponentId component = bundle.declaration().component();
    Consumer<String> status = new ProgressLines(err(), component + ": ");
    ReleaseStatement delegation =
        new ReleaseStatement.Delegate(
            new NamePattern(component.value()), publisher.publicKeys(), 1);
    var _ =
        Statements.send(fleet, SignedStatement.sign(delegation, Statements.fleetOf(fleet), root));
    Path file = Files.createTempFile("mycelium-", "-" + bundle.fileName());
    try {
      status.accept("signing and publishing");
      var _ = bundle.sign(publisher, file);
      // A warning is for the author, and the operator can do nothing about these components.
      var _ =
          Ticker.during(
              step ->
                  ReleaseCommand.publish(
                      fleet,
                      file,
                      new ReleaseCommand.Publisher(file, publisher, null),
                      step,
                      _ -> {}),
              status);
    } finally {
      Files.deleteIfExists(file);
    }
  }

  /** The outcome for a component, given the log before the command. */
  private static Resource shown(ReleaseLog before, PreparedBundle bundle) {
    String name = nameOf(bundle) + "@" + bundle.declaration().version();
    String state = published(before, bundle).isEmpty() ? "published" : "already published";
    return new Resource(
        name, Map.of("release", name, "state", state, "note", note(before, bundle)));
  }

  /** Why tasks will not get the bundled version, as far as the release log tells. */
  private static String note(ReleaseLog log, PreparedBundle bundle) {
    if (published(log, bundle).flatMap(Release::withdrawn).isPresent()) {
      return "it was withdrawn, and is never used again";
    }
    return log.releases(bundle.declaration().component()).stream()
        .filter(Release::isUsable)
        .map(each -> each.verified().manifest().version())
        .max(Comparator.naturalOrder())
        .filter(newest -> newest.compareTo(bundle.declaration().version()) > 0)
        .map(newest -> "the fleet has the newer " + newest)
        .orElse("");
  }
}
