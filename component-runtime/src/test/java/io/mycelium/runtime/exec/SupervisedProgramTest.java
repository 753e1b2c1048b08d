package io.mycelium.runtime.exec;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.time.Duration;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** A supervisor changes nothing for a program whose node stays. */
@Tag("long-work")
final class SupervisedProgramTest extends ProgramContract {
  @Override
  ProgramSettings.Mode mode() {
    return ProgramSettings.Mode.REQUIRED;
  }

  @BeforeEach
  void supervise() throws IOException {
    node.supervise(Duration.ZERO, Duration.ofHours(1));
  }

  @Test
  void program_inheritsNothingOfTheSupervisor() throws IOException {
    String script = "grep SigIgn /proc/self/status; ls /proc/self/fd; env | cut -d= -f1 | sort";
    try (ProgramFixture plain =
        new ProgramFixture(Files.createDirectory(folder.resolve("plain")), mode())) {
      assertThat(node.run(script).text()).isEqualTo(plain.run(script).text());
    }
  }
}
