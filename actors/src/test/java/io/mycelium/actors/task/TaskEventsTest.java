package io.mycelium.actors.task;

import static io.mycelium.actors.task.Tasks.CAUSE;
import static io.mycelium.actors.task.Tasks.SEARCH;
import static io.mycelium.actors.task.Tasks.TASK;
import static io.mycelium.actors.task.Tasks.lease;
import static io.mycelium.actors.task.Tasks.node;
import static io.mycelium.actors.task.Tasks.search;
import static io.mycelium.actors.task.Tasks.work;
import static org.assertj.core.api.Assertions.assertThat;

import io.mycelium.actors.event.EventCodec;
import io.mycelium.actors.event.Golden;
import io.mycelium.actors.event.Payload;
import io.mycelium.actors.instance.AttemptFiles;
import io.mycelium.actors.task.body.Baseline;
import io.mycelium.actors.task.body.BodyDigest;
import io.mycelium.actors.task.body.NetworkTask;
import io.mycelium.actors.task.body.Work;
import io.mycelium.api.Version;
import io.mycelium.api.VersionRange;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

class TaskEventsTest {
  @Test
  void events_inTheirStoredForm_areReadAndWrittenAsEver() {
    Golden.verify(
        TaskEvent.class,
        TaskActor.EVENTS,
        List.of(
            new TaskEvent.Submitted(TASK, search(), BodyDigest.of(search()), CAUSE.withTask(TASK)),
            new TaskEvent.Placed(
                2, node(3), 4, List.of(new NetworkTask.Need(SEARCH, VersionRange.parse("1.0.0")))),
            new TaskEvent.Running(2, List.of(lease(2, node(3), SEARCH))),
            new TaskEvent.Rebound(
                2,
                List.of(new NetworkTask.Need(SEARCH, VersionRange.parse("1.0.0"))),
                List.of(lease(2, node(3), SEARCH))),
            new TaskEvent.AttemptLost(2, "node lost", true),
            new TaskEvent.Retried(2, CAUSE.withTask(TASK)),
            new TaskEvent.IsolationRaised(2, "ran on a node when that ended"),
            new TaskEvent.Held(2),
            new TaskEvent.Adoptable(2, "a1", false, Instant.EPOCH),
            new TaskEvent.Paused(
                2,
                "its node was lost",
                Duration.ofMinutes(1),
                Instant.EPOCH,
                Instant.ofEpochSecond(60),
                true),
            new TaskEvent.Adopted(
                2, List.of(lease(2, node(3), SEARCH)), Duration.ofMinutes(1), Instant.EPOCH),
            new TaskEvent.AttemptFailed(2, "boom", 1, Duration.ofSeconds(1)),
            new TaskEvent.PredecessorSucceeded(TASK, List.of(Tasks.BOOK)),
            new TaskEvent.LogKept(2, Tasks.LOG),
            new TaskEvent.Preferred(2, List.of(node(3))),
            new TaskEvent.CancelRequested(2, "ada"),
            new TaskEvent.Succeeded(2, new byte[] {4, 5}),
            new TaskEvent.Failed(2, "boom"),
            new TaskEvent.Cancelled(2, "stopped on request"),
            new TaskEvent.StaleRefused(1, 2, "succeeded")));
  }

  @Test
  void retry_withAnotherBaseline_hasTheNextVersion() {
    Baseline baseline = new Baseline(Version.parse("1.0.0"), false, List.of(), Map.of());

    Golden.verify(TaskActor.EVENTS, new TaskEvent.Retried(2, CAUSE.withTask(TASK), baseline));
  }

  @Test
  void events_withFiles_keepTheirStoredForm() {
    NetworkTask body = Tasks.reading(Tasks.BOOK);
    List<TaskEvent> events =
        List.of(
            new TaskEvent.Submitted(TASK, body, BodyDigest.of(body), CAUSE.withTask(TASK)),
            new TaskEvent.Succeeded(2, new byte[] {4, 5}, Tasks.FILES),
            new TaskEvent.Failed(2, "boom", Tasks.FILES),
            new TaskEvent.Cancelled(
                2, "stopped on request", new AttemptFiles(List.of(), Tasks.LOG)));

    events.forEach(event -> Golden.verify(TaskActor.EVENTS, event));
    assertThat(BodyDigest.of(body)).isNotEqualTo(BodyDigest.of(Tasks.reading()));
  }

  @Test
  void events_withCodes_keepTheirStoredForm() {
    List<TaskEvent> events =
        List.of(
            new TaskEvent.AttemptLost(2, "moved", true, true),
            new TaskEvent.AttemptFailed(2, "late", 1, Duration.ofSeconds(1), "time-limit", true),
            new TaskEvent.Failed(2, "boom", Tasks.FILES, "trapped", null),
            new TaskEvent.Cancelled(2, "silent", null, true));

    events.forEach(event -> Golden.verify(TaskActor.EVENTS, event));
  }

  @Test
  void events_withUsage_haveTheNextVersion_andKeepItWhenEncrypted() {
    List<TaskEvent> events =
        Stream.<TaskEvent.Measured>of(
                new TaskEvent.AttemptFailed(2, "boom", 1, Duration.ofSeconds(1)),
                new TaskEvent.Succeeded(2, new byte[] {4, 5}),
                new TaskEvent.Failed(2, "boom"),
                new TaskEvent.Cancelled(2, "stopped on request"))
            .<TaskEvent>map(end -> end.with(Tasks.USAGE))
            .toList();
    TaskCipher cipher = TaskCipher.of(new byte[TaskCipher.KEY_BYTES], search().work());

    events.forEach(event -> Golden.verify(TaskActor.EVENTS, event));
    assertThat(events)
        .map(event -> TaskActor.EVENTS.encode(event).version())
        .containsExactly(3, 3, 4, 4);
    assertThat(events)
        .map(
            event ->
                ((TaskEvent.Measured) TaskCipher.encrypted(event, Optional.of(cipher))).usage())
        .containsOnly(Tasks.USAGE);
  }

  @Test
  void submission_storedBeforeCapabilities_requiresNone() throws IOException {
    byte[] stored = Files.readAllBytes(Path.of("src/test/resources/events/task.submitted.v1.cbor"));

    assertThat(TaskActor.EVENTS.decode(new Payload("task.submitted", 1, stored)))
        .isEqualTo(
            new TaskEvent.Submitted(TASK, search(), BodyDigest.of(search()), CAUSE.withTask(TASK)));
  }

  @Test
  void placement_storedBeforeServices_hasNothingBesides() throws IOException {
    byte[] stored = Files.readAllBytes(Path.of("src/test/resources/events/task.placed.v1.cbor"));

    assertThat(TaskActor.EVENTS.decode(new Payload("task.placed", 1, stored)))
        .isEqualTo(new TaskEvent.Placed(2, node(3), 4, List.of()));
  }

  @Test
  void lostAttempt_storedBeforeOrderlyStops_counts() throws IOException {
    byte[] stored =
        Files.readAllBytes(Path.of("src/test/resources/events/task.attempt-lost.v1.cbor"));

    assertThat(TaskActor.EVENTS.decode(new Payload("task.attempt-lost", 1, stored)))
        .isEqualTo(new TaskEvent.AttemptLost(2, "node lost", false));
  }

  @Test
  void bodies_inTheirStoredForm_areReadAndWrittenAsEver() {
    Golden.verify(
        NetworkTask.class,
        EventCodec.of(NetworkTask.class),
        List.of(
            Tasks.machine(),
            new NetworkTask.ManageStorage(VersionRange.ANY, work("put")),
            new NetworkTask.NetworkCoordination(
                VersionRange.parse("[1.0.0,2.0.0)"),
                Tasks.demanding(
                    new Work.Requirements(5, "north", node(1), List.of(node(2)), List.of("qemu")))),
            search()));
  }

  @Test
  void digest_ofABody_isTheOneThatWasEver() {
    assertThat(BodyDigest.of(search()).hex())
        .isEqualTo("e00243634cc60a64886d1f59434ceb64657faa5e611a461fdbe1bab6c3936026");
    assertThat(BodyDigest.of(search(work("index")))).isNotEqualTo(BodyDigest.of(search()));
  }

  @Test
  void submission_withOptions_keepsItsFormAndDigest() throws IOException {
    NetworkTask body =
        Tasks.with(
            "retries=2 priority=-5 at=2027-01-01T03:00:00Z after=b,a cpus=0.5 where=disk=ssd");
    TaskEvent event = new TaskEvent.Submitted(TASK, body, BodyDigest.of(body), CAUSE);
    Path file = Path.of("src/test/resources/events/task.submitted.v3.options.cbor");
    Payload stored = new Payload("task.submitted", 3, Files.readAllBytes(file));

    assertThat(TaskActor.EVENTS.encode(event)).isEqualTo(stored);
    assertThat(TaskActor.EVENTS.decode(stored)).isEqualTo(event);
    assertThat(BodyDigest.of(body)).isNotEqualTo(BodyDigest.of(search()));
    assertThat(Tasks.with("retries=0 priority=0 cpus=0")).isEqualTo(search());
  }
}
