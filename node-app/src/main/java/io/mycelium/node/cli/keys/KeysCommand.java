package io.mycelium.node.cli.keys;

import com.fasterxml.jackson.databind.JsonNode;
import io.mycelium.distribution.release.StatementDraft;
import io.mycelium.distribution.trust.GroupKey;
import io.mycelium.distribution.trust.KeyFiles;
import io.mycelium.distribution.trust.KeyId;
import io.mycelium.distribution.trust.SigningKey;
import io.mycelium.node.api.Resource;
import io.mycelium.node.api.ResourceKind;
import io.mycelium.node.api.http.Json;
import io.mycelium.node.cli.client.FleetOptions;
import io.mycelium.node.cli.client.LocalNames;
import io.mycelium.node.cli.client.PublicKeys;
import io.mycelium.node.cli.client.SecondsConverter;
import io.mycelium.node.cli.output.OutputOptions;
import io.mycelium.node.identity.FleetDirectory;
import io.mycelium.node.operator.RefusedException;
import io.mycelium.node.operator.UndecidedException;
import io.mycelium.node.release.StatementWords;
import io.mycelium.node.warden.WardenState;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.SecureRandom;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.ParameterException;
import picocli.CommandLine.Parameters;

/** The verbs of keys. */
@Command(
    name = "keys",
    description = "Makes, shows, replaces and revokes keys, and signs with several.",
    mixinStandardHelpOptions = true)
public final class KeysCommand extends KeyStatementsCommand implements Runnable {
  private static final String SECRET = ".key";
  private static final String PUBLIC = ".pub";
  private static final long POLL_MS = 200;

  public KeysCommand(PrivateKeys keys) {
    super(keys);
  }

  @Override
  public void run() {
    throw new ParameterException(
        spec.commandLine(),
        "which verb: generate, show, nodes, renew, sign, submit, rotate, revoke or revoke-node?");
  }

  @Command(
      name = "generate",
      description =
          "Makes a publisher key: NAME.key, readable by its owner alone, and NAME.pub. NAME.key is"
              + " encrypted if the environment variable MYCELIUM_PASSPHRASE has a passphrase.",
      mixinStandardHelpOptions = true)
  int generate(
      @Mixin OutputOptions output,
      @Parameters(paramLabel = "NAME") Path name,
      @Option(names = "--encrypt", description = "Asks for a passphrase if there is none.")
          boolean encrypt,
      @Option(
              names = "--token",
              description =
                  "Only the PKCS #11 token of MYCELIUM_PKCS11 can open NAME.key;"
                      + " MYCELIUM_PASSPHRASE is its PIN.")
          boolean token,
      @Option(
              names = "--group",
              description =
                  "Makes the key of a group of nodes instead: NAME.pub is for 'bundle create"
                      + " --for', NAME.key for the folder 'groups' of each node that may read the"
                      + " bundles. It has no passphrase: nodes start without anybody.")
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
      return group(output, secret, open);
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
    return made(output, "key " + key.id(), key.id(), secret);
  }

  @Command(
      name = "show",
      description = "Says which key a file holds, or what a file of --draft says and who signs it.",
      mixinStandardHelpOptions = true)
  int show(@Mixin OutputOptions output, @Parameters(paramLabel = "FILE") Path file) {
    try {
      if (!KeyFiles.isKey(file)) {
        StatementDraft draft = Statements.read(file);
        return print(
            output.done(
                SigningOptions.resource(draft, file), String.join("\n", StatementWords.of(draft))));
      }
      boolean secret = KeyFiles.isPrivate(file);
      Optional<KeyId> group = KeyFiles.groupId(file);
      KeyId id = group.orElseGet(() -> secret ? keys.read(file).id() : PublicKeys.read(file).id());
      JsonNode shown =
          Json.MAPPER.valueToTree(
              new Resource(
                  id.hex(), Map.of("key", id.hex(), "secret", secret, "group", group.isPresent())));
      String what =
          (secret ? "secret" : "public") + (group.isPresent() ? " key of group " : " key ");
      return print(output.done(shown, what + id));
    } catch (IOException e) {
      throw new RefusedException(
          "%s can't be read: %s".formatted(file, RefusedException.reason(e)), e);
    }
  }

  @Command(
      name = "nodes",
      description =
          "Lists the nodes of this machine with their keys, and until when their certificates hold;"
              + " a start renews one that ends before long.",
      mixinStandardHelpOptions = true)
  int nodes(@Mixin FleetOptions fleet, @Mixin OutputOptions output) {
    FleetDirectory directory =
        FleetDirectory.open(fleet.data())
            .orElseThrow(() -> new RefusedException("there is no fleet in " + fleet.data()));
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
    return print(output.list(Json.MAPPER.valueToTree(nodes), List.of("node", "key", "until")));
  }

  @Command(
      name = "renew",
      description =
          "Gives a node of this machine another key: it ends, and a new node takes its name and"
              + " place. What components have kept on it is lost; the other nodes go on.",
      mixinStandardHelpOptions = true)
  int renew(
      @Mixin FleetOptions fleet,
      @Mixin OutputOptions output,
      @Parameters(paramLabel = "NAME", description = "For example node-2.") String name,
      @Option(
              names = "--timeout",
              paramLabel = "SECONDS",
              description = "How long it is waited for (default: ${DEFAULT-VALUE}).",
              converter = SecondsConverter.class,
              defaultValue = "120")
          Duration limit)
      throws InterruptedException {
    String old = LocalNames.inTheFleet(fleet.data(), ResourceKind.NODES, name);
    fleet.warden().order("replace", name);
    long end = System.nanoTime() + limit.toNanos();
    CountDownLatch never = new CountDownLatch(1);
    while (System.nanoTime() < end && !never.await(POLL_MS, TimeUnit.MILLISECONDS)) {
      WardenState.NodeState now = state(fleet, name);
      if (now.isReady() && !now.node().equals(old)) {
        JsonNode renewed =
            Json.MAPPER.valueToTree(
                new Resource(name, Map.of("node", name, "key", now.node(), "old-key", old)));
        return print(output.done(renewed, "%s has key %s".formatted(name, now.node())));
      }
      if (now.isHeld()) {
        throw new RefusedException("%s can't run: %s".formatted(name, now.problem()));
      }
    }
    throw new UndecidedException(
        "%s is no new node after %d s: its log says what it does; 'mycelium node-process kill %s' ends it at once"
            .formatted(name, limit.toSeconds(), name));
  }

  private static WardenState.NodeState state(FleetOptions fleet, String name) {
    return WardenState.read(fleet.data()).stream()
        .flatMap(state -> state.nodes().stream())
        .filter(node -> node.name().equals(name))
        .findFirst()
        .orElseThrow(() -> new UndecidedException("the warden ends, and its nodes with it"));
  }

  private int group(OutputOptions output, Path secret, Path open) {
    GroupKey key = GroupKey.generate(new SecureRandom());
    try {
      KeyFiles.writeGroup(secret, open, key);
    } catch (IOException e) {
      throw new RefusedException("the key can't be written: " + RefusedException.reason(e), e);
    }
    KeyId id = key.publicKey().id();
    return made(output, "group " + id, id, secret);
  }

  private int made(OutputOptions output, String sentence, KeyId id, Path secret) {
    String name = secret.toString().substring(0, secret.toString().length() - SECRET.length());
    JsonNode made =
        Json.MAPPER.valueToTree(
            new Resource(
                id.hex(), Map.of("secret-file", name + SECRET, "public-file", name + PUBLIC)));
    return print(output.done(made, sentence));
  }

  private static Path ending(Path name, String ending) {
    return name.resolveSibling(name.getFileName() + ending);
  }
}
