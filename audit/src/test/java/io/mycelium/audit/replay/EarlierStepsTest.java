package io.mycelium.audit.replay;

import static io.mycelium.audit.replay.FileJournal.ADA;
import static io.mycelium.audit.replay.FileJournal.body;
import static io.mycelium.audit.replay.FileJournal.file;
import static org.assertj.core.api.Assertions.assertThat;

import io.mycelium.actors.instance.TaskFile;
import io.mycelium.actors.step.StepsRecorded;
import io.mycelium.actors.task.body.Scheduling;
import io.mycelium.audit.attest.Provenance;
import io.mycelium.fleet.api.Json;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The run r2 lacks a sample of r1, whose step 'count' it reuses. */
final class EarlierStepsTest extends ProvenanceFixture {
  private static final TaskFile KEPT = file("kept", "one sample");
  private static final TaskFile REMOVED = file("removed", "another sample");
  private static final TaskFile SUM = file("sum", "the sum");

  EarlierStepsTest(@TempDir Path folder) throws IOException {
    super(folder);
  }

  private void runs(List<TaskFile> readFirst) {
    log.submit("r1", ADA, body("run", List.of(KEPT, REMOVED), Scheduling.NONE));
    log.step("r1", "split", List.of(), "", readFirst);
    log.succeed("split--r1", "", List.of(PART));
    log.step("r1", "count", List.of("split"), "", List.of(PART));
    log.succeed("count--r1", "", List.of(SUM));
    log.succeed("r1", "", List.of(SUM));

    log.submit("r2", ADA, body("run", List.of(KEPT), Scheduling.NONE));
    log.step("r2", "split", List.of(), "", List.of(KEPT));
    log.succeed("split--r2", "", List.of(PART));
    log.mark("r2", "count", List.of("split"), new StepsRecorded.Item("", "count--r1", "reused"));
    log.succeed("r2", "", List.of(SUM));
    after("report", "r2", List.of(SUM));
  }

  @Test
  void removedSample_appearsByItsDigestAlone_andTheProofAgreesWithTheLog() {
    runs(List.of(KEPT, REMOVED));

    for (Provenance history : List.of(ofTask("r2"), ofFile(SUM), ofTask("report"))) {
      assertThat(Json.write(history)).contains(REMOVED.digest().hex()).doesNotContain("removed");
      assertThat(history.steps().getFirst().id()).isEqualTo("split--r1");
      assertThat(history.steps().getFirst().arguments()).isNull();
      assertThat(history.steps().get(1).inputs()).containsExactly(RecordedStep.named(PART));
      assertThat(history.steps().get(1).arguments()).isNotNull();
      assertThat(history.allGaps()).isEmpty();
      assertThat(check(history)).isZero();
    }
    assertThat(ofTask("r2").given()).extracting(Provenance.Given::name).containsOnly("kept", "");
    assertThat(Json.write(ofTask("r1"))).contains("removed");
  }

  @Test
  void gap_ofAnEarlierStep_namesNoFile() {
    TaskFile unknown = file("unheard", "of no origin");
    runs(List.of(KEPT, unknown));

    assertThat(ofTask("r2").allGaps())
        .containsExactly(
            "the input '%s' of split--r1 has no known origin".formatted(unknown.digest().hex()));
  }
}
