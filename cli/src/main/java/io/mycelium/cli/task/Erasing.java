package io.mycelium.cli.task;

import io.mycelium.cli.base.FleetCommand;
import io.mycelium.fleet.api.Resource;
import io.mycelium.fleet.client.ApiClient;
import io.mycelium.fleet.routes.Call;
import io.mycelium.fleet.routes.TasksApi;
import java.util.ArrayList;
import java.util.List;

/** Repeats the request for an erasure until it is done, and tells what stays. */
final class Erasing {
  private static final int MAX_LISTED = 20;

  private Erasing() {}

  /**
   * Returns the exit code.
   *
   * @param what the kind and the name of the work
   */
  static int run(FleetCommand verb, Call<?, Resource> request, String what) {
    ApiClient client = verb.fleet.client();
    Resource answer =
        verb.withProgress(
            "",
            status -> {
              Resource next = client.send(request);
              while (!factsOf(next).done()) {
                status.accept(
                    "%d tasks erased, %d events searched for other uses of their files"
                        .formatted(factsOf(next).erasedTasks(), factsOf(next).eventsRead()));
                next = client.send(request);
              }
              return next;
            });
    TasksApi.ErasureFacts facts = factsOf(answer);
    List<String> lines = new ArrayList<>();
    lines.add(
        "erased %s%s, with %d of its files and logs"
            .formatted(
                what,
                facts.erasedTasks() > 1 ? " (%d tasks)".formatted(facts.erasedTasks()) : "",
                facts.deletedFiles()));
    facts.keptFiles().entrySet().stream()
        .limit(MAX_LISTED)
        .map(
            file ->
                "file %s stays, because %s has it too".formatted(file.getKey(), file.getValue()))
        .forEach(lines::add);
    if (facts.keptFiles().size() > MAX_LISTED) {
      lines.add("further files stay; repeat the command with -o json for a longer list");
    }
    lines.addAll(facts.notes());
    for (String node : facts.pendingNodes()) {
      lines.add(
          "%s did not answer, and deletes its copies when it is back"
              .formatted(verb.fleet.names().nameOfId().getOrDefault(node, node)));
    }
    lines.addAll(facts.outOfReach());
    return verb.done(answer, String.join("\n", lines));
  }

  private static TasksApi.ErasureFacts factsOf(Resource answer) {
    return answer.as(TasksApi.ErasureFacts.class);
  }
}
