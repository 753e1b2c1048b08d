package io.mycelium.cli.volume;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.fasterxml.jackson.core.JsonProcessingException;
import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.mycelium.api.TaskId;
import io.mycelium.cli.client.FleetOptions;
import io.mycelium.cli.client.Names;
import io.mycelium.cli.client.SecondsConverter;
import io.mycelium.cli.output.Display;
import io.mycelium.cli.output.ExitCodes;
import io.mycelium.cli.output.OutputOptions;
import io.mycelium.cli.task.RunCommand;
import io.mycelium.cli.task.TaskWaiting;
import io.mycelium.fleet.api.Json;
import io.mycelium.fleet.api.ResourceKind;
import io.mycelium.fleet.api.TaskSubmission;
import io.mycelium.fleet.client.ApiClient;
import io.mycelium.fleet.client.Polling;
import io.mycelium.fleet.operator.RefusedException;
import io.mycelium.fleet.operator.UndecidedException;
import io.mycelium.fleet.routes.TaskJson;
import java.io.PrintWriter;
import java.io.Writer;
import java.time.Duration;
import java.util.Map;
import java.util.UUID;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.LongConsumer;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.Spec;

/** The options that all {@code volume} commands have, and the tasks behind them. */
final class VolumeTasks {
  private static final String COMPONENT = "storage-management";
  private static final String RESIDENT = "storage";
  private static final String SERVE = "serve";

  /** Progress is shown only for a wait that is longer than this. */
  private static final Duration QUIET = Duration.ofSeconds(2);

  private static final int POLL_MS = 100;
  private static final int MAX_STARTING_POLLS = 300;
  private static final int MAX_WAITING_POLLS = 20;

  @Spec(Spec.Target.MIXEE)
  @SuppressWarnings("NullAway.Init")
  private CommandSpec spec;

  @Mixin final FleetOptions fleet = new FleetOptions();
  @Mixin final OutputOptions output = new OutputOptions();

  @Option(
      names = "--timeout",
      paramLabel = "SECONDS",
      description = "How long to wait; the task goes on afterwards (default: ${DEFAULT-VALUE}).",
      converter = SecondsConverter.class,
      defaultValue = "300")
  private Duration limit = Duration.ZERO;

  JsonNode run(String operation, Map<String, ?> input) throws InterruptedException {
    return run(operation, input, Map.of());
  }

  /** Runs an operation, and returns its result. */
  JsonNode run(String operation, Map<String, ?> input, Map<String, String> options)
      throws InterruptedException {
    TaskId id = new TaskId("volume-%s-%s".formatted(operation, UUID.randomUUID()));
    byte[] bytes = Json.write(input).getBytes(UTF_8);
    var task = new TaskSubmission(id, "manage-storage", "", "*", operation, bytes, options);
    ApiClient client = fleet.client();
    post(client, "/v1/tasks", TaskJson.write(task));
    JsonNode ended = await(client, id);
    if (!Names.fact(ended, "state").equals("succeeded")) {
      String reason = Display.withoutFrames(Names.fact(ended, "reason"));
      throw new RefusedException(
          output.display().named(reason.replaceFirst("^\\S+\\.VolumeException: ", "").strip()));
    }
    try {
      return Json.MAPPER.readTree(RunCommand.result(ended));
    } catch (JsonProcessingException e) {
      throw new UndecidedException("the result of task %s is not JSON".formatted(id), e);
    }
  }

  private JsonNode await(ApiClient client, TaskId id) throws InterruptedException {
    try {
      return new TaskWaiting(QUIET, spec).await(client, id, new PrintWriter(Writer.nullWriter()));
    } catch (RefusedException stillOpen) {
      return new TaskWaiting(limit, spec).await(client, id, spec.commandLine().getErr());
    }
  }

  private static void post(ApiClient client, String path, String json) {
    try {
      var _ = client.postIdempotent(path, json.getBytes(UTF_8));
    } catch (RefusedException e) {
      throw String.valueOf(e.getMessage()).contains("has no release")
          ? new RefusedException(
              e.getMessage()
                  + "; publish it with 'mycelium release install-bundled %s'".formatted(COMPONENT),
              e)
          : e;
    }
  }

  /** Adds the resident that serves volumes unless there is one, and waits for it to start. */
  void ensureResident() throws InterruptedException {
    ApiClient client = fleet.client();
    String path = Names.path(ResourceKind.RESIDENTS);
    if (client.get(path).path("items").valueStream().anyMatch(VolumeTasks::isTheResident)) {
      return;
    }
    Map<String, Object> rule =
        Map.of(
            "name", RESIDENT,
            "component", COMPONENT,
            "operation", SERVE,
            "on", "all",
            "options", Map.of("requires", "qemu-storage-daemon"));
    post(client, path, Json.write(rule));
    spec.commandLine()
        .getErr()
        .printf("adding the resident '%s', which serves volumes on every node%n", RESIDENT)
        .flush();
    for (int poll = 0; poll < MAX_STARTING_POLLS; poll++) {
      String state = Names.fact(client.get(path + "/" + RESIDENT), "state");
      if (state.equals("running") || (!state.equals("starting") && poll >= MAX_WAITING_POLLS)) {
        return;
      }
      Polling.pause(Duration.ofMillis(POLL_MS));
    }
  }

  private static boolean isTheResident(JsonNode resident) {
    return Names.fact(resident, "resident").equals(RESIDENT)
        || (Names.fact(resident, "component").equals(COMPONENT)
            && Names.fact(resident, "operation").equals(SERVE));
  }

  /** A result in the form of the API's resources; its name is also the fact of this kind. */
  static JsonNode resource(String kind, JsonNode result) {
    String name = result.path("name").asText();
    ObjectNode resource = Json.MAPPER.createObjectNode().put("name", name);
    ObjectNode facts = resource.putObject("facts").put(kind, name);
    result.forEachEntry(facts::set);
    facts.remove("name");
    return resource;
  }

  int print(String text) {
    spec.commandLine().getOut().println(text);
    return ExitCodes.DONE;
  }

  int doneVolume(JsonNode volume) {
    String state = volume.path("state").asText();
    String detail = volume.path("detail").asText();
    return done(
        "volume",
        volume,
        "volume %s has %s on %s, and is %s"
            .formatted(
                volume.path("name").asText(),
                volume.path("size").asText(),
                String.join(
                    ", ", volume.path("nodes").valueStream().map(JsonNode::asText).toList()),
                state.equals("healthy") || detail.isEmpty() ? state : state + ": " + detail));
  }

  int doneSnapshot(JsonNode snapshot) {
    return done(
        "snapshot",
        snapshot,
        "snapshot %s is on %s, as of %s"
            .formatted(
                snapshot.path("name").asText(),
                snapshot.path("node").asText(),
                snapshot.path("created").asText()));
  }

  /** The route of a snapshot's content. */
  static String contentOf(JsonNode snapshot) {
    return "/components/%s/snapshots/%s/content"
        .formatted(COMPONENT, snapshot.path("name").asText());
  }

  /** Shows how far a transfer is, once it has taken a while. */
  LongConsumer progress(long totalBytes) {
    AtomicLong shown = new AtomicLong(System.nanoTime());
    return bytes -> {
      if (System.nanoTime() - shown.get() > QUIET.toNanos()) {
        shown.set(System.nanoTime());
        spec.commandLine().getErr().printf("%d of %d MiB%n", bytes >> 20, totalBytes >> 20).flush();
      }
    };
  }

  int done(String kind, JsonNode result, String sentence) {
    return print(output.done(resource(kind, result), output.display().named(sentence)));
  }
}
