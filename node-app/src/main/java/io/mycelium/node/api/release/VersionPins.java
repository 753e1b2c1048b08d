package io.mycelium.node.api.release;

import io.mycelium.actors.release.ReleaseActor;
import io.mycelium.actors.release.ReleaseCommand;
import io.mycelium.actors.release.ReleaseReply;
import io.mycelium.api.Version;
import io.mycelium.fleet.api.Resource;
import io.mycelium.fleet.routes.ComponentFacts;
import io.mycelium.node.api.entity.EntityClient;
import io.mycelium.runtime.version.UpdateRules;
import java.time.Duration;
import java.util.Map;
import java.util.TreeMap;

/** Adds a component's pins to its description, unless its {@code ReleaseActor} is silent. */
record VersionPins(EntityClient asking) {
  private static final Duration LIMIT = Duration.ofSeconds(2);

  Resource addTo(Resource component) {
    ReleaseReply reply =
        asking
            .<ReleaseCommand, ReleaseReply>within(
                LIMIT, ReleaseActor.KEY, component.name(), ReleaseCommand.Describe::new)
            .orElse(null);
    return reply instanceof ReleaseReply.Description(_, var state)
        ? component.with(facts(state.rules()))
        : component;
  }

  private static ComponentFacts facts(UpdateRules rules) {
    Map<String, String> ofNodes = new TreeMap<>();
    rules.nodePins().forEach((node, version) -> ofNodes.put(node.value(), version.toString()));
    return new ComponentFacts.Pins(
        rules.pin(null).map(Version::toString).orElse(null),
        ofNodes.isEmpty() ? null : ofNodes,
        rules.ceiling().map(Version::toString).orElse(null));
  }
}
