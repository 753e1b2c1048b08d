package io.mycelium.node.bundle;

import io.mycelium.actors.agent.peer.CopyHealer;
import io.mycelium.actors.agent.peer.PeerEndpoints;
import io.mycelium.actors.event.Cause;
import io.mycelium.actors.instance.ComponentActor;
import io.mycelium.actors.instance.ComponentCommand;
import io.mycelium.actors.instance.InstanceId;
import io.mycelium.actors.instance.PreheatReply;
import io.mycelium.actors.registry.ComponentRegistry;
import io.mycelium.actors.task.FleetView;
import io.mycelium.api.NodeId;
import io.mycelium.api.Version;
import io.mycelium.distribution.bundle.VerifiedManifest;
import io.mycelium.distribution.release.Release;
import io.mycelium.machine.settings.CacheSettings;
import io.mycelium.node.wiring.NodeContext;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletionStage;

/** Wires the healing of copies to the bundles of this node and to the instances of the others. */
public final class HealingWiring {
  private static final Duration ROUND_EVERY = Duration.ofSeconds(5);
  private static final Duration ANSWER_LIMIT = Duration.ofSeconds(3);

  private final NodeContext context;
  private final HeldBundles bundles;

  private HealingWiring(NodeContext context, HeldBundles bundles) {
    this.context = context;
    this.bundles = bundles;
  }

  /** Starts the rounds, unless the settings turn them off. */
  public static void start(NodeContext context, HeldBundles bundles, DataPlane dataPlane) {
    CacheSettings settings = context.settings().cache();
    if (settings.healAfter().isZero() || settings.rules().minCopies() < 2) {
      return;
    }
    HealingWiring wiring = new HealingWiring(context, bundles);
    PeerEndpoints peers = context.peers();
    CopyHealer healer =
        new CopyHealer(
            new CopyHealer.Ports(
                context.node(),
                wiring::held,
                context::reachableCards,
                peers::inventoryOf,
                dataPlane.access(),
                wiring::preheat,
                System::nanoTime),
            settings.rules().minCopies(),
            settings.healAfter(),
            dataPlane.source().enabled());
    context.repeatBlocking("healing copies", ROUND_EVERY, healer::round);
  }

  private List<CopyHealer.Held> held() {
    ComponentRegistry registry = context.registry();
    return bundles.complete().stream()
        .flatMap(root -> registry.releases(root).stream())
        .filter(release -> !release.withdrawn())
        .flatMap(release -> registry.manifest(release.component(), release.version()).stream())
        .map(VerifiedManifest::manifest)
        .map(
            manifest ->
                new CopyHealer.Held(
                    ComponentRegistry.released(manifest), bundles.uses().holds(manifest.root())))
        .toList();
  }

  private CompletionStage<PreheatReply> preheat(NodeId node, FleetView.ReleaseFacts release) {
    Cause cause = Cause.of("core:copies", "heal");
    Version bundle =
        context.registry().log().release(release.component(), release.version()).stream()
            .flatMap(Release::bundles)
            .filter(each -> each.publication().root().equals(release.root()))
            .map(each -> each.publication().bundleVersion())
            .findFirst()
            .orElse(release.version());
    return context
        .entities()
        .ask(
            ComponentActor.KEY,
            new InstanceId(node, release.component()).toString(),
            replyTo -> new ComponentCommand.Preheat(bundle, cause, replyTo),
            ANSWER_LIMIT);
  }
}
