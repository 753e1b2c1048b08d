package io.mycelium.cli.secret;

import io.mycelium.api.ComponentId;
import io.mycelium.cli.client.FleetOptions;
import io.mycelium.cli.keys.Statements;
import io.mycelium.distribution.release.LogExcerpt;
import io.mycelium.fleet.api.ResourceKind;
import io.mycelium.fleet.client.FleetClient;
import io.mycelium.fleet.operator.RefusedException;
import io.mycelium.fleet.routes.ResidentStatusFacts;
import io.mycelium.fleet.routes.ServicesApi.ServiceFacts;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;

/** Names the services and residents whose programs got their secrets when they started. */
final class StaleSecrets {
  private StaleSecrets() {}

  /** One line for each; none for a Java component, which sees a change at once. */
  static List<String> of(FleetOptions fleet, ComponentId component) {
    try {
      FleetClient client = new FleetClient(fleet.client());
      List<String> lines = new ArrayList<>();
      client
          .list(ResourceKind.SERVICES, Map.of())
          .filter(each -> runs(each.as(ServiceFacts.class), component))
          .forEach(each -> lines.add(line("service", each.name(), fleet)));
      client
          .list(ResourceKind.RESIDENTS, Map.of())
          .filter(each -> runs(each.as(ResidentStatusFacts.Summary.class), component))
          .forEach(each -> lines.add(line("resident", each.name(), fleet)));
      return lines.isEmpty() || isProgram(fleet, component) ? lines : List.of();
    } catch (RefusedException e) {
      return List.of(
          "Running programs keep their old secrets until they are restarted, and can't be listed: "
              + e.getMessage());
    }
  }

  private static boolean runs(ServiceFacts service, ComponentId component) {
    return service.component().equals(component.value())
        && !(service.endpoints().isEmpty() && service.others().isEmpty());
  }

  private static boolean runs(ResidentStatusFacts.Summary resident, ComponentId component) {
    return resident.component().equals(component.value()) && !resident.nodes().isEmpty();
  }

  private static String line(String kind, String name, FleetOptions fleet) {
    return "%s %s still has the old secrets; run: mycelium %s restart %s%s"
        .formatted(kind, name, kind, name, fleet.asOptions());
  }

  private static boolean isProgram(FleetOptions fleet, ComponentId component) {
    return Statements.about(fleet, LogExcerpt.newest(component)).releases(component).stream()
        .anyMatch(release -> release.traits().program());
  }
}
