package io.mycelium.simulation;

import io.mycelium.actors.keyvalue.FleetKeyValueStore;
import io.mycelium.actors.keyvalue.KeyValueWriter;
import io.mycelium.api.ComponentId;
import io.mycelium.api.KeyValueStore;
import io.mycelium.api.NodeId;
import io.mycelium.distribution.Digest;
import io.mycelium.fleet.api.ApiError;
import io.mycelium.fleet.api.ApiException;
import io.mycelium.fleet.api.Outcome;
import io.mycelium.fleet.routes.KeyReplacementApi.EncryptionFacts;
import io.mycelium.node.secret.ActiveKey;
import io.mycelium.node.secret.Encrypted;
import io.mycelium.node.secret.FleetSecrets;
import io.mycelium.node.secret.SecretKeys;
import io.mycelium.node.secret.SecretsKeyReplacement;
import io.mycelium.testbed.LoggedEvent;
import java.security.SecureRandom;
import java.util.ArrayList;
import java.util.Base64;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.Consumer;
import java.util.stream.Stream;
import org.apache.pekko.actor.typed.javadsl.Adapter;

/**
 * Sets secrets and replaces their key with the product's code; only the transfer of a key between
 * members is modelled. The length of a value is the number of the request that has set it.
 */
final class SecretRotation {
  static final String INVARIANT = "KEYS_REPLACED";
  static final String STORE = "secrets";
  private static final String NAME = "password";

  /** The key's digest, the nonce and the tag. */
  private static final int OVERHEAD_BYTES = 60;

  private final World world;
  private final SecureRandom random = SimulatedReleases.fixedRandom(3);
  private final Map<NodeId, SecretKeys> disks = new HashMap<>();
  private final Map<String, Value> values = new TreeMap<>();
  private final List<Digest> activated = new ArrayList<>();
  private final Set<Integer> acknowledged = new HashSet<>();
  private int requests;

  /** The index of the newest key whose replacement was reported as finished. */
  private int finished = -1;

  private record Value(int request, Digest key) {}

  SecretRotation(World world) {
    this.world = world;
  }

  void set(Step step) {
    int request = ++requests;
    ComponentId component = new ComponentId(step.subject());
    call(
        step,
        node -> {
          if (secretsOf(node).set(component, NAME, new byte[request], Workload.ADMIN)
              instanceof Outcome.Done) {
            acknowledged.add(request);
            requireNewKeys();
          }
        });
  }

  /** Takes the steps of {@code keys replace secrets}. */
  void replaceKey(Step step) {
    call(
        step,
        node -> {
          SecretsKeyReplacement replacement = secretsOf(node).replacement(List::of);
          Digest key = replacement.begin(Workload.ADMIN, this::spread);
          EncryptionFacts round;
          do {
            round = replacement.round(Workload.ADMIN);
          } while (round.left() > 0);
          if (round.unreadable().isEmpty()) {
            world.story.note("the key for secrets is replaced");
            finished = Math.max(finished, activated.indexOf(key));
            requireNewKeys();
          }
        });
  }

  private void call(Step step, Consumer<NodeProcess> work) {
    world.threads.onMember(
        step.number(),
        Workload.idOf(step),
        node -> {
          try {
            work.accept(node);
          } catch (ApiException | IllegalStateException _) {
            // Another replacement was first, or the node has a later incarnation.
            world.story.note(Workload.idOf(step) + " is refused");
          }
        });
  }

  private void spread(Digest key) {
    for (NodeProcess member : world.cluster.ready()) {
      if (!secretsOf(member).replacement(List::of).obtain(key)) {
        throw new ApiException(ApiError.UNAVAILABLE, "a member did not take the key");
      }
    }
  }

  /** A request without an answer may leave an old key, which the list of problems then names. */
  private void requireNewKeys() {
    values.forEach(
        (path, value) ->
            world.safety.require(
                !acknowledged.contains(value.request())
                    || activated.indexOf(value.key()) >= finished,
                INVARIANT,
                () -> "secret %s has a key that was replaced".formatted(path)));
  }

  void stored(LoggedEvent event) {
    if (!event.type().equals("key-value.put") || !isOfSecrets(event)) {
      return;
    }
    byte[] bytes = Base64.getDecoder().decode(event.text("value"));
    if (event.entity().endsWith(ActiveKey.STORE)) {
      activated.add(Digest.ofRaw(bytes));
      return;
    }
    String path = event.text("key");
    Value value =
        new Value(bytes.length - OVERHEAD_BYTES, Encrypted.of(path, bytes, _ -> {}).key());
    Value before = values.put(path, value);
    world.safety.require(
        before == null
            || before.request() == value.request()
            || !acknowledged.contains(value.request()),
        INVARIANT,
        () -> "secret %s gets an earlier value back".formatted(path));
  }

  static boolean isOfSecrets(LoggedEvent event) {
    return event.entity().startsWith("KeyValue|" + STORE);
  }

  /** Has every member decrypt every secret, unless a key may have ended with its machine. */
  void readAll() {
    if (values.isEmpty() || world.cluster.remaining().size() < world.cluster.machines.size()) {
      return;
    }
    for (NodeProcess member : world.cluster.ready()) {
      world.threads.start(
          member, "reading the secrets", _ -> values.forEach((path, is) -> read(member, path, is)));
    }
  }

  private void read(NodeProcess member, String path, Value value) {
    ComponentId component = new ComponentId(path.substring(0, path.indexOf('/')));
    world.safety.require(
        secretsOf(member).port(component).read(NAME).orElseThrow().length == value.request(),
        INVARIANT,
        () -> "%s reads another value of %s".formatted(member.machine.name, path));
  }

  private FleetSecrets secretsOf(NodeProcess node) {
    return new FleetSecrets(
        _ -> store(node, STORE),
        new ActiveKey(_ -> store(node, ActiveKey.STORE)),
        keysOf(node.machine),
        random,
        new SimulatedReader(world)::check);
  }

  private KeyValueStore store(NodeProcess node, String name) {
    return new FleetKeyValueStore(
        Adapter.toTyped(world.system()),
        world.threads.entities(node),
        new ComponentId(name),
        new KeyValueWriter(node.machine.id, node.incarnation.get()));
  }

  private SecretKeys keysOf(Machine machine) {
    return disks.computeIfAbsent(
        machine.id,
        _ ->
            new SecretKeys(
                world.folders.of(machine).resolve("keys"), key -> ask(machine, key), _ -> {}));
  }

  private Stream<byte[]> ask(Machine asker, Digest key) {
    world.threads.pause(5);
    return world.cluster.ready().stream()
        .filter(_ -> !asker.isCutOff())
        .flatMap(member -> keysOf(member.machine).held(key).stream());
  }
}
