package io.mycelium.audit.replay;

import static io.mycelium.audit.replay.FileJournal.ADA;
import static io.mycelium.audit.replay.FileJournal.body;
import static io.mycelium.audit.replay.FileJournal.file;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.mycelium.actors.event.Cause;
import io.mycelium.actors.event.TaskOrigin;
import io.mycelium.actors.instance.AttemptFiles;
import io.mycelium.actors.instance.TaskFile;
import io.mycelium.actors.job.Batch;
import io.mycelium.actors.job.ItemPage;
import io.mycelium.actors.job.JobEvent;
import io.mycelium.actors.job.JobPlan;
import io.mycelium.actors.job.Submitter;
import io.mycelium.actors.step.StepsRecorded;
import io.mycelium.actors.task.TaskEvent;
import io.mycelium.actors.task.body.NetworkTask;
import io.mycelium.actors.task.body.Scheduling;
import io.mycelium.actors.task.body.Work;
import io.mycelium.api.ComponentId;
import io.mycelium.api.TaskId;
import io.mycelium.api.VersionRange;
import io.mycelium.audit.attest.Provenance;
import io.mycelium.fleet.api.Json;
import io.mycelium.fleet.api.Principal;
import io.mycelium.fleet.api.Role;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

final class ResultHistoryTest extends ProvenanceFixture {
  ResultHistoryTest(@TempDir Path folder) throws IOException {
    super(folder);
  }

  @Test
  void file_afterAPredecessorAndAnUpload_namesEachStepAndAgreesWithTheLog() {
    TaskFile clean = file("clean", "the clean book");
    log.plain("clean", List.of(BOOK), List.of(clean));
    log.plain("split", List.of(clean), List.of(PART, file("unused", "another part")));
    after("sum", "split", List.of(PART));

    Provenance history = ofFile(TOTAL);

    assertThat(ids(history)).containsExactly("clean", "split", "sum");
    assertThat(history.allGaps()).isEmpty();
    assertThat(history.given()).extracting(Provenance.Given::name).containsOnly("book", "clean");
    assertThat(history.steps().get(1).outputs()).containsExactly(PART.digest().hex());
    assertThat(history.bundles().getFirst().publisher())
        .isEqualTo(FileJournal.PUBLISHER.id().hex());
    assertThat(check(history)).isZero();
    assertThat(ids(ask(new AuditQuery.Attest(false, "sum", true, false, ADMIN), false)))
        .containsExactly("split", "sum");
  }

  @Test
  void given_whenTheOutputEqualsTheInput_hasTheNameOfTheInput() {
    TaskFile copy = TaskFile.of("copy", BOOK.content());
    log.plain("optimize", List.of(BOOK), List.of(copy));

    for (Provenance history : List.of(ofTask("optimize"), ofFile(copy))) {
      assertThat(history.subjects()).contains(RecordedStep.named(copy));
      assertThat(history.given()).extracting(Provenance.Given::name).containsExactly("book");
      assertThat(check(history)).isZero();
    }
  }

  @Test
  void run_thatReusedSteps_hasThemWithTheirStarter_andAnItemHasNoOther() {
    pipeline(false);
    log.submit("r2", ADA, body("run", List.of(BOOK), Scheduling.NONE));
    log.mark(
        "r2", "count", List.of("split"), new StepsRecorded.Item("p1", "count-p1-r1", "reused"));
    log.succeed("r2", "", List.of(file("stdout", "count of p1")));

    Provenance run = ofTask("r2");
    Provenance item = ofFile(file("stdout", "count of p1"));

    assertThat(ids(run)).containsExactly("split--r1", "count-p1-r1", "r2");
    assertThat(run.steps().get(1).execution().startedBy()).isEqualTo("r1");
    assertThat(run.allGaps()).isEmpty();
    assertThat(check(run)).isZero();
    assertThat(ids(item)).containsExactly("split--r1", "count-p1-r1");
    assertThat(Json.write(item)).doesNotContain("p0", "r2", file("p0", "p0").digest().hex());
  }

  @Test
  void itemOfABatch_hasOnlyItsOwnArgumentsAndFiles() {
    Scheduling batched = Scheduling.NONE.withBatch(3);
    TaskFile foreign = file("#2/foreign", "foreign input");
    var _ =
        log.job(
            "j",
            batched,
            null,
            Stream.of("a", "b", "c")
                .map(name -> new ItemPage.Item(name, null, List.of()))
                .toList());
    List<Batch.Member> members =
        List.of(new Batch.Member(1, bytes("own")), new Batch.Member(2, bytes("foreign")));
    submit(
        "job.j.1-3",
        ADA.withCommand("job"),
        body("count", List.of(file("#1/book", "the book"), foreign), batched),
        Batch.json(new Batch("", 1, new byte[0], members)),
        false);
    List<Batch.Outcome> outcomes =
        List.of(
            new Batch.Outcome(1, bytes("5"), null),
            new Batch.Outcome(2, bytes("foreign result"), null),
            new Batch.Outcome(3, null, "failed"));
    log.succeed(
        "job.j.1-3", new String(Batch.json(outcomes), UTF_8), List.of(file("#2/foreign", "x")));

    for (Provenance history : List.of(ofTask("job.j.1"), ofFile(file("stdout", "5")))) {
      assertThat(history.subjects()).containsExactly(RecordedStep.named(file("stdout", "5")));
      assertThat(Json.write(history))
          .contains("\"own\"", BOOK.digest().hex())
          .doesNotContain("foreign", foreign.digest().hex());
      assertThat(history.allGaps()).isEmpty();
      assertThat(check(history)).isZero();
    }
    assertThatThrownBy(() -> ofTask("job.j.3")).hasMessageContaining("has not succeeded");
  }

  @Test
  void arguments_areLeftOutOnRequest_andBinaryOnesAreKept() {
    byte[] binary = {(byte) 0xff, 0};
    submit("sum", ADA, body("sum", List.of(), Scheduling.NONE), binary, false);
    log.succeed("sum", "", List.of(TOTAL));

    assertThat(Json.write(ofTask("sum"))).contains("/wA=");
    assertThat(check(ofTask("sum"))).isZero();
    assertThat(Json.write(ask(new AuditQuery.Attest(false, "sum", false, true, ADMIN), false)))
        .doesNotContain("arguments");
  }

  @Test
  void erasableStep_showsNoContent_andIsAGapOnceErased() {
    log.plain("first", List.of(), List.of(BOOK));
    submit("private", ADA, body("copy", List.of(BOOK), Scheduling.NONE), bytes("cipher"), true);
    log.succeed("private", "cipher", List.of(PART));
    after("sum", "private", List.of(PART));

    assertThat(ofFile(TOTAL).allGaps()).isEmpty();
    assertThat(Json.write(ofTask("private")))
        .doesNotContain("cipher", file("x", "cipher").digest().hex());
    log.erase("private");

    Provenance history = ofFile(TOTAL);
    assertThat(history.allGaps()).containsExactly("private was erased");
    assertThat(Json.write(history)).doesNotContain(BOOK.digest().hex());
    assertThat(check(history)).isOne();
  }

  @Test
  void expiredList_isAGap_andAddsNoOtherItem() {
    pipeline(true);
    AuditQuery.Attest query = new AuditQuery.Attest(true, TOTAL.digest().hex(), true, true, ADMIN);

    Provenance whole = ask(query, false);
    Provenance expired = ask(query, true);

    assertThat(ids(whole)).containsExactly("split--r1", "count-p1-r1", "sum--r1");
    assertThat(whole.allGaps()).isEmpty();
    assertThat(check(whole)).isEqualTo(2);
    assertThat(ids(expired)).containsExactly("sum--r1");
    assertThat(expired.allGaps()).anyMatch(gap -> gap.contains("expired"));
  }

  @Test
  void expiredList_ofOtherWork_isNoGap() {
    log.plain("other", List.of(), log.listed(List.of(PART)));
    log.plain("sum", List.of(BOOK), List.of(TOTAL));

    assertThat(ask(new AuditQuery.Attest(false, "sum", true, true, ADMIN), true).allGaps())
        .isEmpty();
  }

  @Test
  void predecessor_thatIsMissingOrAnotherTaskOfItsId_isAGap() {
    after("sum", "split", List.of(PART));
    assertThat(ofFile(TOTAL).allGaps()).contains("the log lacks the events of split");

    log.plain("split", List.of(), List.of(PART));
    assertThat(ofFile(TOTAL).allGaps()).contains("the input 'part' of sum has no known origin");
    assertThat(ids(ofFile(TOTAL))).containsExactly("sum");
  }

  @Test
  void inputOfAStep_thatNeitherAStepNorTheRunHad_isAGap() {
    pipeline(false);
    log.step("r1", "check", List.of("count"), "", List.of(PART));
    log.succeed("check--r1", "fine", List.of());

    assertThat(ofTask("check--r1").allGaps())
        .containsExactly("the input 'part' of check--r1 has no known origin");
  }

  @Test
  void step_whoseRunIsMissing_isAGap() {
    log.submit(
        "sum",
        new Cause("ada", "step", null, "lost 0123"),
        body("sum", List.of(PART), Scheduling.NONE));
    log.succeed("sum", "", List.of(TOTAL));

    assertThat(ofFile(TOTAL).allGaps()).contains("the log lacks the record of run lost");
  }

  @Test
  void limitedToken_readsOnlyItsComponentsAndRuns() {
    pipeline(false);
    Work work = body("foreign", List.of(), Scheduling.NONE).work();
    log.submit(
        "foreign",
        ADA,
        new NetworkTask.RunComponent(new ComponentId("shop"), VersionRange.ANY, work));
    log.start("foreign", new ComponentId("shop"));
    log.task("foreign", ADA, new TaskEvent.Succeeded(1, bytes("a part")));
    after("joined", "foreign", List.of(PART));
    log.plain("uploaded", List.of(PART), List.of());

    assertThat(limited("ada", "books", "r1").allGaps()).isEmpty();
    assertThat(limited("bob", "books", "sum--r1").steps()).allMatch(step -> step.name().isEmpty());
    assertThat(ids(limited("bob", "books", "uploaded"))).containsExactly("uploaded");
    assertThatThrownBy(() -> limited("bob", "books", "r1")).hasMessageContaining("no task 'r1'");
    assertThatThrownBy(() -> limited("ada", "shop", "joined")).hasMessageContaining("no task");
    assertThatThrownBy(() -> limited("ada", "books", "joined"))
        .hasMessageContaining("this history has other work")
        .hasMessageNotContaining("shop");
    Principal shop = new Principal("ada", Role.VIEWER, List.of("shop"), "");
    assertThatThrownBy(
            () -> ask(new AuditQuery.Attest(true, TOTAL.digest().hex(), true, true, shop), false))
        .hasMessageContaining("no successful task that this token may read");
  }

  @Test
  void anythingButAResult_isRefusedWithTheCause() {
    log.submit("failed", ADA, body("sum", List.of(BOOK), Scheduling.NONE));
    log.start("failed", FileJournal.BOOKS);
    log.task("failed", ADA, new TaskEvent.Failed(1, "no", new AttemptFiles(List.of(TOTAL), null)));
    submit("private", ADA, body("copy", List.of(), Scheduling.NONE), bytes("cipher"), true);
    log.succeed("private", "cipher", List.of());

    for (TaskFile file : List.of(BOOK, TOTAL, PART)) {
      assertThatThrownBy(() -> ofFile(file)).hasMessageContaining("no successful task is known");
    }
    assertThatThrownBy(() -> ofFile(file("empty", ""))).hasMessageContaining("the file is empty");
    assertThatThrownBy(() -> ofTask("failed")).hasMessageContaining("has not succeeded");
    assertThatThrownBy(() -> ofTask("fail")).hasMessageContaining("give a whole id");
    assertThatThrownBy(() -> ofTask("private")).hasMessageContaining("has no output file");
  }

  @Test
  void itemOfAnErasableBatch_isRefused() {
    batch(true, "cipher", List.of(file("#2/total", "the total")));

    assertThatThrownBy(() -> ofTask("job.j.2")).hasMessageContaining("whether job.j.2 has succ");
    assertThatThrownBy(() -> ofFile(TOTAL)).hasMessageContaining("whether job.j.2 has succ");
  }

  @Test
  void content_ofDifferentWork_isRefused_butNotOfARepetition() {
    List<Batch.Outcome> equal =
        List.of(new Batch.Outcome(1, bytes("5"), null), new Batch.Outcome(2, bytes("5"), null));
    batch(false, new String(Batch.json(equal), UTF_8), List.of());
    for (String id : List.of("first", "again")) {
      log.submit(id, ADA, body("sum", List.of(BOOK), Scheduling.NONE));
      log.succeed(id, "", List.of(TOTAL));
    }

    assertThat(ids(ofFile(TOTAL))).containsExactly("first");
    assertThatThrownBy(() -> ofFile(file("stdout", "5"))).hasMessageContaining("attest task ID");
    log.plain("other", List.of(BOOK), List.of(TOTAL));
    assertThatThrownBy(() -> ofFile(TOTAL)).hasMessageContaining("attest task ID");
  }

  @Test
  void upload_leadsToNoTaskOfAnotherSubmitter() {
    log.plain("own", List.of(), List.of(BOOK));
    log.submit("foreign", Cause.of("bob", "submit"), body("copy", List.of(), Scheduling.NONE));
    log.succeed("foreign", "", List.of(BOOK));
    log.plain("sum", List.of(BOOK), List.of(TOTAL));

    assertThat(ids(ofTask("sum"))).containsExactly("own", "sum");
  }

  @Test
  void equalInputsOfARun_areToldApartByTheirWholeNames_orAreAGap() {
    log.submit("r", ADA, body("run", List.of(), awaiting("a", "b")));
    for (String id : List.of("a", "b")) {
      log.plain(id, List.of(), List.of(PART));
      List<TaskFile> files = List.of(file(id + "/part", "a part"));
      log.task("r", ADA, new TaskEvent.PredecessorSucceeded(new TaskId(id), files));
    }

    assertThat(ids(ofStep("all", "", "b/part"))).containsExactly("b", "all--r");
    assertThat(ids(ofStep("each", "b", "part"))).containsExactly("b", "each-b-r");
    Provenance unclear = ofStep("any", "", "part");
    assertThat(ids(unclear)).containsExactly("any--r");
    assertThat(unclear.gaps()).anyMatch(gap -> gap.contains("several possible origins"));
  }

  @Test
  void equalOutputsOfItems_thatNoNameTellsApart_areAGap() {
    log.submit("r", ADA, body("run", List.of(), Scheduling.NONE));
    for (String item : List.of("a", "b")) {
      log.step("r", "split", List.of(), item, List.of());
      log.succeed("split-" + item + "-r", "", List.of(PART));
    }

    Provenance unclear = ofStep("any", "", "part");
    assertThat(ids(unclear)).containsExactly("any--r");
    assertThat(unclear.gaps()).anyMatch(gap -> gap.contains("several possible origins"));
  }

  @Test
  void job_withoutItsSubmissionOrItsItems_isAGap() {
    JobPlan.Page lost = new JobPlan.Page(PART.digest(), 1, 1);
    JobPlan plan = new JobPlan(body("count", List.of(), Scheduling.NONE), List.of(lost), 4);
    log.job(
        "pageless",
        new JobEvent.Submitted(plan, new Submitter("ada", "ADMIN", ""), FileJournal.NOW));

    for (String job : List.of("lost", "pageless")) {
      log.submit(job, ADA, body("sum", List.of(), Scheduling.NONE.withAfterJob(job)));
      List<TaskFile> files = List.of(file("a/stdout", "5"));
      log.task(job, ADA, new TaskEvent.PredecessorSucceeded(TaskOrigin.OfJob.idOf(job), files));
      log.succeed(job, "", List.of(TOTAL));

      assertThat(ofTask(job).gaps()).anyMatch(gap -> gap.matches("the log lacks .* job " + job));
    }
  }

  @Test
  void erasableStep_explainsOnlyOneStandardOutput() {
    submit("private", ADA, body("copy", List.of(), Scheduling.NONE), bytes("cipher"), true);
    log.succeed("private", "cipher", List.of());
    after("one", "private", List.of(file("stdout", "5")));
    after("two", "private", List.of(file("stdout", "5"), file("b/stdout", "6")));

    assertThat(ofTask("one").allGaps()).isEmpty();
    assertThat(check(ofTask("one"))).isOne();
    assertThat(ofTask("two").allGaps())
        .containsExactly("the input 'b/stdout' of two has no known origin");
  }

  /** A step of the run r that reads the content of {@link #PART} under a name. */
  private Provenance ofStep(String step, String item, String name) {
    log.step("r", step, List.of("split"), item, List.of(file(name, "a part")));
    log.succeed(step + "-" + item + "-r", "", List.of(TOTAL));
    return ofTask(step + "-" + item + "-r");
  }

  /** The job j, whose two items have different arguments and share a batch. */
  private void batch(boolean erasable, String result, List<TaskFile> outputs) {
    Scheduling batched = Scheduling.NONE.withBatch(2);
    var items = Stream.of("a", "b").map(name -> new ItemPage.Item(name, null, List.of()));
    var _ = log.job("j", batched, null, items.toList());
    var members = List.of(new Batch.Member(1, bytes("a")), new Batch.Member(2, bytes("b")));
    byte[] input = Batch.json(new Batch("", 1, new byte[0], members));
    submit("job.j.1-2", ADA.withCommand("job"), body("count", List.of(), batched), input, erasable);
    log.succeed("job.j.1-2", result, outputs);
  }

  private Provenance limited(String token, String component, String task) {
    Principal asker = new Principal(token, Role.VIEWER, List.of(component), "");
    return ask(new AuditQuery.Attest(false, task, true, true, asker), false);
  }
}
