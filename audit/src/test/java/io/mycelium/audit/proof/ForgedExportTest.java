package io.mycelium.audit.proof;

import static org.assertj.core.api.Assertions.assertThat;

import io.mycelium.actors.event.Audited;
import io.mycelium.actors.event.HybridTime;
import io.mycelium.actors.task.TaskActor;
import io.mycelium.distribution.Digest;
import io.mycelium.distribution.MerkleRange;
import io.mycelium.persistence.StoredRow;
import java.io.IOException;
import java.io.OutputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Exports that a node has signed, with records that no journal has. */
final class ForgedExportTest {
  private final Path file;

  ForgedExportTest(@TempDir Path temp) {
    file = temp.resolve("forged.export");
  }

  @ParameterizedTest
  @ValueSource(longs = {0, -1})
  void event_withAnIndexBelowOne_doesNotEscapeTheCheckOfItsChain(long index) throws IOException {
    var _ = ExportFuzz.write(file, List.of(first("a", 1), first("a", index)));

    assertThat(Verifier.ofFile(file, _ -> {}).fault()).asString().contains("the index " + index);
  }

  @Test
  void digest_ofAsManyEventsAsATreeHolds_isAFault() throws IOException {
    byte[] digest = new byte[Digest.BYTES];
    long leaves = 1L << MerkleRange.MAX_LEVEL;
    var start =
        new SealEvent.Seal(
            Digest.of(digest), 0, 0, 0, leaves, digest, Instant.EPOCH, digest, digest);
    try (OutputStream out = Files.newOutputStream(file)) {
      ExportWriter writer = new ExportWriter(out, ExportFuzz.PART, List.of(), Optional.of(start));
      var _ = writer.include(first("a", 1));
      var _ = writer.include(first("b", 2));
      writer.seal(SignedLog.KEY);
    }

    assertThat(Verifier.ofFile(file, _ -> {}).fault()).asString().contains("out of place");
  }

  private static StoredRow first(String task, long index) {
    return ExportFuzz.row(
        index,
        Audited.empty(TaskRows.PREFIX + task, "")
            .seal(
                TaskActor.EVENTS.encode(SignedLog.submitted(task)),
                new HybridTime(1, 0),
                1,
                SignedLog.CAUSE));
  }
}
