package io.mycelium.node.api.bundle;

import io.mycelium.actors.agent.view.SporeFleetViews;
import io.mycelium.actors.event.Cause;
import io.mycelium.actors.instance.ComponentActor;
import io.mycelium.actors.instance.ComponentCommand;
import io.mycelium.actors.instance.PreheatReply;
import io.mycelium.actors.registry.ComponentRegistry;
import io.mycelium.actors.spore.NodeCard;
import io.mycelium.actors.spore.SporeBoard;
import io.mycelium.actors.worker.WorkerBoard;
import io.mycelium.api.ComponentId;
import io.mycelium.api.Version;
import io.mycelium.distribution.Deadline;
import io.mycelium.distribution.bundle.Manifest;
import io.mycelium.distribution.bundle.VerifiedManifest;
import io.mycelium.distribution.peer.BundleAccess;
import io.mycelium.fleet.api.Outcome;
import io.mycelium.fleet.api.PreheatOrder;
import io.mycelium.fleet.api.UnavailableException;
import io.mycelium.fleet.routes.ReleasesApi.PreheatCopy;
import io.mycelium.fleet.routes.ReleasesApi.PreheatFacts;
import io.mycelium.node.api.entity.EntityClient;
import io.mycelium.node.api.entity.KnownLog;
import io.mycelium.runtime.lifecycle.InstanceId;
import java.time.Duration;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.apache.pekko.actor.typed.ActorRef;

/** Orders copies of a bundle on nodes before any task needs them. */
public final class PreheatOrders {
  /** How long a new instance, or one that has not read the release yet, is asked again. */
  private static final Duration READY_LIMIT = Duration.ofSeconds(10);

  private static final Duration ASK_AGAIN = Duration.ofMillis(200);

  private static final PreheatReply SILENT = new PreheatReply.Refused("it did not answer", true);

  private final EntityClient asking;
  private final ComponentRegistry registry;
  private final SporeBoard spores;
  private final WorkerBoard workers;
  private final Supplier<SporeFleetViews.Reach> reach;
  private final BundleAccess access;

  public PreheatOrders(
      EntityClient asking,
      ComponentRegistry registry,
      SporeBoard spores,
      WorkerBoard workers,
      Supplier<SporeFleetViews.Reach> reach,
      BundleAccess access) {
    this.asking = asking;
    this.registry = registry;
    this.spores = spores;
    this.workers = workers;
    this.reach = reach;
    this.access = access;
  }

  public Outcome preheat(PreheatOrder order, Cause cause) {
    try {
      return ordered(order, cause);
    } catch (UnavailableException e) {
      return new Outcome.Refused(Outcome.Reason.UNAVAILABLE, String.valueOf(e.getMessage()));
    }
  }

  private Outcome ordered(PreheatOrder order, Cause cause) {
    Version version;
    try {
      version = Version.parse(order.version());
    } catch (IllegalArgumentException e) {
      return new Outcome.Refused(Outcome.Reason.INVALID, String.valueOf(e.getMessage()));
    }
    Optional<Manifest> release = release(order.component(), version);
    // The release may have been published a moment ago, through another node.
    if (release.isEmpty() && KnownLog.await(registry, asking)) {
      release = release(order.component(), version);
    }
    if (release.isEmpty()) {
      return new Outcome.Refused(
          Outcome.Reason.NOT_FOUND,
          "there is no release %s %s%s"
              .formatted(
                  order.component(),
                  version,
                  registry.waitsFor().isEmpty()
                      ? ""
                      : " that may be used; new releases are waiting for " + registry.waitsFor()));
    }
    CopyPlan plan = plan(order, release.get());
    if (plan.places().isEmpty()) {
      return new Outcome.Refused(Outcome.Reason.UNAVAILABLE, String.join("; ", plan.shortages()));
    }
    asking.refuseWithoutJournal();
    List<PreheatReply> replies = ask(plan, order.component(), version, cause);
    Optional<String> nowhere = refusedEverywhere(replies);
    return nowhere.isPresent()
        ? new Outcome.Refused(Outcome.Reason.CONFLICT, nowhere.get())
        : Outcome.done(order.component().value(), facts(release.get(), plan, replies));
  }

  private Optional<Manifest> release(ComponentId component, Version version) {
    return registry
        .manifest(component, version)
        .map(VerifiedManifest::manifest)
        .filter(candidate -> candidate.version().equals(version));
  }

  private CopyPlan plan(PreheatOrder order, Manifest release) {
    SporeFleetViews.Reach now = reach.get();
    List<CopyPlan.Place> nodes =
        Stream.concat(
                spores.current().cards().values().stream()
                    .filter(card -> now.reachable().contains(card.node())),
                workers.connectedCards())
            .filter(card -> !card.facts().drained())
            .flatMap(card -> bundleOf(card, release).map(own -> place(card, own)).stream())
            .toList();
    return CopyPlan.of(nodes, order.zones(), order.copies(), release.root());
  }

  /** The bundle of the release for a node's platform. */
  private Optional<Manifest> bundleOf(NodeCard card, Manifest release) {
    Optional<String> platform = spores.capabilities().platformOf(card.node());
    return platform.isEmpty() || release.program().isEmpty()
        ? Optional.of(release)
        : registry
            .log()
            .release(release.component(), release.version())
            .flatMap(all -> all.bundleFor(platform.get()))
            .map(own -> own.verified().manifest());
  }

  private CopyPlan.Place place(NodeCard card, Manifest release) {
    return new CopyPlan.Place(
        card.node(),
        card.facts().zone(),
        access.refusal(release.root(), card.node()).isEmpty(),
        card.facts().holdings().mayHold(release.root()),
        card.facts().capacity().diskFreeBytes() >= release.contentBytes());
  }

  /** Asks all planned nodes, and repeats the request to those that are not ready yet. */
  private List<PreheatReply> ask(
      CopyPlan plan, ComponentId component, Version version, Cause cause) {
    List<PreheatReply> replies = new ArrayList<>();
    plan.places().forEach(place -> replies.add(SILENT));
    for (long tries = READY_LIMIT.dividedBy(ASK_AGAIN); tries > 0; tries--) {
      Map<Integer, CompletableFuture<PreheatReply>> asked = new LinkedHashMap<>();
      for (int i = 0; i < replies.size(); i++) {
        if (replies.get(i) instanceof PreheatReply.Refused refused && refused.retryable()) {
          asked.put(i, ask(plan.places().get(i), component, version, cause));
        }
      }
      asked.forEach((i, answer) -> replies.set(i, EntityClient.answer(answer).orElse(SILENT)));
      if (asked.isEmpty() || isInterruptedInPause()) {
        break;
      }
    }
    return replies;
  }

  private CompletableFuture<PreheatReply> ask(
      CopyPlan.Place place, ComponentId component, Version version, Cause cause) {
    return asking.once(
        ComponentActor.KEY,
        new InstanceId(place.node(), component).toString(),
        (ActorRef<PreheatReply> replyTo) -> new ComponentCommand.Preheat(version, cause, replyTo));
  }

  private static boolean isInterruptedInPause() {
    Deadline.pauseUnlessInterrupted(ASK_AGAIN);
    return Thread.currentThread().isInterrupted();
  }

  private static Optional<String> refusedEverywhere(List<PreheatReply> replies) {
    return replies.stream().allMatch(PreheatReply.Refused.class::isInstance)
        ? replies.stream().map(PreheatOrders::reason).findFirst()
        : Optional.empty();
  }

  private static String reason(PreheatReply reply) {
    return reply instanceof PreheatReply.Refused(String reason, boolean retryable) ? reason : "";
  }

  private static PreheatFacts facts(Manifest release, CopyPlan plan, List<PreheatReply> replies) {
    List<PreheatCopy> copies = new ArrayList<>();
    for (int i = 0; i < replies.size(); i++) {
      CopyPlan.Place place = plan.places().get(i);
      String instance = new InstanceId(place.node(), release.component()).toString();
      String state =
          replies.get(i) instanceof PreheatReply.Accepted(var phase)
              ? phase.name().toLowerCase(Locale.ROOT)
              : "refused";
      copies.add(new PreheatCopy(instance, place.zone(), state, reason(replies.get(i))));
    }
    return new PreheatFacts(
        release.component().value(),
        release.version().toString(),
        release.contentBytes(),
        release.root().hex(),
        copies,
        plan.shortages());
  }
}
