package io.mycelium.node.api.job;

import io.mycelium.actors.instance.ListedFiles;
import io.mycelium.actors.instance.TaskFile;
import io.mycelium.actors.job.ItemPageActor;
import io.mycelium.actors.job.JobActor;
import io.mycelium.actors.job.JobPlan;
import io.mycelium.actors.job.JobState;
import io.mycelium.distribution.Digest;
import io.mycelium.distribution.file.StoredFile;
import io.mycelium.node.api.entity.EntityNames;
import io.mycelium.node.content.PlanKeys;
import io.mycelium.persistence.JournalReader;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.IntPredicate;
import java.util.stream.IntStream;

/** Finds the input files that {@code job retry} would need, which no task may have had. */
public record RetryFiles(JournalReader journal, PlanKeys keys, Function<StoredFile, byte[]> lists) {
  /** Maps each given file that a retry needs to the name of one job. Reads all jobs; blocks. */
  public Map<Digest, String> among(Set<Digest> files) {
    Map<Digest, String> users = new HashMap<>();
    EntityNames jobs = new EntityNames(journal, JobActor.KEY);
    for (String name : files.isEmpty() ? List.<String>of() : jobs.all()) {
      JobState job = jobs.replay(name, JobActor.EVENTS, JobState.EMPTY);
      if (job.submitted() != null && job.items().succeeded() < job.plan().items()) {
        inputs(
            job,
            some ->
                ListedFiles.reachable(some, lists).stream()
                    .map(TaskFile::digest)
                    .filter(files::contains)
                    .forEach(file -> users.putIfAbsent(file, name)));
      }
    }
    return users;
  }

  private void inputs(JobState job, Consumer<List<TaskFile>> action) {
    JobPlan plan = job.plan();
    EntityNames stored = new EntityNames(journal, ItemPageActor.KEY);
    if (!plan.pages().stream().allMatch(page -> stored.has(page.digest().hex()))) {
      // Sealing is removing the job.
      return;
    }
    ItemReader pages = new ItemReader(journal);
    PlainItems items = new PlainItems(plan, pages, keys);
    IntPredicate isLeft =
        item -> job.statusOf(item) != JobState.Status.SUCCEEDED && !items.isErased(item);
    if (!items.isErased() && IntStream.range(0, plan.items()).anyMatch(isLeft)) {
      action.accept(plan.template().work().files());
      pages.files(plan, isLeft, action);
    }
  }
}
