package io.mycelium.audit.replay;

import io.mycelium.actors.event.Cause;
import io.mycelium.actors.event.Envelope;
import io.mycelium.actors.event.HybridTime;
import io.mycelium.audit.replay.History.Recorded;
import io.mycelium.fleet.api.Resource;
import io.mycelium.fleet.routes.AuditApi.CauseStepFacts;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;

/** The steps of one explanation, each event once. */
final class StepList {
  /** The most steps in one answer. */
  static final int MAX_STEPS = 1_000;

  private final Map<Long, Step> steps = new HashMap<>();
  private final Set<String> notes;

  private record Step(HybridTime time, long index, Map<String, Object> facts) {}

  StepList(Set<String> notes) {
    this.notes = notes;
  }

  /** Adds the step of an event, and returns its facts for further ones. */
  Map<String, Object> add(Recorded<?, ?> recorded, String text) {
    Envelope envelope = recorded.envelope();
    Map<String, Object> facts = add(recorded.index(), envelope.time(), envelope.cause(), text);
    facts.putAll(
        new CauseStepFacts.Source(
                envelope.persistenceId(), envelope.sequenceNr(), envelope.payload().type())
            .fields());
    return facts;
  }

  /** Adds the step of an event without a decoded form. */
  Map<String, Object> add(long index, HybridTime at, Cause cause, String text) {
    String task = cause.task() == null ? null : cause.task().value();
    Map<String, Object> facts =
        new CauseStepFacts.Sentence(index, at.wall(), text, cause.principal(), task).fields();
    if (steps.size() < MAX_STEPS) {
      steps.putIfAbsent(index, new Step(at, index, facts));
    } else {
      notes.add("Only %d steps are shown; 'mycelium events' has all events.".formatted(MAX_STEPS));
    }
    return facts;
  }

  /** The steps, causes first; a log whose clocks were not merged is ordered by wall time. */
  List<Resource> sorted(boolean byWallTime) {
    Comparator<Step> byTime =
        byWallTime
            ? Comparator.comparing(step -> step.time().wall())
            : Comparator.comparing(Step::time);
    return steps.values().stream()
        .sorted(byTime.thenComparingLong(Step::index))
        .map(step -> new Resource(Long.toString(step.index()), step.facts()))
        .toList();
  }
}
