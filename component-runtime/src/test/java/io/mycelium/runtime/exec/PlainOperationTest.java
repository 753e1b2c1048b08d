package io.mycelium.runtime.exec;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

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
}
