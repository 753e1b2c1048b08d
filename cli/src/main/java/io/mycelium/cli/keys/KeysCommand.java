package io.mycelium.cli.keys;

import io.mycelium.cli.base.FleetCommand;
import io.mycelium.cli.base.OutputCommand;
import io.mycelium.cli.client.DirectoryAccess;
import io.mycelium.cli.client.FleetOptions;
import io.mycelium.cli.client.LocalNames;
import io.mycelium.cli.client.LocalNodes;
import io.mycelium.cli.client.PublicKeys;
import io.mycelium.cli.client.SecondsConverter;
import io.mycelium.cli.output.Refusals;
import io.mycelium.cli.statement.StatementWords;
import io.mycelium.distribution.Deadline;
import io.mycelium.distribution.release.StatementDraft;
import io.mycelium.distribution.trust.GroupKey;
import io.mycelium.distribution.trust.KeyFiles;
import io.mycelium.distribution.trust.KeyId;
import io.mycelium.distribution.trust.SigningKey;
import io.mycelium.fleet.api.Resource;
import io.mycelium.fleet.api.ResourceKind;
import io.mycelium.fleet.operator.RefusedException;
import io.mycelium.fleet.operator.UndecidedException;
import io.mycelium.machine.identity.FleetDirectory;
import io.mycelium.machine.warden.WardenClient;
import io.mycelium.machine.warden.WardenState;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.SecureRandom;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** The verbs of keys. */
@Command(
    name = "keys",
    description =
        "Generates, shows, rotates and revokes keys, and collects signatures for statements.")
public final class KeysCommand extends KeyStatementsCommand {
  private static final String SECRET = ".key";
  private static final String PUBLIC = ".pub";
  private static final Duration POLL = Duration.ofMillis(200);

  public KeysCommand(PrivateKeys keys) {
    super(
        "generate, show, nodes, renew, replace, sign, submit, rotate, revoke or"
            + " revoke-node, appoint-witnesses",
        keys);
  }

  @Command(
      name = "generate",
      description =
          "Generates a publisher key: NAME.key, readable only by its owner, and NAME.pub."
              + " NAME.key is encrypted if the environment variable MYCELIUM_PASSPHRASE is set.")
  int generate(
      @Mixin OutputCommand verb,
      @Parameters(paramLabel = "NAME") Path name,
      @Option(
              names = "--encrypt",
              description = "Prompts for a passphrase if MYCELIUM_PASSPHRASE is not set.")
          boolean encrypt,
      @Option(
              names = "--token",
              description =
                  "Protects NAME.key with the PKCS #11 token configured in MYCELIUM_PKCS11;"
                      + " MYCELIUM_PASSPHRASE is its PIN.")
          boolean token,
      @Option(
              names = "--group",
              description =
                  "Generates a node group key instead: NAME.pub is for 'bundle create"
                      + " --for', NAME.key for the 'groups' folder of each node that may read the"
                      + " bundles. It has no passphrase, because nodes start unattended.")
          boolean group) {
    Path secret = ending(name, SECRET);
    Path open = ending(name, PUBLIC);
    if (Files.exists(secret) || Files.exists(open)) {
      throw new RefusedException("%s or %s exists already".formatted(secret, open));
    }
    if (group) {
      if (encrypt || token || keys.hasPassphrase()) {
        throw new RefusedException(
            "nodes read the key of a group without a passphrase or token: leave out --encrypt and --token, and unset %s; the file is readable by its owner alone"
                .formatted(KeyFiles.PASSPHRASE_VARIABLE));
      }
      return group(verb, secret, open);
    }
    SigningKey key = SigningKey.generate(new SecureRandom());
    try {
      if (token) {
        keys.writeForToken(secret, key);
      } else {
        keys.write(secret, key, encrypt);
      }
      KeyFiles.writePublic(open, key.publicKeys());
    } catch (IOException e) {
      throw new RefusedException("the key can't be written: " + RefusedException.reason(e), e);
    }
    return made(verb, "key " + key.id(), key.id(), secret);
  }

  @Command(
      name = "show",
      description =
          "Shows the key in a key file, or the statement and signers in a file written"
              + " by --draft.")
  int show(@Mixin OutputCommand verb, @Parameters(paramLabel = "FILE") Path file) {
    try {
      if (!KeyFiles.isKey(file)) {
        Optional<SuccessionDraft> succession = SuccessionDraft.in(file);
        if (succession.isPresent()) {
          return succession.get().show(verb);
        }
        StatementDraft draft = Statements.read(file);
        return verb.done(
            SigningOptions.resource(draft, file), String.join("\n", StatementWords.of(draft)));
      }
      boolean secret = KeyFiles.isPrivate(file);
      Optional<KeyId> group = KeyFiles.groupId(file);
      KeyId id = group.orElseGet(() -> secret ? keys.read(file).id() : PublicKeys.read(file).id());
      Resource shown =
          new Resource(
              id.hex(), Map.of("key", id.hex(), "secret", secret, "group", group.isPresent()));
      String what =
          (secret ? "secret" : "public") + (group.isPresent() ? " key of group " : " key ");
      return verb.done(shown, what + id);
    } catch (IOException e) {
      throw Refusals.cannotBe("read", file, e);
    }
  }

  @Command(
      name = "nodes",
      description =
          "Lists this machine's nodes with their keys and certificate expiry dates. A node"
              + " renews its certificate before that.")
  int nodes(@Mixin FleetCommand verb) {
    FleetDirectory directory = DirectoryAccess.open(verb.fleet.data());
    List<Resource> nodes =
        new TreeMap<>(directory.nodeIds())
            .entrySet().stream()
                .map(
                    node ->
                        new Resource(
                            node.getKey(),
                            Map.of(
                                "node",
                                node.getKey(),
                                "key",
                                node.getValue(),
                                "until",
                                directory.identity(node.getKey()).end().toString())))
                .toList();
    return verb.list(nodes, List.of("node", "key", "until"));
  }

  @Command(
      name = "renew",
      description =
          "Gives a node on this machine a new key: the node stops, and a new node with the"
              + " same name replaces it. With the root key at hand, the old key is revoked."
              + " It keeps the data of programs; that of volumes, consensus groups and k3s moves"
              + " to the folder 'retired'. The other nodes keep running.")
  int renew(
      @Mixin FleetCommand verb,
      @Parameters(paramLabel = "NAME", description = "For example node-2.") String name,
      @Option(
              names = "--timeout",
              paramLabel = "SECONDS",
              description = "The timeout in seconds (default: ${DEFAULT-VALUE}).",
              converter = SecondsConverter.class,
              defaultValue = "120")
          Duration limit,
      @Option(
              names = "--force",
              description =
                  "Renews the key even if the node has the last copy of a volume or a consensus group.")
          boolean force)
      throws InterruptedException {
    String old = LocalNames.inTheFleet(verb.fleet.data(), ResourceKind.NODES, name);
    WardenClient warden = verb.fleet.warden();
    RenewedNode node = new RenewedNode(verb, name, old);
    if (!force) {
      node.requireNoLastCopy();
    }
    Optional<String> retired = node.retiredData();
    warden.order("replace", name);
    Deadline end = Deadline.after(limit);
    while (!end.isOver()) {
      Deadline.pause(POLL);
      WardenState.NodeState now = state(verb.fleet, name);
      if (now.isReady() && !now.node().equals(old)) {
        WitnessAppointments.handOver(verb.fleet, keys, old, now.node(), limit)
            .ifPresent(this::note);
        ReplacedKeys.revoke(verb.fleet, keys, old).ifPresent(this::note);
        retired.ifPresent(text -> note("note: " + text));
        node.boundResidents().forEach(text -> note("note: " + text));
        Resource renewed =
            new Resource(name, Map.of("node", name, "key", now.node(), "old-key", old));
        return verb.done(renewed, "%s has key %s".formatted(name, now.node()));
      }
      if (now.isHeld()) {
        throw new RefusedException("%s can't run: %s".formatted(name, now.problem()));
      }
    }
    throw new UndecidedException(
        ("%s was not replaced within %d s: see its log; 'mycelium node-process kill %s'"
                + " stops it at once")
            .formatted(name, limit.toSeconds(), name));
  }

  @Command(
      name = "replace",
      description =
          "Replaces a key of the running fleet. If it is interrupted, run it again on the same"
              + " machine. Nodes that are down apply the replacement when they return.")
  int replace(
      @Mixin FleetCommand verb,
      @Mixin ReplaceOptions options,
      @Parameters(
              paramLabel = "KEY",
              description =
                  "authority: the key of the certificate authority; secrets: the key that encrypts"
                      + " secrets and webhooks; journal: the journal's password.")
          String which) {
    // The founder, which has the only token, may be the stolen machine.
    verb.fleet.needNoLogin();
    KeyReplacements replacements = new KeyReplacements(verb, options, keys, this::note);
    String misplaced = options.notFor(which);
    if (!misplaced.isEmpty()) {
      throw usage(misplaced);
    }
    return switch (which) {
      case "authority" -> replacements.authority();
      case "secrets" -> replacements.secrets();
      case "journal" -> replacements.journal();
      default ->
          throw usage(
              "'%s' is not authority, secrets or journal; 'keys renew' replaces a node's key, and 'keys rotate' the root's"
                  .formatted(which));
    };
  }

  private static WardenState.NodeState state(FleetOptions fleet, String name) {
    return LocalNodes.named(fleet.data(), name)
        .orElseThrow(() -> new UndecidedException("the warden and its nodes are shutting down"));
  }

  private int group(OutputCommand verb, Path secret, Path open) {
    GroupKey key = GroupKey.generate(new SecureRandom());
    try {
      KeyFiles.writeGroup(secret, open, key);
    } catch (IOException e) {
      throw new RefusedException("the key can't be written: " + RefusedException.reason(e), e);
    }
    KeyId id = key.publicKey().id();
    return made(verb, "group " + id, id, secret);
  }

  private int made(OutputCommand verb, String sentence, KeyId id, Path secret) {
    String name = secret.toString().substring(0, secret.toString().length() - SECRET.length());
    return verb.done(
        new Resource(id.hex(), Map.of("secret-file", name + SECRET, "public-file", name + PUBLIC)),
        sentence);
  }

  private static Path ending(Path name, String ending) {
    return name.resolveSibling(name.getFileName() + ending);
  }
}
