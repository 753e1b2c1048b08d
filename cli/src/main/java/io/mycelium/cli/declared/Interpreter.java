package io.mycelium.cli.declared;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.MissingNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.mycelium.api.TaskId;
import io.mycelium.cli.client.FleetOptions;
import io.mycelium.cli.output.OutputOptions;
import io.mycelium.cli.task.RunReleases;
import io.mycelium.cli.task.StepItems;
import io.mycelium.cli.task.StepOutputs;
import io.mycelium.cli.task.StepReport;
import io.mycelium.distribution.extension.Scope;
import io.mycelium.distribution.extension.Step;
import io.mycelium.distribution.extension.Table;
import io.mycelium.fleet.api.Json;
import io.mycelium.fleet.api.Protocol;
import io.mycelium.fleet.client.ApiClient;
import io.mycelium.fleet.client.FleetClient;
import io.mycelium.fleet.client.Task;
import io.mycelium.fleet.operator.RefusedException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.LongConsumer;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** Runs the steps of a declared command, once. */
final class Interpreter {
  /** How long a row gets to show the effect of an operation. */
  private static final Duration CATCH_UP = Duration.ofSeconds(30);

  private final ComponentTasks tasks;
  private final FleetOptions fleet;
  private final OutputOptions output;
  private final Scope scope;
  private final Map<String, Path> files;

  /** The releases of the step {@code publish}, as NAME@VERSION. */
  private final List<String> published = new ArrayList<>();

  private @Nullable Current current;
  private @Nullable ImageFile opened;
  private @Nullable TaskId submitted;
  private @Nullable Task ended;
  private @Nullable Path outputFolder;

  /** The row of the last step {@code find} or {@code start}, and how long to await it. */
  private record Current(Rows rows, String task, Duration patience) {}

  /** The {@code files} are those that the user has named, by the field of their option. */
  Interpreter(
      ComponentTasks tasks,
      FleetOptions fleet,
      OutputOptions output,
      Scope scope,
      Map<String, Path> files) {
    this.tasks = tasks;
    this.fleet = fleet;
    this.output = output;
    this.scope = scope;
    this.files = files;
  }

  /**
   * Returns the text to print: that of the printing step, or else the last result; empty if all is
   * printed.
   */
  String run(List<Step> steps) throws InterruptedException {
    for (Step step : steps) {
      outputFolder =
          step.action() instanceof Step.Fetch fetch ? files.get(fetch.option()) : outputFolder;
    }
    for (Step step : steps) {
      try {
        Optional<String> text = scope.holds(step.when()) ? act(step.action()) : Optional.empty();
        if (text.isPresent()) {
          return text.get();
        }
      } catch (RefusedException e) {
        String hint = step.hint().isEmpty() ? "" : "; " + scope.text(step.hint());
        throw new RefusedException(output.display().named(e.getMessage() + hint), e);
      }
    }
    JsonNode result = json("result");
    return result.isObject()
        ? output.one(resource("", result))
        : output.done(result, result.isContainerNode() ? result.toString() : result.asText());
  }

  private Optional<String> act(Step.Action action) throws InterruptedException {
    switch (action) {
      case Step.Run run -> scope.with(run.as(), run.paged() ? pages(run) : tasks.run(run, scope));
      case Step.Submit submit -> {
        submitted = tasks.submit(submit, scope);
        scope.with("task", submitted.value());
      }
      case Step.Publish publish -> publish(publish);
      case Step.Started(String task) ->
          scope.with("started", tasks.hasStarted(own(scope.text(task))));
      case Step.Progress(String task) -> follow(own(scope.text(task)));
      case Step.Fetch(String option) -> {
        if (ended == null) {
          throw faulty("has no step 'progress' before 'fetch'");
        }
        if (files.containsKey(option)) {
          report().fetch(ended, file(option));
        }
      }
      case Step.Start start ->
          choose(tasks.rows(start.table()), tasks.start(start, scope), tasks.limit());
      case Step.Find(String table, String name) ->
          choose(tasks.rows(table), tasks.rows(table).open(scope.text(name)), CATCH_UP);
      case Step.Await(String condition) ->
          tasks.await(
              current().rows(),
              current().task(),
              current().patience(),
              row -> withRow(row).holds(condition));
      case Step.Cancel() -> tasks.cancel(current().task());
      case Step.Node(String option) ->
          scope.find(option).ifPresent(name -> scope.with(option, fleet.nodeId(name.toString())));
      case Step.Open(String option, String trailer) -> {
        ImageFile image = ImageFile.open(file(option), trailer);
        scope.with("opened", Map.of("size", image.size(), "head", image.head()));
        opened = image;
      }
      case Step.Upload upload -> scope.with("result", upload(upload));
      case Step.Download download -> download(download);
      case Step.Fail(String message) -> throw new RefusedException(scope.text(message));
      case Step.Print print -> {
        return Optional.of(
            output.done(resource(print), output.display().named(scope.text(print.sentence()))));
      }
      case Step.PrintItems(String item, List<String> columns) -> {
        return Optional.of(
            list(
                json("result.items")
                    .valueStream()
                    .<JsonNode>map(each -> resource(item, each))
                    .toList(),
                columns));
      }
      case Step.PrintStepItems(String task, String step, String state) -> {
        new StepItems(new FleetClient(tasks.client()), tasks.own(scope.text(task)))
            .print(scope.text(step), scope.text(state), output, tasks.command().commandLine());
        return Optional.of("");
      }
      case Step.PrintTable(String table, String all) -> {
        Rows rows = tasks.rows(table);
        return Optional.of(
            list(
                rows.all(scope.holds(all)),
                rows.table().columns().stream().map(Table.Column::field).toList()));
      }
    }
    return Optional.empty();
  }

  private void publish(Step.Publish step) {
    if (scope.find(step.option()).orElse(null) instanceof List<?> folders) {
      for (Object folder : folders) {
        published.add(
            FolderPublisher.publish(
                String.valueOf(folder), files.get(step.key()), tasks.command().commandLine()));
      }
      published.forEach(releases()::requireChosen);
    }
  }

  /** The search for a typed id lists the fleet's tasks. */
  private TaskId own(String typed) {
    return submitted != null && submitted.value().equals(typed) ? submitted : tasks.own(typed);
  }

  private void follow(TaskId id) {
    Task last = report().follow(id, tasks.limit(), outputFolder);
    ended = last;
    releases().requireUsed(id, published);
    try {
      scope.with("task", id.value()).with("result", ComponentTasks.result(last));
    } catch (RefusedException e) {
      throw new RefusedException(e.getMessage() + StepOutputs.advice(id, fleet), e);
    }
  }

  private RunReleases releases() {
    return new RunReleases(new FleetClient(tasks.client()));
  }

  private StepReport report() {
    return new StepReport(fleet, output, tasks.command().commandLine());
  }

  private Object pages(Step.Run step) throws InterruptedException {
    Map<String, String> input = new LinkedHashMap<>(step.input());
    input.put("after", "{after}");
    Step.Run page =
        new Step.Run(
            step.operation(), step.kind(), input, step.options(), step.as(), false, step.files());
    ArrayNode items = Json.MAPPER.createArrayNode();
    for (String after = ""; ; ) {
      JsonNode result = Json.MAPPER.valueToTree(tasks.run(page, scope.with("after", after)));
      result.path("items").forEach(items::add);
      String last = items.path(items.size() - 1).path("name").asText();
      if (!result.path("more").asBoolean() || last.equals(after)) {
        return Map.of("items", plain(items));
      }
      after = last;
    }
  }

  private void choose(Rows rows, JsonNode row, Duration patience) {
    current = new Current(rows, Rows.Row.of(row).task(), patience);
    var _ = withRow(row);
  }

  private Scope withRow(JsonNode row) {
    return scope.with("row", plain(row.path("facts")));
  }

  private Current current() {
    if (current == null) {
      throw faulty("has no step 'find' or 'start' before it uses a row");
    }
    return current;
  }

  private Path file(String option) {
    return Optional.ofNullable(files.get(option))
        .orElseThrow(
            () -> new RefusedException("the command needs a file for '%s'".formatted(option)));
  }

  private Object upload(Step.Upload step) {
    if (opened == null) {
      throw faulty("has no step 'open' before 'upload'");
    }
    StringBuilder target = new StringBuilder(route(step.route())).append('?');
    scope
        .texts(step.query())
        .forEach(
            (name, value) ->
                target
                    .append(Protocol.encode(name))
                    .append('=')
                    .append(Protocol.encode(value))
                    .append('&'));
    return plain(opened.upload(node(step.node()), target + "offset=", progress(opened.size())));
  }

  private void download(Step.Download step) {
    String size = scope.text(step.size());
    if (!size.matches("[1-9][0-9]{0,17}")) {
      throw faulty("gives the size '%s' for a download".formatted(size));
    }
    long bytes = Long.parseLong(size);
    BlockDownload.save(
        node(step.node()), route(step.route()), file(step.option()), bytes, progress(bytes));
  }

  private ApiClient node(String template) {
    return fleet.nodes().withId(fleet.nodeId(scope.text(template)));
  }

  /** The user's token must reach no route but the component's own. */
  private String route(String template) {
    String route = scope.encoded(template, Protocol::encode);
    if (Stream.of(route.split("/", -1)).skip(1).anyMatch(part -> part.matches("\\.*"))) {
      throw faulty("calls the route '%s'".formatted(route));
    }
    return "/components/" + tasks.extension().component() + route;
  }

  private LongConsumer progress(long totalBytes) {
    AtomicLong shown = new AtomicLong(System.nanoTime());
    return bytes -> {
      if (System.nanoTime() - shown.get() > ComponentTasks.QUIET.toNanos()) {
        shown.set(System.nanoTime());
        tasks.progress("%d of %d MiB".formatted(bytes >> 20, totalBytes >> 20));
      }
    };
  }

  private RefusedException faulty(String fault) {
    return new RefusedException(
        "this command of %s %s; tell its publisher"
            .formatted(tasks.extension().component(), fault));
  }

  private String list(List<JsonNode> items, List<String> columns) {
    return output.list(Json.MAPPER.createArrayNode().addAll(items), columns);
  }

  private JsonNode resource(Step.Print print) {
    ObjectNode facts = Json.MAPPER.createObjectNode();
    for (String name : print.of()) {
      JsonNode part = json(name);
      if (part.isObject()) {
        part.forEachEntry(facts::set);
      } else if (!part.isMissingNode()) {
        facts.set(name, part);
      }
    }
    Json.MAPPER.<JsonNode>valueToTree(scope.object(print.facts())).forEachEntry(facts::set);
    return resource(print.item(), facts);
  }

  /** Fields in the form of the API's resources. The name is also the fact {@code item}. */
  private static ObjectNode resource(String item, JsonNode fields) {
    String name = fields.path(fields.has("name") ? "name" : item).asText();
    ObjectNode resource = Json.MAPPER.createObjectNode().put("name", name);
    ObjectNode facts = resource.putObject("facts");
    if (!item.isEmpty()) {
      facts.put(item, name);
    }
    fields.forEachEntry(facts::set);
    if (!item.isEmpty() && !item.equals("name")) {
      facts.remove("name");
    }
    return resource;
  }

  private JsonNode json(String path) {
    return scope
        .find(path)
        .<JsonNode>map(Json.MAPPER::valueToTree)
        .orElseGet(MissingNode::getInstance);
  }

  private static Object plain(JsonNode json) {
    return Objects.requireNonNullElse(Json.MAPPER.convertValue(json, Object.class), "");
  }
}
