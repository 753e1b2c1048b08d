package io.mycelium.node.boot;

import io.mycelium.actors.agent.file.FileHandover;
import io.mycelium.actors.agent.peer.BundleHandover;
import io.mycelium.actors.placement.FleetView;
import io.mycelium.api.NodeId;
import io.mycelium.distribution.Deadline;
import io.mycelium.distribution.Digest;
import io.mycelium.machine.warden.HandoverReport;
import io.mycelium.node.agent.OrderlyStop;
import io.mycelium.node.gateway.KnownRoster;
import io.mycelium.node.wiring.NodeContext;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.BooleanSupplier;
import java.util.function.Predicate;
import org.apache.pekko.actor.CoordinatedShutdown;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Wires the {@link Handover} to the bundles and files of a member. */
final class HandoverWiring {
  private static final Logger LOG = LoggerFactory.getLogger(HandoverWiring.class);
  private static final Duration ROUND_EVERY = Duration.ofMillis(500);

  /** The needed files only go first, so a slow or absent journal is not waited for. */
  private static final Duration JOURNAL_LIMIT = Duration.ofSeconds(2);

  private final NodeContext context;
  private final NodeFeatures features;
  private final Optional<KnownRoster> roster;
  private boolean done;

  HandoverWiring(NodeContext context, NodeFeatures features, Optional<KnownRoster> roster) {
    this.context = context;
    this.features = features;
    this.roster = roster;
  }

  /** Also hands over when the node itself gets a signal, as it does without a warden. */
  void runOnSignal() {
    context.onShutdown(
        CoordinatedShutdown.PhaseServiceStop(),
        "hand over last copies",
        () -> {
          if (OrderlyStop.isSignalled()) {
            run();
          }
        });
  }

  /** Hands over once, if the fleet has members on other machines. Blocks, and never fails. */
  synchronized void run() {
    try {
      if (!done && roster.isPresent()) {
        done = true;
        handOver(roster.get());
      }
    } catch (RuntimeException e) {
      LOG.warn("last copies were not handed over", e);
    }
  }

  private void handOver(KnownRoster known) {
    Set<String> here = Set.copyOf(context.self().directory().nodeIds().values());
    Predicate<NodeId> stays = node -> !here.contains(node.value());
    BooleanSupplier othersRun = () -> context.reach().get().reachable().stream().anyMatch(stays);
    if (!othersRun.getAsBoolean()
        && known.withoutWorkers().stream().allMatch(member -> here.contains(member.id()))) {
      return;
    }
    Path node = context.folders().root();
    HandoverReport last =
        Handover.run(
            List.of(releases(stays), files(stays)),
            Deadline.after(HandoverReport.LIMIT),
            othersRun,
            report -> report.write(node));
    last.write(node);
    if (!last.warning().isEmpty()) {
      LOG.warn("{}", last.warning());
    }
  }

  private Handover.Part releases(Predicate<NodeId> stays) {
    AtomicReference<List<FleetView.ReleaseFacts>> last = new AtomicReference<>(List.of());
    return new Handover.Part(
        "release",
        () -> {
          BundleHandover bundles = features.healing().handover(stays);
          while (!Thread.currentThread().isInterrupted()
              && (bundles.round(last::set)
                  || (!Objects.requireNonNull(last.get()).isEmpty() && lacksCard(stays)))) {
            Deadline.pauseUnlessInterrupted(ROUND_EVERY);
          }
        },
        () ->
            Objects.requireNonNull(last.get()).stream()
                .map(release -> release.component() + "@" + release.version())
                .distinct()
                .toList());
  }

  /** The card of a member that has just joined may still be on its way. */
  private boolean lacksCard(Predicate<NodeId> stays) {
    return context.reach().get().reachable().stream()
        .filter(stays)
        .anyMatch(node -> context.facts(node).isEmpty());
  }

  private Handover.Part files(Predicate<NodeId> stays) {
    FileHandover files = new FileHandover(features.agent.files().fleet().peers(), stays);
    return new Handover.Part("file", () -> files.run(needed()), files::remaining);
  }

  private Set<Digest> needed() {
    return CompletableFuture.supplyAsync(features.files::needed, context.blocking())
        .completeOnTimeout(Optional.empty(), JOURNAL_LIMIT.toMillis(), TimeUnit.MILLISECONDS)
        .join()
        .orElse(Set.of());
  }
}
