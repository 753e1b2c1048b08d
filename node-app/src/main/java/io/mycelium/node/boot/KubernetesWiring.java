package io.mycelium.node.boot;

import com.fasterxml.jackson.databind.JsonNode;
import io.mycelium.actors.node.NodeActor;
import io.mycelium.actors.node.NodeCommand;
import io.mycelium.actors.node.NodeDescription;
import io.mycelium.actors.node.NodeKind;
import io.mycelium.actors.node.NodeState;
import io.mycelium.actors.relay.RelayEndpoint;
import io.mycelium.api.KeyValueStore;
import io.mycelium.api.NodeId;
import io.mycelium.fleet.api.Json;
import io.mycelium.machine.identity.FleetDirectory;
import io.mycelium.machine.settings.KubernetesSettings;
import io.mycelium.node.api.drain.DrainedFleet;
import io.mycelium.node.kubernetes.K3sConfiguration;
import io.mycelium.node.kubernetes.K3sRuntime;
import io.mycelium.node.kubernetes.SharedState;
import io.mycelium.node.secret.FleetSecrets;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletionException;
import java.util.function.Function;
import java.util.function.Supplier;
import org.apache.pekko.actor.typed.ActorRef;
import org.jspecify.annotations.Nullable;

/** Wires {@link K3sRuntime} to the node's settings, secrets, kind and drain. */
final class KubernetesWiring {
  /** The relayed route by which a drain has its node evict pods; it is no part of the HTTP API. */
  static final String EVICT = "POST pod-eviction";

  private static final int DONE = 200;
  private static final Duration EVERY = Duration.ofSeconds(2);

  private final NodeContext context;
  private final K3sRuntime runtime;
  private @Nullable NodeState known;

  KubernetesWiring(
      NodeContext context, NodeSetup setup, Supplier<KeyValueStore> store, FleetSecrets secrets) {
    this.context = context;
    Path directory = context.folders().root().toAbsolutePath();
    String name = String.valueOf(directory.getFileName());
    boolean first =
        FleetDirectory.open(directory.resolve("../..").normalize())
            .filter(fleet -> fleet.nodeNames().indexOf(name) == 0)
            .isPresent();
    KubernetesSettings settings =
        KubernetesSettings.from(context.system().settings().config(), directory, first);
    this.runtime =
        new K3sRuntime(
            new K3sConfiguration(name, setup.address(), directory.resolve("k3s"), settings),
            new SharedState(store, secrets, settings.k3s().cluster()),
            System::nanoTime);
  }

  K3sRuntime runtime() {
    return runtime;
  }

  RelayEndpoint.Answer evict() {
    return new RelayEndpoint.Answer(DONE, Json.write(runtime.evict()));
  }

  /** Has a member evict its pods. A node that is down or of an older version evicts none. */
  DrainedFleet.Pods evictOn(NodeId node) {
    NodeRelay relay = NodeRelay.of(context);
    if (!context.cluster().get().reachable().contains(node)) {
      return DrainedFleet.Pods.NONE;
    }
    return relay
        .call(node, new RelayEndpoint.Request(EVICT, Map.of(), Map.of(), "", ""))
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
  void start() {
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
