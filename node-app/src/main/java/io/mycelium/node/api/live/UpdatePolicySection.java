package io.mycelium.node.api.live;

import io.mycelium.actors.release.ReleaseActor;
import io.mycelium.actors.release.ReleaseCommand;
import io.mycelium.actors.release.ReleaseReply;
import io.mycelium.actors.release.ReleaseState;
import io.mycelium.api.ComponentId;
import io.mycelium.api.Version;
import io.mycelium.api.VersionRange;
import io.mycelium.fleet.api.ApiError;
import io.mycelium.fleet.api.ApiException;
import io.mycelium.fleet.api.PolicyOrder;
import io.mycelium.fleet.api.Principal;
import io.mycelium.fleet.routes.FleetFile.UpdatePolicyEntry;
import io.mycelium.node.api.FleetCommands;
import io.mycelium.node.api.entity.EntityClient;
import io.mycelium.node.api.entity.EntityNames;
import io.mycelium.node.api.release.ReleaseOrders;
import io.mycelium.node.apply.Section;
import io.mycelium.node.wiring.NodeContext;
import io.mycelium.runtime.version.MaintenanceWindow;
import io.mycelium.runtime.version.UpdatePolicy;
import io.mycelium.runtime.version.UpdateRules;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;

/** The update policies of a fleet file. A component with the default policy has no entry. */
record UpdatePolicySection(NodeContext context, FleetCommands commands, Principal who)
    implements Section<UpdatePolicyEntry> {
  private static final UpdatePolicyEntry DEFAULT = entry(UpdateRules.NONE.policy(), List.of(), "");

  @Override
  public Map<String, UpdatePolicyEntry> stored() {
    return Section.byName(
        new EntityNames(context.journal(), ReleaseActor.KEY).all(), name -> entry(state(name)));
  }

  private ReleaseState state(String component) {
    return new EntityClient(context.entities(), context.journal())
                .untilAnswered(ReleaseActor.KEY, component, ReleaseCommand.Describe::new)
            instanceof ReleaseReply.Description release
        ? release.state()
        : ReleaseState.EMPTY;
  }

  static Optional<UpdatePolicyEntry> entry(ReleaseState state) {
    return Optional.of(
            entry(
                state.rules().policy(),
                state.rules().windows(),
                Objects.toString(state.rules().current(), "")))
        .filter(entry -> !entry.equals(DEFAULT));
  }

  private static UpdatePolicyEntry entry(
      UpdatePolicy policy, List<MaintenanceWindow> windows, String from) {
    boolean isDefault = policy == UpdateRules.NONE.policy() && windows.isEmpty();
    return new UpdatePolicyEntry(
        ReleaseOrders.lower(policy),
        windows.stream().map(MaintenanceWindow::toString).toList(),
        isDefault ? "" : from);
  }

  @Override
  public UpdatePolicyEntry normalized(String name, UpdatePolicyEntry entry) {
    if (entry.windows().size() > UpdateRules.MAX_WINDOWS) {
      throw new IllegalArgumentException(
          "it has %d windows, the limit is %d; join some"
              .formatted(entry.windows().size(), UpdateRules.MAX_WINDOWS));
    }
    // A question would start an entity for each unknown name.
    boolean isKnown = !context.registry().log().releases(new ComponentId(name)).isEmpty();
    return entry(
        ReleaseOrders.policy(entry.policy()),
        entry.windows().stream().map(MaintenanceWindow::parse).toList(),
        entry(isKnown ? state(name) : ReleaseState.EMPTY)
            .map(UpdatePolicyEntry::from)
            .orElse(entry.from()));
  }

  @Override
  public Optional<UpdatePolicyEntry> implied() {
    return Optional.of(DEFAULT);
  }

  @Override
  public Runnable change(String name, UpdatePolicyEntry entry, Map<String, UpdatePolicyEntry> all) {
    LiveFleetFile.requirePublished(context, new ComponentId(name));
    return step(name, entry);
  }

  @Override
  public Runnable removal(String name, UpdatePolicyEntry entry) {
    return step(name, DEFAULT);
  }

  private Runnable step(String name, UpdatePolicyEntry entry) {
    ComponentId component = new ComponentId(name);
    String from = entry(state(name)).isPresent() ? "" : entry.from();
    if (!from.isEmpty()
        && context
            .registry()
            .resolve(component, VersionRange.exactly(Version.parse(from)))
            .isEmpty()) {
      throw new IllegalArgumentException(
          "%s has no usable release %s; change or remove 'from'".formatted(name, from));
    }
    PolicyOrder order = new PolicyOrder(component, entry.policy(), entry.windows(), from);
    if (state(name).isRollingOut()) {
      throw new ApiException(
          ApiError.CONFLICT,
          "component %s is being rolled out: wait for its end or abort it".formatted(name));
    }
    return () -> commands.policy(order, who).orThrow();
  }
}
