package io.mycelium.node.api.job;

import io.mycelium.actors.job.ItemPage;
import io.mycelium.actors.job.JobPlan;
import io.mycelium.actors.task.body.NetworkTask;
import io.mycelium.node.api.entity.EntityClient;
import io.mycelium.node.content.PageKeys;
import io.mycelium.node.content.PlanKeys;
import java.util.LinkedHashMap;
import java.util.Objects;
import java.util.Optional;
import java.util.SequencedMap;
import org.jspecify.annotations.Nullable;

/**
 * Reads the items of one plan with their inputs decrypted, and keeps the keys that it has used
 * last. Make a new one for each request or retry, so that an erasure counts. Blocks.
 */
public final class PlainItems {
  private static final int PAGES_KEPT = 2;

  private final JobPlan plan;
  private final ItemReader pages;
  private final PlanKeys keys;
  private final SequencedMap<Integer, Optional<PageKeys>> kept = new LinkedHashMap<>();
  private @Nullable NetworkTask template;

  public PlainItems(JobPlan plan, ItemReader pages, PlanKeys keys) {
    this.plan = plan;
    this.pages = pages;
    this.keys = keys;
  }

  /** The name of an item, which is never encrypted. */
  String name(int item) {
    return pages.item(plan, item).name();
  }

  /** Whether the whole plan is erased. */
  public synchronized boolean isErased() {
    if (template == null) {
      template = EntityClient.reading(() -> keys.template(plan)).orElse(null);
    }
    return template == null;
  }

  /** Whether an item is erased. */
  public boolean isErased(int item) {
    return plan.isErasable() && (isErased() || find(item).isEmpty());
  }

  /** The template; refuses an erased plan. */
  synchronized NetworkTask template() {
    if (isErased()) {
      throw PlanKeys.erased();
    }
    return Objects.requireNonNull(template);
  }

  /** An item; refuses an erased one. */
  ItemPage.Item item(int item) {
    return find(item).orElseThrow(PlanKeys::erased);
  }

  /** The task of an item; refuses an erased one. */
  NetworkTask task(int item) {
    return item(item).task(template());
  }

  private Optional<ItemPage.Item> find(int item) {
    ItemPage.Item stored = pages.item(plan, item);
    if (!plan.isErasable()) {
      return Optional.of(stored);
    }
    int first = 0;
    for (int page = 0; first + plan.pages().get(page).items() <= item; page++) {
      first += plan.pages().get(page).items();
    }
    int position = item - first;
    return keysFrom(first).flatMap(page -> page.decrypted(position, stored));
  }

  private synchronized Optional<PageKeys> keysFrom(int first) {
    Optional<PageKeys> page =
        kept.computeIfAbsent(first, _ -> EntityClient.reading(() -> keys.page(plan, first)));
    if (kept.size() > PAGES_KEPT) {
      kept.pollFirstEntry();
    }
    return page;
  }
}
