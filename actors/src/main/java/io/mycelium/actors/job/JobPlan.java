package io.mycelium.actors.job;

import io.mycelium.actors.event.Added;
import io.mycelium.actors.step.Recipe;
import io.mycelium.actors.task.body.NetworkTask;
import io.mycelium.distribution.Digest;
import java.time.Instant;
import java.util.List;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/**
 * The tasks of a job, or of each run of a schedule.
 *
 * @param pages the items in their order; none if a schedule runs the template as a single task
 * @param parallel the most items or batches that are open at a time; 0 to follow the fleet
 * @param webhook the webhook that is told of each end; null for none
 * @param uploadUntil until then, items wait for input files that the fleet lacks; null if it had
 *     all
 * @param recipe of a job with the option {@code reuse}, as at its submission; else null
 * @param keys the name of its keys if the plan is erasable, and so its inputs encrypted; else null
 */
public record JobPlan(
    NetworkTask template,
    List<Page> pages,
    int parallel,
    @Added @Nullable String webhook,
    @Added @Nullable Instant uploadUntil,
    @Added @Nullable Recipe recipe,
    @Added @Nullable String keys) {
  /** The fewest open items of a job that follows the fleet, and the default of version 0.2.0. */
  public static final int MIN_WIDTH = 16;

  /**
   * A stored {@link ItemPage}, with its numbers of items and of input files.
   *
   * @param encrypted true if its inputs are; else null
   */
  public record Page(Digest digest, int items, int files, @Added @Nullable Boolean encrypted) {
    /** A page with plain inputs. */
    public Page(Digest digest, int items, int files) {
      this(digest, items, files, null);
    }
  }

  /** Copies the list. */
  public JobPlan {
    pages = List.copyOf(pages);
  }

  /** A plan whose files the fleet has. */
  public JobPlan(NetworkTask template, List<Page> pages, int parallel, @Nullable String webhook) {
    this(template, pages, parallel, webhook, null, null, null);
  }

  /** A plan whose end nobody is told of. */
  public JobPlan(NetworkTask template, List<Page> pages, int parallel) {
    this(template, pages, parallel, null);
  }

  /** The same plan with another template. */
  public JobPlan with(NetworkTask other) {
    return new JobPlan(other, pages, parallel, webhook, uploadUntil, recipe, keys);
  }

  /** The same plan with a fixed number of open items. */
  public JobPlan withParallel(int fixed) {
    return new JobPlan(template, pages, fixed, webhook, uploadUntil, recipe, keys);
  }

  /** Whether the number of open items follows the fleet's processors. */
  public boolean followsFleet() {
    return parallel == 0;
  }

  /** The number of items. */
  public int items() {
    return pages.stream().mapToInt(Page::items).sum();
  }

  /** The same plan with another end of its upload. */
  public JobPlan withUploadUntil(@Nullable Instant time) {
    return new JobPlan(template, pages, parallel, webhook, time, recipe, keys);
  }

  /** The same plan with another recipe. */
  public JobPlan withRecipe(@Nullable Recipe other) {
    return new JobPlan(template, pages, parallel, webhook, uploadUntil, other, keys);
  }

  /** The same plan with its input and items in another form, and the keys of that form. */
  public JobPlan withContent(byte[] input, List<Page> items, @Nullable String otherKeys) {
    NetworkTask task = template.with(template.work().withInput(input));
    return new JobPlan(task, items, parallel, webhook, uploadUntil, recipe, otherKeys);
  }

  /** Whether its inputs are encrypted, and its tasks get keys. */
  public boolean isErasable() {
    return keys != null;
  }

  /** The plan without the facts of the moment of its submission. */
  public JobPlan asRequested() {
    return new JobPlan(template.withBaseline(null), pages, parallel, webhook, null, null, keys);
  }

  /** The same plan without batches: their size becomes that of its groups. */
  public JobPlan grouped() {
    return with(template.with(template.work().with(template.work().options().grouped())));
  }

  /** The key of an item's decrypted task, in a job that has a recipe. */
  public Digest keyOf(NetworkTask task) {
    return Objects.requireNonNull(recipe).key(task.work(), isErasable() ? Recipe.ERASABLE : "");
  }

  /** How many items share a task; 1 unless the job is from 0.4.0 or earlier. */
  public int batch() {
    return Objects.requireNonNullElse(template.work().options().batch(), 1);
  }

  /** The first item of an item's batch. */
  public int firstOfBatch(int item) {
    return item - item % batch();
  }

  /**
   * The fewest open tasks if it follows the fleet. Batches run for long, so few keep a node busy.
   */
  int minWidth() {
    return Math.max(2, MIN_WIDTH / batch());
  }
}
