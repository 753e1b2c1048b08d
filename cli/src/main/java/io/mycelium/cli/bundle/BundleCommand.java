package io.mycelium.cli.bundle;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.TextNode;
import io.mycelium.cli.base.CommandGroup;
import io.mycelium.cli.base.OutputCommand;
import io.mycelium.cli.client.Answers;
import io.mycelium.cli.keys.PrivateKeys;
import io.mycelium.cli.output.ExitCodes;
import io.mycelium.cli.output.OutputOptions;
import io.mycelium.cli.output.Refusals;
import io.mycelium.cli.statement.PublishedPins;
import io.mycelium.distribution.bundle.BundleReader;
import io.mycelium.distribution.bundle.BundleWriter;
import io.mycelium.distribution.bundle.PreparedBundle;
import io.mycelium.distribution.bundle.Retention;
import io.mycelium.distribution.bundle.VerifiedManifest;
import io.mycelium.distribution.ignore.PreparedFolder;
import io.mycelium.distribution.trust.SigningKey;
import io.mycelium.fleet.operator.RefusedException;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.ITypeConverter;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;
import picocli.CommandLine.TypeConversionException;

/** The commands for bundle files. They show only content that the publisher has signed. */
@Command(name = "bundle", description = "Creates, signs and verifies bundle files.")
public final class BundleCommand extends CommandGroup {
  /** The longest list that {@code create} prints, in characters of JSON. */
  private static final int MAX_FACT_LENGTH = 300;

  private final PrivateKeys keys;

  public BundleCommand(PrivateKeys keys) {
    super("create, sign, inspect or verify");
    this.keys = keys;
  }

  @Command(
      name = "create",
      description =
          "Creates a signed bundle from a folder with a component.yaml, or from a Maven module's target/bundle.",
      mixinStandardHelpOptions = true)
  int create(
      @Parameters(paramLabel = "DIR") Path folder,
      @Option(names = "--key", paramLabel = "KEY", required = true) Path key,
      @Option(
              names = {"-o", "--output"},
              paramLabel = "FILE",
              description =
                  "The bundle file to write (default: COMPONENT-VERSION.bundle next to"
                      + " the folder).")
          @Nullable Path output,
      @Option(
              names = "--for",
              paramLabel = "GROUP",
              description =
                  "The public key of a node group. Encrypts the content so that only the"
                      + " named groups can read it.")
          @Nullable List<Path> groups,
      @Option(
              names = "--retention",
              paramLabel = "DURATION",
              converter = RetentionConverter.class,
              description = "Overrides the declared retention time, for example 30s or 2h.")
          @Nullable Duration retention) {
    try (ProgramFolder program = ProgramFolder.isAt(folder) ? program(folder, key) : null) {
      if (program == null) {
        Refusals.ifAny(PreparedFolder.refusal(folder));
      }
      PreparedBundle prepared =
          program == null ? PreparedBundle.read(folder) : versioned(program, folder);
      if (retention != null) {
        prepared = prepared.withRetention(retention);
      }
      SigningKey publisher = keys.read(key);
      Path beside = folder.toAbsolutePath().normalize().resolveSibling(prepared.fileName());
      Path target = output == null ? beside : output;
      if (groups == null) {
        var _ = prepared.sign(publisher, target);
      } else {
        ConfidentialBundle.sign(prepared, groups, publisher, target)
            .ifPresent(warning -> note("warning: " + warning));
      }
      try (BundleReader bundle = BundleReader.open(target)) {
        VerifiedManifest signed =
            new SignedBy(key, publisher.publicKeys()).verified(target, bundle);
        print(new OutputOptions().one(shortened(facts(target, bundle, signed))));
      }
    } catch (IOException e) {
      throw Refusals.cannotBe("bundled", folder, e);
    }
    return ExitCodes.DONE;
  }

  @Command(
      name = "sign",
      description =
          "Verifies a bundle's content and adds a signature, for names that require several"
              + " publishers.")
  int sign(
      @Parameters(paramLabel = "FILE") Path file,
      @Option(names = "--key", paramLabel = "KEY", required = true) Path key,
      @Mixin OutputCommand verb) {
    SigningKey publisher = keys.read(key);
    try {
      BundleWriter.sign(file, publisher);
      try (BundleReader bundle = BundleReader.open(file)) {
        show(
            file,
            bundle,
            new SignedBy(key, publisher.publicKeys()).verified(file, bundle),
            verb.output);
      }
    } catch (IOException e) {
      throw Refusals.cannotBe("signed", file, e);
    }
    return ExitCodes.DONE;
  }

  @Command(
      name = "inspect",
      description = "Shows the manifest of a bundle signed by the given publisher.")
  int inspect(
      @Parameters(paramLabel = "FILE") Path file,
      @Option(names = "--key", paramLabel = "PUB", required = true) Path key,
      @Mixin OutputCommand verb) {
    SignedBy publisher = SignedBy.read(key);
    try (BundleReader bundle = BundleReader.open(file)) {
      show(file, bundle, publisher.verified(file, bundle), verb.output);
    } catch (IOException e) {
      throw Refusals.cannotBe("read", file, e);
    }
    return ExitCodes.DONE;
  }

  @Command(
      name = "verify",
      description = "Verifies a bundle's signatures and content against a publisher's key.")
  int verify(
      @Parameters(paramLabel = "FILE") Path file,
      @Option(names = "--key", paramLabel = "PUB", required = true) Path key,
      @Mixin OutputCommand verb) {
    SignedBy publisher = SignedBy.read(key);
    try (BundleReader bundle = BundleReader.open(file)) {
      VerifiedManifest manifest = publisher.verified(file, bundle);
      bundle.verifyContent(manifest);
      show(file, bundle, manifest, verb.output);
    } catch (IOException e) {
      throw Refusals.cannotBe("read", file, e);
    }
    return ExitCodes.DONE;
  }

  private static ProgramFolder program(Path folder, Path key) throws IOException {
    ProgramFolder.refuseSecrets(folder, key);
    return ProgramFolder.read(folder, null);
  }

  private PreparedBundle versioned(ProgramFolder program, Path folder) {
    if (!program.hasVersion()) {
      throw new RefusedException(
          "%s names no version, and only 'publish' can choose one: add a line like 'version: 1.0.0'"
              .formatted(ProgramFolder.description(folder)));
    }
    program.notes().forEach(this::note);
    return program.bundle();
  }

  private void show(Path file, BundleReader bundle, VerifiedManifest manifest, OutputOptions output)
      throws IOException {
    print(output.one(facts(file, bundle, manifest)));
  }

  private static JsonNode shortened(JsonNode resource) {
    for (Map.Entry<String, JsonNode> fact : Answers.editable(resource).properties()) {
      if (fact.getValue().isContainerNode()
          && fact.getValue().toString().length() > MAX_FACT_LENGTH) {
        fact.setValue(TextNode.valueOf("see 'mycelium bundle inspect'"));
      }
    }
    return resource;
  }

  private static JsonNode facts(Path file, BundleReader bundle, VerifiedManifest manifest)
      throws IOException {
    JsonNode shown =
        BundleFacts.of(file, manifest.manifest(), PublishedPins.report(bundle, manifest));
    BundleAttestations.show(Answers.editable(shown), bundle, manifest);
    return shown;
  }

  /** Reads a retention as authors write it. */
  static final class RetentionConverter implements ITypeConverter<Duration> {
    @Override
    public Duration convert(String value) {
      try {
        return Retention.parse(value);
      } catch (IllegalArgumentException e) {
        throw new TypeConversionException(String.valueOf(e.getMessage()));
      }
    }
  }
}
