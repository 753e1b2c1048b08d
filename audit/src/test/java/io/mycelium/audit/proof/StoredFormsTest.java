package io.mycelium.audit.proof;

import static org.assertj.core.api.Assertions.assertThat;

import io.mycelium.actors.event.Envelope;
import io.mycelium.actors.task.ArchivedTask;
import io.mycelium.actors.task.TaskState;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;

/** Samples of format 1, from a log whose task {@code a} was archived. Every release reads them. */
final class StoredFormsTest {
  private static final Path SAMPLES = Path.of("src/test/resources/proof");

  @Test
  void exportAndCheckpoints_ofFormatOne_verify() throws IOException {
    Verdict verdict = Verifier.ofFile(SAMPLES.resolve("log.export"), _ -> {});

    assertThat(verdict).returns(null, Verdict::fault).returns(4L, Verdict::events);
    assertThat(verdict.trust().isEndorsed()).isTrue();
    assertThat(CheckpointFile.read(SAMPLES).checkpoints()).containsExactly(verdict.lastGood());
  }

  @Test
  void stubAndArchiveRecord_ofFormatOne_areRead() throws IOException {
    Envelope stub = Envelope.decode(Files.readAllBytes(SAMPLES.resolve("stub")));
    ArchivedTask task = ArchivedTask.CODEC.decode(stub.payload());

    assertThat(task.outcome()).isEqualTo(TaskState.Outcome.CANCELLED);
    assertThat(task.body().work().input()).isEmpty();
    try (ExportReader log = ExportReader.open(SAMPLES.resolve("log.export"))) {
      assertThat(stub.previous()).isEqualTo(log.envelopes("Task|a", 3, 3, 1).getFirst().digest());
      assertThat(new ArchiveLog(log).newParts())
          .containsExactly(new ArchiveLog.Part(1, task.file(), 1, 3));
    }
  }
}
