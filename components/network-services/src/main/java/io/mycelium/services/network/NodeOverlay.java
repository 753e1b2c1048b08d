package io.mycelium.services.network;

import io.mycelium.api.ComponentContext;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import java.util.Collections;
import java.util.EnumSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.Callable;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/** One overlay on this node: joins it, applies its plan, and reverts what cuts the node off. */
final class NodeOverlay {
  private static final Duration FIRST_RETRY = Duration.ofSeconds(10);
  private static final Duration HANDSHAKE = Duration.ofSeconds(15);
  private static final Duration MAX_RETRY = Duration.ofHours(1);

  private final ComponentContext context;
  private final HostNetwork network;
  private final OverlayKeys keys;
  private final InstantSource clock;
  private final Consumer<String> log;
  private NodePlan.@Nullable Applied applied;
  private @Nullable Overlay tried;
  private long reverts;
  private Instant changedAt = Instant.MIN;
  private Instant retryAt = Instant.MIN;
  private volatile Map<String, Object> status = Map.of("state", "starting");

  NodeOverlay(
      ComponentContext context,
      HostNetwork network,
      OverlayKeys keys,
      InstantSource clock,
      Consumer<String> log) {
    this.context = context;
    this.network = network;
    this.keys = keys;
    this.clock = clock;
    this.log = log;
  }

  /** The outcome of the last {@link #reconcile}. */
  Map<String, Object> status() {
    return status;
  }

  /** The steps that this declaration would take here; changes nothing. */
  List<String> plan(Overlay overlay) throws IOException, InterruptedException {
    NodePlan.Actual actual = network.actual(network.state(), overlay);
    check(overlay, actual, FleetAddresses.of(context));
    NodePlan.Applied last = applied;
    Set<NodePlan.Step> steps = EnumSet.allOf(NodePlan.Step.class);
    if (last != null) {
      NodePlan.Wanted now = last.wanted();
      steps =
          NodePlan.steps(
              new NodePlan.Wanted(overlay, now.address(), now.key(), now.peers()), actual, last);
    }
    return steps.stream().map(step -> step.text).toList();
  }

  private static void check(Overlay overlay, NodePlan.Actual actual, FleetAddresses fleet) {
    Optional<String> conflict = NodePlan.conflict(overlay, actual, fleet.version4());
    if (conflict.isPresent()) {
      throw new IllegalStateException(conflict.get());
    }
    boolean ours =
        actual.host().own(overlay.name()).isPresent() && actual.device().port() == overlay.port();
    if (!ours && !HostNetwork.isFree(overlay.port())) {
      throw new IllegalStateException(
          "UDP port %d is in use: choose another".formatted(overlay.port()));
    }
  }

  void reconcile(Overlay overlay, HostState host) throws InterruptedException {
    if (!overlay.equals(tried)) {
      tried = overlay;
      reverts = 0;
    } else if (reverts > 0 && clock.instant().isBefore(retryAt)) {
      return;
    }
    try {
      NodePlan.Actual actual = network.actual(host, overlay);
      FleetAddresses fleet = FleetAddresses.of(context);
      check(overlay, actual, fleet);
      OverlayKeys.Key key = keys.current(overlay);
      Allocation members = join(overlay, key, fleet);
      String address = Objects.requireNonNull(members.members().get(fleet.self())).address();
      NodePlan.Wanted wanted = new NodePlan.Wanted(overlay, address, key, fleet.peers(members));
      if (apply(wanted, actual)) {
        reverts = 0;
        status = up(wanted, actual.device(), members);
      }
    } catch (IOException | UncheckedIOException | IllegalStateException e) {
      report(overlay, "failed", String.valueOf(e.getMessage()));
    }
  }

  private Map<String, Object> up(NodePlan.Wanted wanted, Device device, Allocation members) {
    Instant now = clock.instant();
    long connected = device.connected(now);
    Map<String, Object> up = new LinkedHashMap<>();
    up.put("state", "up");
    up.put("address", wanted.address());
    up.put("key", wanted.key().publicKey());
    up.put("peers", wanted.peers().size());
    up.put("connected", connected);
    if (connected < wanted.peers().size() && now.isAfter(changedAt.plus(HANDSHAKE))) {
      up.put(
          "problem", "a peer is silent: is UDP port %s open?".formatted(wanted.overlay().port()));
    }
    up.put("revision", wanted.overlay().revision());
    up.put("members", members.digest());
    return up;
  }

  private Allocation join(Overlay overlay, OverlayKeys.Key key, FleetAddresses fleet) {
    return new OverlayStore(context.keyValue())
        .changeMembers(
            overlay.name(),
            before -> {
              fleet.requireOwnMachine(before);
              return before.with(
                  fleet.self(), key.publicKey(), overlay.subnet(), fleet.nodes().keySet());
            });
  }

  /** Returns false if the change was reverted. */
  private boolean apply(NodePlan.Wanted wanted, NodePlan.Actual actual)
      throws IOException, InterruptedException {
    String name = wanted.overlay().name();
    String table = actual.host().table(name);
    Set<NodePlan.Step> steps = NodePlan.steps(wanted, actual, applied);
    // Only the overlay's route can take the fleet's traffic; its rules match nothing else.
    boolean routes = steps.contains(NodePlan.Step.ADDRESS);
    FleetProbe probe = new FleetProbe(context);
    Map<String, Callable<Object>> reached = routes ? probe.passing(probe.checks()) : Map.of();
    if (routes && !reached.containsKey(FleetProbe.EVENT_LOG)) {
      throw new IOException("the event log does not answer, so a new route could not be verified");
    }
    String rules = actual.rules();
    for (NodePlan.Step step : steps) {
      log.accept(name + ": " + step.text);
      changedAt = clock.instant();
      network.take(step, wanted, table);
      if (step == NodePlan.Step.RULES) {
        rules = network.rules(table);
      }
    }
    if (routes) {
      Set<String> lost = new TreeSet<>(reached.keySet());
      lost.removeAll(probe.passing(reached).keySet());
      if (!lost.isEmpty()) {
        revert(wanted.overlay(), lost);
        return false;
      }
      network.confirm(wanted);
    }
    applied = new NodePlan.Applied(wanted, rules);
    return true;
  }

  private void revert(Overlay overlay, Set<String> lost) throws IOException, InterruptedException {
    // A busy peer looks the same as a lost route, so the node tries again, ever more rarely.
    Duration wait = FIRST_RETRY.multipliedBy(1L << Math.min(reverts++, 16));
    retryAt = clock.instant().plus(Collections.min(List.of(wait, MAX_RETRY)));
    applied = null;
    network.remove(overlay.name(), network.state());
    report(
        overlay,
        "reverted",
        "with the route to %s, the node no longer reached %s"
            .formatted(overlay.subnet(), String.join(", ", lost)));
  }

  private void report(Overlay overlay, String state, String problem) {
    Map<String, Object> next = new LinkedHashMap<>();
    next.put("state", state);
    next.put("problem", problem);
    next.put("reverts", reverts);
    next.put("revision", overlay.revision());
    if (!next.equals(status)) {
      log.accept("%s: %s: %s".formatted(overlay.name(), state, problem));
    }
    status = next;
  }
}
