package io.mycelium.simulation;

import io.mycelium.actors.token.TokenActor;
import io.mycelium.fleet.api.ApiToken;
import io.mycelium.fleet.api.Outcome;
import io.mycelium.fleet.api.Principal;
import io.mycelium.fleet.api.Role;
import io.mycelium.fleet.routes.SecurityApi.TokenFacts;
import io.mycelium.machine.identity.FleetTokens;
import io.mycelium.node.api.token.TokenOrders;
import java.security.SecureRandom;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** Creates and revokes tokens with the product's orders, and keeps each member's copy merged. */
final class TokenCopies {
  static final String INVARIANT = "REVOKED_STAYS";
  private static final long REFRESH_MS = 7_000;
  private static final long OUTLIVES_STEP_MS = 30_000;

  private final World world;
  private final SecureRandom random = SimulatedReleases.fixedRandom(4);
  private final Map<Integer, TokenOrders> refreshers = new HashMap<>();
  private final Map<String, Long> endsMs = new HashMap<>();

  /** The names of the revoked tokens, each with the machine that was told. */
  private final Map<String, Machine> revoked = new TreeMap<>();

  private boolean isUsed;

  TokenCopies(World world) {
    this.world = world;
  }

  /**
   * Creates a token, which expires if the step's time is even. At the step's end it is revoked: by
   * an order, or with an even size in the copy of one machine, which need not run.
   */
  void request(Step step) {
    if (!isUsed) {
      isUsed = true;
      world.time.every(null, REFRESH_MS, () -> world.cluster.ready().forEach(this::refresh));
    }
    String name = Workload.idOf(step);
    String expires = "";
    if (step.forMs() % 2 == 0) {
      endsMs.put(name, step.endMs() + OUTLIVES_STEP_MS);
      expires = Machine.EPOCH.plusMillis(step.endMs() + OUTLIVES_STEP_MS).toString();
    }
    Principal owner = new Principal(name, Role.OPERATOR, List.of(), expires);
    world.threads.onMember(
        step.number(),
        name,
        node -> {
          if (ordersOf(node).create(owner, Workload.ADMIN) instanceof Outcome.Done done) {
            String text = done.orThrow().as(TokenFacts.Created.class).token();
            world.stores.acknowledged("token.created", ApiToken.hash(text), 0);
          }
        });
    world.time.afterMs(step.forMs(), () -> revoke(step, name));
  }

  private void revoke(Step step, String name) {
    if (step.number() % 2 == 1) {
      world.threads.onMember(
          step.number() + 1,
          "revoking " + name,
          node -> {
            if (ordersOf(node).revoke(name, Workload.ADMIN) instanceof Outcome.Done) {
              revoked.put(name, node.machine);
            }
          });
      return;
    }
    Machine machine = world.cluster.machines.get(step.number() % world.cluster.machines.size());
    if (copyOf(machine).all().stream().anyMatch(is -> is.principal().name().equals(name))) {
      copyOf(machine).revoke(name);
      revoked.put(name, machine);
    }
  }

  private void refresh(NodeProcess member) {
    world.threads.start(
        member,
        "refreshing the tokens",
        node -> refreshers.computeIfAbsent(node.uid, _ -> ordersOf(node)).refresh());
  }

  /** Only its time keeps a token out once its hash is dropped. */
  void dropped(String name) {
    world.safety.require(
        world.time.millis() >= endsMs.getOrDefault(name, Long.MAX_VALUE),
        INVARIANT,
        () -> name + " is dropped before its end");
  }

  /** How the fleet's tokens and the members' copies still differ from what was ordered. */
  Optional<String> difference() {
    if (!isUsed) {
      return Optional.empty();
    }
    Map<String, String> valid = world.stores.contents("Tokens|" + TokenActor.ID);
    return Stream.concat(
            revoked.entrySet().stream()
                .filter(is -> world.cluster.remaining().contains(is.getValue()))
                .filter(is -> valid.containsValue(is.getKey()))
                .map(is -> is.getKey() + " is valid, although it was revoked"),
            world.cluster.remaining().stream()
                .filter(machine -> !hashesOn(machine).equals(valid.keySet()))
                .map(machine -> machine.name + " has other tokens than the fleet"))
        .findFirst();
  }

  private Set<String> hashesOn(Machine machine) {
    return copyOf(machine).all().stream().map(ApiToken::sha256).collect(Collectors.toSet());
  }

  private TokenOrders ordersOf(NodeProcess node) {
    return new TokenOrders(
        world.threads.entities(node), new SimulatedReader(world), copyOf(node.machine), random);
  }

  private FleetTokens copyOf(Machine machine) {
    return new FleetTokens(world.folders.of(machine));
  }
}
