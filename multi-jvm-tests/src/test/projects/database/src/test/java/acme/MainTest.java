package acme;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.mycelium.kit.harness.ComponentHarness;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;

class MainTest {
  @RegisterExtension final ComponentHarness node = ComponentHarness.of("acme.Main");

  @Test
  void shout_inTheHarness_findsItsLibraries() {
    assertEquals("{\"text\":\"SPORE\"}", node.run("shout", "{\"text\":\"spore\"}"));
  }
}
