package io.mycelium.node.bundle;

import io.mycelium.actors.agent.peer.BundleHandover;
import io.mycelium.actors.agent.peer.CopyHealer;
import io.mycelium.actors.event.Cause;
import io.mycelium.actors.instance.ComponentActor;
import io.mycelium.actors.instance.ComponentCommand;
import io.mycelium.actors.instance.PreheatReply;
import io.mycelium.actors.placement.FleetView;
import io.mycelium.actors.registry.ComponentRegistry;
import io.mycelium.actors.spore.NodeCard;
import io.mycelium.api.NodeId;
import io.mycelium.api.Version;
import io.mycelium.distribution.bundle.ContentLayout;
import io.mycelium.distribution.bundle.VerifiedManifest;
import io.mycelium.distribution.release.Release;
import io.mycelium.machine.settings.CacheSettings;
import io.mycelium.node.wiring.NodeContext;
import io.mycelium.runtime.lifecycle.InstanceId;
import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import java.util.List;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.TimeUnit;
import java.util.function.Predicate;
import java.util.function.Supplier;
import java.util.stream.Collectors;

/** Wires the healing of copies to the bundles of this node and to the instances of the others. */
public final class HealingWiring {
  private static final Duration ROUND_EVERY = Duration.ofSeconds(5);
  private static final Duration ANSWER_LIMIT = Duration.ofSeconds(3);

  private final NodeContext context;
  private final HeldBundles bundles;
  private final DataPlane dataPlane;

  /** Starts nothing yet. */
  public HealingWiring(NodeContext context, HeldBundles bundles, DataPlane dataPlane) {
    this.dataPlane = dataPlane;
    this.context = context;
    this.bundles = bundles;
  }

  /** Starts the rounds, unless the settings turn them off. */
  public void start() {
    CacheSettings settings = context.settings().cache();
    if (settings.healAfter().isZero() || settings.rules().minCopies() < 2) {
      return;
    }
    CopyHealer healer =
        new CopyHealer(
            ports(this::needingCopies, context::reachableCards),
            settings.rules().minCopies(),
            settings.healAfter(),
            dataPlane.source().enabled(),
            context.names().get().nameOfId().keySet().stream()
                .map(NodeId::new)
                .collect(Collectors.toSet()));
    context.repeatBlocking("healing copies", ROUND_EVERY, healer::round);
    if (dataPlane.source().enabled()) {
      context.repeatBlocking(
          "looking for superseded releases in the sources", ROUND_EVERY, this::lookUpSuperseded);
    }
  }

  /** The handover of this node's bundles to the members that stay. Blocks. */
  public BundleHandover handover(Predicate<NodeId> stays) {
    // A bundle may have been published since the folder was last listed.
    bundles.inSource(dataPlane.source().roots());
    return new BundleHandover(
        ports(
            this::held,
            () ->
                context.reachableCards().stream()
                    .filter(card -> stays.test(card.node()))
                    .toList()));
  }

  private CopyHealer.Ports ports(
      Supplier<List<CopyHealer.Held>> held, Supplier<List<NodeCard>> cards) {
    return new CopyHealer.Ports(
        context.node(),
        held,
        cards,
        node ->
            context
                .peers()
                .inventoryOf(node)
                .toCompletableFuture()
                .orTimeout(ANSWER_LIMIT.toMillis(), TimeUnit.MILLISECONDS),
        dataPlane.access(),
        this::preheat,
        System::nanoTime);
  }

  /** Healing a superseded release that a trusted source offers would undo {@link SpareBundles}. */
  private List<CopyHealer.Held> needingCopies() {
    return held().stream()
        .filter(
            each ->
                !isSuperseded(each) || !dataPlane.sourceCopies().mayOffer(each.release().root()))
        .toList();
  }

  private void lookUpSuperseded() {
    Instant now = InstantSource.system().instant();
    held().stream()
        .filter(this::isSuperseded)
        .flatMap(each -> context.registry().firstManifest(each.release().root()).stream())
        .forEach(
            bundle -> dataPlane.sourceCopies().lookUp(ContentLayout.of(bundle.manifest()), now));
  }

  private boolean isSuperseded(CopyHealer.Held held) {
    return dataPlane.source().enabled()
        && !held.loaded()
        && dataPlane.superseded(held.release().root()).isPresent();
  }

  private List<CopyHealer.Held> held() {
    ComponentRegistry registry = context.registry();
    return bundles.complete().stream()
        // Across machines, the source folder's copy is this machine's, and needs a second.
        .filter(root -> dataPlane.source().enabled() || !dataPlane.spare().has(root))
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
