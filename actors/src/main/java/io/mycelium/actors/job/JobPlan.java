package io.mycelium.actors.job;

import io.mycelium.actors.task.NetworkTask;
import io.mycelium.distribution.Digest;
import java.util.List;

/**
 * The tasks of a job, or of each run of a schedule.
 *
 * @param pages the items in their order; none if a schedule runs the template as a single task
 * @param parallel the most items that are open at a time
 */
public record JobPlan(NetworkTask template, List<Page> pages, int parallel) {
  /** A stored {@link ItemPage}, with its numbers of items and of input files. */
  public record Page(Digest digest, int items, int files) {}

  /** Copies the list. */
  public JobPlan {
    pages = List.copyOf(pages);
  }

  /** The number of items. */
  public int items() {
    return pages.stream().mapToInt(Page::items).sum();
  }
}
