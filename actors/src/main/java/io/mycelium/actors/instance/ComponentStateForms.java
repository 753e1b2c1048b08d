package io.mycelium.actors.instance;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.mycelium.distribution.bundle.Isolation;
import io.mycelium.distribution.source.SourceKind;

/** The upcasts of an instance's older events and snapshots. */
final class ComponentStateForms {
  private static final String PEER_PREFIX = "peer:";

  private ComponentStateForms() {}

  /** From version 1, when every slot was in the JVM of the node. */
  static ObjectNode withIsolation(ObjectNode state) {
    state.putArray("conducts");
    for (JsonNode each : state.path("slots")) {
      if (each instanceof ObjectNode slot) {
        slot.put("isolation", Isolation.LAYER.name());
        slot.put("isolationReason", "");
      }
    }
    return state;
  }

  /** From version 1 of a cached bundle, when only the names of its sources said what they are. */
  static ObjectNode withLinks(ObjectNode cached) {
    if (cached.path("evidence") instanceof ObjectNode evidence) {
      evidence.put("boundMs", 0).put("duplicateBytes", 0);
      for (JsonNode each : evidence.path("sources")) {
        if (each instanceof ObjectNode source) {
          boolean peer = source.path("source").asText().startsWith(PEER_PREFIX);
          source.put("kind", (peer ? SourceKind.PEER : SourceKind.TRUSTED).name());
        }
      }
    }
    return cached;
  }

  /** From version 1 of a removed bundle, which had no reason. */
  static ObjectNode withWhy(ObjectNode removed) {
    return removed.put("why", "");
  }

  /** From version 2, when no component could put off its replacement. */
  static ObjectNode withDeferrals(ObjectNode state) {
    state.putArray("deferrals");
    return state;
  }

  /** From version 3, when every failure counted as transient. */
  static ObjectNode withPassingFailures(ObjectNode state) {
    for (JsonNode each : state.path("bundles")) {
      if (each instanceof ObjectNode bundle) {
        bundle.put("lasting", false);
      }
    }
    return state;
  }
}
