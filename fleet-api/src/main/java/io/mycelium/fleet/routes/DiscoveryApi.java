package io.mycelium.fleet.routes;

import io.mycelium.fleet.api.ApiRecord;
import io.mycelium.fleet.api.Field;
import java.util.List;
import java.util.Map;

/** The route by which monitoring finds the replicas of services. */
public final class DiscoveryApi {
  public static final Operation<Void, TargetGroup[]> LIST_TARGETS =
      new Group("services")
          .get(
              "/v1/discovery/prometheus",
              "listPrometheusTargets",
              Body.json(TargetGroup[].class),
              "The healthy replicas of services, for the HTTP service discovery of Prometheus")
          .with(Detail.query("service", String.class, "Only the replicas of this service"));

  private DiscoveryApi() {}

  /** One replica, as Prometheus reads it. */
  public record TargetGroup(
      @Field("HOST:PORT of the replica") List<String> targets, Map<String, String> labels)
      implements ApiRecord {}
}
