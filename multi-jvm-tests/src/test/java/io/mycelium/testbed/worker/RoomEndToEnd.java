package io.mycelium.testbed.worker;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import io.mycelium.testbed.Verbs;
import io.mycelium.testbed.Waiting;
import io.mycelium.testbed.Wardens;
import io.mycelium.testbed.support.WorkerFleet;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Tasks on a worker that has no room for them, while a member has. */
@Tag("workers")
final class RoomEndToEnd {
  private static final String PROGRAM =
      """
      component: writer
      memory: 16 MiB
      operations:
        main:
          command:
            - sh
            - -c
            - until grep -q now "$MYCELIUM_SETTINGS"; do sleep 0.2; done; seq 9 >"$MYCELIUM_OUTPUTS/out"
      """;

  @AutoClose private final WorkerFleet fleet = new WorkerFleet();
  private final Verbs verbs = fleet.verbs();

  private String run(String command) {
    return verbs.done(command.split(" "));
  }

  private void awaitRunning(String task, String node, String reason) {
    fleet
        .tasks()
        .await(
            task,
            "running on " + node,
            Waiting.LIMIT,
            facts ->
                facts.path("state").asText().equals("running")
                    && facts.path("node").asText().equals(node)
                    && facts.path("reason").asText().contains(reason));
  }

  @Test
  void attempts_thatWaitOrCannotStoreTheirOutputs_moveWithoutARetry() throws IOException {
    run("up --detach --advertise " + fleet.address());
    WorkerFleet.Worker worker = fleet.join("worker");
    Path folder = Files.createDirectories(fleet.work().resolve("writer"));
    Files.writeString(folder.resolve("component.yaml"), PROGRAM);
    verbs.done("publish", folder.toString());
    run("config set programs.max-running 1 --on node=" + worker.name());
    run("config set files.max-bytes 1 --on node=" + worker.name());
    run("config set labels.pool a --on node=" + worker.name());
    run("task submit --id first --component writer --operation main --where pool=a");
    awaitRunning("first", worker.id(), "");
    run("task submit --id second --component writer --operation main --where pool=a");
    awaitRunning("second", worker.id(), "max-running");

    run("config set labels.pool a");
    String member = Wardens.firstNode(fleet.directory()).id();
    awaitRunning("second", member, "");
    run("config set writer:end now");

    for (String task : new String[] {"first", "second"}) {
      JsonNode ended = fleet.tasks().awaitSuccess(task);
      assertThat(ended.path("attempt").asInt()).as("%s", ended).isEqualTo(2);
    }
    assertThat(run("audit why task first")).contains("used no retry", "files.max-bytes");
    assertThat(run("audit why task second")).contains("gave it back");
    assertThat(fleet.violations()).isEmpty();
  }
}
