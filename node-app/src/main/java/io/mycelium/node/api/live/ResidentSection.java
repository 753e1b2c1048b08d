package io.mycelium.node.api.live;

import io.mycelium.actors.event.EntityType;
import io.mycelium.actors.extension.Extensions;
import io.mycelium.actors.resident.ResidentActor;
import io.mycelium.actors.resident.ResidentCommand;
import io.mycelium.actors.resident.ResidentEvent;
import io.mycelium.actors.resident.ResidentName;
import io.mycelium.actors.resident.ResidentReply;
import io.mycelium.actors.resident.ResidentRule;
import io.mycelium.actors.resident.ResidentState;
import io.mycelium.api.ComponentId;
import io.mycelium.fleet.api.Principal;
import io.mycelium.fleet.routes.FleetFile;
import io.mycelium.fleet.routes.FleetFile.ResidentEntry;
import io.mycelium.node.api.FleetCommands;
import io.mycelium.node.api.ResidentOrder;
import io.mycelium.node.api.entity.EntityClient;
import io.mycelium.node.api.entity.EntityNames;
import io.mycelium.node.api.service.EntryFields;
import io.mycelium.node.api.service.ResidentOrders;
import io.mycelium.node.api.service.RuleChecks;
import io.mycelium.node.apply.Section;
import io.mycelium.node.wiring.NodeContext;
import java.util.Map;
import java.util.Optional;

/** The residents of a fleet file. */
record ResidentSection(
    NodeContext context,
    FleetCommands commands,
    RuleChecks checks,
    EntryFields fields,
    Principal who)
    implements RuleSection<ResidentEntry, ResidentEvent, ResidentState> {
  @Override
  public EntityType<?, ResidentEvent, ResidentState> type() {
    return ResidentActor.TYPE;
  }

  @Override
  public Map<String, ResidentEntry> entriesOf(FleetFile file) {
    return file.residents();
  }

  @Override
  public Map<String, ResidentEntry> stored() {
    EntityClient asking = new EntityClient(context.entities(), context.journal());
    return Section.byName(
        new EntityNames(context.journal(), ResidentActor.KEY).open(),
        name ->
            asking.untilAnswered(ResidentActor.KEY, name, ResidentCommand.Describe::new)
                        instanceof ResidentReply.Description resident
                    && resident.status() != ResidentReply.Status.REMOVING
                ? Optional.of(entry(resident.rule()))
                : Optional.empty());
  }

  @Override
  public Optional<ResidentEntry> entry(ResidentState state) {
    return Optional.ofNullable(state.removing() ? null : state.rule()).map(this::entry);
  }

  private ResidentEntry entry(ResidentRule rule) {
    return new ResidentEntry(
        rule.component().value(),
        rule.work().operation(),
        rule.range().toString(),
        EntryFields.input(rule.work()),
        EntryFields.binaryInput(rule.work()),
        fields.options(rule.work()),
        fields.on(rule.selector()),
        rule.batchSize());
  }

  @Override
  public ResidentEntry normalized(String name, ResidentEntry entry) {
    return entry(ResidentOrders.rule(ResidentOrders.order(name, entry, true, fields)));
  }

  @Override
  public Runnable change(String name, ResidentEntry entry, Map<String, ResidentEntry> all) {
    ResidentOrder order = ResidentOrders.order(name, entry, true, fields);
    EntryFields.requireAtMost(ResidentActor.MAX_RESIDENTS, all, "residents");
    checks.check(order.name(), ResidentOrders.rule(order), who);
    return () -> commands.addResident(order, who).orThrow();
  }

  @Override
  public Runnable removal(String name, ResidentEntry entry) {
    return () -> commands.removeResident(new ResidentName(name), who).orThrow();
  }

  @Override
  public Optional<String> reasonToKeep(ResidentEntry entry) {
    return Extensions.of(context.registry().log(), new ComponentId(entry.component()))
        .filter(
            extension ->
                extension.residents().stream()
                    .anyMatch(needed -> needed.operation().equals(entry.operation())))
        .map(_ -> entry.component() + " needs it; only 'mycelium resident remove' removes it");
  }
}
