package io.mycelium.node.api.job;

import io.mycelium.actors.job.ItemPage;
import io.mycelium.actors.job.ItemPageActor;
import io.mycelium.actors.job.JobPlan;
import io.mycelium.distribution.Digest;
import io.mycelium.fleet.api.ApiError;
import io.mycelium.fleet.api.ApiException;
import io.mycelium.node.api.entity.EntityNames;
import io.mycelium.persistence.JournalReader;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.SequencedMap;

/** Reads items from their pages in the journal, and keeps the last two pages. Blocks. */
public final class ItemReader {
  private static final int PAGES_KEPT = 2;

  private final EntityNames pages;
  private final SequencedMap<Digest, ItemPage> kept = new LinkedHashMap<>();

  public ItemReader(JournalReader journal) {
    this.pages = new EntityNames(journal, ItemPageActor.KEY);
  }

  /** The items of a page. */
  public synchronized List<ItemPage.Item> page(Digest digest) {
    ItemPage page = kept.computeIfAbsent(digest, this::read);
    if (kept.size() > PAGES_KEPT) {
      kept.pollFirstEntry();
    }
    return page.items();
  }

  ItemPage.Item item(JobPlan plan, int item) {
    int index = item;
    for (JobPlan.Page page : plan.pages()) {
      if (index < page.items()) {
        return page(page.digest()).get(index);
      }
      index -= page.items();
    }
    throw new IllegalStateException("the job has no item " + item);
  }

  /** A page, which is not kept. */
  ItemPage read(Digest digest) {
    return pages
        .first(digest.hex())
        .map(event -> ItemPageActor.EVENTS.decode(event.payload()))
        .orElseThrow(
            () ->
                new ApiException(
                    ApiError.NOT_FOUND,
                    "there is no page of items %s; store it with POST /v1/job-items"
                        .formatted(digest.hex())));
  }
}
