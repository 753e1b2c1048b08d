package io.mycelium.actors.release;

import io.mycelium.actors.event.RecordingEntities;
import io.mycelium.api.ComponentId;
import io.mycelium.runtime.version.SeenEvidence;
import io.mycelium.runtime.version.UpdateRules;
import java.util.List;

/** The owners of components, as far as a test lets them answer. */
public final class Owners {
  private Owners() {}

  /** The owner of a component answers whoever has asked it so far. */
  public static void answer(RecordingEntities asked, ComponentId component, UpdateRules rules) {
    answer(asked, component, rules, List.of());
  }

  /** The same, when nodes have seen something. */
  public static void answer(
      RecordingEntities asked,
      ComponentId component,
      UpdateRules rules,
      List<SeenEvidence> evidence) {
    asked.sent().stream()
        .filter(sent -> sent.id().equals(component.value()))
        .forEach(
            sent ->
                sent.answer()
                    .complete(
                        new ReleaseReply.Description(
                            component, new ReleaseState(rules, null, evidence, List.of()))));
  }
}
