package io.mycelium.node.boot;

import io.mycelium.actors.node.NodeActor;
import io.mycelium.actors.node.NodeCommand;
import io.mycelium.actors.node.NodeDescription;
import io.mycelium.actors.node.NodeKind;
import io.mycelium.actors.node.NodeState;
import io.mycelium.api.KeyValueStore;
import io.mycelium.machine.identity.FleetDirectory;
import io.mycelium.machine.settings.KubernetesSettings;
import io.mycelium.node.kubernetes.K3sConfiguration;
import io.mycelium.node.kubernetes.K3sRuntime;
import io.mycelium.node.kubernetes.SharedState;
import io.mycelium.node.secret.FleetSecrets;
import java.nio.file.Path;
import java.time.Duration;
import java.util.concurrent.CompletionException;
import java.util.function.Supplier;
import org.apache.pekko.actor.typed.ActorRef;
import org.jspecify.annotations.Nullable;

/** Wires {@link K3sRuntime} to the node's settings, secrets, kind and drain. */
final class KubernetesWiring {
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
