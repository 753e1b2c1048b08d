package io.mycelium.cli.resident;

import io.mycelium.cli.base.FleetCommand;
import io.mycelium.fleet.routes.ServicesApi;
import io.mycelium.fleet.routes.ServicesApi.ServiceBody;
import io.mycelium.fleet.routes.TasksApi.ResidentBody;
import java.util.ArrayList;
import java.util.List;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/** Adds a service. */
@Command(
    name = "add",
    description = "Keeps healthy replicas of an operation behind one port of every member.")
final class ServiceAddCommand extends FleetCommand {

  @Mixin private final RuleOptions rule = new RuleOptions();

  @Option(
      names = "--port",
      required = true,
      description = "The port on which members accept connections.")
  private int port;

  @Option(
      names = "--host",
      paramLabel = "NAME",
      split = ",",
      description = "A host name by which a reverse proxy routes to the service.")
  private List<String> hosts = new ArrayList<>();

  @Option(
      names = "--replicas",
      paramLabel = "N|MIN..MAX",
      description = "A number, or a range such as 0..3 that follows the connections (default: 1).")
  private String replicas = "1";

  @Option(
      names = "--connections",
      paramLabel = "N",
      description =
          "With a range: the open connections for each replica (default: ${DEFAULT-VALUE}).")
  private int connections = ServicesApi.DEFAULT_CONNECTIONS;

  @Option(
      names = "--idle",
      paramLabel = "DURATION",
      description =
          "With a range: unneeded replicas stop after this time (default: ${DEFAULT-VALUE}).")
  private String idle = ServicesApi.DEFAULT_IDLE;

  @Option(
      names = "--drain-timeout",
      paramLabel = "DURATION",
      description =
          "How long a replica that is to stop may keep its connections (default: ${DEFAULT-VALUE}).")
  private String drainTimeout = ServicesApi.DEFAULT_DRAIN_TIMEOUT;

  @Option(
      names = "--on",
      paramLabel = "SELECTOR",
      description =
          "The nodes that may run replicas: all (default), sclerotia, zone=ZONE or node=NODE,...")
  private String on = "all";

  @Option(
      names = "--replace",
      description =
          "Replaces another rule of this name, or repeats an update that was rolled back.")
  private boolean replace;

  @Override
  public Integer call() {
    ResidentBody tasks = rule.body(on, replace, null);
    ServiceBody body =
        new ServiceBody(
            tasks.name(),
            replace,
            tasks.component(),
            tasks.versions(),
            tasks.operation(),
            tasks.input(),
            null,
            tasks.options(),
            on,
            replicas,
            port,
            connections,
            idle,
            drainTimeout,
            hosts);
    return show(ServicesApi.ADD_SERVICE.at().body(body));
  }
}
