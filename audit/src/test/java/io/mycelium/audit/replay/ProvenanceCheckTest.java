package io.mycelium.audit.replay;

import static io.mycelium.audit.replay.FileJournal.ADA;
import static io.mycelium.audit.replay.FileJournal.body;
import static io.mycelium.audit.replay.FileJournal.file;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.fasterxml.jackson.databind.JsonNode;
import io.mycelium.actors.step.StepsRecorded;
import io.mycelium.actors.task.body.Scheduling;
import io.mycelium.audit.attest.Provenance;
import io.mycelium.fleet.api.Json;
import io.mycelium.fleet.api.Records;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

final class ProvenanceCheckTest extends ProvenanceFixture {
  ProvenanceCheckTest(@TempDir Path folder) throws IOException {
    super(folder);
  }

  @Test
  void check_ofAFalseHistory_namesTheDifference() {
    submit("sum", ADA, body("sum", List.of(BOOK), Scheduling.NONE), bytes("exact"), false);
    log.succeed("sum", "", List.of(TOTAL));
    Provenance history = ofFile(TOTAL);
    Provenance.Event last = history.steps().getFirst().events().getLast();
    String other = PART.digest().hex();

    Map.of(
            List.of("exact", "rounded"), "the arguments of sum",
            List.of("\"ada\"", "\"bob\""), "the execution of sum",
            List.of(BOOK.digest().hex(), other), "the inputs of sum",
            List.of(TOTAL.digest().hex(), other), "the outputs of sum",
            List.of(FileJournal.PUBLISHER.id().hex(), other), "the releases",
            List.of(last.digest(), other), "differs in event " + last.index(),
            List.of("\"index\":" + last.index(), "\"index\":99"), "lacks event 99")
        .forEach(
            (edit, cause) -> {
              JsonNode edited =
                  Json.literal(Json.write(history).replace(edit.getFirst(), edit.getLast()));
              assertThatThrownBy(() -> check(Records.read(edited, Provenance.class)))
                  .hasMessageContaining(cause);
            });
  }

  @Test
  void check_ofAGivenSubjectOrADroppedStep_fails() {
    pipeline(false);
    log.plain("split", List.of(), List.of(PART));
    after("sum", "split", List.of(PART));

    for (Provenance whole : List.of(ofTask("sum"), ofTask("count-p1-r1"))) {
      Provenance.Step last = whole.steps().getLast();
      assertThat(stating(whole, last, new Provenance.File("x", "0".repeat(64))).allGaps())
          .contains("no step is known to have made 'x'");
      assertThatThrownBy(
              () -> check(stating(whole, last, last.inputs().getFirst(), whole.subjects())))
          .hasMessageContaining("the origin of the inputs");
    }
  }

  @Test
  void check_ofAnUploadThatARunHasPassedOn_agrees() {
    pipeline(false);
    log.submit("r2", ADA, body("run", List.of(PART), Scheduling.NONE));
    log.mark("r2", "count", List.of(), new StepsRecorded.Item("p1", "count-p1-r1", "reused"));
    log.succeed("r2", "", List.of(PART));
    after("sum", "r2", List.of(PART));

    assertThat(ofTask("sum").allGaps()).isEmpty();
    assertThat(check(ofTask("sum"))).isZero();
  }

  /** The history with one step, and a file as its subject that it states as given. */
  private static Provenance stating(Provenance whole, Provenance.Step step, Provenance.File given) {
    return stating(whole, step, given, List.of(given));
  }

  private static Provenance stating(
      Provenance whole,
      Provenance.Step step,
      Provenance.File file,
      List<Provenance.File> subjects) {
    var given = List.of(new Provenance.Given(file.name(), file.digest(), "ada"));
    return new Provenance(subjects, List.of(step), given, whole.bundles(), List.of(), Map.of());
  }
}
