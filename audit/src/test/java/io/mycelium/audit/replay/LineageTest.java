package io.mycelium.audit.replay;

import static io.mycelium.audit.replay.FileJournal.ADA;
import static io.mycelium.audit.replay.FileJournal.NOW;
import static io.mycelium.audit.replay.FileJournal.body;
import static io.mycelium.audit.replay.FileJournal.file;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.mycelium.actors.event.Cause;
import io.mycelium.actors.event.Envelope;
import io.mycelium.actors.event.TaskOrigin;
import io.mycelium.actors.instance.TaskFile;
import io.mycelium.actors.job.Batch;
import io.mycelium.actors.job.ItemPage;
import io.mycelium.actors.job.JobEvent;
import io.mycelium.actors.job.JobPlan;
import io.mycelium.actors.step.Recipe;
import io.mycelium.actors.step.StepsRecorded;
import io.mycelium.actors.task.TaskEvent;
import io.mycelium.actors.task.body.Scheduling;
import io.mycelium.api.TaskId;
import io.mycelium.fleet.api.NamedFile;
import io.mycelium.fleet.api.ResourceKind;
import io.mycelium.fleet.routes.AuditApi;
import io.mycelium.fleet.routes.AuditApi.Explanation;
import io.mycelium.fleet.routes.AuditApi.LineageTasks;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

final class LineageTest {
  private static final TaskFile BOOK = file("book", "the book");
  private static final TaskFile TOTAL = file("total", "the total");
  private static final List<ItemPage.Item> ITEMS =
      List.of(
          new ItemPage.Item("a", null, List.of(file("a", "first"))),
          new ItemPage.Item("b", null, List.of(file("b", "second"))));

  private final FileJournal log = new FileJournal();

  @Test
  void all_uploadsAndCopies_endsAtTheFirstInput() {
    TaskFile part = file("part", "a part");
    TaskFile empty = file("empty", "");
    log.plain("other", List.of(), List.of(empty));
    log.plain("split", List.of(BOOK), List.of(part, BOOK));
    log.plain("copy", List.of(part), List.of(part));
    log.plain("sum", List.of(part, empty), List.of(TOTAL));
    log.plain("later", List.of(), List.of(BOOK, part));

    Explanation why = why(TOTAL, false);

    assertThat(tasks(why)).containsExactly("sum", "split");
    assertThat(inputs(why, "made")).containsExactly("part");
    assertThat(inputs(why, "first")).containsExactly("book", "empty");
  }

  @Test
  void all_predecessor_isPreferredToEqualContent() {
    TaskFile part = file("part", "a part");
    log.plain("before", List.of(), List.of(part));
    log.plain("split", List.of(BOOK), List.of(part));
    log.plain("after", List.of(), List.of(part));
    TaskId split = new TaskId("split");
    log.submit(
        "sum",
        ADA,
        body("sum", List.of(), new Scheduling(0, 0, null, List.of(split), 0, List.of())));
    log.task("sum", ADA, new TaskEvent.PredecessorSucceeded(split, List.of(part)));
    log.succeed("sum", "", List.of(TOTAL));

    assertThat(tasks(why(TOTAL, false))).containsExactly("sum", "split");
  }

  @Test
  void all_stepsWithEqualResults_followsEachItemAndNamesTheRuns() {
    pipeline(2, false);
    log.submit("r2", ADA, body("run", List.of(BOOK), Scheduling.NONE));
    log.mark(
        "r2", "count", List.of("split"), new StepsRecorded.Item("p1", "count-p1-r1", "reused"));
    log.succeed("r2", "", List.of(TOTAL));

    Explanation why = why(TOTAL, true);

    assertThat(why.summary())
        .contains("of task sum--r1", "started by run r1 for step 'sum'", "output of run r1, run r2")
        .doesNotContain("also made");
    assertThat(tasks(why)).containsExactly("sum--r1", "count-p0-r1", "count-p1-r1", "split--r1");
    assertThat(lineage(why).tasks().get(1).says())
        .contains(
            "2 tasks of step 'count'", "inputs from step 'split'", "run r1; 1 reused by run r2");
    assertThat(lineage(why).inputs().getFirst().says())
        .isEqualTo("'ada' gave 1 first input to run r1.");
    assertThat(whyTask("count-p1-r1").summary())
        .contains("by run r1 for item 'p1' of step 'count', and reused by run r2");
    assertThat(whyTask("r1").summary()).contains("'count' succeeded", "2 ran, 0 reused");
    assertThat(tasks(whyTask("r2"))).containsExactly("count-p1-r1", "split--r1");
  }

  @Test
  void all_itemOfALaterFanOut_takesOnlyItsOwnSupplier() {
    pipeline(3, false);
    log.step("r1", "check", List.of("count"), "p1", List.of(file("stdout", "7")));
    log.succeed("check-p1-r1", "fine", List.of());

    Explanation why = why(file("stdout", "fine"), true);

    assertThat(why.summary()).contains("is the result of attempt 1 of task check-p1-r1");
    assertThat(tasks(why)).containsExactly("check-p1-r1", "count-p1-r1", "split--r1");
  }

  @Test
  void all_listsOnAFleetAndInAnExport_findsTheSameTasksInFewPasses() {
    pipeline(300, true);
    for (boolean export : List.of(false, true)) {
      var _ = log.rowsRead();

      Explanation why = why(TOTAL, export);

      assertThat(lineage(why).tasks())
          .extracting(LineageTasks::count)
          .containsExactly(1L, 300L, 1L);
      assertThat(inputs(why, "first")).containsExactly("book");
      assertThat(why.notes().toString().contains("could not be read")).isEqualTo(export);
      assertThat(log.rowsRead()).isLessThan(6L * log.size());
    }
  }

  @Test
  void why_fileOnlyInAList_isFoundOrRefusedWithTheWayOut() {
    log.plain("split", List.of(BOOK), log.listed(List.of(TOTAL)));

    assertThat(why(TOTAL, false).summary())
        .contains("the output 'total' of attempt 1 of task split");
    assertThatThrownBy(() -> why(TOTAL, true))
        .hasMessageContainingAll("an export holds no files", "audit why task ID --all");
  }

  @Test
  void all_inputFromAnUnreadListOfAStep_goesOnByTheRecord() {
    pipeline(2, true);

    Explanation why = why(file("p1", "part 1"), true);

    assertThat(why.summary()).contains("has no maker that this log shows");
    assertThat(tasks(why)).containsExactly("split--r1");
  }

  @Test
  void all_afterJobWithABatch_takesEachItemFromWhereItSucceeded() {
    Scheduling batched = Scheduling.NONE.withBatch(2);
    var _ = log.job("j", batched, null, ITEMS);
    log.submit(
        "job.j.1-2",
        ADA.withCommand("job"),
        body("count", List.of(file("#1/a", "first"), file("#2/b", "second")), batched));
    List<Batch.Outcome> outcomes =
        List.of(new Batch.Outcome(1, "5".getBytes(UTF_8), null), new Batch.Outcome(2, null, "no"));
    log.succeed("job.j.1-2", new String(Batch.json(outcomes), UTF_8), List.of());
    log.submit(
        "job.j.2", ADA.withCommand("job"), body("count", ITEMS.getLast().files(), Scheduling.NONE));
    log.succeed("job.j.2", "6", List.of());
    merge();

    for (boolean export : List.of(false, true)) {
      assertThat(tasks(why(TOTAL, export))).containsExactly("sum", "job.j.1", "job.j.2");
    }
    assertThat(why(TOTAL, true).items().toString()).contains("Job j, which task sum waited for");
    Explanation item = why(file("stdout", "5"), true);
    assertThat(item.summary()).contains("is the result of item 1 in attempt 1 of task job.j.1-2");
    assertThat(inputs(item, "first")).containsExactly("a");
    assertThat(inputs(whyTask("job.j.1"), "first")).containsExactly("a");
  }

  @Test
  void all_afterJobWithReuse_findsTheTasksThatTheJobRecorded() {
    Recipe recipe =
        new Recipe(
            FileJournal.BOOKS,
            FileJournal.VERSION,
            Envelope.GENESIS,
            Envelope.GENESIS,
            List.of(),
            false);
    JobPlan plan = log.job("j", Scheduling.NONE, recipe, ITEMS);
    log.job("j", new JobEvent.ItemsEnded(List.of(0), List.of(new JobEvent.Failure(1, "no"))));
    List<String> ids = new ArrayList<>();
    for (int i = 0; i < ITEMS.size(); i++) {
      var task = ITEMS.get(i).task(plan.template());
      ids.add(TaskOrigin.Step.idOf(plan.keyOf(task), i + 1).value());
      for (int number = 1; number <= 3; number++) {
        String id = TaskOrigin.Step.idOf(plan.keyOf(task), number).value();
        log.submit(id, new Cause("ada", "step", null, "job.j 0123"), task);
        log.succeed(id, Integer.toString(5 + i), List.of());
      }
    }
    log.job(
        "j",
        new JobEvent.ItemsEnded(List.of(1), List.of(), null, List.of(new JobEvent.Step(1, 2))));
    merge();

    Explanation why = why(TOTAL, true);

    assertThat(tasks(why)).containsExactly("sum", ids.getFirst(), ids.getLast());
    assertThat(lineage(why).inputs().getFirst().says())
        .isEqualTo("'ada' gave 2 first inputs to job j.");
    assertThat(whyTask(ids.getFirst()).summary()).contains("started by job j.");
    assertThat(
            log.ask(new AuditQuery.WhyResource(ResourceKind.JOBS, "j", NOW), true)
                .items()
                .toString())
        .contains("Item 2 of job j did not succeed");
  }

  /** The run r1: split, a count for each part that always prints 7, and their sum. */
  private void pipeline(int items, boolean listed) {
    List<TaskFile> parts =
        IntStream.range(0, items).mapToObj(i -> file("p" + i, "part " + i)).toList();
    List<TaskFile> counts = parts.stream().map(part -> file(part.name() + "/stdout", "7")).toList();
    log.submit("r1", ADA, body("run", List.of(BOOK), Scheduling.NONE));
    log.step("r1", "split", List.of(), "", List.of(BOOK));
    log.succeed("split--r1", "", listed ? log.listed(parts) : parts);
    for (TaskFile part : parts) {
      log.step("r1", "count", List.of("split"), part.name(), List.of(part));
      log.succeed("count-" + part.name() + "-r1", "7", List.of());
    }
    log.step("r1", "sum", List.of("count"), "", listed ? log.listed(counts) : counts);
    log.succeed("sum--r1", "", List.of(TOTAL));
    log.succeed("r1", "", List.of(TOTAL));
  }

  /** The task sum, which gets the results of job j as a list. */
  private void merge() {
    List<TaskFile> results = log.listed(List.of(file("a/stdout", "5"), file("b/stdout", "6")));
    log.submit("sum", ADA, body("sum", List.of(), Scheduling.NONE.withAfterJob("j")));
    log.task("sum", ADA, new TaskEvent.PredecessorSucceeded(new TaskId("job.j"), results));
    log.succeed("sum", "", List.of(TOTAL));
  }

  private Explanation why(TaskFile file, boolean export) {
    return log.ask(new AuditQuery.WhyFile(file.digest().hex(), NOW, true), export);
  }

  private Explanation whyTask(String id) {
    return log.ask(new AuditQuery.WhyTask(new TaskId(id), NOW, true), true);
  }

  private static AuditApi.Lineage lineage(Explanation why) {
    return Objects.requireNonNull(why.lineage());
  }

  private static List<String> tasks(Explanation why) {
    return lineage(why).tasks().stream().flatMap(group -> group.tasks().stream()).toList();
  }

  private static List<String> inputs(Explanation why, String origin) {
    return lineage(why).inputs().stream()
        .filter(group -> group.origin().equals(origin))
        .flatMap(group -> group.files().stream().map(NamedFile::name))
        .toList();
  }
}
