package io.mycelium.testbed.fault;

import static org.assertj.core.api.Assertions.assertThat;

import io.mycelium.testbed.TestProcesses;
import io.mycelium.testbed.TestPrograms;
import io.mycelium.testbed.Verbs;
import io.mycelium.testbed.Waiting;
import io.mycelium.testbed.Wardens;
import io.mycelium.testbed.support.TextFiles;
import io.mycelium.testbed.support.WorkerFleet;
import io.mycelium.testbed.support.WorkerFleet.Worker;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Objects;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Programs on a member and on a worker, whose JVMs and wardens are killed again and again. */
@Tag("long-work")
final class LongWorkEndToEnd {
  private static final int FAULTS =
      Integer.parseInt(System.getenv().getOrDefault("MYCELIUM_LONG_WORK_FAULTS", "6"));

  /** Uses its own files and its secret all the time. */
  private static final String COUNTER =
      """
      i=0
      until [ -e "$MYCELIUM_STATE/$MYCELIUM_TASK.stop" ]; do
        busybox cat count.sh "$MYCELIUM_SECRETS/key" >/dev/null || exit 1
        i=$((i + 1))
        echo $i; echo "line $i" >&2; echo "$MYCELIUM_ATTEMPT" >>"$MYCELIUM_STATE/$MYCELIUM_TASK"
        busybox sleep 0.2
      done
      """;

  private static final String COMPONENTS =
      """
      set -e; cd "$1"
      mkdir -p root/bin plain boxed && cp "$(command -v busybox)" root/bin
      tar -cf layer.tar -C root .
      umoci init --layout image
      umoci new --image image:latest
      umoci raw add-layer --image image:latest layer.tar
      for name in plain boxed; do
        printf %s "$2" >$name/count.sh
        cat >$name/component.yaml <<END
      component: $name
      memory: 32 MiB
      operations:
        count: {command: [/bin/busybox, sh, count.sh]}
        serve:
          command: [/bin/busybox, sh, -c, 'busybox httpd -p 127.0.0.1:\\$PORT; . ./count.sh']
          health: {http: /count.sh}
      END
      done
      echo 'image: oci:../image:latest' >>boxed/component.yaml
      """;

  private final WorkerFleet fleet = new WorkerFleet();
  private final Verbs verbs = fleet.verbs();

  /** A program that adds its attempt's number to a file in its state folder at each count. */
  private record Counter(String task, Path file) {
    List<String> counts() {
      return Files.exists(file) ? TextFiles.read(file).lines().toList() : List.of();
    }

    void awaitMore() {
      int before = counts().size();
      Waiting.awaitTrue(task + " to count on", Waiting.LIMIT, () -> counts().size() > before + 3);
      assertThat(counts()).as("the attempts of %s", task).containsOnly("1");
    }

    void stop() throws IOException {
      Files.createFile(Path.of(file + ".stop"));
    }
  }

  @AfterEach
  void stop() {
    fleet.close();
  }

  private static Path node(Path machine) {
    return machine.resolve("nodes", Wardens.firstNode(machine).name());
  }

  private static Counter counter(String task, String component, Path machine) {
    Counter counter = new Counter(task, node(machine).resolve("data", component, task));
    counter.awaitMore();
    return counter;
  }

  private Counter submit(String task, String component, Path machine, String option) {
    verbs.done(
        "task",
        "submit",
        "--id",
        task,
        "--component",
        component,
        "--operation",
        "count",
        "--on",
        Wardens.firstNode(machine).name(),
        "--option",
        "lost-after=10min",
        "--option",
        option);
    return counter(task, component, machine);
  }

  private void publish() throws IOException {
    TestPrograms.done(
        TestPrograms.builder(
            List.of("sh", "-c", COMPONENTS, "sh", fleet.work().toString(), COUNTER)));
    verbs.done(
        "release", "install-bundled", "image-tools", "--home", System.getProperty("mycelium.home"));
    Path secret = Files.writeString(fleet.work().resolve("secret"), "s3cret");
    for (String name : List.of("plain", "boxed")) {
      verbs.done("publish", fleet.work().resolve(name).toString());
      verbs.done("secret", "set", name, "key", "--file", secret.toString());
    }
  }

  private static void awaitNextJvm(Path machine, long last) {
    Waiting.awaitTrue(
        "the next JVM",
        Waiting.LIMIT,
        () -> {
          Wardens.Node node = Wardens.firstNode(machine);
          return node.pid() != last && node.isReady();
        });
  }

  private static void killJvm(Path machine) {
    long jvm = Wardens.firstNode(machine).pid();
    TestProcesses.kill(jvm, Waiting.LIMIT);
    awaitNextJvm(machine, jvm);
  }

  private static void killWardenAndJvm(Path machine) {
    long jvm = Wardens.firstNode(machine).pid();
    TestProcesses.kill(Wardens.pid(machine), Waiting.LIMIT);
    TestProcesses.kill(jvm, Waiting.LIMIT);
  }

  private static void awaitStatus(Worker worker, String task, String state) {
    String line = "task %s (attempt 1) %s".formatted(task, state);
    Waiting.awaitTrue(
        line, Waiting.LIMIT, () -> worker.verbs().run("status").output().contains(line));
  }

  /**
   * The member is away for longer than the lease. One program ends before the lease, and one after.
   */
  private void outage(Worker worker, int number) throws IOException {
    Counter early = submit("early-" + number, "plain", worker.directory(), "priority=0");
    Counter late = submit("late-" + number, "plain", worker.directory(), "on-cut-off=10min");
    late.awaitMore();
    killWardenAndJvm(fleet.directory());
    early.stop();
    awaitStatus(worker, "boxed", "has been paused");
    late.awaitMore();
    late.stop();
    awaitStatus(worker, late.task(), "has ended");
    verbs.done("up", "--detach");
    assertWhole(early);
    assertWhole(late);
  }

  private void fault(Worker worker, int number) throws IOException {
    switch (number % 6) {
      case 0 -> outage(worker, number);
      case 1 -> killJvm(worker.directory());
      case 2 -> {
        killWardenAndJvm(worker.directory());
        awaitStatus(worker, "boxed", "has been paused");
        worker.verbs().done("up", "--detach");
      }
      case 3 -> {
        // The second one dies during its adoptions.
        killJvm(worker.directory());
        killJvm(worker.directory());
      }
      case 4 -> {
        TestProcesses.kill(Wardens.pid(worker.directory()), Waiting.LIMIT);
        worker.verbs().done("up", "--detach");
      }
      default -> killJvm(fleet.directory());
    }
  }

  private void assertWhole(Counter counter) {
    fleet.tasks().awaitSuccess(counter.task());
    assertThat(counter.counts()).containsOnly("1");
    List<String> numbers =
        IntStream.rangeClosed(1, counter.counts().size()).mapToObj(Integer::toString).toList();
    assertThat(verbs.done("task", "output", counter.task(), "--stdout").lines()).isEqualTo(numbers);
    assertThat(
            verbs
                .done("task", "logs", counter.task())
                .lines()
                .map(line -> line.replaceFirst(".*line ", "")))
        .isEqualTo(numbers);
  }

  @Test
  void counters_liveThroughFaultsInTheirFirstAttempt_andDownLeavesNothing() throws IOException {
    verbs.done("up", "--advertise", fleet.address(), "--detach");
    Worker worker = fleet.join("worker");
    publish();
    List<Counter> tasks =
        List.of(
            submit("boxed", "boxed", worker.directory(), "cpus=0.5"),
            submit("plain", "plain", fleet.directory(), "cpus=0.5"));
    verbs.done(
        "resident",
        "add",
        "web",
        "--component",
        "plain",
        "--operation",
        "serve",
        "--on",
        "node=" + worker.name());
    Counter resident = counter("resident.web.1", "plain", worker.directory());

    for (int number = 0; number < FAULTS; number++) {
      fault(worker, number);
      tasks.forEach(Counter::awaitMore);
      resident.awaitMore();
    }

    for (Counter task : tasks) {
      task.stop();
      assertWhole(task);
    }
    Path ofMember = node(fleet.directory()).resolve("attempts");
    Waiting.awaitTrue(
        "the removal of the folders",
        Waiting.LIMIT,
        () -> Objects.requireNonNull(ofMember.toFile().list()).length == 0);
    assertThat(fleet.violations()).isEmpty();

    Path secrets = node(worker.directory()).resolve("attempts", resident.task() + "@1", "secrets");
    killWardenAndJvm(worker.directory());
    assertThat(secrets).isNotEmptyDirectory();
    worker.verbs().done("down");
    assertThat(TestProcesses.of(worker.directory())).isEmpty();
    assertThat(secrets).doesNotExist();
  }
}
