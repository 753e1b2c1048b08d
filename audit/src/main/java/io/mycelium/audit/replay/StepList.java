package io.mycelium.audit.replay;

import io.mycelium.actors.event.Cause;
import io.mycelium.actors.event.Envelope;
import io.mycelium.actors.event.HybridTime;
import io.mycelium.actors.fleet.FleetEvent;
import io.mycelium.actors.fleet.FleetState;
import io.mycelium.actors.fleet.FleetSupervisor;
import io.mycelium.actors.fleet.Roles;
import io.mycelium.actors.instance.AgentReport;
import io.mycelium.actors.instance.ComponentEvent;
import io.mycelium.actors.instance.ComponentState;
import io.mycelium.actors.instance.InstanceId;
import io.mycelium.actors.instance.Lease;
import io.mycelium.actors.instance.LeaseHolder;
import io.mycelium.actors.release.ReleaseEvent;
import io.mycelium.actors.release.ReleaseState;
import io.mycelium.actors.task.TaskEvent;
import io.mycelium.actors.task.TaskState;
import io.mycelium.api.ComponentId;
import io.mycelium.api.NodeId;
import io.mycelium.api.TaskId;
import io.mycelium.api.Version;
import io.mycelium.audit.erasure.Erasure;
import io.mycelium.audit.replay.History.Kind;
import io.mycelium.audit.replay.History.Recorded;
import io.mycelium.audit.setting.SettingId;
import io.mycelium.audit.views.DownloadView;
import io.mycelium.audit.views.RecordedViews;
import io.mycelium.audit.views.TaskView;
import io.mycelium.distribution.bundle.Declaration;
import io.mycelium.distribution.bundle.Manifest;
import io.mycelium.distribution.release.Release;
import io.mycelium.distribution.trust.KeyId;
import io.mycelium.fleet.api.Resource;
import io.mycelium.fleet.api.ResourceKind;
import io.mycelium.fleet.routes.AuditApi.CauseStepFacts;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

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

  /** The same for an event without a decoded form. */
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
        byWallTime ? Comparator.comparing(step -> step.time().wall()) : Comparator.comparing(Step::time);
    return steps.values().stream()
        .sorted(byTime.thenComparingLong(Step::index))
        .map(step -> new Resource(Long.toString(step.index()), step.facts()))
        .toList();
  }
}
