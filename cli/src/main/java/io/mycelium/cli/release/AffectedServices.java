package io.mycelium.cli.release;

import io.mycelium.api.ComponentId;
import io.mycelium.cli.client.FleetOptions;
import io.mycelium.fleet.api.ResourceKind;
import io.mycelium.fleet.client.FleetClient;
import io.mycelium.fleet.operator.RefusedException;
import io.mycelium.fleet.routes.ServicesApi.ServiceFacts;
import java.util.List;
import java.util.Map;

/** Describes the state of a component's services after one of its releases was withdrawn. */
final class AffectedServices {
  private AffectedServices() {}

  /** One line for each service that does not run as its rule asks. */
  static List<String> of(FleetOptions fleet, ComponentId component) {
    try {
      return new FleetClient(fleet.client())
          .list(ResourceKind.SERVICES, Map.of())
          .map(each -> each.as(ServiceFacts.class))
          .filter(each -> each.component().equals(component.value()) && !each.reason().isEmpty())
          .map(
              each -> "service %s is %s: %s".formatted(each.service(), each.state(), each.reason()))
          .toList();
    } catch (RefusedException e) {
      return List.of("The services that this concerns can't be listed: " + e.getMessage());
    }
  }
}
