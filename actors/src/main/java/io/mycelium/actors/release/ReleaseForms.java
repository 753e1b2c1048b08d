package io.mycelium.actors.release;

import com.fasterxml.jackson.databind.node.ObjectNode;

/** The upcast of the older events of {@link ReleaseActor}. */
final class ReleaseForms {
  private ReleaseForms() {}

  /** The first form of evidence was not signed, and said neither when nor in which task. */
  static ObjectNode fromFirstEvidence(ObjectNode first) {
    ObjectNode moment = first.objectNode();
    moment.put("incarnation", 0);
    moment.put("counter", 0);
    moment.put("atEpochMs", 0);
    ObjectNode sighting = first.objectNode();
    sighting.put("fleet", "");
    sighting.set("evidence", first.path("evidence"));
    sighting.set("api", first.path("evidence").path("withVersion"));
    sighting.set("moment", moment);
    sighting.putNull("task");
    sighting.put("attempt", 0);
    sighting.set("detail", first.path("detail"));
    ObjectNode seen = first.objectNode();
    seen.set("sighting", sighting);
    seen.put("signed", new byte[0]);
    return seen;
  }
}
