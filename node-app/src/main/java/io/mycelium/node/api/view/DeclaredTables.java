package io.mycelium.node.api.view;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.mycelium.actors.event.Entities;
import io.mycelium.actors.extension.Extensions;
import io.mycelium.actors.keyvalue.KeyValueActor;
import io.mycelium.actors.keyvalue.KeyValueCommand;
import io.mycelium.actors.keyvalue.KeyValueReply;
import io.mycelium.actors.task.TaskActor;
import io.mycelium.actors.task.TaskCommand;
import io.mycelium.actors.task.TaskReply;
import io.mycelium.api.ComponentId;
import io.mycelium.api.TaskId;
import io.mycelium.audit.views.TaskLine;
import io.mycelium.audit.views.TaskView;
import io.mycelium.distribution.extension.BundledExtensions;
import io.mycelium.distribution.extension.Extension;
import io.mycelium.distribution.extension.Table;
import io.mycelium.distribution.release.ReleaseLog;
import io.mycelium.fleet.api.ApiError;
import io.mycelium.fleet.api.ApiException;
import io.mycelium.fleet.api.Json;
import io.mycelium.fleet.api.ListPage;
import io.mycelium.fleet.api.ListQuery;
import io.mycelium.fleet.api.Resource;
import io.mycelium.fleet.routes.ExtensionsApi;
import io.mycelium.fleet.routes.ExtensionsApi.ExtensionFacts;
import io.mycelium.node.api.entity.EntityClient;
import io.mycelium.node.api.http.ApiRequest;
import io.mycelium.node.api.http.ListParameters;
import io.mycelium.node.api.http.Route;
import io.mycelium.node.api.task.TaskBoard;
import io.mycelium.node.api.task.TaskIndex;
import io.mycelium.persistence.JournalReader;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.function.Supplier;
import java.util.stream.Gatherers;
import java.util.stream.Stream;
import org.apache.pekko.actor.typed.ActorRef;

/** Reads the tables that components declare, from their stores and tasks. It loads no component. */
public final class DeclaredTables {
  /** The most tasks that are asked for their status at once. */
  private static final int MAX_QUESTIONS = 256;

  /**
   * Selects rows.
   *
   * @param all whether the rows of ended tasks are included
   * @param row the name of a row or the id of a task; empty for every row
   * @param page only its order, limit and cursor count
   */
  record Query(boolean all, String row, ListQuery page) {
    boolean selects(String name) {
      return row.isEmpty() || row.equalsIgnoreCase(name);
    }
  }

  private final Supplier<ReleaseLog> log;
  private final EntityClient asking;
  private final TaskBoard tasks;
  private final Supplier<List<String>> up;

  /** The tables of the components in {@code log}; {@code up} has the ids of the reachable nodes. */
  public DeclaredTables(
      Supplier<ReleaseLog> log,
      Entities entities,
      JournalReader journal,
      TaskBoard tasks,
      Supplier<List<String>> up) {
    this.log = log;
    this.asking = new EntityClient(entities, journal);
    this.tasks = tasks;
    this.up = up;
  }

  /** The routes for the extensions of components and their tables. */
  public List<Route> routes() {
    return List.of(
        Route.of(
            ExtensionsApi.LIST_EXTENSIONS,
            request -> ListPage.of(extensions(flag(request, "bundled")))),
        Route.of(
            ExtensionsApi.LIST_ROWS,
            request ->
                rows(
                    request.component(),
                    request.path("table"),
                    new Query(
                        flag(request, "all"),
                        request.query("row", ""),
                        ListParameters.of(request)))));
  }

  private static boolean flag(ApiRequest request, String name) {
    return !request.query(name, "").isEmpty() && request.flag(name);
  }

  /** The extensions of the published components, and if asked the installation's others. */
  private List<Resource> extensions(boolean bundled) {
    Map<String, Resource> all = new TreeMap<>();
    Stream.concat(
            bundled ? BundledExtensions.all().stream() : Stream.empty(),
            Extensions.all(log.get()).stream())
        .forEach(extension -> all.put(extension.component().value(), shown(extension)));
    return List.copyOf(all.values());
  }

  private static Resource shown(Extension extension) {
    String name = extension.component().value();
    return Resource.of(
        name,
        new ExtensionFacts(
            name,
            extension.verb(),
            BundledExtensions.of(extension.component()).isPresent(),
            Json.readObject(extension.json().getBytes(UTF_8), "the extension of " + name)));
  }

  private ListPage rows(ComponentId component, String name, Query query) {
    Extension extension =
        Extensions.of(log.get(), component)
            .or(() -> BundledExtensions.of(component))
            .orElseThrow(() -> noTable(component, name, List.of()));
    Table table =
        extension.table(name).orElseThrow(() -> noTable(component, name, extension.tables()));
    ListPage page =
        switch (table.source()) {
          case Table.Store(String prefix) ->
              new StoreTable(prefix, after -> entries(component, prefix, after)).page(query);
          case Table.Tasks source -> tasks(new TaskTable(extension, source), query);
          case Table.Volumes _ -> volumes(query);
        };
    return new ListPage(
        page.items().stream().map(row -> completed(table, row)).toList(), page.next());
  }

  private static ApiException noTable(ComponentId component, String name, List<Table> tables) {
    List<String> names = tables.stream().map(Table::name).toList();
    return new ApiException(
        ApiError.NOT_FOUND,
        "%s declares no table '%s'; its tables: %s"
            .formatted(component, name, names.isEmpty() ? "none" : String.join(", ", names)));
  }

  /** The row with its name as the fact {@code item}, and with a list in each column of nodes. */
  public static Resource completed(Table table, Resource row) {
    Map<String, Object> facts = new LinkedHashMap<>();
    facts.put(table.item(), row.name());
    row.facts().forEach(facts::putIfAbsent);
    for (Table.Column column : table.columns()) {
      if (column.type() == Table.Type.NODES && !(facts.get(column.field()) instanceof List)) {
        String ids = Objects.toString(facts.get(column.field()), "").strip();
        facts.put(column.field(), ids.isEmpty() ? List.of() : List.of(ids.split(" +")));
      }
    }
    // Commands follow a row by its task's id, so a table whose item is "task" keeps that.
    if (table.source() instanceof Table.Tasks) {
      facts.put("task", row.text("task"));
    }
    return new Resource(row.name(), facts);
  }

  private KeyValueReply.Entries entries(ComponentId component, String prefix, String after) {
    return (KeyValueReply.Entries)
        asking.untilAnswered(
            KeyValueActor.KEY,
            component.value(),
            (ActorRef<KeyValueReply> to) -> new KeyValueCommand.Page(prefix, after, to));
  }

  private ListPage volumes(Query query) {
    List<Resource> rest =
        VolumeList.read(asking, up.get()).stream()
            .filter(row -> query.selects(row.name()))
            .filter(row -> row.name().compareTo(query.page().cursor()) > 0)
            .toList();
    int limit = query.page().limit();
    return limit == 0 || rest.size() <= limit
        ? ListPage.of(rest)
        : new ListPage(rest.subList(0, limit), rest.get(limit - 1).name());
  }

  private ListPage tasks(TaskTable rows, Query query) {
    Optional<Resource> byId = byId(rows, query.row());
    if (rows.isNumbered(query.row())) {
      return ListPage.of(byId.stream().toList());
    }
    // Any other text may be both the id of one task and the name of others.
    List<TaskLine> lines =
        tasks.select(
            line ->
                rows.includes(line)
                    && (query.all() || !line.hasEnded())
                    && query.selects(rows.nameOf(line.task()))
                    && !line.task().equals(query.row()));
    ListQuery given = query.page();
    TaskIndex.Page page =
        TaskIndex.page(
            lines,
            new ListQuery(
                "", "", "", null, null, given.newestFirst(), given.limit(), given.cursor()));
    Stream<Resource> listed =
        page.lines().stream()
            .gather(Gatherers.windowFixed(MAX_QUESTIONS))
            .flatMap(some -> described(rows, some).stream())
            .filter(row -> query.all() || row.text("ended").equals("false"));
    Stream<Resource> first = given.cursor().isEmpty() ? byId.stream() : Stream.empty();
    return new ListPage(Stream.concat(first, listed).toList(), page.next());
  }

  private Optional<Resource> byId(TaskTable rows, String id) {
    if (id.isEmpty() || id.length() > TaskId.MAX_LENGTH) {
      return Optional.empty();
    }
    return tasks
        .read(id)
        .filter(rows::includes)
        .map(
            line ->
                rows.row(
                    view(line, asking.untilAnswered(TaskActor.KEY, id, DeclaredTables::describe))));
  }

  /** Only the entity of an open task knows its status, or why it waits. */
  private List<Resource> described(TaskTable rows, List<TaskLine> lines) {
    Map<String, CompletableFuture<TaskReply>> open = new HashMap<>();
    for (TaskLine line : lines) {
      if (!line.hasEnded()) {
        open.put(line.task(), asking.once(TaskActor.KEY, line.task(), DeclaredTables::describe));
      }
    }
    return lines.stream()
        .map(
            line ->
                Optional.ofNullable(open.get(line.task()))
                    .flatMap(EntityClient::answer)
                    .map(reply -> view(line, reply))
                    .orElseGet(() -> TaskView.of(line)))
        .map(rows::row)
        .toList();
  }

  private static TaskCommand describe(ActorRef<TaskReply> replyTo) {
    return new TaskCommand.Describe(replyTo);
  }

  private static Resource view(TaskLine line, TaskReply reply) {
    return reply instanceof TaskReply.Description task
        ? TaskView.of(task, line)
        : TaskView.of(line);
  }
}
