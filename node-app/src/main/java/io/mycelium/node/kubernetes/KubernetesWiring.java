package io.mycelium.node.kubernetes;

import com.fasterxml.jackson.databind.JsonNode;
import io.mycelium.actors.node.NodeActor;
import io.mycelium.actors.node.NodeCommand;
import io.mycelium.actors.node.NodeDescription;
import io.mycelium.actors.node.NodeKind;
import io.mycelium.actors.node.NodeState;
import io.mycelium.actors.relay.RelayEndpoint;
import io.mycelium.api.NodeId;
import io.mycelium.fleet.api.Json;
import io.mycelium.machine.settings.KubernetesSettings;
import io.mycelium.node.api.drain.DrainedFleet;
import io.mycelium.node.secret.FleetSecrets;
import io.mycelium.node.wiring.NodeContext;
import io.mycelium.node.wiring.NodeRelay;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletionException;
import java.util.function.Function;
import org.apache.pekko.actor.typed.ActorRef;
import org.jspecify.annotations.Nullable;

/** Wires {@link K3sRuntime} to the node's settings, secrets, kind and drain. */
public final class KubernetesWiring {
  /** The relayed route by which a drain has its node evict pods; it is no part of the HTTP API. */
  public static final String EVICT = "POST pod-eviction";

  private static final int DONE = 200;
  private static final Duration EVERY = Duration.ofSeconds(2);

  private final NodeContext context;
  private final K3sRuntime runtime;
  private @Nullable NodeState known;

  /** Starts nothing yet. */
  public KubernetesWiring(NodeContext context, FleetSecrets secrets) {
    this.context = context;
    Path directory = context.folders().root().toAbsolutePath();
    String name = context.self().name();
    boolean first = context.self().directory().nodeNames().indexOf(name) == 0;
    KubernetesSettings settings = KubernetesSettings.from(context.config(), directory, first);
    this.runtime =
        new K3sRuntime(
            new K3sConfiguration(
                name, context.self().address(), directory.resolve("k3s"), settings),
            new SharedState(
                () -> context.store("kubernetes", "node:" + context.node()),
                secrets,
                settings.k3s().cluster()),
            System::nanoTime);
  }

  /** This node's k3s. */
  public K3sRuntime runtime() {
    return runtime;
  }

  /** Answers {@link #EVICT}. */
  public RelayEndpoint.Answer evict() {
    return new RelayEndpoint.Answer(DONE, Json.write(runtime.evict()));
  }

  /** Has a member evict its pods. A node that is down evicts none. */
  public DrainedFleet.Pods evictOn(NodeId node) {
    NodeRelay relay = NodeRelay.of(context);
    if (!context.cluster().get().reachable().contains(node)) {
      return DrainedFleet.Pods.NONE;
    }
    return relay
        .call(node, EVICT, Map.of())
        .map(answer -> answer.status() == DONE ? pods(answer.json()) : DrainedFleet.Pods.NONE)
        .orElseGet(() -> new DrainedFleet.Pods(List.of("the pods that it may have"), List.of()));
  }

  private static DrainedFleet.Pods pods(String answer) {
    JsonNode json = Json.readObject(answer.getBytes(StandardCharsets.UTF_8), "an eviction");
    Function<String, List<String>> texts =
        field -> json.path(field).valueStream().map(JsonNode::asText).toList();
    return new DrainedFleet.Pods(texts.apply("leaving"), texts.apply("problems"));
  }

  /** Starts the checks; the node must have joined the fleet. */
  public void start() {
    if (runtime.isOn()) {
      context.repeatBlocking("checking Kubernetes", EVERY, this::check);
    }
  }

  private void check() {
    NodeState state = state();
    known = state;
    runtime.check(state.kind() == NodeKind.DEDICATED_SCLEROTIUM, state.drained());
  }

  /** Not from the node's card, which after a start says "not drained" for a moment. */
  private NodeState state() {
    try {
      return context
          .entities()
          .ask(
              NodeActor.KEY,
              context.node().value(),
              (ActorRef<NodeDescription> replyTo) -> new NodeCommand.Describe(replyTo),
              EVERY)
          .toCompletableFuture()
          .join()
          .state();
    } catch (CompletionException e) {
      if (known == null) {
        throw e;
      }
      return known;
    }
  }
}
