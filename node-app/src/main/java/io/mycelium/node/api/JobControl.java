package io.mycelium.node.api;

import io.mycelium.actors.job.JobName;
import io.mycelium.actors.job.Submitter;
import io.mycelium.fleet.api.ListPage;
import io.mycelium.fleet.api.Resource;
import io.mycelium.fleet.routes.JobsApi.JobBody;
import io.mycelium.fleet.routes.JobsApi.JobItem;
import java.util.List;

/** The requests for jobs. Calls block, and throw their refusals. */
public interface JobControl {
  /** Stores a page of items. */
  Resource store(List<JobItem> items, Submitter by);

  /** Starts a job, unless the same one exists. */
  Resource submit(JobBody job, Submitter by);

  /** Cancels the open items, and starts no others. */
  Resource cancel(JobName job, Submitter by);

  /** Runs the items that have not succeeded. */
  Resource retry(JobName job, Submitter by);

  /** A page of the items from an index on; an empty state selects all. */
  ListPage items(JobName job, String state, long from);
}
