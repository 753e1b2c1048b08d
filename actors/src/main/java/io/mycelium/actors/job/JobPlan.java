package io.mycelium.actors.job;

import io.mycelium.actors.event.Added;
import io.mycelium.actors.task.NetworkTask;
import io.mycelium.distribution.Digest;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * The tasks of a job, or of each run of a schedule.
 *
 * @param pages the items in their order; none if a schedule runs the template as a single task
 * @param parallel the most items that are open at a time; 0 to follow the fleet
 * @param webhook the webhook that is told of each end; null for none
 */
public record JobPlan(
    NetworkTask template, List<Page> pages, int parallel, @Added @Nullable String webhook) {
  /** The fewest open items of a job that follows the fleet, and the default of version 0.2.0. */
  public static final int MIN_WIDTH = 16;

  /** A stored {@link ItemPage}, with its numbers of items and of input files. */
  public record Page(Digest digest, int items, int files) {}

  /** Copies the list. */
  public JobPlan {
    pages = List.copyOf(pages);
  }

  /** A plan whose end nobody is told of. */
  public JobPlan(NetworkTask template, List<Page> pages, int parallel) {
    this(template, pages, parallel, null);
  }

  /** The same plan with another template. */
  public JobPlan with(NetworkTask other) {
    return new JobPlan(other, pages, parallel, webhook);
  }

  /** The same plan with a fixed number of open items. */
  public JobPlan withParallel(int fixed) {
    return new JobPlan(template, pages, fixed, webhook);
  }

  /** Whether the number of open items follows the fleet's processors. */
  public boolean followsFleet() {
    return parallel == 0;
  }

  /** Whether a node of version 0.2.0 would misread the plan. */
  public boolean usesAdditions() {
    return webhook != null || followsFleet();
  }

  /** The number of items. */
  public int items() {
    return pages.stream().mapToInt(Page::items).sum();
  }
}
