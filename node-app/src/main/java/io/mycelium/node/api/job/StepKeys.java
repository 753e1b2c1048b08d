package io.mycelium.node.api.job;

import io.mycelium.actors.job.JobPlan;
import io.mycelium.distribution.Digest;
import io.mycelium.node.content.KeyRecords;
import io.mycelium.node.content.PlanKeys;
import io.mycelium.persistence.JournalReader;
import java.util.function.Function;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/** The keys of the work of a job that reuses work, without those of erased items. Blocks. */
public record StepKeys(JournalReader journal, KeyRecords records)
    implements Function<JobPlan, Stream<Digest>> {
  @Override
  public Stream<Digest> apply(JobPlan plan) {
    PlainItems items = new PlainItems(plan, new ItemReader(journal), PlanKeys.of(records));
    return IntStream.range(0, plan.items())
        .filter(item -> !items.isErased(item))
        .mapToObj(item -> plan.keyOf(items.task(item)));
  }
}
