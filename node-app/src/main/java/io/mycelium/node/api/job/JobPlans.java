package io.mycelium.node.api.job;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.fasterxml.jackson.databind.JsonNode;
import io.mycelium.actors.instance.TaskFile;
import io.mycelium.actors.job.ItemPage;
import io.mycelium.actors.job.ItemPageActor;
import io.mycelium.actors.job.ItemPageCommand;
import io.mycelium.actors.job.JobPlan;
import io.mycelium.actors.job.JobReply;
import io.mycelium.actors.job.Submitter;
import io.mycelium.actors.task.body.NetworkTask;
import io.mycelium.api.FileNames;
import io.mycelium.audit.proof.SealLog;
import io.mycelium.audit.retention.Retained;
import io.mycelium.audit.views.VersionGate;
import io.mycelium.distribution.Digest;
import io.mycelium.fleet.api.Json;
import io.mycelium.fleet.api.NamedFile;
import io.mycelium.fleet.routes.JobsApi;
import io.mycelium.fleet.routes.JobsApi.JobBody;
import io.mycelium.fleet.routes.JobsApi.JobItem;
import io.mycelium.fleet.routes.JobsApi.TaskTemplate;
import io.mycelium.node.api.entity.EntityClient;
import io.mycelium.node.api.task.TaskBodies;
import io.mycelium.node.content.PlanKeys;
import io.mycelium.node.notify.Webhooks;
import io.mycelium.persistence.JournalReader;
import java.util.Arrays;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.function.BooleanSupplier;
import java.util.function.IntConsumer;
import java.util.function.Supplier;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/** Stores pages of items, and makes plans from requests. Calls block, and throw their refusals. */
public record JobPlans(
    EntityClient asking,
    JournalReader journal,
    VersionGate gate,
    Webhooks webhooks,
    PlanKeys keys,
    BooleanSupplier erasable) {

  Digest store(List<JobItem> items, Submitter by) {
    if (items.isEmpty() || items.size() > JobsApi.MAX_PAGE_ITEMS) {
      throw new IllegalArgumentException(
          "the request has %d items; give 1 to %d, and store more as several pages"
              .formatted(items.size(), JobsApi.MAX_PAGE_ITEMS));
    }
    FileNames.check(items.stream().map(JobItem::name).toList());
    ItemPage plain =
        new ItemPage(items.stream().map(item -> naming(item.name(), () -> item(item))).toList());
    return write(stored(plain), false, by);
  }

  private Digest write(ItemPage page, boolean again, Submitter by) {
    Digest digest = ItemPageActor.digest(page);
    var _ =
        asking.<ItemPageCommand, JobReply>order(
            ItemPageActor.KEY,
            digest.hex(),
            replyTo -> new ItemPageCommand.Store(page, again, by.cause("store-items"), replyTo));
    return digest;
  }

  private ItemPage stored(ItemPage plain) {
    if (!erasable.getAsBoolean() || plain.items().stream().allMatch(item -> item.input() == null)) {
      return plain;
    }
    return EntityClient.reading(() -> keys.uploads().encrypted(plain));
  }

  /**
   * A plan as its owner stores it: erasable while that setting is on, or if its items are.
   *
   * @param replaced the plan that the owner has now; null for none
   */
  JobPlan stored(String owner, JobPlan plan, @Nullable JobPlan replaced) {
    if (!erasable.getAsBoolean()
        && plan.pages().stream().allMatch(page -> page.encrypted() == null)) {
      return plan;
    }
    return EntityClient.reading(() -> keys.encrypted(owner, plan, replaced));
  }

  /** See {@link PlanKeys#repeated}. */
  Optional<JobPlan> repeated(JobPlan asked, JobPlan stored) {
    return EntityClient.reading(() -> keys.repeated(asked, stored));
  }

  private static ItemPage.Item item(JobItem item) {
    JsonNode json = item.inputJson();
    if (json != null && item.input() != null) {
      throw new IllegalArgumentException("it has both 'input' and 'input-json'; give one of them");
    }
    FileNames.check(item.files().stream().map(NamedFile::name).toList());
    return new ItemPage.Item(
        item.name(),
        json == null ? item.input() : Json.write(json).getBytes(UTF_8),
        item.files().stream()
            .map(file -> new TaskFile(file.name(), file.sizeBytes(), new Digest(file.digest())))
            .toList());
  }

  /** The plan of a request, in which every item makes a valid task. */
  JobPlan plan(JobBody job, Submitter by) {
    TaskTemplate task = job.task();
    if (task == null) {
      throw new IllegalArgumentException(
          "the field 'task' is missing; give at least its component and operation");
    }
    if (!job.items().isEmpty() && !job.pages().isEmpty()) {
      throw new IllegalArgumentException(
          "the request has both 'items' and 'pages'; give one of them");
    }
    requireAtMost(JobsApi.MAX_PAGES, job.pages().size(), "pages of items");
    if (Set.copyOf(job.pages()).size() < job.pages().size()) {
      throw new IllegalArgumentException("'pages' repeats a digest; give each page once");
    }
    int parallel =
        job.parallel() == JobsApi.FOLLOW_FLEET ? 0 : JobsApi.checkedParallel(job.parallel());
    NetworkTask template = TaskBodies.of(task.submission(job.name()));
    List<Digest> digests =
        job.items().isEmpty()
            ? job.pages().stream().map(Digest::new).toList()
            : List.of(store(job.items(), by));
    renewSealed(digests, by);
    IntStream.Builder hashes = IntStream.builder();
    List<JobPlan.Page> pages =
        digests.stream().map(digest -> checked(digest, template, hashes)).toList();
    requireDistinctNames(digests, hashes.build().sorted().toArray());
    requireAtMost(
        JobsApi.MAX_FILES, pages.stream().mapToInt(JobPlan.Page::files).sum(), "input files");
    return new JobPlan(template, pages, parallel, job.webhook());
  }

  /** A removal that is under way does not know the new plan, and would take its sealed pages. */
  private void renewSealed(List<Digest> pages, Submitter by) {
    long sealed = EntityClient.reading(() -> SealLog.sealedIndex(journal));
    for (Digest digest : sealed == 0 ? List.<Digest>of() : pages) {
      EntityClient.reading(() -> journal.last(Retained.prefixOf(ItemPageActor.KEY) + digest.hex()))
          .filter(last -> last.ordering() <= sealed)
          .map(last -> ItemPageActor.EVENTS.decode(last.envelope().payload()))
          .ifPresent(page -> write(page, true, by));
    }
  }

  /** Refuses a plan that names an unknown webhook. */
  public void requireWebhook(JobPlan plan) {
    if (plan.webhook() != null) {
      webhooks.requireUsable(plan.webhook());
    }
  }

  /** Compares only the names whose hash codes repeat, since a million would not fit into memory. */
  private void requireDistinctNames(List<Digest> pages, int[] sortedHashes) {
    int[] repeated =
        IntStream.range(1, sortedHashes.length)
            .filter(at -> sortedHashes[at] == sortedHashes[at - 1])
            .map(at -> sortedHashes[at])
            .toArray();
    if (repeated.length == 0) {
      return;
    }
    Set<String> seen = new HashSet<>();
    for (Digest page : pages) {
      for (ItemPage.Item item : new ItemReader(journal).page(page)) {
        if (Arrays.binarySearch(repeated, item.name().hashCode()) >= 0 && !seen.add(item.name())) {
          throw new IllegalArgumentException(
              "the item name '%s' is given twice; choose another name".formatted(item.name()));
        }
      }
    }
  }

  private JobPlan.Page checked(Digest digest, NetworkTask template, IntConsumer hashes) {
    ItemPage page = new ItemReader(journal).read(digest);
    List<ItemPage.Item> items = page.items();
    items.forEach(item -> naming(item.name(), () -> item.task(template)));
    items.forEach(item -> hashes.accept(item.name().hashCode()));
    return new JobPlan.Page(
        digest,
        items.size(),
        items.stream().mapToInt(item -> item.files().size()).sum(),
        page.encryption() == null ? null : true);
  }

  private static void requireAtMost(int limit, int count, String what) {
    if (count > limit) {
      throw new IllegalArgumentException(
          "the job has %d %s, the limit is %d; split it into several jobs"
              .formatted(count, what, limit));
    }
  }

  private static <T> T naming(String item, Supplier<T> step) {
    try {
      return step.get();
    } catch (IllegalArgumentException e) {
      throw new IllegalArgumentException("item '%s': %s".formatted(item, e.getMessage()), e);
    }
  }
}
