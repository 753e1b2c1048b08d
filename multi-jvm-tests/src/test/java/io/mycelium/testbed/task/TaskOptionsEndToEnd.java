package io.mycelium.testbed.task;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import io.mycelium.api.TaskId;
import io.mycelium.fleet.api.TaskSubmission;
import io.mycelium.fleet.client.FleetClient;
import io.mycelium.fleet.client.Task;
import io.mycelium.fleet.routes.TasksApi.Submitted;
import io.mycelium.testbed.Fleet;
import io.mycelium.testbed.FleetExtension;
import io.mycelium.testbed.FleetPlan;
import io.mycelium.testbed.Internals;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.stream.IntStream;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;

/** Retries, priorities, start times, predecessors, CPUs and labels on a fleet of two nodes. */
@Tag("programs")
final class TaskOptionsEndToEnd {
  private static final Duration LIMIT = Duration.ofSeconds(90);

  @RegisterExtension
  static final FleetExtension FLEET =
      FleetExtension.of(
          FleetPlan.aFleet()
              .withNodes(2)
              .withSetting("mycelium.cpus", "2")
              .withSetting("mycelium.nodes.node-2.labels.disk", "ssd")
              .publishing("network-services", "10m"));

  private final Fleet fleet = FLEET.fleet();

  /** Publishes a program that runs its input as a script. */
  @BeforeAll
  static void publish() throws IOException {
    Path folder = Files.createDirectories(FLEET.fleet().work().resolve("script"));
    Files.writeString(
        folder.resolve("component.yaml"),
        "component: script\noperations: {main: {command: [sh, -e]}, flaky: {command: [sh, flaky.sh]}}");
    Files.writeString(
        folder.resolve("flaky.sh"),
        "echo try $MYCELIUM_ATTEMPT >&2; test $MYCELIUM_ATTEMPT = 3 && echo at last");
    FLEET.fleet().verbs().done("publish", folder.toString());
  }

  private FleetClient client() {
    return FleetClient.of(
        List.of(Internals.base(fleet.anyReady().api())), Internals.token(fleet), "");
  }

  private static TaskSubmission script(String id, String text) {
    return TaskSubmission.of(new TaskId(id), "script", "main", text.getBytes(UTF_8));
  }

  private String done(String line) {
    return fleet.verbs().done(line.split(" ", -1));
  }

  private String refused(String line) {
    return fleet.verbs().refused(line.split(" ", -1));
  }

  private Task ended(TaskSubmission task) {
    return client().await(task.id(), LIMIT);
  }

  private String result(TaskSubmission task) {
    return new String(ended(task).result(), UTF_8).strip();
  }

  private void submit(List<TaskSubmission> tasks) {
    assertThat(client().submitAll(tasks)).allMatch(Submitted::wasAccepted);
  }

  @Test
  void retries_repeatProgramsAndJavaOperations_andTheAuditSaysSo() {
    assertThat(
            done(
                "task submit --id flaky --component script --operation flaky --retries 2 --where disk=ssd --wait"))
        .contains("at last");
    assertThat(done("run script flaky --retries 2 --priority -1 --at +1s --after flaky"))
        .contains("at last");
    assertThat(done("describe task flaky"))
        .containsPattern("retries: +2")
        .containsPattern("where: .*disk=ssd")
        .containsPattern("node: +node-2");
    assertThat(done("describe node node-2")).containsPattern("labels: .*disk=ssd");
    assertThat(done("task logs flaky --attempt 1")).contains("try 1");
    assertThat(done("audit why task flaky"))
        .contains(
            "(--retries 2 --where disk=ssd)", "Attempt 2 failed, so retry 2 was due after 2 s");
    assertThat(
            refused(
                "task submit --component network-services --operation unknown --retries 1 --cpus 1 --wait"))
        .containsPattern("attempt: +2");
  }

  @Test
  void timeLimit_failsTheTask_andItsEventHasTheCode() {
    TaskSubmission slow = script("slow", "sleep 60").withOption("time-limit", "2s");
    submit(List.of(slow));

    assertThat(ended(slow).reason()).startsWith("ran longer than its time limit");
    assertThat(done("describe task slow -o json")).containsPattern("\"code\" ?: ?\"time-limit\"");
    assertThat(done("events --id Task|slow -o json"))
        .containsPattern("\"code\" ?: ?\"time-limit\"");
  }

  @Test
  void after_passesOutputsOn_inAnyOrderOfABatch() {
    TaskSubmission a = script("a", "sleep 1; printf 1 >$MYCELIUM_OUTPUTS/n");
    TaskSubmission b = script("b", "tr 1 2 <$MYCELIUM_INPUTS/n >$MYCELIUM_OUTPUTS/n").after(a.id());
    TaskSubmission c = script("c", "cd $MYCELIUM_INPUTS; cat a/n b/n").after(a.id()).after(b.id());
    submit(List.of(c, b, a));

    assertThat(result(c)).isEqualTo("12");
    submit(List.of(c, b, a));
    assertThat(done("audit why task c")).contains("Task b, which task c waited for", "'b/n'");
    assertThat(done("task rerun c")).contains("are equal");
  }

  @Test
  void after_passesAFailureOn_untilAllAreRetried() {
    TaskSubmission root = script("root", "echo no disk >&2; test $MYCELIUM_ATTEMPT = 2");
    TaskSubmission child = script("child", "true").after(root.id());
    TaskSubmission leaf = script("leaf", "echo ran").after(child.id());
    submit(List.of(root, child, leaf));

    assertThat(ended(leaf).reason())
        .contains("[predecessor-failed] predecessor root failed", "no disk");
    List.of("root --force", "child", "leaf").forEach(id -> done("task retry " + id));
    assertThat(result(leaf)).isEqualTo("ran");
    assertThat(done("audit why task root")).contains("retried task root with --force");
  }

  @Test
  void after_anUnknownTaskOrInACycle_isRefused() {
    String submit = "task submit --id x --component script --operation main --after ";
    assertThat(refused(submit + "y")).contains("there is no task 'y'");
    assertThat(refused(submit + "x")).contains("cycle");
    TaskSubmission x = script("x", "true").after(new TaskId("y"));
    assertThatThrownBy(() -> submit(List.of(x, script("y", "true").after(x.id()))))
        .hasMessageContaining("cycle: x after y after x");
    assertThat(client().task(x.id())).isEmpty();
  }

  @Test
  void cpus_neverExceedThoseOfTheNode() {
    String alone = "cd $MYCELIUM_STATE; mkdir lock; sleep 0.2; rmdir lock";
    List<TaskSubmission> tasks =
        IntStream.range(0, 8).mapToObj(i -> script("alone-" + i, alone).withCpus(1.5)).toList();
    submit(tasks);

    assertThat(tasks).map(this::ended).allMatch(Task::hasSucceeded);
  }

  private Optional<TaskId> running(List<TaskSubmission> tasks) {
    return tasks.stream()
        .map(TaskSubmission::id)
        .filter(id -> client().task(id).orElseThrow().state().equals("running"))
        .findFirst();
  }

  @Test
  void waitingTasks_keepTheirOptionsAcrossARestart() {
    // These ids have one hash code, so one sclerotium queues all of them.
    List<String> ids = List.of("AaAaAa", "AaAaBB", "AaBBAa", "AaBBBB", "BBAaAa");
    List<TaskSubmission> queued =
        IntStream.range(0, ids.size())
            .mapToObj(
                i ->
                    script(ids.get(i), "sleep 600")
                        .withPriority(i)
                        .withCpus(2)
                        .where("disk", "ssd"))
            .toList();
    queued.forEach(client()::submit);
    Instant at = InstantSource.system().instant().plusSeconds(30);
    TaskSubmission timed = script("timed", "date +%s").at(at);
    TaskSubmission dependant = script("dependant", "echo ran").after(timed.id());
    submit(List.of(timed, dependant));

    fleet.killAll();
    fleet.up();

    assertThat(Long.parseLong(result(timed))).isGreaterThanOrEqualTo(at.getEpochSecond());
    assertThat(result(dependant)).isEqualTo("ran");
    List<Integer> priorities = new ArrayList<>();
    while (priorities.size() < ids.size()) {
      TaskId next =
          await().atMost(LIMIT).until(() -> running(queued), Optional::isPresent).orElseThrow();
      priorities.add(ids.indexOf(next.value()));
      client().cancel(next);
    }
    // The first has started while the shards were still moving.
    assertThat(priorities.subList(1, ids.size()).reversed()).isSorted();
  }
}
