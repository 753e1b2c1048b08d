package io.mycelium.kit.harness;

import io.mycelium.distribution.bundle.Isolation;
import org.junit.jupiter.api.Tag;

/** The facilities behind ports behave the same in the process tier. */
@Tag("context")
final class ProcessContextTest extends HarnessContextTest {
  @Override
  Isolation isolation() {
    return Isolation.PROCESS;
  }
}
