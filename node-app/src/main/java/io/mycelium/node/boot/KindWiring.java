package io.mycelium.node.boot;

import io.mycelium.actors.agent.file.FleetFiles;
import io.mycelium.fleet.api.Readiness;
import io.mycelium.node.api.FleetApi;
import io.mycelium.node.api.actors.KindPorts;
import io.mycelium.node.api.actors.LiveFleet;
import io.mycelium.node.api.actors.LiveFleetFile;
import io.mycelium.node.api.actors.LiveJobs;
import io.mycelium.node.api.actors.ResourceTypes;
import io.mycelium.node.api.http.NamedNodeRoutes;
import io.mycelium.node.api.http.Route;
import io.mycelium.node.apply.FleetFileRoutes;
import io.mycelium.node.notify.NotifyWiring;
import io.mycelium.node.notify.Webhooks;
import io.mycelium.node.setting.FleetSettingStore;
import io.mycelium.node.wiring.NodeContext;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.IntFunction;
import java.util.function.Supplier;
import java.util.stream.Stream;

/** Wires the kinds of resource that users add, the fleet file and the notices of their ends. */
final class KindWiring {
  /**
   * The features that the kinds use.
   *
   * @param whyTaken tells why this member can't listen on a port
   * @param started whether this node takes requests
   */
  record Ports(
      FleetSettingStore settings,
      NotifyWiring notices,
      FleetFiles files,
      IntFunction<Optional<String>> whyTaken,
      Supplier<Readiness> started) {}

  private KindWiring() {}

  /** Starts the remaining entities and their waking, and returns the routes. */
  static List<Route> start(
      NodeContext context,
      LiveFleet.Parts parts,
      FleetApi api,
      FleetEntities regions,
      Ports ports) {
    Webhooks webhooks = ports.notices().webhooks();
    LiveJobs jobs = new LiveJobs(parts, api, ports.files(), ports.started(), webhooks);
    KindPorts kinds = new KindPorts(context, parts, api, regions, jobs, ports.whyTaken());
    return Stream.of(
            NamedNodeRoutes.over(ResourceTypes.start(kinds), parts.names(), (_, _) -> Map.of()),
            ports.notices().start(jobs.ends(), jobs::schedulesOf, ports.started()),
            FleetFileRoutes.over(new LiveFleetFile(kinds, ports.settings(), webhooks)))
        .flatMap(List::stream)
        .toList();
  }
}
