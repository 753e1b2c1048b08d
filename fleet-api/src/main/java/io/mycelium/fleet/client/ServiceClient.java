package io.mycelium.fleet.client;

import io.mycelium.fleet.api.ResourceKind;
import io.mycelium.fleet.routes.ResourcesApi;
import io.mycelium.fleet.routes.ServicesApi;
import io.mycelium.fleet.routes.ServicesApi.ServiceBody;
import io.mycelium.fleet.routes.ServicesApi.ServiceFacts;

/** Adds and removes services. Calls block, and fail as those of {@link FleetClient} do. */
public final class ServiceClient {
  private final ApiClient api;

  /** A client that sends its requests through this one. */
  public ServiceClient(ApiClient api) {
    this.api = api;
  }

  /** Adds or replaces a service, and returns before its replicas are healthy. */
  public ServiceFacts add(ServiceBody service) {
    return api.send(ServicesApi.ADD_SERVICE.at().body(service)).as(ServiceFacts.class);
  }

  /** The service with its addresses and endpoints. */
  public ServiceFacts status(String service) {
    return api.send(ResourcesApi.one(ResourceKind.SERVICES, service)).as(ServiceFacts.class);
  }

  /** Closes the service's port, and returns before its replicas have ended. */
  public ServiceFacts remove(String service) {
    return api.send(ServicesApi.REMOVE_SERVICE.at(service)).as(ServiceFacts.class);
  }
}
