package io.mycelium.cli.vm;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.fasterxml.jackson.core.JsonProcessingException;
import com.fasterxml.jackson.databind.JsonNode;
import io.mycelium.api.TaskId;
import io.mycelium.cli.client.Names;
import io.mycelium.cli.output.Display;
import io.mycelium.cli.output.TerminalText;
import io.mycelium.fleet.api.Json;
import io.mycelium.fleet.api.TaskSubmission;
import io.mycelium.fleet.client.ApiClient;
import io.mycelium.fleet.client.Polling;
import io.mycelium.fleet.operator.RefusedException;
import io.mycelium.fleet.operator.UndecidedException;
import io.mycelium.fleet.routes.TaskJson;
import java.io.PrintWriter;
import java.time.Duration;
import java.util.Base64;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.UUID;
import java.util.function.Predicate;
import java.util.stream.Collectors;

/** Finds the tasks of machines, submits operations of {@code vm-manager}, and waits for both. */
record MachineTasks(ApiClient client, Display display, PrintWriter err) {
  private static final String COMPONENT = "vm-manager";
  private static final Duration POLL = Duration.ofMillis(100);

  /** Progress is shown only for a wait that is longer than this. */
  private static final Duration QUIET = Duration.ofSeconds(2);

  /** What an operation gets on top of its own limit, to be placed and loaded. */
  private static final Duration MARGIN = Duration.ofMinutes(2);

  /** How long no node may be eligible before a task is given up. */
  private static final Duration PLACEMENT_LIMIT = Duration.ofSeconds(3);

  /** All machines, oldest first, without the progress of their tasks. */
  List<Machine> all() {
    return client
        .get("/v1/tasks?component=" + COMPONENT)
        .path("items")
        .valueStream()
        .filter(task -> Names.fact(task, "kind").equals(Machine.KIND))
        .map(Machine::of)
        .toList();
  }

  JsonNode task(String id) {
    return client.get("/v1/tasks/" + Names.part(id));
  }

  /** The machine of this name that has not ended. */
  Machine named(String typed) {
    String name = typed.toLowerCase(Locale.ROOT);
    return all().stream()
        .filter(each -> !each.isOver() && (each.name().equals(name) || each.task().equals(typed)))
        .findFirst()
        .map(each -> Machine.of(task(each.task())))
        .orElseThrow(
            () ->
                new RefusedException(
                    "no machine named '%s' runs; see 'mycelium vm list --all'".formatted(typed)));
  }

  void submit(
      String id, String kind, String operation, Map<String, ?> input, Map<String, String> options) {
    String component = kind.equals(Machine.KIND) ? "" : COMPONENT;
    var task =
        new TaskSubmission(
            new TaskId(id),
            kind,
            component,
            "*",
            operation,
            Json.write(input).getBytes(UTF_8),
            options);
    try {
      var _ = client.postIdempotent("/v1/tasks", TaskJson.write(task).getBytes(UTF_8));
    } catch (RefusedException e) {
      throw String.valueOf(e.getMessage()).contains("has no release")
          ? new RefusedException(
              e.getMessage()
                  + "; publish it with 'mycelium release install-bundled vm-manager distributed-ram'",
              e)
          : e;
    }
  }

  void cancel(String id) {
    var _ =
        client.post(
            "/v1/tasks/%s/cancel".formatted(Names.part(id)), "application/json", new byte[0]);
  }

  /** Cancels a task for which no node is eligible, and throws with the reasons. */
  void requirePlaced(String id) throws InterruptedException {
    JsonNode whyNot =
        await(id, PLACEMENT_LIMIT, task -> !task.path("facts").has("why-not"))
            .path("facts")
            .path("why-not");
    if (!whyNot.isEmpty()) {
      cancel(id);
      String reasons =
          whyNot
              .propertyStream()
              .map(each -> each.getKey() + ": " + each.getValue().asText())
              .collect(Collectors.joining("; "));
      String otherwise =
          reasons.contains("capability kubernetes")
              ? "; or run 'mycelium secret set vm-manager kubeconfig --file FILE'"
              : "";
      throw new RefusedException(
          display.named("no node can run the machine; " + reasons + otherwise));
    }
  }

  /** Runs an operation, and returns its result. */
  JsonNode run(String operation, Map<String, ?> input, Duration limit) throws InterruptedException {
    return run(operation, input, Map.of(), limit);
  }

  /** The same, on a node that meets the task options. */
  JsonNode run(String operation, Map<String, ?> input, Map<String, String> options, Duration limit)
      throws InterruptedException {
    String id = "vm-%s-%s".formatted(operation, UUID.randomUUID());
    submit(id, "run-component", operation, input, options);
    if (!options.isEmpty()) {
      requirePlaced(id);
    }
    JsonNode task = await(id, limit.plus(MARGIN), seen -> Machine.of(seen).isOver());
    if (!Machine.of(task).isOver()) {
      cancel(id);
      throw new UndecidedException(
          "'%s' did not end in time and was cancelled; see 'mycelium describe task %s'"
              .formatted(operation, id));
    }
    if (!Names.fact(task, "state").equals("succeeded")) {
      throw new RefusedException(display.named(Machine.reasonOf(task)));
    }
    String encoded = Names.fact(task, "result-base64");
    try {
      return Json.MAPPER.readTree(
          encoded.isEmpty()
              ? Names.fact(task, "result")
              : new String(Base64.getDecoder().decode(encoded), UTF_8));
    } catch (JsonProcessingException e) {
      throw new UndecidedException("the result of task %s is not JSON".formatted(id), e);
    }
  }

  /** The task when it meets the condition, has ended, or the time is over. */
  JsonNode await(String id, Duration limit, Predicate<JsonNode> condition)
      throws InterruptedException {
    long start = System.nanoTime();
    String shown = "";
    while (true) {
      JsonNode task = task(id);
      Machine seen = Machine.of(task);
      long waited = System.nanoTime() - start;
      if (seen.isOver() || condition.test(task) || waited > limit.toNanos()) {
        return task;
      }
      String line =
          (Names.fact(task, "state").equals("running") && seen.state().equals("starting")
                  ? "working"
                  : seen.state())
              + " "
              + seen.detail();
      if (waited > QUIET.toNanos() && !line.equals(shown)) {
        shown = line;
        err.println(TerminalText.line(display.message(line.strip())));
        err.flush();
      }
      pause();
    }
  }

  static void pause() throws InterruptedException {
    Polling.pause(POLL);
  }
}
