package io.mycelium.cli.release;

import com.fasterxml.jackson.databind.JsonNode;
import io.mycelium.api.ComponentId;
import io.mycelium.api.Version;
import io.mycelium.api.VersionRange;
import io.mycelium.cli.base.FleetCommand;
import io.mycelium.cli.bundle.SignedBy;
import io.mycelium.cli.client.Answers;
import io.mycelium.cli.client.BundleTransfer;
import io.mycelium.cli.client.FleetOptions;
import io.mycelium.cli.client.FleetReleases;
import io.mycelium.cli.client.PublicKeys;
import io.mycelium.cli.keys.PrivateKeys;
import io.mycelium.cli.keys.PublisherKeys;
import io.mycelium.cli.keys.SigningOptions;
import io.mycelium.cli.keys.Statements;
import io.mycelium.cli.keys.TargetOption;
import io.mycelium.cli.output.ExitCodes;
import io.mycelium.cli.output.Refusals;
import io.mycelium.cli.output.TerminalText;
import io.mycelium.cli.statement.PublishedPins;
import io.mycelium.distribution.Digest;
import io.mycelium.distribution.bundle.BundleReader;
import io.mycelium.distribution.bundle.VerifiedManifest;
import io.mycelium.distribution.release.LogExcerpt;
import io.mycelium.distribution.release.ReleaseLog;
import io.mycelium.distribution.release.ReleaseStatement;
import io.mycelium.distribution.release.SignedStatement;
import io.mycelium.distribution.source.ReleaseTarget;
import io.mycelium.distribution.trust.NamePattern;
import io.mycelium.distribution.trust.SigningKey;
import io.mycelium.fleet.operator.RefusedException;
import io.mycelium.fleet.operator.UndecidedException;
import io.mycelium.fleet.routes.ReleasesApi.BundleCopiesFacts;
import io.mycelium.machine.source.FleetSource;
import java.io.IOException;
import java.nio.file.Path;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** The verbs of the release log. Statements are signed here; the API only carries them. */
@Command(
    name = "release",
    description =
        "Publishes, yanks and revokes releases, delegates component names to publishers, and"
            + " controls which versions are used.",
    subcommands = {
      ReleaseProofCommand.class,
      ReleaseWitnessCommand.class,
      InstallBundledCommand.class
    })
public final class ReleaseCommand extends ReleaseRulesCommand {
  private final PrivateKeys keys;

  public ReleaseCommand(PrivateKeys keys) {
    super(
        "publish, yank, revoke, delegate, bound, policy, pin, unpin,"
            + " check, preheat, mirror, export, import, proof, witness, summarize or install-bundled");
    this.keys = keys;
  }

  @Command(
      name = "delegate",
      description =
          "Allows a publisher to sign components whose names match a pattern. Signed by"
              + " the fleet's root.")
  int delegate(
      @Mixin FleetCommand verb,
      @Mixin SigningOptions by,
      @Mixin TargetOption to,
      @Parameters(paramLabel = "PATTERN") String pattern,
      @Parameters(paramLabel = "PUB") Path publisher,
      @Option(
              names = "--threshold",
              paramLabel = "N",
              description =
                  "How many publishers must sign each release of these names (default:"
                      + " ${DEFAULT-VALUE}). It can never be lowered.",
              defaultValue = "1")
          int threshold) {
    return by.tellAsRoot(
        verb,
        to,
        keys,
        () ->
            new ReleaseStatement.Delegate(
                new NamePattern(pattern), PublicKeys.read(publisher), threshold));
  }

  @Command(
      name = "bound",
      description =
          "Limits the versions of the matching components that may run, whatever is"
              + " published. Signed by the directors.")
  int bound(
      @Mixin FleetCommand verb,
      @Mixin SigningOptions by,
      @Mixin TargetOption to,
      @Parameters(paramLabel = "PATTERN") String pattern,
      @Parameters(
              paramLabel = "RANGE",
              description = "A version range such as [1.2.0,2.0.0); * removes the bound.")
          String range) {
    return by.tellAsRoot(
        verb,
        to,
        keys,
        () ->
            new ReleaseStatement.Bound(
                // The index is from the verified log, not from a node: one that is too high would
                // let the bound replace later ones.
                new NamePattern(pattern),
                VersionRange.parse(range),
                to.logOr(() -> Statements.log(verb.fleet)).head().lastIndex()));
  }

  @Command(
      name = "summarize",
      description =
          "Signs a summary of the release log, so that new nodes and commands need not verify"
              + " each statement. Nothing is removed. Signed by the fleet's root.")
  int summarize(@Mixin FleetCommand verb, @Mixin SigningOptions by) {
    ReleaseLog log = withProgress("", status -> new FleetReleases(verb.fleet, status).log());
    if (log.root().witnesses() != null) {
      note("new nodes use the releases of a summary once the external witnesses have signed it");
    }
    return by.tellAsRoot(verb, keys, log::summary);
  }

  @Command(
      name = "publish",
      description = "Publishes a bundle and copies or uploads it to the fleet, or to a folder.")
  int publish(
      @Mixin FleetCommand verb,
      @Mixin TargetOption to,
      @Parameters(paramLabel = "FILE") Path file,
      @Option(
              names = "--key",
              paramLabel = "KEY",
              description = "A key that has signed the bundle (default: that of 'publish').")
          @Nullable Path named,
      @Option(
              names = "--replaces",
              paramLabel = "VERSION",
              description = "Yanks this version of the component with the same statement.")
          @Nullable String replaces) {
    Version earlier = replaces == null ? null : Refusals.ofIllegal(() -> Version.parse(replaces));
    Optional<ReleaseTarget> target = to.target();
    Path key =
        named == null && target.isEmpty() ? usualKey(verb.fleet) : TargetOption.requireKey(named);
    Publisher publisher = new Publisher(key, keys.read(key), earlier);
    Consumer<String> warnings = warning -> note("warning: " + warning);
    if (target.isPresent()) {
      JsonNode answer = publish(target.get(), file, publisher, warnings);
      return print(SigningOptions.done(verb.output, file + " is published.", answer));
    }
    JsonNode answer =
        withProgress("publish: ", status -> publish(verb.fleet, file, publisher, status, warnings));
    int machines = Math.max(1, Answers.facts(answer, BundleCopiesFacts.class).machines());
    String stored = machines == 1 ? "one machine has it" : machines + " machines have it";
    return print(
        SigningOptions.done(
            verb.output, "%s is published, and %s.".formatted(file, stored), answer));
  }

  private static Path usualKey(FleetOptions fleet) {
    return PublisherKeys.find(fleet.data(), _ -> true)
        .orElseThrow(
            () ->
                new RefusedException(
                    "no signing key: name the key that has signed the bundle with --key"));
  }

  PrivateKeys keys() {
    return keys;
  }

  /**
   * The signer of a publication.
   *
   * @param source names the key in messages
   * @param replaces the version that the publication yanks
   */
  public record Publisher(Path source, SigningKey key, @Nullable Version replaces) {
    SignedStatement sign(FleetOptions fleet, VerifiedManifest manifest) {
      ComponentId component = manifest.manifest().component();
      if (replaces != null
          && Statements.about(fleet, LogExcerpt.version(component, replaces))
              .release(component, replaces)
              .isEmpty()) {
        throw new RefusedException(
            "%s %s was never published, so it can't be replaced; see 'mycelium get releases'"
                .formatted(component, replaces));
      }
      ReleaseStatement statement =
          Refusals.ofIllegal(() -> ReleaseStatement.Publish.of(manifest).replacing(replaces));
      return SignedStatement.sign(statement, Statements.fleetOf(fleet), key);
    }
  }

  /** Verifies a bundle file, stores it in the fleet, and returns the release log's answer. */
  public static JsonNode publish(
      FleetOptions fleet,
      Path file,
      Publisher publisher,
      Consumer<String> status,
      Consumer<String> warnings) {
    status.accept("checking " + file);
    try {
      VerifiedManifest manifest = checked(file, publisher, warnings);
      SignedStatement signed = publisher.sign(fleet, manifest);
      if (fleet.sharedDirectory().isEmpty()) {
        return new BundleTransfer(fleet.client(), status)
            .publish(file, manifest.manifest(), signed);
      }
      JsonNode answer = publish(fleet, file, manifest.manifest().root(), signed, status);
      return fleet.hasOtherMachines()
          ? new BundleTransfer(fleet.client(), status).withSecondCopy(manifest.manifest(), answer)
          : answer;
    } catch (IOException e) {
      throw Refusals.cannotBe("published", file, e);
    }
  }

  /** The same for a folder or a registry. */
  public static JsonNode publish(
      ReleaseTarget target, Path file, Publisher publisher, Consumer<String> warnings) {
    var _ = checked(file, publisher, warnings);
    return TargetOption.answer(
        Refusals.ofIllegal(() -> target.publish(file, publisher.key(), publisher.replaces())));
  }

  private static VerifiedManifest checked(
      Path file, Publisher publisher, Consumer<String> warnings) {
    try (BundleReader bundle = BundleReader.open(file)) {
      VerifiedManifest manifest =
          new SignedBy(publisher.source(), publisher.key().publicKeys()).verified(file, bundle);
      bundle.verifyContent(manifest);
      PublishedPins.check(file, bundle, manifest).ifPresent(warnings);
      return manifest;
    } catch (IOException e) {
      throw Refusals.cannotBe("published", file, e);
    }
  }

  @Command(
      name = "yank",
      description =
          "Withdraws a release from new tasks. Running tasks have 'drain-deadline' (10"
              + " minutes) to finish, then they are placed again. With --to, hosts move their"
              + " leases to another release.")
  int yank(
      @Mixin FleetCommand verb,
      @Mixin SigningOptions by,
      @Mixin TargetOption to,
      @Parameters(paramLabel = "COMPONENT") String component,
      @Parameters(paramLabel = "VERSION") String version,
      @Option(names = "--reason", required = true, description = "Why; the release log keeps it.")
          String reason) {
    return withdraw(
        verb,
        by,
        to,
        component,
        id -> new ReleaseStatement.Yank(id, Version.parse(version), reason));
  }

  @Command(
      name = "revoke",
      description = "Revokes a dangerous release: it is stopped at once on every node.")
  int revoke(
      @Mixin FleetCommand verb,
      @Mixin SigningOptions by,
      @Mixin TargetOption to,
      @Parameters(paramLabel = "COMPONENT") String component,
      @Parameters(paramLabel = "VERSION") String version,
      @Option(names = "--reason", required = true, description = "Why; the release log keeps it.")
          String reason) {
    return withdraw(
        verb,
        by,
        to,
        component,
        id -> new ReleaseStatement.Revoke(id, Version.parse(version), reason));
  }

  private int withdraw(
      FleetCommand verb,
      SigningOptions by,
      TargetOption to,
      String component,
      Function<ComponentId, ReleaseStatement> statement) {
    ComponentId id = Refusals.ofIllegal(() -> new ComponentId(component));
    Optional<ReleaseTarget> target = to.target();
    if (target.isPresent()) {
      return by.tell(verb, target.get(), keys, Refusals.ofIllegal(() -> statement.apply(id)));
    }
    print(Refusals.ofIllegal(() -> by.tellAsPublisher(verb, statement.apply(id), keys, id)));
    if (!by.isDraft()) {
      AffectedServices.of(verb.fleet, id)
          .forEach(line -> note(TerminalText.line(verb.output.display().named(line))));
    }
    return ExitCodes.DONE;
  }

  private static JsonNode publish(
      FleetOptions fleet, Path file, Digest root, SignedStatement signed, Consumer<String> status)
      throws IOException {
    FleetSource source = new FleetSource(fleet.directory().orElseThrow().source());
    status.accept("copying it to the fleet's source");
    // The bundle is stored before its statement, and deleted if that is refused.
    FleetSource.Place place = source.put(file, root);
    status.accept("waiting for the release log");
    try {
      JsonNode answer = Statements.send(fleet, signed);
      // A refused publication of the same content may have deleted the file meanwhile.
      source.put(file, root);
      return answer;
    } catch (UndecidedException e) {
      throw new UndecidedException(
          "%s; the release may or may not be published, so %s is kept: publish it again"
              .formatted(e.getMessage(), place.file()),
          e);
    } catch (RefusedException e) {
      place.giveBack();
      throw e;
    }
  }
}
