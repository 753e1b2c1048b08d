package io.mycelium.runtime.version;

import io.mycelium.api.Component;
import io.mycelium.api.ComponentId;
import io.mycelium.api.NodeId;
import io.mycelium.api.Version;
import io.mycelium.api.VersionRange;
import io.mycelium.runtime.version.ComponentUpdate.UpdateType;
import java.time.Instant;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;

/** Lists the available updates and their handling, as a function of log, rules and time. */
public final class ComponentVersionManager {
  private final ComponentVersionRegistry versionRegistry;
  private final Map<ComponentId, UpdateRules> updatePolicies;
  private final Map<ComponentId, Rollout> lastRollouts;
  private final CompatibilityMatrix compatibilityMatrix;

  /** A version in use on a node. */
  public record InUse(NodeId node, ComponentId component, Version version) {}

  /**
   * Creates a manager over the current releases and rules.
   *
   * @param updatePolicies the rules of the components in use; a missing entry means no rules
   * @param lastRollouts the last rollout of each component that had one
   */
  public ComponentVersionManager(
      ComponentVersionRegistry versionRegistry,
      Map<ComponentId, UpdateRules> updatePolicies,
      Map<ComponentId, Rollout> lastRollouts,
      CompatibilityMatrix compatibilityMatrix) {
    this.versionRegistry = versionRegistry;
    this.updatePolicies = Map.copyOf(updatePolicies);
    this.lastRollouts = Map.copyOf(lastRollouts);
    this.compatibilityMatrix = compatibilityMatrix;
  }

  /**
   * The update, with its handling and reason, of each version in use that the rules or the log have
   * superseded.
   */
  public List<ComponentUpdate> checkForUpdates(Collection<InUse> inUse, Instant now) {
    return inUse.stream().flatMap(is -> update(is, now).stream()).toList();
  }

  private Optional<ComponentUpdate> update(InUse is, Instant now) {
    UpdateRules rules = updatePolicies.getOrDefault(is.component(), UpdateRules.NONE);
    VersionChoice choice =
        VersionChoice.of(
            new VersionChoice.Ask(is.component(), VersionRange.ANY, is.node(), Set.of()),
            rules,
            true,
            versionRegistry,
            compatibilityMatrix);
    if (choice instanceof VersionChoice.Take(Version to, String because, boolean only)
        && !to.equals(is.version())) {
      String yanked =
          versionRegistry
              .exactly(is.component(), is.version())
              .filter(old -> !old.usable())
              .map(old -> "%s is %s; ".formatted(old.version(), old.withdrawal()))
              .orElse("");
      return Optional.of(found(is, to, UpdateType.AUTOMATIC, yanked + because));
    }
    return versionRegistry
        .newest(is.component(), VersionRange.ANY)
        .map(PublishedVersion::version)
        .filter(newest -> newest.compareTo(is.version()) > 0)
        .map(newest -> later(is, newest, rules, now));
  }

  /** The handling of an update that the rules do not apply now. */
  private ComponentUpdate later(InUse is, Version newest, UpdateRules rules, Instant now) {
    Optional<Version> pin = rules.pinOn(is.node());
    if (pin.isPresent()) {
      return found(is, newest, UpdateType.HELD, "pinned to " + pin.get());
    }
    Rollout last = lastRollouts.get(is.component());
    Optional<Version> candidate =
        rules.candidate(is.component(), versionRegistry, compatibilityMatrix, last);
    Optional<String> givenUp =
        Optional.ofNullable(last).flatMap(rollout -> rollout.whyGivenUp(newest));
    if (candidate.isEmpty() && givenUp.isPresent()) {
      return found(
          is,
          newest,
          UpdateType.HELD,
          "its last rollout was abandoned (%s); start another".formatted(givenUp.get()));
    }
    if (candidate.isEmpty()) {
      return found(
          is,
          newest,
          UpdateType.HELD,
          "policy %s does not allow an update from %s to %s%s"
              .formatted(
                  rules.policy(),
                  rules.ceiling().orElse(is.version()),
                  newest,
                  compatibilityMatrix
                      .objection(is.component(), newest, Component.API_VERSION)
                      .map(why -> "; " + why)
                      .orElse("")));
    }
    return rules
        .opensAfter(now)
        .map(
            opens ->
                found(
                    is,
                    candidate.get(),
                    UpdateType.WAITING,
                    "policy %s, the maintenance window opens at %s"
                        .formatted(rules.policy(), opens)))
        .orElseGet(
            () -> found(is, candidate.get(), UpdateType.AUTOMATIC, "policy " + rules.policy()));
  }

  private static ComponentUpdate found(InUse is, Version to, UpdateType type, String reason) {
    return new ComponentUpdate(is.node(), is.component(), is.version(), to, type, reason);
  }
}
