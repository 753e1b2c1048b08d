package example.renderer;

import static org.junit.jupiter.api.Assertions.assertEquals;

import example.contract.Page;
import example.contract.Renderer;
import io.mycelium.kit.harness.ComponentHarness;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;

/** After each test, the harness also proves that the component and its library are unloaded. */
class CommonMarkRendererTest {
  @RegisterExtension
  final ComponentHarness node =
      ComponentHarness.of("example.renderer.CommonMarkRenderer").providing(Renderer.class, "1.0.0");

  @Test
  void render_withAHeading_makesItTheTitle() {
    assertEquals(
        new Page("Wild mushrooms", "<h1><em>Wild</em> mushrooms</h1>\n"),
        node.service(Renderer.class, "^1.0.0").render("# *Wild* mushrooms"));
  }
}
