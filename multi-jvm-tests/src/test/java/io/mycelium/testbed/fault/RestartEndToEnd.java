package io.mycelium.testbed.fault;

import static org.assertj.core.api.Assertions.assertThat;

import io.mycelium.testbed.Internals;
import io.mycelium.testbed.TestProcesses;
import io.mycelium.testbed.TestPrograms;
import io.mycelium.testbed.Verbs;
import io.mycelium.testbed.Waiting;
import io.mycelium.testbed.Wardens;
import io.mycelium.testbed.support.TextFiles;
import io.mycelium.testbed.support.WorkerFleet;
import io.mycelium.testbed.support.WorkerFleet.Worker;
import io.mycelium.testbed.support.WrittenComponent;
import java.io.File;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Restarts a detached worker, and a member below the main process of a unit. */
@Tag("long-work")
final class RestartEndToEnd {
  /** A program that notes its attempt at each count, and an installation like a worker's. */
  private static final String FILES =
      """
      set -e; cd "$1"; mkdir -p count other/lib
      cat >count/count.sh <<'END'
      until [ -e "$MYCELIUM_STATE/stop" ]; do
        echo "$MYCELIUM_ATTEMPT" >>"$MYCELIUM_STATE/$MYCELIUM_TASK"; sleep 0.2
      done
      END
      echo '{component: count, memory: 32 MiB, operations: {main: {command: [sh, count.sh]}}}' >count/component.yaml
      cp -R "$2/launcher/bin" "$2/launcher/libexec" other
      ln -s "$3" other/runtime
      ln -s "$2"/node-app/target/mycelium/lib/*.jar other/lib
      rm other/lib/pekko-cluster_* other/lib/pekko-remote* other/lib/h2* other/lib/jetty*
      echo the-full-archive >other/libexec/full-archive
      """;

  /** A Java component whose {@code stop} needs the fleet's store. */
  private static final String SAVER =
      """
      package demo;
      import io.mycelium.api.*;
      import java.nio.file.*;
      public final class Main implements Component {
        private ComponentContext context;
        public void start(ComponentContext c) { context = c; }
        public byte[] run(TaskContext t) throws Exception {
          Files.writeString(context.data().path().resolve("attempt-" + t.attempt()), "");
          Thread.currentThread().join();
          return new byte[0];
        }
        public void stop() throws Exception {
          context.keyValue().get("key");
          Files.writeString(context.data().path().resolve("stops"), "x",
              StandardOpenOption.CREATE, StandardOpenOption.APPEND);
        }
      }
      """;

  private final WorkerFleet fleet = new WorkerFleet();
  private final Verbs verbs = fleet.verbs();
  private final Path member = fleet.directory();
  private final Path other = fleet.work().resolve("other");

  @AfterEach
  void stop() {
    fleet.close();
  }

  private static Path state(Path machine) {
    return machine.resolve("nodes", Wardens.firstNode(machine).name(), "data", "count");
  }

  /** Waits until the task counts on, and returns the attempts that have counted. */
  private static List<String> attempts(Path machine, String task) {
    File file = state(machine).resolve(task).toFile();
    long before = file.length();
    Waiting.awaitTrue(task + " to count on", Waiting.LIMIT, () -> file.length() > before + 6);
    return TextFiles.read(file.toPath()).lines().distinct().toList();
  }

  private void submit(Path machine, String task, String option) {
    verbs.done(
        "task submit --component count --operation main --id %s --on %s --option %s"
            .formatted(task, Wardens.firstNode(machine).name(), option)
            .split(" "));
    assertThat(attempts(machine, task)).containsExactly("1");
  }

  private Process startAsUnit() throws IOException {
    TestPrograms.done(
        TestPrograms.builder(
            List.of(
                "sh",
                "-c",
                FILES,
                "sh",
                fleet.work().toString(),
                Internals.home().toString(),
                System.getProperty("java.home"))));
    Path log = fleet.work().resolve("unit.log");
    ProcessBuilder unit = Internals.builder(verbs, Map.of("MYCELIUM_SUPERVISE", "true"), "up");
    unit.command().addAll(List.of("--advertise", fleet.address()));
    Process main = unit.redirectOutput(log.toFile()).start();
    Waiting.awaitTrue("the member", Waiting.LIMIT, () -> TextFiles.read(log).contains("READY"));
    return main;
  }

  private void restartWorker(Worker worker) throws IOException {
    Path machine = worker.directory();
    Verbs next = Internals.newVerbs(other, fleet.work(), machine);
    long before = worker.pid();
    Files.writeString(machine.resolve("mycelium.conf"), "mycelium.start-limit = soon");
    assertThat(next.refused("restart")).contains("not restarted", "start-limit");
    assertThat(worker.pid()).isEqualTo(before);

    Files.writeString(machine.resolve("mycelium.conf"), "mycelium.zone = east");
    assertThat(next.done("restart")).contains("go on: 1\n", "start again: repeated\n");

    assertThat(attempts(machine, "far")).containsExactly("1");
    assertThat(attempts(machine, "repeated")).containsExactly("1", "2");
    assertThat(fleet.facts(worker).path("zone").asText()).isEqualTo("east");
    assertThat(TextFiles.read(Path.of("/proc/" + worker.pid(), "cmdline"))).contains("/other/lib/");
    assertThat(verbs.done("audit", "why", "task", "far")).contains("restarted on purpose");
  }

  private void restartMember(Process main) {
    assertThat(Internals.newVerbs(other, fleet.work(), member).refused("restart"))
        .contains("not restarted", "install the-full-archive");
    long killed = Wardens.pid(member);
    TestProcesses.kill(killed, Waiting.LIMIT);
    Waiting.awaitTrue(
        "the next warden",
        Waiting.LIMIT,
        () -> Wardens.pid(member) != killed && verbs.run("restart", "--dry-run").code() == 0);
    long before = Wardens.firstNode(member).pid();

    assertThat(verbs.done("restart")).contains("go on: 1\n", "start again: none");

    assertThat(Wardens.firstNode(member).pid()).isNotEqualTo(before);
    assertThat(main.children().map(ProcessHandle::pid)).contains(Wardens.pid(member));
    assertThat(attempts(member, "near")).containsExactly("1");
  }

  /** Runs the Java component on a machine, and restarts that. */
  private void restartUnderJava(Path machine, Verbs its, String kept) {
    String node = Wardens.firstNode(machine).name();
    Path data = state(machine).resolveSibling("saver");
    String task = "saver-" + node;
    verbs.done(
        "task submit --component saver --operation main --id %s --on %s"
            .formatted(task, node)
            .split(" "));
    Waiting.awaitTrue(task, Waiting.LIMIT, () -> Files.exists(data.resolve("attempt-1")));

    assertThat(its.done("restart")).contains("go on: " + kept, "start again: " + task);

    assertThat(data.resolve("stops")).hasContent("x");
    Waiting.awaitTrue(task, Waiting.LIMIT, () -> Files.exists(data.resolve("attempt-2")));
    assertThat(verbs.done("audit", "why", "task", task)).contains("on purpose");
  }

  @Test
  void restart_stopsJavaComponents_withAndWithoutProgramsToKeep() throws Exception {
    Process main = startAsUnit();
    try {
      verbs.done("publish", fleet.work().resolve("count").toString());
      fleet.publish(
          "saver",
          new WrittenComponent("saver", "1.0.0", SAVER, "", "", "")
              .prepare(Internals.home(), fleet.work()));
      submit(member, "near", "priority=0");

      restartUnderJava(member, verbs, "1");
      assertThat(attempts(member, "near")).containsExactly("1");
      Worker worker = fleet.join("worker");
      restartUnderJava(worker.directory(), worker.verbs(), "0");

      Path stops = state(member).resolveSibling("saver/stops");
      main.destroy();
      assertThat(main.waitFor(Waiting.LIMIT)).isTrue();
      assertThat(stops).hasContent("xx");
    } finally {
      main.destroyForcibly();
    }
  }

  @Test
  void restart_keepsPrograms_appliesSettings_andChangesTheInstallation() throws Exception {
    Process main = startAsUnit();
    try {
      Worker worker = fleet.join("worker");
      verbs.done("publish", fleet.work().resolve("count").toString());
      submit(member, "near", "priority=0");
      submit(worker.directory(), "far", "priority=0");
      submit(worker.directory(), "repeated", "lost-after=0s");

      restartWorker(worker);
      restartMember(main);

      assertThat(attempts(worker.directory(), "far")).containsExactly("1");
      Files.createFile(state(worker.directory()).resolve("stop"));
      fleet.tasks().awaitSuccess("far");
      assertThat(fleet.violations()).isEmpty();
      main.destroy();
      assertThat(main.waitFor(Waiting.LIMIT)).isTrue();
      assertThat(main.exitValue()).isEqualTo(143);
      assertThat(TestProcesses.of(member)).isEmpty();
    } finally {
      main.destroyForcibly();
    }
  }
}
