package io.mycelium.node.erasure;

import io.mycelium.actors.event.Audited;
import io.mycelium.actors.event.Envelope;
import io.mycelium.actors.event.Payload;
import io.mycelium.actors.instance.TaskFile;
import io.mycelium.actors.job.ItemPageActor;
import io.mycelium.actors.job.JobActor;
import io.mycelium.actors.job.JobEvent;
import io.mycelium.actors.job.JobName;
import io.mycelium.actors.job.JobPlan;
import io.mycelium.actors.schedule.ScheduleActor;
import io.mycelium.actors.schedule.ScheduleEvent;
import io.mycelium.actors.schedule.ScheduleName;
import io.mycelium.actors.schedule.ScheduleState;
import io.mycelium.actors.step.StepLogActor;
import io.mycelium.actors.task.TaskActor;
import io.mycelium.actors.task.TaskEvent;
import io.mycelium.api.TaskId;
import io.mycelium.audit.retention.Retained;
import io.mycelium.persistence.JournalReader;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.stream.Stream;
import org.apache.pekko.cluster.sharding.typed.javadsl.EntityTypeKey;
import org.apache.pekko.persistence.typed.PersistenceId;

/** Reads what an erasure needs from the events that are left, and starts no entity. Blocks. */
record EntityEvents(JournalReader journal) {
  private static final int PAGE = 1_000;

  /** The names of one type's entities that begin with a text. */
  Stream<String> names(EntityTypeKey<?> type, String start) {
    return names(type, after -> journal.persistenceIds(prefix(type) + start, after, PAGE));
  }

  /** The names of one type's open entities. */
  Stream<String> open(EntityTypeKey<?> type) {
    return names(type, after -> journal.openIds(prefix(type), after, PAGE));
  }

  private Stream<String> names(EntityTypeKey<?> type, Function<String, List<String>> pageAfter) {
    return Stream.iterate(
            pageAfter.apply(prefix(type)),
            page -> !page.isEmpty(),
            page -> pageAfter.apply(page.getLast()))
        .flatMap(List::stream)
        .map(id -> id.substring(prefix(type).length()));
  }

  Optional<TaskEvent.Submitted> submission(TaskId task) {
    return first(TaskActor.KEY, task.value())
        .map(TaskActor.EVENTS::decode)
        .filter(TaskEvent.Submitted.class::isInstance)
        .map(TaskEvent.Submitted.class::cast);
  }

  boolean isPlain(TaskId task) {
    return submission(task).filter(first -> first.encryption() == null).isPresent();
  }

  boolean isArchived(TaskId task) {
    return journal.stub(prefix(TaskActor.KEY) + task).isPresent();
  }

  boolean hasSteps(String task) {
    return first(StepLogActor.KEY, task).isPresent();
  }

  Optional<JobPlan> plan(JobName job) {
    return first(JobActor.KEY, job.value())
        .map(JobActor.EVENTS::decode)
        .flatMap(
            event ->
                event instanceof JobEvent.Submitted first
                    ? Optional.of(first.plan())
                    : Optional.empty());
  }

  /** The plans of all rules that a schedule has had, as far as the journal has them. */
  List<JobPlan> plans(ScheduleName schedule) {
    List<JobPlan> plans = new ArrayList<>();
    Consumer<Payload> add =
        event -> {
          if (ScheduleActor.EVENTS.decode(event) instanceof ScheduleEvent.RuleSet set) {
            plans.add(set.rule().plan());
          }
        };
    String id = prefix(ScheduleActor.KEY) + schedule;
    Audited<ScheduleState> base = Retained.SCHEDULE.start(journal, id);
    first(ScheduleActor.KEY, schedule.value()).ifPresent(add);
    if (base.state().set() != null) {
      plans.add(base.state().rule().plan());
    }
    journal.forEach(
        id, Math.max(1, base.sequenceNr()) + 1, row -> add.accept(row.envelope().payload()));
    return plans;
  }

  /** The input files of a plan's items from one up to another, without the common ones. */
  List<TaskFile> files(JobPlan plan, int from, int to, SealedWork sealed) {
    List<TaskFile> files = new ArrayList<>();
    int first = 0;
    for (JobPlan.Page page : plan.pages()) {
      if (page.files() > 0 && first < to && first + page.items() > from) {
        first(ItemPageActor.KEY, page.digest().hex()).or(() -> sealed.page(page.digest())).stream()
            .flatMap(event -> ItemPageActor.EVENTS.decode(event).items().stream())
            .limit(to - first)
            .skip(Math.max(0, from - first))
            .forEach(item -> files.addAll(item.files()));
      }
      first += page.items();
    }
    return files;
  }

  private Optional<Payload> first(EntityTypeKey<?> type, String name) {
    return journal.envelopes(prefix(type) + name, 1, 1, 1).stream()
        .findFirst()
        .map(Envelope::payload);
  }

  private static String prefix(EntityTypeKey<?> type) {
    return type.name() + PersistenceId.DefaultSeparator();
  }
}
