package io.mycelium.benchmarks.journal;

import io.mycelium.actors.instance.TaskFile;
import io.mycelium.actors.task.TaskCipher;
import io.mycelium.api.TaskId;
import io.mycelium.benchmarks.component.BenchNode;
import io.mycelium.benchmarks.measure.Row;
import io.mycelium.benchmarks.measure.Samples;
import io.mycelium.cli.startup.EmptyBundle;
import io.mycelium.cli.startup.RunFailedException;
import io.mycelium.cli.startup.TemporaryFleet;
import io.mycelium.distribution.Digest;
import io.mycelium.fleet.api.NamedFile;
import io.mycelium.fleet.api.TaskSubmission;
import io.mycelium.fleet.client.ApiClient;
import io.mycelium.fleet.client.FileTransfers;
import io.mycelium.fleet.client.FleetClient;
import io.mycelium.fleet.routes.AuditApi;
import io.mycelium.fleet.routes.TasksApi;
import io.mycelium.machine.journal.FleetStore;
import io.mycelium.machine.journal.RecordCopies;
import java.io.IOException;
import java.io.PrintWriter;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Base64;
import java.util.List;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import picocli.CommandLine;

/** The erasure of one task through HTTP, among generated tasks and among ten times as many. */
final class ErasureCosts {
  private static final int WARM_UP = 40;
  private static final int ERASURES = WARM_UP + 40;

  /** No view is saved in the background, so the first erasure builds the index. */
  private static final String SETTINGS = "mycelium.views.save-every = 1h\n";

  private record Times(double withoutIndexMs, double afterRestartMs, double medianMs) {}

  private ErasureCosts() {}

  static List<Row> rows(
      String bench, Supplier<CommandLine> program, Path home, int tasks, PrintWriter progress)
      throws IOException, InterruptedException {
    Times few = measure(program, home, tasks / 10, progress);
    Times many = measure(program, home, tasks, progress);
    return List.of(
        Row.limitedRatio(
            bench,
            "erasing one of %d tasks, by one of %d".formatted(tasks, tasks / 10),
            new Row.Compared("ms", many.medianMs(), few.medianMs()),
            1.5),
        Row.limitedRatio(
            bench,
            "the same, first after a restart",
            new Row.Compared("ms", many.afterRestartMs(), few.afterRestartMs()),
            1.5),
        Row.information(bench, "the same, without a saved index", "ms", many.withoutIndexMs()));
  }

  private static Times measure(
      Supplier<CommandLine> program, Path home, int tasks, PrintWriter progress)
      throws IOException, InterruptedException {
    try (TemporaryFleet fleet = new TemporaryFleet(program, 1, SETTINGS)) {
      fleet.run("config", "set", "tasks.erasable", "true");
      BenchNode.publish(fleet, EmptyBundle.COMPONENT, EmptyBundle.in(home).folder());
      FleetClient client = new FleetClient(TaskListCosts.client(fleet));
      for (int task = 0; task < ERASURES; task++) {
        Path input = Files.writeString(fleet.file("input"), "person " + task);
        NamedFile file = client.files().upload(input, FileTransfers.Listener.NONE).named("input");
        var _ =
            client.run(
                TaskSubmission.of(
                        new TaskId("erased-" + task),
                        EmptyBundle.COMPONENT,
                        EmptyBundle.OPERATION,
                        new byte[0])
                    .withFiles(List.of(file)),
                Duration.ofMinutes(1));
      }
      fill(fleet, tasks, progress);
      double withoutIndex = eraseMs(settled(fleet), 0);
      fleet.endNode();
      var _ = fleet.startNode();
      ApiClient api = settled(fleet);
      List<Double> times =
          IntStream.range(1, ERASURES).mapToObj(task -> eraseMs(api, task)).toList();
      return new Times(
          withoutIndex,
          times.getFirst(),
          Samples.of(times.subList(WARM_UP - 1, times.size())).median());
    }
  }

  /** Each task names a file of its own, and has a record among the keys. */
  private static void fill(TemporaryFleet fleet, int tasks, PrintWriter progress) {
    String key = Base64.getEncoder().encodeToString(new byte[TaskCipher.KEY_BYTES]);
    try (FleetStore store = FleetStore.open(fleet.data())) {
      TaskListCosts.generate(
          store.events(),
          0,
          tasks,
          task ->
              List.of(new TaskFile("input", 1, Digest.of(task.getBytes(StandardCharsets.UTF_8)))),
          progress);
      IntStream.range(0, tasks)
          .mapToObj(task -> new TaskId(Integer.toString(task)))
          .collect(
              Collectors.groupingBy(
                  RecordCopies::kindOfKey, Collectors.toMap(TaskId::value, _ -> key)))
          .forEach(store.records()::addAll);
    }
  }

  /** A node hashes all events in the background; a checkpoint waits for the end of that. */
  private static ApiClient settled(TemporaryFleet fleet) {
    ApiClient api = TaskListCosts.client(fleet);
    var _ = api.json(AuditApi.SIGN_CHECKPOINT.at());
    return api;
  }

  private static double eraseMs(ApiClient api, int task) {
    long begun = System.nanoTime();
    TasksApi.ErasureFacts facts;
    do {
      facts = api.send(TasksApi.ERASE_TASK.at("erased-" + task)).as(TasksApi.ErasureFacts.class);
    } while (!facts.done());
    if (facts.deletedFiles() == 0) {
      throw new RunFailedException("the erasure has deleted no file: " + facts);
    }
    return (System.nanoTime() - begun) / 1e6;
  }
}
