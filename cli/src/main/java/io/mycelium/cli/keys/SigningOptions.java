package io.mycelium.cli.keys;

import com.fasterxml.jackson.databind.JsonNode;
import io.mycelium.api.ComponentId;
import io.mycelium.audit.views.StatementMeaning;
import io.mycelium.cli.base.FleetCommand;
import io.mycelium.cli.client.Answers;
import io.mycelium.cli.client.FleetOptions;
import io.mycelium.cli.output.OutputOptions;
import io.mycelium.cli.output.Refusals;
import io.mycelium.cli.statement.StatementWords;
import io.mycelium.distribution.release.ReleaseStatement;
import io.mycelium.distribution.release.SignedStatement;
import io.mycelium.distribution.release.StatementDraft;
import io.mycelium.distribution.source.ReleaseTarget;
import io.mycelium.distribution.trust.SigningKey;
import io.mycelium.distribution.trust.VerificationException;
import io.mycelium.fleet.api.Json;
import io.mycelium.fleet.api.Resource;
import io.mycelium.fleet.operator.RefusedException;
import io.mycelium.fleet.operator.UndecidedException;
import io.mycelium.fleet.routes.ReleasesApi.AppendedStatementFacts;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.function.Function;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Option;

/** The options that choose how a statement is signed: by one key now, or as a draft by several. */
public final class SigningOptions {
  @Option(names = "--key", paramLabel = "KEY", description = "The private key to sign with.")
  private @Nullable Path key;

  @Option(
      names = "--draft",
      paramLabel = "FILE",
      description =
          "Writes an unsigned draft to FILE for 'keys sign' instead of submitting; for"
              + " statements that need several signers.")
  private @Nullable Path draft;

  /** Whether the statement is only written to a file. */
  public boolean isDraft() {
    return draft != null;
  }

  /**
   * Sends a statement, or writes it to be signed.
   *
   * @param usual the key that signs if none is named; null if one must be
   * @return the text to print
   */
  public String tell(
      FleetCommand command, ReleaseStatement statement, PrivateKeys keys, @Nullable Path usual) {
    return tell(
        command,
        statement,
        new Route(keys, signed -> Statements.send(command.fleet, signed)),
        usual);
  }

  /**
   * The same with the root's key as the usual one; prints the outcome, and returns the exit code.
   */
  public int tellAsRoot(
      FleetCommand command, PrivateKeys keys, Supplier<ReleaseStatement> statement) {
    return command.print(
        Refusals.ofIllegal(
            () -> tell(command, statement.get(), keys, command.fleet.rootKeyFile())));
  }

  /** The same, but to the folder or registry if one is named. */
  public int tellAsRoot(
      FleetCommand command,
      TargetOption to,
      PrivateKeys keys,
      Supplier<ReleaseStatement> statement) {
    return to.target()
        .map(target -> tell(command, target, keys, Refusals.ofIllegal(statement)))
        .orElseGet(() -> tellAsRoot(command, keys, statement));
  }

  /** Appends a statement to a target's log, or writes it to be signed; prints the outcome. */
  public int tell(
      FleetCommand command, ReleaseTarget target, PrivateKeys keys, ReleaseStatement statement) {
    if (draft != null) {
      return command.print(
          drafted(command.output, Statements.draft(target.requireLog(), statement, draft), draft));
    }
    JsonNode answer =
        TargetOption.answer(target.append(statement, keys.read(TargetOption.requireKey(key))));
    if (statement instanceof ReleaseStatement.Yank(var component, var version, var reason)) {
      String sentence =
          "%s %s is yanked. At their next refresh, hosts move its leases to another release in the range, or end them after some minutes. Reason: %s"
              .formatted(component, version, reason);
      return command.print(done(command.output, command.output.display().named(sentence), answer));
    }
    return command.print(done(command.output, statement, answer));
  }

  /** The keys and the sender of a statement; {@code send} returns the release log's answer. */
  record Route(PrivateKeys keys, Function<SignedStatement, JsonNode> send) {}

  /** Whether a key or a draft is named. */
  boolean isGiven() {
    return key != null || draft != null;
  }

  /** The same by any route. */
  String tell(FleetCommand command, ReleaseStatement statement, Route route, @Nullable Path usual) {
    FleetOptions fleet = command.fleet;
    if (draft != null) {
      return drafted(
          command.output, Statements.draft(Statements.keys(fleet), statement, draft), draft);
    }
    Path signing = key == null ? usual : key;
    if (signing == null) {
      throw new RefusedException(
          "no signing key: name one with --key, or write a draft for several signers with --draft");
    }
    if (key == null && Files.notExists(signing)) {
      String absent =
          ("%s does not exist: name a key with --key, or write a draft with --draft FILE and"
                  + " run 'mycelium keys sign' where the key is")
              .formatted(signing);
      throw advised(fleet, statement, new RefusedException(absent));
    }
    SigningKey signer = route.keys().read(signing);
    try {
      SignedStatement signed = SignedStatement.sign(statement, Statements.fleetOf(fleet), signer);
      return done(command.output, statement, route.send().apply(signed));
    } catch (UndecidedException e) {
      throw e;
    } catch (RefusedException e) {
      throw advised(fleet, statement, e);
    }
  }

  /**
   * The same for a statement about a component, which its publisher's key here signs by default.
   */
  public String tellAsPublisher(
      FleetCommand command, ReleaseStatement statement, PrivateKeys keys, ComponentId component) {
    if (key != null || draft != null) {
      return tell(command, statement, keys, null);
    }
    Path own =
        PublisherKeys.of(command.fleet, component)
            .orElseThrow(
                () ->
                    new RefusedException(
                        "no signing key: %s has no key of 'publish' that may sign for '%s'; name a publisher's or the root key with --key, or write a draft for several signers with --draft"
                            .formatted(command.fleet.data(), component)));
    return tell(command, statement, keys, own);
  }

  /** Formats the release log's answer: a sentence for people, or its facts for programs. */
  static String done(OutputOptions output, ReleaseStatement statement, JsonNode answer) {
    return done(output, output.display().named(StatementMeaning.of(statement)), answer);
  }

  /** The same after any sentence. */
  public static String done(OutputOptions output, String sentence, JsonNode answer) {
    AppendedStatementFacts facts = Answers.facts(answer, AppendedStatementFacts.class);
    String policy = Objects.toString(facts.policy(), "");
    // An answer without these two flags means yes, which the record would read as no.
    String entry =
        answer.at("/facts/fresh").asBoolean(true)
            ? "This is entry %s of the release log."
            : "The release log had this already, as entry %s.";
    return output.done(
        answer,
        sentence
            + "\n"
            + entry.formatted(facts.index())
            + (answer.at("/facts/known").asBoolean(true)
                ? ""
                : "\nThe node that answered has not applied it yet: "
                    + Objects.toString(facts.waitsFor(), ""))
            + (policy.isEmpty() ? "" : "\n" + policy)
            + TargetOption.trustLine(answer));
  }

  /** The refusal of a statement, with advice if its one signature could not be enough. */
  private RefusedException advised(
      FleetOptions fleet, ReleaseStatement statement, RefusedException refused) {
    try {
      return advice(StatementDraft.of(statement, Statements.keys(fleet)), key == null)
          .map(advice -> new RefusedException(advice, refused))
          .orElse(refused);
    } catch (RefusedException | VerificationException e) {
      // The signers are not known without the fleet, or nobody may sign; the first refusal counts.
      return refused;
    }
  }

  /**
   * The advice after a statement with one signature was refused.
   *
   * @param asked names the required signers
   * @param byFounder whether the fleet's first root key has signed
   */
  private static Optional<String> advice(StatementDraft asked, boolean byFounder) {
    if (asked.groups().stream().allMatch(group -> group.threshold() > 1)) {
      return Optional.of(
          "this statement needs several signers: write a draft with --draft FILE. %s"
              .formatted(String.join("; ", StatementWords.missing(asked))));
    }
    return byFounder
            && asked.groups().stream().noneMatch(each -> each.key(asked.fleet()).isPresent())
        ? Optional.of(
            "root.key is not authorized to sign this: name an authorized key with --key. %s"
                .formatted(String.join("; ", StatementWords.missing(asked))))
        : Optional.empty();
  }

  private static String drafted(OutputOptions output, StatementDraft draft, Path file) {
    List<String> lines = new ArrayList<>(StatementWords.of(draft));
    lines.add(
        "Nothing has been submitted yet. Each signer runs: mycelium keys sign %s --key KEY"
            .formatted(file));
    return output.done(resource(draft, file), String.join("\n", lines));
  }

  /** A draft for programs. */
  static JsonNode resource(StatementDraft draft, Path file) {
    return Json.MAPPER.valueToTree(
        new Resource(
            file.toString(),
            Map.of(
                "says",
                StatementWords.of(draft),
                "signers",
                draft.signers().stream().map(Object::toString).toList(),
                "complete",
                draft.isComplete())));
  }
}
