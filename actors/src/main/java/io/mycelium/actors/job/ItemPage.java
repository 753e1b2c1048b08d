package io.mycelium.actors.job;

import io.mycelium.actors.event.Added;
import io.mycelium.actors.instance.TaskFile;
import io.mycelium.actors.task.body.NetworkTask;
import io.mycelium.actors.task.body.Work;
import io.mycelium.runtime.event.EventType;
import java.util.List;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Consecutive items of jobs; the only event of an {@link ItemPageActor}.
 *
 * @param encryption null if the inputs are plain; else a random text, so that the page's digest
 *     names one set of keys
 */
@EventType(name = "job.item-page", version = 2, baseVersion = 1)
public record ItemPage(List<Item> items, @Added @Nullable String encryption) {
  /** Copies the list. */
  public ItemPage {
    items = List.copyOf(items);
  }

  /** A page with plain inputs. */
  public ItemPage(List<Item> items) {
    this(items, null);
  }

  /**
   * The difference between one task and the template of its job.
   *
   * @param input replaces the template's input, unless it is null
   * @param files are added to the template's input files
   */
  public record Item(String name, byte @Nullable [] input, List<TaskFile> files) {
    /** The body of the item's task; refuses input or files beyond the limits of a task. */
    public NetworkTask task(NetworkTask template) {
      Work work = template.work();
      return template.with(
          work.with(work.options().unbatched())
              .withInput(input == null ? work.input() : input)
              .withFiles(Stream.concat(work.files().stream(), files.stream()).toList()));
    }
  }
}
