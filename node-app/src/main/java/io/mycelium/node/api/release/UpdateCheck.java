package io.mycelium.node.api.release;

import io.mycelium.actors.instance.ComponentDescription;
import io.mycelium.actors.release.ReleaseActor;
import io.mycelium.actors.release.ReleaseCommand;
import io.mycelium.actors.release.ReleaseReply;
import io.mycelium.actors.release.ReleaseState;
import io.mycelium.api.ComponentId;
import io.mycelium.fleet.api.Resource;
import io.mycelium.fleet.routes.ResourcesApi.UpdateFacts;
import io.mycelium.node.api.entity.EntityClient;
import io.mycelium.runtime.lifecycle.Bundle;
import io.mycelium.runtime.lifecycle.InstanceId;
import io.mycelium.runtime.lifecycle.Slot;
import io.mycelium.runtime.version.ComponentUpdate;
import io.mycelium.runtime.version.ComponentVersionManager;
import io.mycelium.runtime.version.ComponentVersionManager.InUse;
import io.mycelium.runtime.version.ComponentVersionRegistry;
import io.mycelium.runtime.version.Rollout;
import io.mycelium.runtime.version.SeenEvidence;
import io.mycelium.runtime.version.UpdateRules;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import org.apache.pekko.actor.typed.ActorRef;

/**
 * Finds the updates for the installed versions: the loaded ones, or else the newest on the disk. A
 * component whose entity does not answer is left out.
 */
public final class UpdateCheck {
  private final EntityClient asking;

  public UpdateCheck(EntityClient asking) {
    this.asking = asking;
  }

  public List<Resource> of(
      List<ComponentDescription> instances, ComponentVersionRegistry versions, Instant now) {
    Set<InUse> loaded = new LinkedHashSet<>();
    Set<InUse> installed = new LinkedHashSet<>();
    for (ComponentDescription instance : instances) {
      List<InUse> works = loaded(instance);
      loaded.addAll(works);
      installed.addAll(works.isEmpty() ? onDisk(instance, versions) : works);
    }
    Map<ComponentId, ReleaseState> states =
        states(installed.stream().map(InUse::component).distinct().toList());
    Map<ComponentId, UpdateRules> rules = new HashMap<>();
    Map<ComponentId, Rollout> rollouts = new HashMap<>();
    List<SeenEvidence> evidence = new ArrayList<>();
    states.forEach(
        (component, state) -> {
          rules.put(component, state.rules());
          if (state.rollout() != null) {
            rollouts.put(component, state.rollout());
          }
          evidence.addAll(state.counting());
        });
    List<ComponentUpdate> updates =
        new ComponentVersionManager(versions, rules, rollouts, SeenEvidence.matrix(evidence))
            .checkForUpdates(
                installed.stream().filter(each -> rules.containsKey(each.component())).toList(),
                now);
    Set<InstanceId> told = new HashSet<>();
    return updates.stream()
        .filter(
            update ->
                loaded.contains(from(update))
                    || (isNews(update, installed)
                        && told.add(new InstanceId(update.node(), update.component()))))
        .map(update -> resource(update, loaded.contains(from(update)), states))
        .toList();
  }

  private static InUse from(ComponentUpdate update) {
    return new InUse(update.node(), update.component(), update.fromVersion());
  }

  /** For an unused version on the disk, only an update that needs a download is listed. */
  private static boolean isNews(ComponentUpdate update, Set<InUse> installed) {
    return update.toVersion().compareTo(update.fromVersion()) > 0
        && !installed.contains(new InUse(update.node(), update.component(), update.toVersion()));
  }

  /** The versions on the disk, newest first, without the bundles of other platforms. */
  private static List<InUse> onDisk(
      ComponentDescription instance, ComponentVersionRegistry versions) {
    return instance.state().bundles().stream()
        .filter(bundle -> bundle.phase() == Bundle.Phase.CACHED)
        .map(Bundle::version)
        .filter(version -> versions.exactly(instance.component(), version).isPresent())
        .sorted(Comparator.reverseOrder())
        .map(version -> new InUse(instance.node(), instance.component(), version))
        .toList();
  }

  private static List<InUse> loaded(ComponentDescription instance) {
    return instance.state().slots().stream()
        .filter(slot -> slot.phase() == Slot.Phase.ACTIVE)
        .map(slot -> new InUse(instance.node(), instance.component(), slot.version()))
        .distinct()
        .toList();
  }

  private Map<ComponentId, ReleaseState> states(List<ComponentId> components) {
    List<CompletableFuture<ReleaseReply>> questions =
        components.stream()
            .map(
                component ->
                    asking.once(
                        ReleaseActor.KEY,
                        component.value(),
                        (ActorRef<ReleaseReply> replyTo) -> new ReleaseCommand.Describe(replyTo)))
            .toList();
    Map<ComponentId, ReleaseState> states = new HashMap<>();
    for (ReleaseReply answer : EntityClient.answered(questions)) {
      if (answer instanceof ReleaseReply.Description(var component, var state)) {
        states.put(component, state);
      }
    }
    return states;
  }

  private static Resource resource(
      ComponentUpdate update, boolean loaded, Map<ComponentId, ReleaseState> states) {
    String instance = update.node() + "/" + update.component();
    String name = instance + "@" + update.fromVersion();
    ReleaseState state = states.getOrDefault(update.component(), ReleaseState.EMPTY);
    return Resource.of(
        name,
        new UpdateFacts(
            name,
            update.fromVersion().toString(),
            update.toVersion().toString(),
            update.updateType().name().toLowerCase(Locale.ROOT),
            update.reason(),
            loaded,
            update.component().value(),
            update.node().value(),
            EvidenceView.of(state.evidence(), update.toVersion())));
  }
}
