package io.mycelium.node.api.actors;

import io.mycelium.actors.event.Entities;
import io.mycelium.actors.job.JobActor;
import io.mycelium.actors.job.JobEvent;
import io.mycelium.actors.job.JobPlan;
import io.mycelium.distribution.Digest;
import io.mycelium.fleet.api.UnavailableException;
import io.mycelium.persistence.JournalReader;
import java.time.InstantSource;
import java.util.HashSet;
import java.util.Optional;
import java.util.Set;
import java.util.function.Consumer;
import java.util.stream.Stream;

/**
 * The input files of open jobs and of schedules, which must not expire before their tasks exist.
 */
public record PlannedFiles(Entities entities, JournalReader journal) {
  /** These digests and those of the planned files; empty while the latter are not known. Blocks. */
  public Optional<Set<Digest>> and(Set<Digest> others) {
    Set<Digest> digests = new HashSet<>(others);
    ItemReader items = new ItemReader(journal);
    try {
      // Schedules come first, because one may hand its files to a job and be removed meanwhile.
      Consumer<JobPlan> add =
          plan ->
              items.files(
                  plan, _ -> true, files -> files.forEach(file -> digests.add(file.digest())));
      schedules().forEach(add);
      jobs().forEach(add);
      return Optional.of(digests);
    } catch (UnavailableException e) {
      return Optional.empty();
    }
  }

  private Stream<JobPlan> schedules() {
    return new ScheduleQueries(new EntityClient(entities, journal), journal, InstantSource.system())
        .plans();
  }

  private Stream<JobPlan> jobs() {
    EntityNames jobs = new EntityNames(journal, JobActor.KEY);
    return jobs.open().stream()
        .flatMap(name -> jobs.first(name).stream())
        .map(first -> ((JobEvent.Submitted) JobActor.EVENTS.decode(first.payload())).plan());
  }
}
