package io.mycelium.node.api.task;

import io.mycelium.actors.task.TaskActor;
import io.mycelium.actors.task.TaskCommand;
import io.mycelium.actors.task.TaskReply;
import io.mycelium.api.TaskId;
import io.mycelium.audit.views.TaskLine;
import io.mycelium.audit.views.TaskView;
import io.mycelium.fleet.api.ListPage;
import io.mycelium.fleet.api.ListQuery;
import io.mycelium.fleet.api.Resource;
import io.mycelium.fleet.api.ResourceKind;
import io.mycelium.node.api.FleetQueries;
import io.mycelium.node.api.entity.EntityClient;
import io.mycelium.node.api.entity.Listing;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import org.apache.pekko.actor.typed.ActorRef;

/** Shows the tasks, from the list of tasks and, for the open ones, from their entities. */
public record TaskListing(EntityClient asking, TaskBoard board) implements Listing {
  /** The most open tasks whose progress is queried for one list. */
  private static final int MAX_PROGRESS = 64;

  @Override
  public List<Resource> list() {
    return page(ResourceKind.TASKS, ListQuery.ALL).items();
  }

  @Override
  public ListPage page(ResourceKind kind, ListQuery query) {
    TaskIndex.Page page = board.page(query);
    List<TaskLine> lines = page.lines();
    Map<String, CompletableFuture<TaskReply>> open = new HashMap<>();
    (query.newestFirst() ? lines : lines.reversed())
        .stream()
            .filter(line -> !line.hasEnded())
            .limit(MAX_PROGRESS)
            .forEach(line -> open.put(line.task(), ask(line.task())));
    List<Resource> tasks = new ArrayList<>();
    for (TaskLine line : lines) {
      CompletableFuture<TaskReply> question = open.get(line.task());
      Optional<TaskReply> answer =
          question == null ? Optional.empty() : EntityClient.answer(question);
      tasks.add(
          answer.isPresent() && answer.get() instanceof TaskReply.Description task
              ? TaskView.of(task, line)
              : TaskView.of(line));
    }
    return new ListPage(tasks, page.next());
  }

  private CompletableFuture<TaskReply> ask(String task) {
    return asking.once(
        TaskActor.KEY, task, (ActorRef<TaskReply> replyTo) -> new TaskCommand.Describe(replyTo));
  }

  @Override
  public Optional<Resource> describe(String name) {
    TaskId id = new TaskId(name);
    TaskReply reply =
        asking.untilAnswered(
            TaskActor.KEY,
            id.value(),
            (ActorRef<TaskReply> replyTo) -> new TaskCommand.Describe(replyTo));
    if (!(reply instanceof TaskReply.Description task)) {
      return new BatchedItems(asking).describe(id).map(TaskListing::ofItem);
    }
    Optional<Resource> shown = withPast(task);
    if (shown.isPresent()) {
      return shown;
    }
    // An archived task has no past, so read its node from the journal.
    Optional<TaskLine> line = task.node() == null ? board.read(id.value()) : Optional.empty();
    return Optional.of(
        line.map(known -> TaskView.of(task, known)).orElseGet(() -> TaskView.of(task, "")));
  }

  /** See {@link FleetQueries#input}. */
  public Optional<byte[]> input(TaskId id) {
    TaskReply reply = asking.untilAnswered(TaskActor.KEY, id.value(), TaskCommand.Describe::new);
    return (reply instanceof TaskReply.Description task
            ? Optional.of(task)
            : new BatchedItems(asking).describe(id))
        .filter(task -> task.content() == null || task.content() == TaskReply.Content.ERASABLE)
        .filter(task -> !TaskView.of(task, "").facts().containsKey("archived"))
        .map(task -> task.body().work().input());
  }

  /** The view of an item that has no node now. */
  public static Resource ofItem(TaskReply.Description item) {
    return withPast(item).orElseGet(() -> TaskView.of(item, ""));
  }

  /** See {@link FleetQueries#awaitEnd}. */
  public Optional<Resource> awaitEnd(TaskId task, Duration limit) {
    Optional<TaskReply> reply =
        asking.within(limit, TaskActor.KEY, task.value(), TaskCommand.AwaitEnd::new);
    if (reply.orElse(null) instanceof TaskReply.Unknown) {
      // The caller then describes the item.
      var _ = new BatchedItems(asking).batchOf(task).flatMap(batch -> awaitEnd(batch, limit));
    }
    return reply.flatMap(TaskListing::withPast);
  }

  /** The view of a task that has no node now, if the entity's reply includes its past. */
  private static Optional<Resource> withPast(TaskReply reply) {
    return reply instanceof TaskReply.Description task && task.node() == null
        ? Optional.ofNullable(task.past()).map(past -> TaskView.of(task, past))
        : Optional.empty();
  }
}
