package io.mycelium.testbed.worker;

import static org.assertj.core.api.Assertions.assertThat;

import io.mycelium.testbed.TestProcesses;
import io.mycelium.testbed.Verbs;
import io.mycelium.testbed.Waiting;
import io.mycelium.testbed.support.WorkerFleet;
import io.mycelium.testbed.support.WorkerFleet.Worker;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** A worker whose only member is down for a while. */
@Tag("workers")
final class OfflineWorkerEndToEnd {
  private static final String SENSOR = "86391";
  private static final String BRIEF = "86392";

  private final WorkerFleet fleet = new WorkerFleet();
  private final Verbs verbs = fleet.verbs();

  @AfterEach
  void stop() {
    fleet.close();
  }

  private void publish() throws IOException {
    Path folder = Files.createDirectories(fleet.work().resolve("sensor"));
    Files.writeString(
        folder.resolve("component.yaml"),
        """
        component: sensor
        memory: 16 MiB
        operations:
          sensor: {command: [sh, -c, "echo measuring >&2; exec sleep %s"]}
          brief: {command: [sh, -c, "exec sleep %s"]}
        """
            .formatted(SENSOR, BRIEF));
    verbs.done("publish", folder.toString());
  }

  private static String[] add(String name, String offline) {
    return new String[] {
      "resident",
      "add",
      name,
      "--component",
      "sensor",
      "--operation",
      name,
      "--on",
      "node=worker-1",
      "--offline",
      offline
    };
  }

  private static Optional<Long> program(Worker worker, String seconds) {
    return ProcessHandle.of(worker.pid()).stream()
        .flatMap(ProcessHandle::descendants)
        .filter(process -> process.info().commandLine().orElse("").matches("\\S*sleep " + seconds))
        .map(ProcessHandle::pid)
        .findFirst();
  }

  /** The folders of the logs that the fleet does not have yet, and their segments. */
  private static Stream<Path> unsentLogs(Worker worker) {
    return children(worker.directory().resolve("nodes/" + worker.name() + "/attempt-logs/running"))
        .flatMap(folder -> Stream.concat(Stream.of(folder), children(folder)));
  }

  private static Stream<Path> children(Path folder) {
    return Stream.ofNullable(folder.toFile().list()).flatMap(Stream::of).map(folder::resolve);
  }

  private static long awaitSensor(Worker worker, String logged) {
    Waiting.awaitTrue(
        logged,
        Waiting.LIMIT,
        () -> worker.log().contains(logged) && program(worker, SENSOR).isPresent());
    return program(worker, SENSOR).orElseThrow();
  }

  @Test
  void resident_runsOnWithoutALink_andAfterAReboot_andItsRunsReachTheAudit() throws IOException {
    verbs.done("up", "--advertise", fleet.address(), "--detach");
    Worker worker = fleet.join("worker");
    publish();
    assertThat(verbs.refused(add("sensor", "1s")))
        .contains("offline is 1s", "from 30 s to 365 days");
    assertThat(
            verbs.refused(
                "task",
                "submit",
                "--component",
                "sensor",
                "--operation",
                "sensor",
                "--option",
                "offline=1h"))
        .contains("only a resident");
    assertThat(verbs.done(add("sensor", "1h"))).contains("keeps no output files");
    verbs.done(add("brief", "30s"));
    verbs.done("wait", "resident", "brief", "--for", "state=running");
    assertThat(verbs.done("export")).containsPattern("offline: \"?1h");
    long first = awaitSensor(worker, "connected to");

    verbs.done("down");
    Waiting.awaitTrue(
        "the end of the short time",
        Waiting.LIMIT,
        () -> worker.log().contains("its offline time was over"));
    assertThat(program(worker, BRIEF)).isEmpty();
    assertThat(program(worker, SENSOR)).contains(first);
    assertThat(worker.verbs().run("status").output()).contains("runs only its offline residents");

    TestProcesses.kill(first, Waiting.LIMIT);
    var _ = awaitSensor(worker, "as attempt 1001");
    Waiting.awaitTrue(
        "a line on the disk",
        Waiting.LIMIT,
        () ->
            unsentLogs(worker)
                .anyMatch(
                    file -> file.toString().contains("@1001/") && file.toFile().length() > 0));
    ProcessHandle jvm = ProcessHandle.of(worker.pid()).orElseThrow();
    Stream.concat(jvm.parent().stream(), Stream.concat(Stream.of(jvm), jvm.descendants()))
        .toList()
        .forEach(
            process -> {
              process.destroyForcibly();
              process.onExit().join();
            });
    worker.verbs().done("up", "--detach");
    var _ = awaitSensor(worker, "as attempt 1002");
    assertThat(program(worker, BRIEF)).isEmpty();

    verbs.done("up", "--detach");
    Waiting.awaitTrue(
        "the last run in the audit",
        Waiting.LIMIT,
        () -> verbs.done("audit", "why", "resident", "sensor").contains("as attempt 1002"));
    assertThat(verbs.done("audit", "why", "resident", "sensor"))
        .contains("without a link, as attempt 1,", "without a link, as attempt 1001,");
    verbs.done("wait", "resident", "brief", "--for", "state=running");
    Waiting.awaitTrue(
        "the upload of the logs",
        Waiting.LIMIT,
        () -> unsentLogs(worker).noneMatch(file -> file.toString().contains("resident.sensor.1@")));
    worker.verbs().done("down");
    for (String attempt : List.of("1", "1001", "1002")) {
      assertThat(verbs.done("task", "logs", "resident.sensor.1", "--attempt", attempt))
          .contains("measuring");
    }
    assertThat(fleet.violations()).isEmpty();
  }
}
