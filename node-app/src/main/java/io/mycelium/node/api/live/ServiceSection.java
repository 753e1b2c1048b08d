package io.mycelium.node.api.live;

import io.mycelium.actors.event.EntityType;
import io.mycelium.actors.resident.ResidentRule;
import io.mycelium.actors.service.ServiceActor;
import io.mycelium.actors.service.ServiceEvent;
import io.mycelium.actors.service.ServiceName;
import io.mycelium.actors.service.ServiceRule;
import io.mycelium.actors.service.ServiceState;
import io.mycelium.fleet.api.Principal;
import io.mycelium.fleet.operator.Durations;
import io.mycelium.fleet.routes.FleetFile;
import io.mycelium.fleet.routes.FleetFile.ServiceEntry;
import io.mycelium.node.api.service.EntryFields;
import io.mycelium.node.api.service.RuleChecks;
import io.mycelium.node.api.service.ServiceOrders;
import io.mycelium.node.api.service.ServiceQueries;
import io.mycelium.node.apply.Section;
import java.util.Map;
import java.util.Optional;
import java.util.Set;

/**
 * The services of a fleet file.
 *
 * @param listed the services that the file has; no other loses a host name, whenever it has got it
 */
record ServiceSection(
    ServiceQueries services,
    ServiceOrders orders,
    RuleChecks checks,
    EntryFields fields,
    Set<String> listed,
    Principal who)
    implements RuleSection<ServiceEntry, ServiceEvent, ServiceState> {
  @Override
  public EntityType<?, ServiceEvent, ServiceState> type() {
    return ServiceActor.TYPE;
  }

  @Override
  public Map<String, ServiceEntry> entriesOf(FleetFile file) {
    return file.services();
  }

  @Override
  public Map<String, ServiceEntry> stored() {
    return Section.byName(services.names(), name -> services.rule(name).map(this::entry));
  }

  @Override
  public Optional<ServiceEntry> entry(ServiceState state) {
    return Optional.ofNullable(state.removing() ? null : state.rule()).map(this::entry);
  }

  private ServiceEntry entry(ServiceRule rule) {
    ResidentRule tasks = rule.tasks();
    return new ServiceEntry(
        tasks.component().value(),
        tasks.work().operation(),
        tasks.range().toString(),
        EntryFields.input(tasks.work()),
        EntryFields.binaryInput(tasks.work()),
        fields.options(tasks.work()),
        fields.on(tasks.selector()),
        rule.scaling().replicas(),
        rule.port(),
        rule.scaling().connections(),
        Durations.typed(rule.scaling().idle()),
        Durations.typed(rule.drainTimeout()),
        rule.hosts());
  }

  @Override
  public ServiceEntry normalized(String name, ServiceEntry entry) {
    return entry(ServiceOrders.rule(entry, fields));
  }

  @Override
  public Runnable change(String name, ServiceEntry entry, Map<String, ServiceEntry> all) {
    ServiceName service = new ServiceName(name);
    ServiceRule rule = ServiceOrders.rule(entry, fields);
    EntryFields.requireAtMost(ServiceOrders.MAX_SERVICES, all, "services");
    all.forEach(
        (other, each) -> {
          if (each.port() == entry.port() && !other.equals(name)) {
            throw new IllegalArgumentException(
                "service '%s' has port %d too; choose another port, or remove that service"
                    .formatted(other, each.port()));
          }
          for (String host : rule.hosts()) {
            if (each.hosts().contains(host) && !other.equals(name)) {
              throw new IllegalArgumentException(
                  "service '%s' has the host name %s too; leave it to one of them"
                      .formatted(other, host));
            }
          }
        });
    checks.check(service, rule, who);
    orders.checkPort(rule.port(), Set.copyOf(services.names()));
    return () -> {
      // The service may have this rule already, if another service of the file took a host name
      // from it. Setting the rule again would end a rollback.
      if (!services.rule(name).equals(Optional.of(rule))) {
        var _ = orders.set(service, rule, true, listed, who);
      }
    };
  }

  @Override
  public Runnable removal(String name, ServiceEntry entry) {
    return () -> orders.remove(new ServiceName(name), who);
  }
}
