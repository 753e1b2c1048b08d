package io.mycelium.runtime.exec;

import static org.assertj.core.api.Assertions.assertThat;

import io.mycelium.distribution.bundle.OperationSpec;
import io.mycelium.runtime.LoadedSlot;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

final class PlainOperationTest extends OperationContract {
  PlainOperationTest(@TempDir Path folder) {
    super(folder, ProgramSettings.Mode.OFF);
  }

  @Test
  void input_whoseCopyIsChangedThroughItsLink_isAnOutput() throws IOException {
    ProgramFixture.Attempt attempt = inScratch("chmod u+w a*; printf y >>'a book'", "a*");

    assertThat(attempt.text()).isEmpty();
    assertThat(attempt.folders().outputs().resolve("a book")).hasContent("ready");
  }

  @Test
  void input_thatGetsTheContentAndTimeOfAnotherFile_isAnOutput() throws IOException {
    node.moreInputs = Map.of("new", "else");
    for (String from : List.of("new", "plain")) {
      ProgramFixture.Attempt attempt = inScratch("chmod u+w a*; cp -p %s a*".formatted(from), "*");

      assertThat(attempt.text()).isEmpty();
      assertThat(attempt.folders().outputFiles()).containsOnlyKeys("a book");
    }
  }

  @Test
  void write_toASource_reachesNoLaterAttempt() throws IOException {
    node.sources = List.of("run", "plain");
    LoadedSlot slot = node.script("cat plain; chmod u+w plain; echo y >>plain");

    assertThat(node.start(slot, "").text()).isEqualTo("echo plain");
    assertThat(node.start(slot, "").text()).isEqualTo("echo plain");
  }

  @ParameterizedTest
  @CsvSource({"true,false", "true,true", "false,true"})
  void release_thatIsChangedAfterAnAttempt_doesNotRun(boolean hasSources, boolean scratch)
      throws IOException {
    node.sources = hasSources ? List.of("run", "plain") : null;
    node.spec = new OperationSpec(null, 0, scratch, List.of());
    LoadedSlot slot = node.script("cat plain");
    assertThat(node.start(slot, "").text()).isEqualTo("echo plain");
    Path file = node.root.resolve("fleet/unpacked-1/plain");
    assertThat(file.toFile().setWritable(true)).isTrue();
    Files.writeString(file, "echo other");

    assertThat(node.start(slot, "").text()).contains("[program-not-started]", "restart the node");
  }
}
