package io.mycelium.actors.registry;

import io.mycelium.actors.release.ObservationSigner;
import io.mycelium.actors.release.PolicyCache;
import io.mycelium.api.ComponentId;
import io.mycelium.api.NodeId;
import io.mycelium.api.Version;
import io.mycelium.api.VersionRange;
import io.mycelium.runtime.lifecycle.LeaseHolder;
import io.mycelium.runtime.lifecycle.Releases;
import io.mycelium.runtime.version.CompatibilityMatrix;
import io.mycelium.runtime.version.ComponentVersionRegistry;
import io.mycelium.runtime.version.UpdateRules;
import io.mycelium.runtime.version.VersionChoice;
import java.util.Optional;
import java.util.Set;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/** The releases that the update rules allow for the instances of one node. */
public final class PolicedReleases implements Releases {
  private final NodeId node;
  private final ComponentRegistry registry;
  private final PolicyCache policies;
  private final Consumer<? super ObservationSigner.Seen> witness;

  /**
   * The releases for the instances of a node.
   *
   * @param witness signs and sends the observations of versions that are rolled out
   */
  public PolicedReleases(
      NodeId node,
      ComponentRegistry registry,
      PolicyCache policies,
      Consumer<? super ObservationSigner.Seen> witness) {
    this.node = node;
    this.registry = registry;
    this.policies = policies;
    this.witness = witness;
  }

  @Override
  public Optional<Release> newest(ComponentId component, VersionRange range) {
    return registry.newest(component, range);
  }

  @Override
  public Optional<Release> exactly(ComponentId component, Version version) {
    return registry.exactly(component, version);
  }

  @Override
  public long lastIndex() {
    return registry.lastIndex();
  }

  @Override
  public boolean hasCaughtUp() {
    return registry.hasCaughtUp();
  }

  @Override
  public boolean isProgram(ComponentId component, Version version) {
    return registry.isProgram(component, version);
  }

  @Override
  public boolean servesData(ComponentId component) {
    return registry.servesData(component);
  }

  @Override
  public boolean awaits(ComponentId component, Runnable known) {
    return policies.awaits(component, known);
  }

  @Override
  public void observed(
      ComponentId component,
      Version version,
      boolean passed,
      @Nullable LeaseHolder holder,
      String detail) {
    ObservationSigner.Seen seen =
        new ObservationSigner.Seen(
            component,
            version,
            null,
            passed,
            holder == null ? null : holder.task(),
            holder == null ? 0 : holder.attempt(),
            detail);
    // A crash of the node is reported right after its start, before any rules have arrived.
    if (!policies.awaits(component, () -> tell(seen))) {
      tell(seen);
    }
  }

  /**
   * The cached rules may be older than a rollout, and a resident takes only one lease. So this also
   * reports a version that a rollout could go to; the owner ignores it if none does.
   */
  private void tell(ObservationSigner.Seen seen) {
    UpdateRules rules = policies.rules(seen.component()).rules();
    boolean couldBeOnTrial =
        rules.pinOn(node).isEmpty()
            && rules.ceiling().filter(current -> !current.equals(seen.version())).isPresent();
    if (rules.watches(seen.version()) || couldBeOnTrial) {
      witness.accept(seen);
    }
  }

  @Override
  public Choice choose(ComponentId component, VersionRange range, Set<Version> held) {
    Choice choice = byRules(component, range, held);
    return choice instanceof Choice.Take take && !take.release().foreign().isEmpty()
        ? new Choice.None(take.release().foreign(), true)
        : choice;
  }

  private Choice byRules(ComponentId component, VersionRange range, Set<Version> held) {
    PolicyCache.Heard heard = policies.rules(component);
    CompatibilityMatrix matrix = policies.matrix();
    if ((heard.fresh() && heard.rules().equals(UpdateRules.NONE) && matrix.isEmpty())
        || registry.hasOnlyImages(component)) {
      return Releases.super.choose(component, range, held);
    }
    VersionChoice choice =
        VersionChoice.of(
            new VersionChoice.Ask(component, range, node, held),
            heard.rules(),
            heard.fresh(),
            ComponentVersionRegistry.of(registry.log()),
            matrix);
    return switch (choice) {
      case VersionChoice.Take(Version version, String because, boolean only) ->
          registry
              .exactly(component, version)
              .<Choice>map(release -> new Choice.Take(release, because, only))
              .orElseGet(() -> Releases.super.choose(component, range, held));
      case VersionChoice.None(String reason) ->
          heard.rules().pinOn(node).isPresent()
              ? new Choice.None(reason, true)
              : Releases.super.choose(component, range, held);
    };
  }
}
