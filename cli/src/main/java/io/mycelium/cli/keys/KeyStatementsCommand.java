package io.mycelium.cli.keys;

import com.fasterxml.jackson.databind.JsonNode;
import io.mycelium.api.NodeId;
import io.mycelium.cli.base.CommandGroup;
import io.mycelium.cli.base.FleetCommand;
import io.mycelium.cli.base.OutputCommand;
import io.mycelium.cli.client.PublicKeys;
import io.mycelium.cli.statement.StatementWords;
import io.mycelium.distribution.release.ReleaseLog;
import io.mycelium.distribution.release.ReleaseStatement;
import io.mycelium.distribution.release.StatementDraft;
import io.mycelium.distribution.trust.KeyGroup;
import io.mycelium.distribution.trust.PublicKeySet;
import io.mycelium.distribution.trust.RootOfTrust;
import io.mycelium.fleet.operator.RefusedException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** The commands for statements on keys, which several people may have to sign. */
public abstract sealed class KeyStatementsCommand extends CommandGroup permits KeysCommand {
  private static final String THRESHOLD = "--threshold";

  final PrivateKeys keys;

  KeyStatementsCommand(String choices, PrivateKeys keys) {
    super(choices);
    this.keys = keys;
  }

  @Command(
      name = "sign",
      description =
          "Shows a statement written by --draft and who still has to sign it, and adds a"
              + " signature.")
  public int sign(
      @Mixin OutputCommand verb,
      @Parameters(paramLabel = "FILE") Path file,
      @Option(names = "--key", paramLabel = "KEY", required = true) Path key,
      @Option(
              names = "--yes",
              description = "Signs without asking for confirmation; read 'keys show FILE' first.")
          boolean yes) {
    Optional<SuccessionDraft> succession = SuccessionDraft.in(file);
    if (succession.isPresent()) {
      confirm(succession.get().words(), yes);
      return succession.get().signedBy(keys.read(key)).show(verb);
    }
    StatementDraft draft = Statements.read(file);
    confirm(StatementWords.of(draft), yes);
    StatementDraft signed = draft.signedBy(keys.read(key));
    Statements.write(file, signed);
    String next =
        signed.isComplete()
            ? "signed; the statement has enough signatures: mycelium keys submit " + file
            : "signed; pass %s to the next signer\n%s"
                .formatted(file, String.join("\n", StatementWords.missing(signed)));
    return verb.done(SigningOptions.resource(signed, file), next);
  }

  private void confirm(List<String> words, boolean yes) {
    words.forEach(this::note);
    if (!yes && !keys.agrees("sign this? type yes:")) {
      throw new RefusedException("not signed; pass --yes to sign without a terminal");
    }
  }

  @Command(name = "submit", description = "Submits a fully signed draft to the release log.")
  public int submit(
      @Mixin FleetCommand verb,
      @Mixin TargetOption to,
      @Parameters(paramLabel = "FILE") Path file) {
    StatementDraft draft = Statements.read(file);
    if (!draft.isComplete()) {
      throw new RefusedException(
          "%s needs more signatures: %s"
              .formatted(file, String.join("; ", StatementWords.missing(draft))));
    }
    JsonNode answer =
        to.target()
            .map(target -> TargetOption.answer(target.append(draft.signed())))
            .orElseGet(() -> Statements.send(verb.fleet, draft.signed()));
    return print(SigningOptions.done(verb.output, draft.statement(), answer));
  }

  @Command(
      name = "revoke",
      description =
          "Revokes a compromised publisher key: it can no longer sign, and releases that"
              + " only it signed are stopped at once. Signed by the fleet's root.")
  public int revoke(
      @Mixin FleetCommand verb,
      @Mixin SigningOptions by,
      @Mixin TargetOption to,
      @Parameters(paramLabel = "KEY", description = "The key's id, or its public key file.")
          String revoked,
      @Option(names = "--reason", required = true, description = "Why; the release log keeps it.")
          String reason) {
    return by.tellAsRoot(
        verb, to, keys, () -> new ReleaseStatement.RevokeKey(PublicKeys.id(revoked), reason));
  }

  @Command(
      name = "revoke-node",
      description =
          "Revokes a compromised node key: the node is permanently excluded from the fleet."
              + " Signed by the fleet's root.")
  public int revokeNode(
      @Mixin FleetCommand verb,
      @Mixin SigningOptions by,
      @Parameters(paramLabel = "NODE", description = "An id, or a name like node-2.") String node,
      @Option(names = "--reason", required = true, description = "Why; the release log keeps it.")
          String reason) {
    int code =
        by.tellAsRoot(
            verb,
            keys,
            () -> new ReleaseStatement.RevokeNode(new NodeId(verb.fleet.nodeId(node)), reason));
    verb.note(
        "note: a revocation does not check for last copies. Afterwards, 'mycelium node remove %s --force' tells the components that keep data, and 'mycelium get problems' lists missing releases and files"
            .formatted(node));
    return code;
  }

  @Command(
      name = "appoint-witnesses",
      description =
          "Names the nodes that witness the release log, after a majority of them was lost"
              + " for good. Signed by the fleet's root.")
  public int appointWitnesses(
      @Mixin FleetCommand verb,
      @Mixin SigningOptions by,
      @Parameters(
              paramLabel = "NODE",
              arity = "0..*",
              description = "Running nodes (default: the running sclerotia).")
          @Nullable List<String> nodes) {
    return by.tellAsRoot(
        verb, keys, () -> WitnessAppointments.of(verb.fleet, nodes == null ? List.of() : nodes));
  }

  @Command(
      name = "rotate",
      description =
          "Changes the fleet's root keys. Writes the draft FILE, which a threshold of both"
              + " the current and the new keys must sign.")
  public int rotate(
      @Mixin FleetCommand verb,
      @Parameters(
              paramLabel = "PUB",
              arity = "1..*",
              description = "The public keys of the new root, including current keys that remain.")
          List<Path> root,
      @Option(names = "--draft", paramLabel = "FILE", required = true) Path file,
      @Option(
              names = THRESHOLD,
              paramLabel = "N",
              description = "How many of these keys must sign (default: unchanged).")
          @Nullable Integer threshold,
      @Mixin DirectorOptions directors,
      @Mixin WitnessOptions witnesses,
      @Mixin TargetOption to) {
    try {
      List<PublicKeySet> people = root.stream().map(PublicKeys::read).toList();
      ReleaseLog log = to.logOr(() -> Statements.keys(verb.fleet));
      RootOfTrust now = log.root();
      KeyGroup next = NextGroup.of(THRESHOLD, threshold, now.root().threshold(), people);
      RootOfTrust named =
          new RootOfTrust(
              now.version() + 1,
              next,
              directors.next(now, next, PublicKeys::read),
              witnesses.next(now.witnesses(), PublicKeys::read));
      // Checked before anybody signs, since a remaining director may have been revoked.
      named.keys().forEach(log.trust()::requireNotRevoked);
      StatementDraft draft = Statements.draft(log, ReleaseStatement.Rotate.of(log, named), file);
      List<String> words = new ArrayList<>(StatementWords.of(draft));
      words.add("Each signer runs: mycelium keys sign %s --key KEY".formatted(file));
      return verb.done(SigningOptions.resource(draft, file), String.join("\n", words));
    } catch (IllegalArgumentException e) {
      throw new RefusedException(String.valueOf(e.getMessage()), e);
    }
  }
}
