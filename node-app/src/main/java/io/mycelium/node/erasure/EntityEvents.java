package io.mycelium.node.erasure;

import io.mycelium.actors.event.Audited;
import io.mycelium.actors.event.Envelope;
import io.mycelium.actors.event.Payload;
import io.mycelium.actors.job.ItemPage;
import io.mycelium.actors.job.ItemPageActor;
import io.mycelium.actors.job.JobActor;
import io.mycelium.actors.job.JobName;
import io.mycelium.actors.job.JobPlan;
import io.mycelium.actors.schedule.ScheduleActor;
import io.mycelium.actors.schedule.ScheduleName;
import io.mycelium.actors.schedule.ScheduleState;
import io.mycelium.actors.step.StepLogActor;
import io.mycelium.actors.task.TaskActor;
import io.mycelium.actors.task.TaskEvent;
import io.mycelium.api.TaskId;
import io.mycelium.audit.erasure.NamedFiles;
import io.mycelium.audit.retention.Retained;
import io.mycelium.distribution.Digest;
import io.mycelium.node.api.entity.EntityNames;
import io.mycelium.persistence.JournalReader;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.stream.Stream;
import org.apache.pekko.cluster.sharding.typed.javadsl.EntityTypeKey;

/** Reads what an erasure needs from the events that are left, and starts no entity. Blocks. */
record EntityEvents(JournalReader journal) {

  /** The names of one type's entities that begin with a prefix. */
  Stream<String> names(EntityTypeKey<?> type, String start) {
    return new EntityNames(journal, type).startingWith(start).stream();
  }

  /** The names of one type's open entities. */
  Stream<String> open(EntityTypeKey<?> type) {
    return new EntityNames(journal, type).open().stream();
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
    return journal.stub(Retained.prefixOf(TaskActor.KEY) + task).isPresent();
  }

  boolean hasSteps(String task) {
    return first(StepLogActor.KEY, task).isPresent();
  }

  Optional<JobPlan> plan(JobName job) {
    return first(JobActor.KEY, job.value())
        .map(JobActor.EVENTS::decode)
        .flatMap(NamedFiles::planIn);
  }

  /** The plans of all rules that a schedule has had, as far as the journal has them. */
  List<JobPlan> plans(ScheduleName schedule) {
    List<JobPlan> plans = new ArrayList<>();
    Consumer<Payload> add =
        event -> NamedFiles.planIn(ScheduleActor.EVENTS.decode(event)).ifPresent(plans::add);
    String id = Retained.prefixOf(ScheduleActor.KEY) + schedule;
    Audited<ScheduleState> base = Retained.SCHEDULE.start(journal, id);
    first(ScheduleActor.KEY, schedule.value()).ifPresent(add);
    if (base.state().set() != null) {
      plans.add(base.state().rule().plan());
    }
    journal.forEach(
        id, Math.max(1, base.sequenceNr()) + 1, row -> add.accept(row.envelope().payload()));
    return plans;
  }

  /** Reads the items of pages, from the journal or else the sealed files; none for a lost page. */
  Function<Digest, List<ItemPage.Item>> pages(SealedWork sealed) {
    return page ->
        first(ItemPageActor.KEY, page.hex())
            .or(() -> sealed.page(page))
            .map(event -> ItemPageActor.EVENTS.decode(event).items())
            .orElse(List.of());
  }

  private Optional<Payload> first(EntityTypeKey<?> type, String name) {
    return journal.envelopes(Retained.prefixOf(type) + name, 1, 1, 1).stream()
        .findFirst()
        .map(Envelope::payload);
  }
}
