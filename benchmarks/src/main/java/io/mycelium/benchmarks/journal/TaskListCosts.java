package io.mycelium.benchmarks.journal;

import io.mycelium.actors.event.AuditSerializer;
import io.mycelium.actors.event.Audited;
import io.mycelium.actors.event.Cause;
import io.mycelium.actors.event.Envelope;
import io.mycelium.actors.event.HybridTime;
import io.mycelium.actors.instance.TaskFile;
import io.mycelium.actors.task.TaskActor;
import io.mycelium.actors.task.TaskEvent;
import io.mycelium.actors.task.body.NetworkTask;
import io.mycelium.actors.task.body.Work;
import io.mycelium.api.ComponentId;
import io.mycelium.api.TaskId;
import io.mycelium.api.VersionRange;
import io.mycelium.benchmarks.measure.Row;
import io.mycelium.benchmarks.measure.Samples;
import io.mycelium.cli.startup.RunFailedException;
import io.mycelium.cli.startup.TemporaryFleet;
import io.mycelium.distribution.Digest;
import io.mycelium.fleet.client.ApiClient;
import io.mycelium.machine.identity.FleetDirectory;
import io.mycelium.machine.journal.FleetStore;
import io.mycelium.machine.warden.WardenState;
import io.mycelium.persistence.EventStore;
import io.mycelium.persistence.NewEvent;
import io.mycelium.runtime.event.Openness;
import java.io.PrintWriter;
import java.net.URI;
import java.time.Duration;
import java.time.InstantSource;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;

/** The first page of the list of tasks through HTTP, with few and with many generated tasks. */
final class TaskListCosts {
  static final int FEW = 1_000;
  private static final int PAGE = 50;
  private static final int REQUESTS = 500;
  private static final int BATCH = 200;
  private static final Cause CAUSE = Cause.of("bench", "submit");
  private static final NetworkTask BODY =
      new NetworkTask.RunComponent(
          new ComponentId("empty"),
          VersionRange.ANY,
          new Work(
              "nothing",
              new byte[0],
              Work.Requirements.NONE,
              new Work.OnCutOff.Stop(),
              Duration.ofHours(1)));

  private TaskListCosts() {}

  static List<Row> rows(String bench, TemporaryFleet fleet, int many, PrintWriter progress)
      throws InterruptedException {
    try (FleetStore store = FleetStore.open(fleet.data())) {
      generate(store.events(), 0, FEW, _ -> List.of(), progress);
      // The first run warms up.
      var _ = medianMs(client(fleet), FEW);
      double few = medianMs(client(fleet), FEW);
      generate(store.events(), FEW, many, _ -> List.of(), progress);
      double reading = requestMs(client(fleet), many);
      double large = medianMs(client(fleet), many);
      fleet.endNode();
      var _ = fleet.startNode();
      return List.of(
          Row.limitedRatio(
              bench,
              "first page of %d tasks, by that of %d".formatted(many, FEW),
              new Row.Compared("ms", large, few),
              2),
          Row.information(bench, "the same, first request after the events", "ms", reading),
          Row.information(
              bench,
              "the same, first request after a restart",
              "ms",
              requestMs(client(fleet), many)));
    }
  }

  static ApiClient client(TemporaryFleet fleet) {
    String address = WardenState.read(fleet.data()).orElseThrow().nodes().getFirst().http();
    String token = FleetDirectory.open(fleet.data()).orElseThrow().client().token();
    return new ApiClient(URI.create(address), token, Duration.ofMinutes(10));
  }

  private static double medianMs(ApiClient client, int tasks) {
    List<Double> times = new ArrayList<>();
    for (int i = 0; i < REQUESTS; i++) {
      times.add(requestMs(client, tasks));
    }
    return Samples.of(times).median();
  }

  private static double requestMs(ApiClient client, int tasks) {
    long begun = System.nanoTime();
    var items = client.get("/v1/tasks?order=newest&limit=" + PAGE).path("items");
    double ms = (System.nanoTime() - begun) / 1e6;
    // Writes of one batch may overtake each other.
    if (items.size() != PAGE || Integer.parseInt(items.at("/0/name").asText()) < tasks - BATCH) {
      throw new RunFailedException("the page does not start with the newest tasks: " + items);
    }
    return ms;
  }

  static void generate(
      EventStore store,
      int from,
      int to,
      Function<String, List<TaskFile>> inputs,
      PrintWriter progress) {
    for (int start = from; start < to; start += BATCH) {
      List<CompletableFuture<?>> writes = new ArrayList<>();
      for (int i = start; i < Math.min(to, start + BATCH); i++) {
        String task = Integer.toString(i);
        writes.add(store.append(cancelledTask(task, inputs.apply(task)), Openness.CLOSED));
      }
      writes.forEach(CompletableFuture::join);
      if (start % 10_000 == 0) {
        progress.printf("%d of %d tasks%n", start, to).flush();
      }
    }
  }

  private static List<NewEvent> cancelledTask(String task, List<TaskFile> inputs) {
    NetworkTask body = BODY.with(BODY.work().withFiles(inputs));
    String id = TaskActor.KEY.name() + "|" + task;
    long nowMs = InstantSource.system().millis();
    TaskEvent submission =
        new TaskEvent.Submitted(new TaskId(task), body, Digest.of(new byte[0]), CAUSE);
    Envelope first =
        Audited.empty(id, "")
            .seal(TaskActor.EVENTS.encode(submission), new HybridTime(nowMs, 0), 1, CAUSE);
    Envelope last =
        Envelope.seal(
            new Envelope.Content(
                id,
                2,
                TaskActor.EVENTS.encode(new TaskEvent.Cancelled(0, "cancelled by bench")),
                new HybridTime(nowMs, 1),
                1,
                CAUSE,
                first.digest()));
    String manifest = new AuditSerializer().manifest(first);
    return List.of(NewEvent.sealed(first, manifest), NewEvent.sealed(last, manifest));
  }
}
