package io.mycelium.distribution.reputation;

import static org.assertj.core.api.Assertions.assertThat;

import io.mycelium.distribution.reputation.SimulatedFleet.Liars;
import io.mycelium.distribution.reputation.SimulatedFleet.Memory;
import io.mycelium.distribution.reputation.SimulatedFleet.Outcome;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Locale;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Writes the table of {@code benchmarks/models.md}, and holds the document to it. */
@Tag("slow")
class ReputationSimulationTest {
  private static final long SEED = 20_261_218;
  private static final Path DOCUMENT = Path.of("../benchmarks/models.md");
  private static final Path TABLE = Path.of("target/reputation-table.md");

  private static final List<Liars> SCENARIOS =
      List.of(
          new Liars("20 % always lie", 20, 1, 0, false, false, false),
          new Liars("33 % always lie", 33, 1, 0, false, false, false),
          new Liars("50 % always lie", 50, 1, 0, false, false, false),
          new Liars("33 % lie once in 50 chunks", 33, 50, 0, false, false, false),
          new Liars("33 % behave for 24 hours, then lie", 33, 1, 24, false, false, false),
          new Liars("33 % lie and have a new name each time", 33, 1, 0, true, false, false),
          new Liars("33 % lie, and slander all others", 33, 1, 0, false, true, false),
          new Liars("33 % behave, and slander all others", 33, 1, 99, false, true, false),
          new Liars("50 % behave, and slander all others", 50, 1, 99, false, true, false),
          new Liars("20 % have rotten disks and sign for it", 20, 1, 0, false, false, true),
          slanderers("33 % lie, and slander from many networks", 33, 0),
          slanderers("33 % behave, and slander from many networks", 33, 99),
          slanderers("50 % behave, and slander from many networks", 50, 99),
          sybils("0 %; 300 more names of one machine always lie", 0),
          sybils("0 %; 300 more behave for 24 hours, then lie", 24));

  private static Liars slanderers(String name, int liars, int honestHours) {
    return new Liars(name, liars, 1, honestHours, false, true, false, 100, true);
  }

  /** Many names of one machine, beside a hundred honest nodes. */
  private static Liars sybils(String name, int honestHours) {
    return new Liars(name, 300, 1, honestHours, false, false, false, 400, false);
  }

  @Test
  void liars_doWhatTheDocumentSays() throws IOException {
    StringBuilder table =
        new StringBuilder(
            """
            | of 100 nodes | first downloads | second day | the same, without hearsay | without memory | honest peers spurned |
            | --- | ---: | ---: | ---: | ---: | ---: |
            """);
    for (Liars liars : SCENARIOS) {
      Outcome whole = run(liars, Memory.SEEN_AND_HEARD);
      table.append(
          String.format(
              Locale.ROOT,
              "| %s | %.1f %% | %.1f %% | %.1f %% | %.1f %% | %.0f %% |%n",
              liars.name(),
              whole.first(),
              whole.secondDay(),
              run(liars, Memory.SEEN).secondDay(),
              run(liars, Memory.NONE).secondDay(),
              whole.spurned()));
      // Where most names lie, it happens that all do that a node asks.
      assertThat(whole.trusted())
          .as("chunks that no peer could be asked for, in a hundred")
          .isLessThanOrEqualTo(2 * liars.liars() > liars.nodes() ? 1 : 0);
    }
    Files.writeString(TABLE, table);
    assertThat(Files.readString(DOCUMENT))
        .as("the table of %s is out of date; %s has the new one, seed %d", DOCUMENT, TABLE, SEED)
        .contains(table);
  }

  private static Outcome run(Liars liars, Memory memory) {
    return new SimulatedFleet(liars, memory, SEED).run();
  }
}
