package io.mycelium.runtime.exec;

import java.io.IOException;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;

/** A shared sandbox changes nothing for the program of an item. */
@Tag("long-work")
final class SharedProgramTest extends ProgramContract {
  @Override
  ProgramSettings.Mode mode() {
    return ProgramSettings.Mode.REQUIRED;
  }

  @BeforeEach
  void share() throws IOException {
    node.shareSandboxes();
  }
}
