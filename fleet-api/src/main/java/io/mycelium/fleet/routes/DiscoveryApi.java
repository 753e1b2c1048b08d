package io.mycelium.fleet.routes;

import com.fasterxml.jackson.databind.JsonNode;
import io.mycelium.fleet.api.ApiError;
import io.mycelium.fleet.api.ApiRecord;
import io.mycelium.fleet.api.Field;
import java.util.List;
import java.util.Map;

/** The routes by which monitoring and reverse proxies find services. */
public final class DiscoveryApi {
  /** The component to which a token is limited that may read the routes, but no work. */
  public static final String ROUTES_COMPONENT = "mycelium.routes";

  public static final Operation<Void, TargetGroup[]> LIST_TARGETS =
      new Group("services")
          .get(
              "/v1/discovery/prometheus",
              "listPrometheusTargets",
              Body.json(TargetGroup[].class),
              "The healthy replicas of services, for the HTTP service discovery of Prometheus")
          .with(Detail.query("service", String.class, "Only the replicas of this service"));

  public static final Operation<Void, JsonNode> GET_TRAEFIK_ROUTES =
      new Group("services")
          .get(
              "/v1/discovery/traefik",
              "getTraefikRoutes",
              Body.json(JsonNode.class),
              "All host names with the members' ports of their services, for the HTTP provider of Traefik")
          .fails(ApiError.UNAVAILABLE);

  private DiscoveryApi() {}

  /** One replica, as Prometheus reads it. */
  public record TargetGroup(
      @Field("HOST:PORT of the replica") List<String> targets, Map<String, String> labels)
      implements ApiRecord {}
}
