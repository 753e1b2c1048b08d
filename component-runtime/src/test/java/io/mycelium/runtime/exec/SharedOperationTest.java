package io.mycelium.runtime.exec;

import java.io.IOException;
import java.nio.file.Path;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.io.TempDir;

/** A shared sandbox changes nothing for the working folder and the outputs of an item. */
@Tag("long-work")
final class SharedOperationTest extends OperationContract {
  SharedOperationTest(@TempDir Path folder) throws IOException {
    super(folder, ProgramSettings.Mode.REQUIRED);
    node.shareSandboxes();
  }
}
