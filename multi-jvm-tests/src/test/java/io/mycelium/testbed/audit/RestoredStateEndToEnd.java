package io.mycelium.testbed.audit;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.mycelium.testbed.Internals;
import io.mycelium.testbed.Waiting;
import io.mycelium.testbed.support.Guide;
import io.mycelium.testbed.support.Shell;
import io.mycelium.testbed.support.WorkerFleet;
import io.mycelium.testbed.support.WorkerFleet.Worker;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.MethodOrderer;
import org.junit.jupiter.api.Order;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.TestMethodOrder;

/** The state of programs and a worker, through the loss and the restore of the only member. */
@Tag("long-work")
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
@TestMethodOrder(MethodOrderer.OrderAnnotation.class)
@SuppressWarnings("NullAway.Init")
final class RestoredStateEndToEnd {
  private static final String PROGRAMS =
      """
      mkdir -p root/bin root/data db notes && cp "$(command -v busybox)" root/bin
      tar -cf layer.tar -C root .
      umoci init --layout image
      umoci new --image image:latest
      umoci raw add-layer --image image:latest layer.tar
      umoci config --image image:latest --config.volume /data
      echo 'echo >>/data/rows; echo "rows: $(busybox wc -l </data/rows)" >&2; busybox sleep 1d' >db/serve.sh
      echo '{component: db, image: "oci:../image:latest", operations: {serve: {command: [/bin/busybox, sh, serve.sh]}}}' >db/component.yaml
      echo '{component: notes, operations: {add: {command: [touch, $MYCELIUM_STATE/note]}}}' >notes/component.yaml
      mycelium publish notes
      mycelium run notes add --on node-1
      mycelium publish db
      mycelium resident add db --component db --operation serve --on node=node-1
      """;

  private final WorkerFleet fleet = new WorkerFleet();
  private Shell shell;
  private Worker worker;

  @BeforeAll
  void start() throws Exception {
    Path programs = Files.createDirectory(fleet.work().resolve("programs"));
    Shell.program(
        programs.resolve("mycelium"),
        "MYCELIUM_SKIP_BUILD=1 MYCELIUM_DATA=%s exec %s \"$@\""
            .formatted(fleet.directory(), Internals.launcher(fleet.verbs())));
    shell = new Shell(fleet.work(), programs, fleet.work());
    done("mycelium up --detach --advertise " + fleet.address());
    done(
        "mycelium release install-bundled image-tools --home " + Internals.home().toAbsolutePath());
    done(PROGRAMS);
    Guide.run(Internals.home().resolve("docs/operating/state.md"), shell);
    worker = fleet.join("worker", "--forget-after", "12s");
  }

  @AfterAll
  void stop() {
    fleet.close();
  }

  private String done(String commands) throws Exception {
    Shell.Ended ended = shell.run(commands);
    assertThat(ended.code()).as("%s", ended.output()).isZero();
    return ended.output();
  }

  private void awaitRows(int rows) {
    Path file = fleet.directory().resolve("nodes/node-1/data/db@db/data/rows");
    Waiting.awaitTrue(rows + " rows", Duration.ofSeconds(30), () -> file.toFile().length() == rows);
  }

  @Test
  @Order(1)
  void state_thatNoBackupCovers_isAProblem_whateverWroteIt() {
    awaitRows(1);
    Waiting.awaitTrue(
        "the problem",
        Duration.ofSeconds(45),
        () -> fleet.api().get("/v1/problems").body().toString().contains("state/notes"));
    assertThat(fleet.verbs().done("get", "problems")).doesNotContain("state/watch", "state/db");
  }

  @Test
  @Order(2)
  void restoredResidentAndSchedule_findTheirData() throws Exception {
    awaitRows(1);
    done(
        """
        mycelium backup fleet.backup
        mycelium down
        mv founder lost
        mycelium restore fleet.backup
        mycelium up --detach --advertise %s
        """
            .formatted(fleet.address()));

    assertThat(done("mycelium run watch check --on node-1")).contains("run 2");
    awaitRows(2);
  }

  @Test
  @Order(3)
  void worker_getsNothing_untilTheHoldEnds() throws Exception {
    done("mycelium task submit --id held --component watch --operation check --on worker-1");
    Path state = worker.directory().resolve("nodes/worker-1/data/watch");
    Waiting.awaitTrue(
        "the refusal",
        Waiting.LIMIT,
        () -> worker.log().contains("journal end-hold") || Files.exists(state));
    assertThat(state).doesNotExist();
    // Longer than an ephemeral worker may be lost. The API refuses the fleet's token meanwhile.
    await()
        .during(Duration.ofSeconds(17))
        .atMost(Waiting.LIMIT)
        .pollInterval(Duration.ofSeconds(2))
        .untilAsserted(
            () -> assertThat(done("mycelium get nodes")).containsPattern("worker-1 .*lost"));

    assertThat(done("mycelium journal end-hold; mycelium task output held --wait --result"))
        .contains("run 1");
  }
}
