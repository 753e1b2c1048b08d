package io.mycelium.audit.replay;

import io.mycelium.actors.instance.TaskFile;
import io.mycelium.actors.job.ItemPage;
import io.mycelium.actors.job.ItemPageActor;
import io.mycelium.actors.job.ItemSteps;
import io.mycelium.actors.job.JobActor;
import io.mycelium.actors.job.JobEvent;
import io.mycelium.actors.job.JobName;
import io.mycelium.actors.job.JobPlan;
import io.mycelium.audit.replay.GivenFiles.Giver;
import io.mycelium.audit.replay.History.Kind;
import io.mycelium.audit.replay.TracedTask.Awaited;
import io.mycelium.persistence.StoredRow;
import java.time.Instant;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;

/** Finds the items of a job that have supplied the files of the option {@code after-job}. */
final class JobSuppliers {
  private final Lineage lineage;
  private final History history;
  private final Map<String, Optional<Giver>> givers = new HashMap<>();
  private final Map<String, ItemSteps> steps = new HashMap<>();

  JobSuppliers(Lineage lineage, History history) {
    this.lineage = lineage;
    this.history = history;
  }

  /** The submitter of a job, if there is one of this name. */
  Optional<Giver> giver(String job) {
    return givers.computeIfAbsent(
        job,
        _ ->
            submission(job)
                .map(
                    row ->
                        new Giver(
                            Sentences.who(row.envelope().cause()), "job " + job, row.ordering())));
  }

  private Optional<StoredRow> submission(String job) {
    return history.first(Kind.prefixOf(JobActor.KEY) + job);
  }

  /** Follows files named {@code ITEM/FILE}; all items, if a list of them can't be read. */
  void follow(Awaited job, List<TaskFile> files) {
    Set<String> named = new HashSet<>();
    Set<TaskFile> unread = new HashSet<>();
    lineage
        .lists
        .expand(files)
        .forEach(
            file -> {
              named.addAll(Lineage.folders(file.name()));
              if (StoredLists.isList(file)) {
                unread.add(file);
                lineage.unread("job " + job.name());
              }
            });
    boolean all = !unread.isEmpty() && lineage.observer().allowsGuesses();
    submission(job.name())
        .filter(row -> row.ordering() < job.index() || lineage.observer().allowsGuesses())
        .map(row -> (JobEvent.Submitted) JobActor.EVENTS.decode(row.envelope().payload()))
        .ifPresentOrElse(
            first -> follow(job, first.plan(), named, all),
            () -> lineage.observer().gap("the log lacks the submission of job " + job.name()));
  }

  private void follow(Awaited job, JobPlan plan, Set<String> named, boolean all) {
    int before = 0;
    for (JobPlan.Page page : plan.pages()) {
      List<ItemPage.Item> items =
          history
              .first(Kind.prefixOf(ItemPageActor.KEY) + page.digest().hex())
              .map(row -> ItemPageActor.EVENTS.decode(row.envelope().payload()).items())
              .orElse(List.of());
      if (items.size() < page.items()) {
        lineage.observer().gap("the log lacks items of job " + job.name());
      }
      for (int i = 0; i < items.size(); i++) {
        if (all || named.contains(items.get(i).name())) {
          reach(job, plan, before + i, items.get(i));
        }
      }
      before += page.items();
    }
  }

  private void reach(Awaited job, JobPlan plan, int index, ItemPage.Item item) {
    JobName name = new JobName(job.name());
    if (plan.recipe() != null) {
      ItemSteps ended = steps.computeIfAbsent(job.name(), _ -> readSteps(job.name(), plan));
      lineage.reach(lineage.task(ended.task(index, item.task(plan.template())).value()), 0);
      return;
    }
    TracedTask batch = plan.batch() > 1 ? lineage.task(name.batch(plan, index).value()) : null;
    // An encrypted result does not show its items, but one without a task of its own is among them.
    if (batch != null
        && (batch.precedes(index + 1, job.index())
            || (plan.isErasable() && lineage.task(name.task(index).value()).isAbsent()))) {
      lineage.reach(batch, index + 1);
    } else {
      lineage.reach(lineage.task(name.task(index).value()), 0);
    }
  }

  private ItemSteps readSteps(String job, JobPlan plan) {
    ItemSteps read = new ItemSteps(new JobName(job), plan);
    history.chain(
        Kind.prefixOf(JobActor.KEY) + job,
        Instant.MAX,
        (_, envelope) -> read.add(JobActor.EVENTS.decode(envelope.payload())));
    return read;
  }
}
