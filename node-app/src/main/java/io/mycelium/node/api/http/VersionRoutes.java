package io.mycelium.node.api.http;

import io.mycelium.api.ComponentId;
import io.mycelium.api.NodeId;
import io.mycelium.fleet.api.ApiError;
import io.mycelium.fleet.api.ApiException;
import io.mycelium.fleet.api.Outcome;
import io.mycelium.fleet.api.PinOrder;
import io.mycelium.fleet.api.PolicyOrder;
import io.mycelium.fleet.api.PreheatOrder;
import io.mycelium.fleet.api.Principal;
import io.mycelium.fleet.api.Resource;
import io.mycelium.fleet.api.RolloutOrder;
import io.mycelium.fleet.operator.Durations;
import io.mycelium.fleet.routes.Operation;
import io.mycelium.fleet.routes.ReleasesApi;
import io.mycelium.fleet.routes.ReleasesApi.PinBody;
import io.mycelium.fleet.routes.ReleasesApi.RolloutBody;
import io.mycelium.node.api.FleetApi;
import io.mycelium.node.api.FleetCommands;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.function.BiFunction;

/** The routes that choose the versions of a component. */
final class VersionRoutes {
  private VersionRoutes() {}

  static List<Route> over(FleetApi fleet) {
    FleetCommands commands = fleet.commands();
    return List.of(
        order(
            ReleasesApi.SET_UPDATE_POLICY,
            commands::policy,
            (component, body) ->
                new PolicyOrder(component, body.policy(), body.windows(), body.from())),
        order(ReleasesApi.PIN_VERSION, commands::pin, VersionRoutes::pin),
        order(
            ReleasesApi.UNPIN_VERSION,
            commands::pin,
            (component, body) -> new PinOrder(component, "", node(body.node()))),
        order(
            ReleasesApi.PREHEAT_RELEASE,
            commands::preheat,
            (component, body) ->
                new PreheatOrder(component, body.version(), body.zones(), body.copies())),
        order(ReleasesApi.START_ROLLOUT, commands::rollout, VersionRoutes::rollout),
        Route.of(
            ReleasesApi.ABORT_ROLLOUT,
            request -> commands.abortRollout(request.component(), request.who()).orThrow()),
        Route.of(ReleasesApi.GET_ROLLOUT, request -> lastRollout(fleet, request.component())));
  }

  private static <B, O> Route order(
      Operation<B, Resource> operation,
      BiFunction<O, Principal, Outcome> command,
      BiFunction<ComponentId, B, O> order) {
    return Route.of(
        operation,
        (request, body) ->
            command.apply(order.apply(request.component(), body), request.who()).orThrow());
  }

  private static Resource lastRollout(FleetApi fleet, ComponentId component) {
    String none = "there was no rollout of '%s'".formatted(component);
    return fleet
        .queries()
        .rollout(component)
        .orElseThrow(() -> new ApiException(ApiError.NOT_FOUND, none));
  }

  private static PinOrder pin(ComponentId component, PinBody body) {
    if (body.version().isEmpty()) {
      throw new IllegalArgumentException("field 'version' is missing: name the version to pin");
    }
    return new PinOrder(component, body.version(), node(body.node()));
  }

  private static Optional<NodeId> node(String node) {
    return node.isEmpty() ? Optional.empty() : Optional.of(new NodeId(node));
  }

  private static RolloutOrder rollout(ComponentId component, RolloutBody body) {
    RolloutOrder.Limits defaults = RolloutOrder.Limits.DEFAULTS;
    RolloutOrder.Limits limits =
        new RolloutOrder.Limits(
            duration("window-limit", body.windowLimit(), defaults.window()),
            duration("canary-limit", body.canaryLimit(), defaults.canary()),
            duration("soak", body.soak(), defaults.soak()),
            duration("watch", body.watch(), defaults.watch()));
    List<NodeId> canaries = body.canaries().stream().map(NodeId::new).toList();
    return new RolloutOrder(
        component,
        body.to(),
        canaries,
        body.canaryCount(),
        body.errorBudget(),
        limits,
        body.plan());
  }

  private static Duration duration(String field, String text, Duration otherwise) {
    try {
      return text.isEmpty() ? otherwise : Durations.parse(text);
    } catch (IllegalArgumentException e) {
      throw new IllegalArgumentException(
          "field '%s' is not a duration like PT10M or 10min: %s".formatted(field, text), e);
    }
  }
}
