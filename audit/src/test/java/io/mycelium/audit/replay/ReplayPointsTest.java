package io.mycelium.audit.replay;

import static io.mycelium.audit.replay.WrittenLog.NODE;
import static io.mycelium.audit.replay.WrittenLog.second;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.mycelium.actors.event.Cause;
import io.mycelium.actors.task.TaskEvent;
import io.mycelium.api.ComponentId;
import io.mycelium.api.TaskId;
import io.mycelium.audit.saved.Borrowing;
import io.mycelium.audit.saved.Lender;
import io.mycelium.fleet.api.Resource;
import io.mycelium.fleet.api.ResourceKind;
import io.mycelium.runtime.lifecycle.ComponentEvent;
import io.mycelium.runtime.lifecycle.Lease;
import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.Arrays;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The replay from the start of the log is the oracle of that from a saved point. */
final class ReplayPointsTest {
  private static final ComponentId COUNTER = new ComponentId("counter");

  @TempDir private Path folder;
  private String basis = "";

  /** Task n starts at second 2n, beside one that never ends; the slot changes now and then. */
  private static WrittenLog history(int tasks, String reason) {
    WrittenLog log = new WrittenLog();
    log.download("counter", "t1");
    log.load("counter", "t1");
    log.download("other", "long");
    log.load("other", "long");
    log.submit("long", "other");
    log.task("long", new TaskEvent.Running(1, List.of(log.grant("other", "long"))));
    for (int n = 1; n <= tasks; n++) {
      String task = "t" + n;
      log.at(2L * n);
      log.submit(task, "counter");
      if (n % 5 == 0) {
        log.unload("counter", "idle");
        if (n % 10 == 0) {
          log.expire("counter");
          log.download("counter", task);
        }
        log.load("counter", task);
      }
      Lease lease = log.grant("counter", task);
      log.task(task, new TaskEvent.Running(1, List.of(lease)));
      log.at(2L * n + 1);
      log.instance("counter", new ComponentEvent.LeaseReleased(lease));
      log.task(task, new TaskEvent.Failed(1, reason));
      if (n % 7 == 0) {
        log.task("t" + (n - 6), new TaskEvent.Retried(1, Cause.of("bob", "retry")));
      }
    }
    return log;
  }

  @Test
  void answers_atEveryTime_equalThoseWithoutPoints() {
    WrittenLog log = history(16, "broken");
    ReplayPoints points = saved(log, 5);

    for (int second = 2; second <= 34; second++) {
      assertSameAnswers(log, points, second);
    }
  }

  @Test
  void answers_fromBorrowedPoints_equalThoseWithoutPoints(@TempDir Path own) {
    WrittenLog log = history(16, "broken");
    ReplayPoints lent = saved(log, 5);
    Lender lender =
        new Lender() {
          @Override
          public byte[] read(Path file, long offset, int length) {
            try (InputStream in = Files.newInputStream(folder.resolve(file.getFileName()))) {
              in.skipNBytes(offset);
              return in.readNBytes(length);
            } catch (IOException e) {
              throw new UncheckedIOException(e);
            }
          }

          @Override
          public List<String> names(Path ignored) {
            return List.of(Objects.requireNonNull(folder.toFile().list()));
          }
        };
    ReplayPoints points = new ReplayPoints(own, log, () -> basis, 5);
    points.borrowFrom(new Borrowing(() -> List.of(lender), lent::savedIndex, 5));

    assertThat(points.newest(_ -> true).index()).isEqualTo(lent.savedIndex());
    assertThat(own.toFile().list()).hasSize(1);
    for (int second : List.of(2, 20, 11, 34)) {
      assertSameAnswers(log, points, second);
    }
    assertThat(own.toFile().list()).hasSizeGreaterThan(2);
  }

  @Test
  void newest_whileAnotherQueryBorrows_doesNotWait() {
    ReplayPoints points = saved(history(16, "broken"), 5);
    CompletableFuture<ReplayPoint> second = new CompletableFuture<>();
    Supplier<List<Lender>> stalled =
        () -> {
          assertThat(
                  second.completeAsync(() -> points.newest(_ -> true), Thread::startVirtualThread))
              .succeedsWithin(Duration.ofSeconds(30));
          return List.of();
        };
    points.borrowFrom(new Borrowing(stalled, points::savedIndex, 5));

    assertThat(points.newest(_ -> true).index()).isEqualTo(points.savedIndex());
    assertThat(second).isCompleted();
  }

  @Test
  void tasks_beyondTheLimit_makeRoomAsWithoutAPoint() {
    WrittenLog log = new WrittenLog();
    for (int n = 0; n < PastFleet.MAX_TASKS + 4; n++) {
      log.submit("t" + n, "counter");
      if (n == 9) {
        Stream.of("t7", "t2", "t5", "t3", "t8")
            .forEach(task -> log.task(task, new TaskEvent.Cancelled(1, "not needed")));
      }
    }
    ReplayPoint point = saved(log, 2 * PastFleet.MAX_TASKS + 10).newest(_ -> true);
    TaskWindow tasks = point.tasks();
    log.eventsAfter(point.index(), 100).forEach(row -> tasks.add(row.envelope()));

    assertThat(tasks.submitted()).isEqualTo(PastFleet.MAX_TASKS + 4);
    assertThat(tasks.ids())
        .hasSize(PastFleet.MAX_TASKS)
        .startsWith("t0", "t1", "t4", "t6", "t8", "t9")
        .endsWith("t10003");
  }

  @Test
  void answers_atARecentTime_readNoMoreOfALongerLog() throws IOException {
    long few = rowsOfRecentQueries(60);
    long many = rowsOfRecentQueries(600);

    assertThat(many).isLessThan(few + 100);
    assertThat(files()).hasSize(ReplayPoints.MAX_POINTS);
  }

  private long rowsOfRecentQueries(int tasks) {
    WrittenLog log = history(tasks, "broken");
    ReplayPoints points = saved(log, 20);
    Instant time = second(2L * tasks - 3);
    var _ = log.rowsRead();
    for (AuditQuery query :
        List.of(
            new AuditQuery.At(time, List.of(ResourceKind.INSTANCES), ""),
            new AuditQuery.Diff(time.minusSeconds(4), time),
            new AuditQuery.WhyTask(new TaskId("t" + (tasks - 3)), time, false),
            new AuditQuery.WhyInstance(NODE.value(), COUNTER, time))) {
      var _ = log.ask(query, points);
    }
    return log.rowsRead();
  }

  @Test
  void answers_withPointsOfAnotherOrALongerLog_ignoreThem() {
    var _ = saved(history(12, "broken"), 5);

    for (WrittenLog log : List.of(history(12, "another reason"), history(4, "broken"))) {
      assertSameAnswers(log, points(log, 5), 24);
    }
  }

  @Test
  void answers_withDamagedFiles_areTheSame_andTheNextSaveMendsThem() throws IOException {
    WrittenLog log = history(12, "broken");
    ReplayPoints points = saved(log, 5);
    long end = points.savedIndex();
    List<Path> files = files();
    for (int i = 0; i < files.size(); i++) {
      byte[] bytes = Files.readAllBytes(files.get(i));
      bytes[i * bytes.length / files.size()] ^= 1;
      Files.write(files.get(i), i % 3 == 1 ? Arrays.copyOf(bytes, 5 * i) : bytes);
    }

    assertSameAnswers(log, points, 30);
    assertThat(points.savedIndex()).isZero();
    points.save();
    assertThat(points.savedIndex()).isEqualTo(end);
  }

  @Test
  void answer_afterTheBasisHasChanged_checksTheWholeChainAgain() {
    WrittenLog log = history(12, "broken");
    ReplayPoints points = saved(log, 5);
    log.drop(History.Kind.INSTANCE.prefix() + NODE + "/counter", 3);
    basis = "an alarm";

    assertThatThrownBy(() -> log.ask(new AuditQuery.At(second(30), AuditQuery.KINDS, ""), points))
        .hasMessageContaining("breaks the hash chain");
  }

  private static void assertSameAnswers(WrittenLog log, ReplayPoints points, int second) {
    Instant time = second(second);
    for (AuditQuery query :
        List.of(
            new AuditQuery.At(time, AuditQuery.KINDS, ""),
            new AuditQuery.Diff(second(second / 2), time),
            new AuditQuery.WhyTask(new TaskId("t" + Math.min(second / 2, 4)), time, false),
            new AuditQuery.WhyTask(new TaskId(latest(log, time)), time, false),
            new AuditQuery.WhyTask(new TaskId("long"), time, false),
            new AuditQuery.WhyInstance(NODE.value(), new ComponentId("other"), time),
            new AuditQuery.WhyInstance(NODE.value(), COUNTER, time))) {
      assertThat(log.ask(query, points)).as("%s", query).isEqualTo(log.ask(query));
    }
  }

  private static String latest(WrittenLog log, Instant time) {
    var tasks = log.ask(new AuditQuery.At(time, List.of(ResourceKind.TASKS), "")).get("tasks");
    return ((Resource) ((List<?>) Objects.requireNonNull(tasks)).getLast()).name();
  }

  private ReplayPoints points(WrittenLog log, int spacing) {
    return new ReplayPoints(folder, log, () -> basis, spacing);
  }

  private ReplayPoints saved(WrittenLog log, int spacing) {
    ReplayPoints points = points(log, spacing);
    points.save();
    return points;
  }

  private List<Path> files() throws IOException {
    try (Stream<Path> files = Files.list(folder)) {
      return files.sorted().toList();
    }
  }
}
