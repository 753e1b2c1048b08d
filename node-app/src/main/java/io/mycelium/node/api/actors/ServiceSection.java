package io.mycelium.node.api.actors;

import io.mycelium.actors.resident.ResidentRule;
import io.mycelium.actors.service.Scaling;
import io.mycelium.actors.service.ServiceName;
import io.mycelium.actors.service.ServiceReply;
import io.mycelium.actors.service.ServiceRule;
import io.mycelium.actors.service.ServiceState;
import io.mycelium.fleet.api.Principal;
import io.mycelium.fleet.operator.Durations;
import io.mycelium.fleet.routes.FleetFile.ServiceEntry;
import io.mycelium.node.apply.Section;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;

/** The services of a fleet file. */
record ServiceSection(
    ServiceQueries services,
    ServiceOrders orders,
    RuleChecks checks,
    EntryFields fields,
    Principal who)
    implements Section<ServiceEntry> {
  @Override
  public Map<String, ServiceEntry> stored() {
    return Section.byName(
        services.names(),
        name ->
            ServiceQueries.find(services.asking(), name)
                .filter(each -> each.status() != ServiceReply.Status.REMOVING)
                .map(each -> entry(each.rule())));
  }

  Optional<ServiceEntry> entry(ServiceState state) {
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
        Durations.typed(rule.drainTimeout()));
  }

  private ServiceRule rule(ServiceEntry entry) {
    return new ServiceRule(
        ResidentOrders.rule(
            "service",
            fields.template(entry, List.of()).submission("service"),
            fields.selector(entry.on()),
            1),
        Scaling.parse(entry.replicas(), entry.connections(), Durations.parse(entry.idle())),
        entry.port(),
        Durations.parse(entry.drainTimeout()));
  }

  @Override
  public ServiceEntry normalized(String name, ServiceEntry entry) {
    return entry(rule(entry));
  }

  @Override
  public Runnable change(String name, ServiceEntry entry, Map<String, ServiceEntry> all) {
    ServiceName service = new ServiceName(name);
    ServiceRule rule = rule(entry);
    EntryFields.requireAtMost(ServiceOrders.MAX_SERVICES, all, "services");
    all.forEach(
        (other, each) -> {
          if (each.port() == entry.port() && !other.equals(name)) {
            throw new IllegalArgumentException(
                "service '%s' has port %d too; choose another port, or remove that service"
                    .formatted(other, each.port()));
          }
        });
    checks.check(service, rule, who);
    orders.checkPort(rule.port(), Set.copyOf(services.names()));
    return () -> orders.set(service, rule, true, who);
  }

  @Override
  public Runnable removal(String name, ServiceEntry entry) {
    return () -> orders.remove(new ServiceName(name), who);
  }
}
