package io.mycelium.node.context;

import io.mycelium.actors.event.Cause;
import io.mycelium.actors.event.Entities;
import io.mycelium.actors.release.ReleaseActor;
import io.mycelium.actors.release.ReleaseCommand;
import io.mycelium.actors.release.ReleaseReply;
import io.mycelium.actors.release.ReleaseState;
import io.mycelium.api.Component;
import io.mycelium.api.ComponentId;
import io.mycelium.api.NodeId;
import io.mycelium.api.Updates;
import io.mycelium.api.Version;
import io.mycelium.api.VersionRange;
import io.mycelium.fleet.api.Resource;
import io.mycelium.fleet.api.ResourceKind;
import io.mycelium.fleet.api.RolloutOrder;
import io.mycelium.fleet.api.UnavailableException;
import io.mycelium.node.api.FleetQueries;
import io.mycelium.runtime.version.CompatibilityMatrix;
import io.mycelium.runtime.version.ComponentVersionRegistry;
import io.mycelium.runtime.version.DependencyResolver;
import io.mycelium.runtime.version.MaintenanceWindow;
import io.mycelium.runtime.version.PublishedVersion;
import io.mycelium.runtime.version.Resolution;
import io.mycelium.runtime.version.RolloutPlan;
import io.mycelium.runtime.version.VersionBound;
import io.mycelium.runtime.version.Waves;
import java.time.InstantSource;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.function.Function;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.apache.pekko.actor.typed.ActorRef;

/** Updates and rollouts for a component with the permission {@code manage-updates}. */
public record FleetUpdatePort(
    Supplier<FleetQueries> queries,
    Supplier<ComponentVersionRegistry> versions,
    Entities entities,
    ComponentId caller,
    InstantSource clock)
    implements Updates {

  @Override
  public List<Available> available() {
    Map<List<String>, List<Resource>> alike = new LinkedHashMap<>();
    try {
      for (Resource update : queries.get().list(ResourceKind.UPDATES)) {
        List<String> facts =
            Stream.of("component", "from", "to", "decision", "reason", "loaded")
                .map(update::text)
                .toList();
        alike.computeIfAbsent(facts, _ -> new ArrayList<>()).add(update);
      }
    } catch (UnavailableException e) {
      throw EntityCalls.unanswered(String.valueOf(e.getMessage()));
    }
    return alike.values().stream().map(FleetUpdatePort::merged).toList();
  }

  private static Available merged(List<Resource> alike) {
    Resource first = alike.getFirst();
    return new Available(
        new ComponentId(first.text("component")),
        Version.parse(first.text("from")),
        Version.parse(first.text("to")),
        Decision.valueOf(first.text("decision").toUpperCase(Locale.ROOT)),
        first.text("reason"),
        Boolean.parseBoolean(first.text("loaded")),
        alike.stream().map(each -> new NodeId(each.text("node"))).toList());
  }

  @Override
  public List<ComponentId> needs(ComponentId component, Version version) {
    return resolve(component, version, VersionBound.OfComponents.NONE)
            instanceof Resolution.Selected selected
        ? selected.loadOrder().stream()
            .map(PublishedVersion::component)
            .filter(other -> !other.equals(component))
            .toList()
        : List.of();
  }

  private Resolution resolve(
      ComponentId component, Version version, VersionBound.OfComponents bounds) {
    return new DependencyResolver(
            versions.get(), CompatibilityMatrix.EMPTY, bounds, Component.API_VERSION)
        .resolve(component, VersionRange.exactly(version));
  }

  @Override
  public List<Rollout> rollouts() {
    List<Rollout> all = new ArrayList<>();
    for (ComponentId component : versions.get().components()) {
      var last = state(component).rollout();
      if (last != null) {
        State state =
            switch (last.stage()) {
              case PLANNED, CANARY, SOAK, PROMOTING, ROLLING_BACK -> State.OPEN;
              case DONE -> State.DONE;
              case ROLLED_BACK, ABORTED -> State.ABANDONED;
            };
        all.add(new Rollout(component, last.to(), state, last.reason()));
      }
    }
    return List.copyOf(all);
  }

  @Override
  public Optional<String> refusal(Plan plan) {
    RolloutPlan stages;
    try {
      stages = stages(plan);
      var _ = new Waves(plan.waves(), 0);
    } catch (IllegalArgumentException e) {
      return Optional.of(String.valueOf(e.getMessage()));
    }
    return refusalOf(plan, replyTo -> new ReleaseCommand.CheckRollout(plan.to(), stages, replyTo))
        .or(() -> abandoned(plan))
        .or(() -> unresolved(plan));
  }

  private Optional<String> abandoned(Plan plan) {
    return Optional.ofNullable(state(plan.component()).rollout())
        .flatMap(last -> last.whyGivenUp(plan.to()))
        .map(why -> "its last rollout was abandoned (%s): use 'rollout start'".formatted(why));
  }

  private Optional<String> unresolved(Plan plan) {
    Map<ComponentId, VersionBound> bounds =
        new HashMap<>(Map.of(plan.component(), VersionBound.NONE));
    NodeId canary = plan.canaries().getFirst();
    VersionBound.OfComponents onCanary =
        other -> bounds.computeIfAbsent(other, _ -> state(other).rules().boundOn(canary));
    return resolve(plan.component(), plan.to(), onCanary) instanceof Resolution.Refused refused
        ? Optional.of(refused.text())
        : Optional.empty();
  }

  @Override
  public Optional<String> start(Plan plan) {
    Cause cause = Cause.of("component:" + caller, "rollout");
    Function<ActorRef<ReleaseReply>, ReleaseCommand> start =
        replyTo ->
            new ReleaseCommand.StartRollout(
                plan.to(), stages(plan), new Waves(plan.waves(), 0), cause, replyTo);
    return refusal(plan).or(() -> refusalOf(plan, start));
  }

  private static RolloutPlan stages(Plan plan) {
    Limits limits = plan.limits();
    return new RolloutPlan(
        plan.canaries(),
        limits.errorBudget(),
        RolloutOrder.Limits.DEFAULTS.window(),
        limits.canaryLimit(),
        limits.soak(),
        limits.watch());
  }

  @Override
  public boolean isOpen(String window) {
    return MaintenanceWindow.parse(window).isOpen(clock.instant());
  }

  private Optional<String> refusalOf(
      Plan plan, Function<ActorRef<ReleaseReply>, ReleaseCommand> command) {
    return ask(plan.component(), command) instanceof ReleaseReply.Refused refused
        ? Optional.of(refused.reason())
        : Optional.empty();
  }

  private ReleaseState state(ComponentId component) {
    return ((ReleaseReply.Description) ask(component, ReleaseCommand.Describe::new)).state();
  }

  private ReleaseReply ask(
      ComponentId component, Function<ActorRef<ReleaseReply>, ReleaseCommand> command) {
    return EntityCalls.ask(entities, ReleaseActor.KEY, component.value(), command);
  }
}
