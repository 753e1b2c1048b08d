package io.mycelium.cli.keys;

import com.fasterxml.jackson.databind.JsonNode;
import io.mycelium.audit.proof.Succession;
import io.mycelium.cli.base.FleetCommand;
import io.mycelium.cli.client.Answers;
import io.mycelium.cli.client.DirectoryAccess;
import io.mycelium.cli.output.Refusals;
import io.mycelium.cli.output.TerminalText;
import io.mycelium.distribution.TextFile;
import io.mycelium.distribution.trust.KeyGroup;
import io.mycelium.distribution.trust.SigningKey;
import io.mycelium.fleet.api.Resource;
import io.mycelium.fleet.operator.OperatorWords;
import io.mycelium.fleet.operator.RefusedException;
import io.mycelium.fleet.routes.KeyReplacementApi;
import io.mycelium.fleet.routes.KeyReplacementApi.EncryptionFacts;
import io.mycelium.fleet.routes.KeyReplacementApi.SpreadFacts;
import io.mycelium.machine.identity.AuthorityFiles;
import io.mycelium.machine.identity.DirectoryOwner;
import io.mycelium.machine.identity.FleetDirectory;
import io.mycelium.machine.identity.LockFile;
import io.mycelium.machine.journal.FleetStore;
import io.mycelium.machine.journal.JournalPassword;
import io.mycelium.machine.journal.JournalSetup;
import io.mycelium.machine.rotation.AuthorityReplacement;
import io.mycelium.machine.rotation.AuthorityReplacement.Draft;
import io.mycelium.machine.rotation.Spread;
import io.mycelium.persistence.JournalUnavailableException;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.security.cert.X509Certificate;
import java.time.InstantSource;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.stream.Collectors;

/**
 * The three forms of {@code keys replace}.
 *
 * @param note prints a line beside the result
 */
record KeyReplacements(
    FleetCommand verb, ReplaceOptions options, PrivateKeys keys, Consumer<String> note) {
  private static final int MAX_ASKS = 4;
  private static final int MAX_PASSWORD_BYTES = 72;
  private static final int MAX_NAMES = 10;

  int authority() {
    FleetDirectory fleet = directory("authority");
    try (FleetStore store = FleetStore.open(fleet.root());
        LockFile _ = lock(fleet)) {
      AuthorityReplacement replacement =
          new AuthorityReplacement(
              fleet, store.records(), Statements.log(verb.fleet), InstantSource.system());
      // All of them: no other command shows a stranger that has joined and never started.
      List<String> members = replacement.nodes(false).values().stream().sorted().toList();
      note.accept("the fleet's members are " + TerminalText.line(String.join(", ", members)));
      AuthorityReplacement.Terms terms = terms();
      if (AuthorityReplacement.isUnfinished(fleet)) {
        note.accept(
            "note: this finishes an interrupted replacement; if this machine or a backup was copied since, run the command once more");
      } else if (replacement.isRestored()
          && !options.force
          && terms.draft() != Draft.WRITTEN
          && terms.included().isEmpty()) {
        requireAllNodes();
      }
      if (!isUsed(fleet) && !replacement.run(terms, this::signed, this::spread, note)) {
        return SuccessionDraft.in(Objects.requireNonNull(options.draft)).orElseThrow().show(verb);
      }
    } catch (IOException | JournalUnavailableException e) {
      throw interrupted(e);
    }
    String digest = new AuthorityFiles(fleet).pin();
    note.accept("note: only this machine has the new authority/authority.key; take a backup now");
    note.accept(
        "note: create new join tokens, and have remote users run 'mycelium login URL --ca-digest %s'"
            .formatted(digest));
    return verb.done(
        new Resource("authority", Map.of("ca-digest", digest)),
        "the fleet has the certificate authority " + digest);
  }

  private AuthorityReplacement.Terms terms() {
    List<Succession> included = options.included.stream().map(KeyReplacements::included).toList();
    Draft draft =
        options.draft == null
            ? Draft.NONE
            : Files.exists(options.draft) ? Draft.WRITTEN : Draft.NEW;
    return new AuthorityReplacement.Terms(included, options.forgetRoots, draft);
  }

  private static Succession included(Path file) {
    return SuccessionDraft.in(file)
        .orElseThrow(
            () ->
                new RefusedException(
                    "%s is missing, or names no authority after the first; if no machine has a later one, give --force instead"
                        .formatted(file)))
        .succession();
  }

  /** A node that knows a later authority would refuse the new one, and go on trusting that. */
  private void requireAllNodes() {
    List<String> unheard =
        ask(Spread.Step.AUTHORITY).stream()
            .filter(node -> !node.state().equals("done"))
            .map(SpreadFacts::name)
            .toList();
    if (!unheard.isEmpty()) {
      throw new RefusedException(
          "the fleet was restored, and %s may know a later authority; copy authority/endorsement from there and give it with --include, or give --force if the authority was not replaced after the backup"
              .formatted(names(unheard)));
    }
  }

  /** Whether the draft is that of a replacement which has ended. */
  private boolean isUsed(FleetDirectory fleet) {
    X509Certificate current = new AuthorityFiles(fleet).authorities().current();
    return !AuthorityReplacement.isUnfinished(fleet)
        && Optional.ofNullable(options.draft)
            .flatMap(SuccessionDraft::in)
            .filter(draft -> draft.succession().authorities().current().equals(current))
            .isPresent();
  }

  private Optional<Succession> signed(Succession unsigned) {
    Path file = options.draft;
    if (file != null) {
      SuccessionDraft draft =
          SuccessionDraft.in(file)
              .orElseGet(
                  () -> new SuccessionDraft(file, unsigned).write(StandardOpenOption.CREATE_NEW));
      for (Path key : options.signers) {
        draft = draft.signedBy(keys.read(key));
      }
      return Optional.of(draft)
          .filter(SuccessionDraft::isComplete)
          .map(SuccessionDraft::succession);
    }
    List<Path> files =
        options.signers.isEmpty() ? verb.fleet.rootKeyHere().stream().toList() : options.signers;
    List<SigningKey> signers = files.stream().map(keys::read).toList();
    KeyGroup root = unsigned.root().root();
    if (!root.isSatisfiedBy(signers.stream().map(SigningKey::id).toList())) {
      throw new RefusedException(
          "the root must sign, which is %s; name its keys with --key, or write a draft for several signers with --draft FILE"
              .formatted(root));
    }
    Succession signed = unsigned;
    for (SigningKey signer : signers) {
      signed = root.key(signer.id()).isPresent() ? signed.signedBy(signer) : signed;
    }
    return Optional.of(signed);
  }

  int secrets() {
    JsonNode key = verb.ask(KeyReplacementApi.REPLACE_SECRETS_KEY.at());
    EncryptionFacts round;
    do {
      round =
          Answers.facts(verb.ask(KeyReplacementApi.ENCRYPT_SECRETS.at()), EncryptionFacts.class);
      note.accept(
          "encrypted %d values with the new key, %d are left"
              .formatted(round.encrypted(), round.left()));
    } while (round.left() > 0);
    if (!round.unreadable().isEmpty()) {
      throw new RefusedException(
          "the new key is in use, but no running member can read %s; start a member that has the old key and repeat the command, or set each of these values again"
              .formatted(names(round.unreadable())));
    }
    note.accept(
        "note: the old key still decrypts the earlier values in the journal; after a theft, give each secret a new value");
    note.accept(
        "note: earlier backups lack the new key; take one now on each member that has no backup schedule");
    return verb.done(key, "all secrets and webhooks are encrypted with a new key");
  }

  int journal() {
    FleetDirectory fleet = directory("journal");
    Resource result = new Resource("journal", Map.of("replaced", true));
    if (JournalSetup.current(fleet.root()).isEmpty()) {
      if (options.passwordFile != null) {
        throw new RefusedException(
            "the embedded journal makes its own passwords; leave --password-file out");
      }
      String replaced = verb.fleet.warden().order("passwords", "", note);
      // The nodes have nothing to do, but the event log records it.
      spread(Spread.Step.JOURNAL);
      return verb.done(result, replaced);
    }
    try (LockFile _ = lock(fleet)) {
      JournalPassword password =
          JournalPassword.of(fleet)
              .orElseThrow(
                  () ->
                      new RefusedException(
                          "the fleet uses Cassandra without a login; name a user in the journal's address or in mycelium.journal.cassandra.user"));
      String wanted = options.passwordFile == null ? null : password(options.passwordFile);
      spread(Spread.Step.CHECK);
      password.replace(wanted, () -> spread(Spread.Step.JOURNAL), note);
    } catch (JournalUnavailableException | UncheckedIOException e) {
      throw interrupted(e);
    }
    note.accept(
        "note: no backup has the password, so copy it from %s"
            .formatted(FleetStore.connectionFile(fleet)));
    note.accept(
        "note: the database keeps open connections; after a theft, restart its servers in turn");
    return verb.done(result, "the journal has a new password");
  }

  private static String password(Path file) {
    try {
      String password = TextFile.read(file).lines().findFirst().orElse("");
      int bytes = password.getBytes(StandardCharsets.UTF_8).length;
      if (bytes == 0 || bytes > MAX_PASSWORD_BYTES) {
        throw new RefusedException(
            "the first line of %s has %d bytes; write a password of 1 to %d there"
                .formatted(file, bytes, MAX_PASSWORD_BYTES));
      }
      return password;
    } catch (IOException e) {
      throw Refusals.cannotBe("read", file, e);
    }
  }

  private FleetDirectory directory(String key) {
    if (verb.fleet.isRemote()
        || verb.fleet.isForeignUrl()
        || (verb.fleet.directory().isPresent() && verb.fleet.sharedDirectory().isEmpty())) {
      throw new RefusedException(
          "'keys replace %s' writes into the directory of a member; run it on one, with --data"
              .formatted(key));
    }
    FleetDirectory fleet = DirectoryAccess.open(verb.fleet.data());
    DirectoryAccess.requireApi(fleet);
    DirectoryOwner.require(fleet.root());
    var _ = verb.fleet.client();
    return fleet;
  }

  private static LockFile lock(FleetDirectory fleet) {
    Path file = fleet.authority().resolve("replacement.lock");
    return LockFile.take(file)
        .orElseThrow(
            () ->
                new RefusedException(
                    "process %s is replacing a key; wait for it".formatted(LockFile.holder(file))));
  }

  private static RefusedException interrupted(Exception cause) {
    return new RefusedException(
        "the replacement was interrupted (%s); repeat the command"
            .formatted(OperatorWords.of(cause)),
        cause);
  }

  /** A worker must not be able to stop a replacement: it may be the thief's. */
  private void spread(Spread.Step step) {
    List<SpreadFacts> nodes = ask(step);
    for (int asked = 1; asked < MAX_ASKS && !in("failed", nodes).isEmpty(); asked++) {
      note.accept("asking %d nodes again".formatted(in("failed", nodes).size()));
      nodes = ask(step);
    }
    List<SpreadFacts> failed = in("failed", nodes);
    for (SpreadFacts node : failed) {
      if (!node.worker()) {
        throw new RefusedException(
            "%s can't apply the replacement: %s; fix that, or stop or remove the node, and repeat the command"
                .formatted(node.name(), TerminalText.line(node.reason())));
      }
    }
    failed.stream()
        .limit(MAX_NAMES)
        .forEach(
            node ->
                note.accept(
                    "warning: %s keeps trying: %s"
                        .formatted(node.name(), TerminalText.line(node.reason()))));
    List<String> off = in("off", nodes).stream().map(SpreadFacts::name).toList();
    if (!off.isEmpty() && step != Spread.Step.AUTHORITY) {
      note.accept(
          "note: these nodes are down, and apply the replacement when they return: " + names(off));
    }
  }

  private List<SpreadFacts> ask(Spread.Step step) {
    var order = new KeyReplacementApi.SpreadOrder(step.text());
    JsonNode answer = verb.ask(KeyReplacementApi.SPREAD.at().body(order));
    return Answers.each(Answers.items(answer), SpreadFacts.class).toList();
  }

  private static List<SpreadFacts> in(String state, List<SpreadFacts> nodes) {
    return nodes.stream().filter(node -> node.state().equals(state)).toList();
  }

  private static String names(Collection<String> all) {
    String some = all.stream().sorted().limit(MAX_NAMES).collect(Collectors.joining(", "));
    return all.size() > MAX_NAMES ? "%s and %d more".formatted(some, all.size() - MAX_NAMES) : some;
  }
}
