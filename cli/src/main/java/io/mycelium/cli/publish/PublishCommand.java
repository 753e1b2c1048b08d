package io.mycelium.cli.publish;

import com.fasterxml.jackson.databind.JsonNode;
import io.mycelium.api.ComponentId;
import io.mycelium.api.Version;
import io.mycelium.cli.base.FleetCommand;
import io.mycelium.cli.bundle.ProgramFolder;
import io.mycelium.cli.client.Answers;
import io.mycelium.cli.client.SandboxNotes;
import io.mycelium.cli.image.ImageReleases;
import io.mycelium.cli.image.ImageSource;
import io.mycelium.cli.keys.PrivateKeys;
import io.mycelium.cli.keys.SigningOptions;
import io.mycelium.cli.keys.Statements;
import io.mycelium.cli.keys.TargetOption;
import io.mycelium.cli.output.ExitCodes;
import io.mycelium.cli.output.Refusals;
import io.mycelium.cli.release.ReleaseCommand;
import io.mycelium.distribution.bundle.Declaration;
import io.mycelium.distribution.bundle.Layout;
import io.mycelium.distribution.bundle.Manifest;
import io.mycelium.distribution.bundle.Platform;
import io.mycelium.distribution.bundle.PreparedBundle;
import io.mycelium.distribution.extension.Step;
import io.mycelium.distribution.release.LogExcerpt;
import io.mycelium.distribution.release.ReleaseLog;
import io.mycelium.distribution.release.ReleaseStatement;
import io.mycelium.distribution.source.ReleaseTarget;
import io.mycelium.distribution.trust.NamePattern;
import io.mycelium.distribution.trust.SigningKey;
import io.mycelium.fleet.client.ApiClient;
import io.mycelium.fleet.client.Polling;
import io.mycelium.fleet.operator.RefusedException;
import io.mycelium.fleet.routes.ReleasesApi;
import io.mycelium.fleet.routes.ReleasesApi.AppendedStatementFacts;
import io.mycelium.fleet.routes.ReleasesApi.WitnessReportFacts;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** Takes a component from its folder into the release log in one step. */
@Command(
    name = "publish",
    description =
        "Bundles, signs and publishes the folder of a program, or builds and publishes a Maven module. It is safe to repeat.")
public final class PublishCommand extends FleetCommand {
  private static final Duration POLL = Duration.ofMillis(50);
  private static final int MAX_POLLS = 60;

  private final PrivateKeys keys;
  private @Nullable SigningKey namedKey;

  @Parameters(
      paramLabel = "DIR",
      arity = "0..1",
      description = "The folder with component.yaml or pom.xml (default: the current folder).")
  private Path folder = Path.of(".");

  @Option(
      names = "--key",
      paramLabel = "FILE",
      description =
          "The publisher's private key (default: a key in the fleet's directory, to which the root key there delegates the component's name).")
  private @Nullable Path key;

  @Option(
      names = "--platform",
      paramLabel = "PLATFORM",
      description =
          "The platform of a program's bundle, such as linux-aarch64, instead of the one in component.yaml.")
  private @Nullable String platform;

  @Option(
      names = "--replace",
      description = "Without --key: also takes over a component that other keys have published.")
  private boolean replace;

  @Mixin private final TargetOption to = new TargetOption();

  /** Reads private keys through these. */
  public PublishCommand(PrivateKeys keys) {
    this.keys = keys;
  }

  @Override
  public Integer call() {
    if (to.target().isPresent()) {
      var _ = TargetOption.requireKey(key);
    }
    try {
      if (ProgramFolder.isProgram(folder)) {
        publishProgram();
      } else {
        publishModule();
      }
      return ExitCodes.DONE;
    } catch (IOException e) {
      throw Refusals.cannotBe("published", folder, e);
    } catch (IllegalArgumentException e) {
      throw new RefusedException(String.valueOf(e.getMessage()), e);
    }
  }

  private void publishProgram() throws IOException {
    ProgramFolder.refuseSecrets(
        folder, fleet.data(), Objects.requireNonNullElse(key, fleet.data()));
    if (to.isBelow(folder)) {
      throw new RefusedException(
          "the folder of --to is inside %s, so each release would contain the earlier ones: name a folder outside it"
              .formatted(folder));
    }
    String chosen = platform == null ? null : Platform.require(platform);
    try (ProgramFolder program =
        during(
            "reading the files",
            status ->
                ProgramFolder.read(
                    folder, chosen, new ProgramFolder.ImageAccess(to.registry(), status)))) {
      ReleaseLog log = logAbout(program.bundle().declaration(), program.images());
      program.notes().forEach(this::note);
      Layout layout = layout(program.bundle());
      SigningKey publisher = publisher(log, program.bundle().declaration().component());
      PreparedBundle bundle =
          program.images().isEmpty() ? program.bundle() : withImages(program, publisher, log);
      Declaration declared = bundle.declaration();
      if (!program.hasVersion()) {
        bundle =
            bundle.withVersion(
                NextVersion.of(
                    declared, layout, publisher.id(), log.releases(declared.component())));
      }
      String versionFile =
          ProgramFolder.description(folder).getFileName()
              + ", or remove it there to get the next one";
      publish(new Build(bundle, layout, program.fileCount(), versionFile), publisher, log);
      if (to.target().isEmpty()) {
        SandboxNotes.of(fleet).forEach(warning -> note("warning: " + warning));
      }
    }
  }

  private PreparedBundle withImages(ProgramFolder program, SigningKey publisher, ReleaseLog log)
      throws IOException {
    for (ImageSource source : program.images()) {
      ComponentId name = source.image().componentFor(program.bundle().declaration().component());
      if (key == null) {
        var _ = publisher(log, name);
      } else if (!log.trust().allows(publisher.id(), name)) {
        throw new RefusedException(
            "%1$s becomes the component %2$s, which your key may not publish: where the root key is, run 'mycelium release delegate %2$s KEY.pub'"
                .formatted(source.image().source(), name));
      }
    }
    return during(
        "reading the image",
        status ->
            new ImageReleases(
                    fleet,
                    publisher.id(),
                    LocalKey.development(fleet.data())::signed,
                    status,
                    this::note)
                .attach(
                    program.bundle(),
                    program.images(),
                    image -> {
                      status.accept("signing the image");
                      Declaration declared = image.declaration();
                      Version version =
                          NextVersion.ofImage(
                              declared,
                              image.layout(),
                              publisher.id(),
                              log.releases(declared.component()));
                      var _ = send(image.withVersion(version), publisher, status);
                      return version;
                    }));
  }

  private void publishModule() throws IOException {
    if (platform != null) {
      throw new RefusedException(
          "--platform is for programs; a Maven module names its platform in pom.xml");
    }
    // A fleet that can't be reached is reported before the build.
    if (to.target().isEmpty()) {
      var _ = fleet.client().json(ReleasesApi.LIST_WITNESSES.at());
    }
    MavenBuild build = new MavenBuild(folder.toAbsolutePath().normalize(), List.of(), this::note);
    Runtime.getRuntime().addShutdownHook(new Thread(build::cancel));
    PreparedBundle bundle = build.run();
    ReleaseLog log = logAbout(bundle.declaration(), List.of());
    publish(
        new Build(bundle, layout(bundle), bundle.files().size(), "pom.xml"),
        publisher(log, bundle.declaration().component()),
        log);
  }

  private ReleaseLog logAbout(Declaration declared, List<ImageSource> images) {
    ComponentId component = declared.component();
    Optional<ReleaseTarget> target = to.target();
    if (target.isPresent()) {
      if (!images.isEmpty()) {
        throw new RefusedException(
            "%s has an image or an environment, which only a fleet can publish: publish it there, and run 'mycelium release export FOLDER'"
                .formatted(component));
      }
      return target.get().log().orElseGet(() -> ReleaseLog.rootedIn(namedKey().publicKeys()));
    }
    return Statements.about(
        fleet,
        Stream.concat(
                Stream.of(LogExcerpt.version(component, declared.version())),
                images.stream().map(is -> LogExcerpt.all(is.image().componentFor(component))))
            .toArray(String[]::new));
  }

  private Layout layout(PreparedBundle bundle) {
    return during("hashing the files", _ -> bundle.layout());
  }

  /**
   * A bundle that is ready to be signed.
   *
   * @param versionFile the file in which the author sets the version
   */
  private record Build(PreparedBundle bundle, Layout layout, int files, String versionFile) {}

  private void publish(Build build, SigningKey publisher, ReleaseLog log) {
    PreparedBundle bundle = build.bundle();
    Declaration declared = bundle.declaration();
    String name =
        declared.component()
            + " "
            + declared.version()
            + (declared.platform().equals(Declaration.ANY_PLATFORM)
                ? ""
                : " for " + declared.platform());
    Optional<Manifest> earlier =
        log.bundle(declared.component(), declared.bundleVersion())
            .map(is -> is.verified().manifest());
    if (earlier
        .filter(is -> !is.layout().hasFilesOf(build.layout()) || !is.declaration().equals(declared))
        .isPresent()) {
      throw new RefusedException(
          "%s is published already, with other content: raise the version in %s"
              .formatted(name, build.versionFile()));
    }
    if (earlier.filter(is -> !is.publisher().equals(publisher.id())).isPresent()) {
      throw new RefusedException(
          "%s is published already, with this content but by another key: to sign it anew, name a higher version"
              .formatted(name));
    }
    JsonNode answer = during("signing", status -> send(bundle, publisher, status));
    if (to.target().isEmpty()) {
      awaitKnown(Answers.facts(answer, AppendedStatementFacts.class).index());
    }
    Answers.editable(answer).put("release", declared.component() + "@" + declared.version());
    String sentence =
        "%s is published%s, with %d %s."
            .formatted(
                name,
                earlier.isPresent() ? " already" : "",
                build.files(),
                build.files() == 1 ? "file" : "files");
    print(SigningOptions.done(output, sentence, answer));
  }

  /** Also for a release that the log has, since the first run may not have stored its bundle. */
  private JsonNode send(PreparedBundle bundle, SigningKey publisher, Consumer<String> status)
      throws IOException {
    Path file = Files.createTempFile("mycelium-", "-" + bundle.fileName());
    file.toFile().deleteOnExit();
    try {
      var _ = bundle.sign(publisher, file);
      var signer = new ReleaseCommand.Publisher(file, publisher, null);
      Consumer<String> warnings = warning -> note("warning: " + warning);
      return to.target()
          .map(target -> ReleaseCommand.publish(target, file, signer, warnings))
          .orElseGet(() -> ReleaseCommand.publish(fleet, file, signer, status, warnings));
    } finally {
      Files.deleteIfExists(file);
    }
  }

  private SigningKey publisher(ReleaseLog log, ComponentId component) throws IOException {
    int signers = log.trust().thresholdFor(component);
    if (signers > 1) {
      throw new RefusedException(
          "a release of %s needs %d signers: use 'bundle create', 'bundle sign' and 'release publish'"
              .formatted(component, signers));
    }
    return key == null ? delegatedKey(log, component) : namedKey();
  }

  /** Reads the key once, since that may ask for its passphrase. */
  private SigningKey namedKey() {
    if (namedKey == null) {
      namedKey = keys.read(Objects.requireNonNull(key));
    }
    return namedKey;
  }

  private SigningKey delegatedKey(ReleaseLog log, ComponentId component) throws IOException {
    LocalKey own = LocalKey.publishing(fleet.data());
    Optional<Path> rootKey = fleet.rootKeyHere();
    if (rootKey.isPresent() || Files.exists(own.file())) {
      SigningKey publisher = own.key();
      if (log.trust().allows(publisher.id(), component)) {
        return publisher;
      }
      if (rootKey.isPresent()) {
        own.requireNotRevoked(log, publisher.id());
        refuseTakeover(log, component);
        var delegation =
            new ReleaseStatement.Delegate(
                new NamePattern(component.value()), publisher.publicKeys(), 1);
        var _ = new SigningOptions().tell(this, delegation, keys, rootKey.get());
        own.reportDelegation(component, this::note);
        return publisher;
      }
    }
    throw new RefusedException(
        ("the fleet's root key is not here, so name your key with --key FILE. To get one, run 'mycelium keys generate NAME',"
                + " and where the root key is 'mycelium release delegate %s NAME.pub'")
            .formatted(component));
  }

  private void refuseTakeover(ReleaseLog log, ComponentId component) {
    LocalKey development = LocalKey.development(fleet.data());
    if (!replace
        && log.releases(component).stream()
            .anyMatch(is -> is.isUsable() && !development.signed(is))) {
      throw new RefusedException(
          "'%s' has releases of another key: name that key with --key, rename the component, or pass --replace"
              .formatted(component));
    }
  }

  /** Gives the nodes a moment to read the statement, so that the next task gets this version. */
  private void awaitKnown(long index) {
    int polls = 0;
    try {
      for (ApiClient node : fleet.nodes().each().values()) {
        while (polls < MAX_POLLS && !knows(node, index)) {
          polls++;
          Polling.pause(POLL);
        }
      }
    } catch (RefusedException e) {
      note("not every node has confirmed the release yet: " + e.getMessage());
    }
  }

  private static boolean knows(ApiClient node, long index) {
    JsonNode report = node.json(ReleasesApi.LIST_WITNESSES.at());
    return Answers.facts(report, WitnessReportFacts.class).used() >= index;
  }

  /** Work that reads files and reports its progress. */
  private interface Step<T> {
    T run(Consumer<String> status) throws IOException;
  }

  private <T> T during(String what, Step<T> step) {
    return withProgress(
        "publish: ",
        status -> {
          status.accept(what);
          try {
            return step.run(status);
          } catch (IOException e) {
            throw Refusals.cannotBe("published", folder, e);
          }
        });
  }
}
