package example.titles;

import static org.junit.jupiter.api.Assertions.assertEquals;

import example.contract.Page;
import example.contract.Renderer;
import io.mycelium.kit.harness.ComponentHarness;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.api.io.TempDir;

/** Tests the consumer alone, with a stand-in for the provider. */
class TitlesTest {
  @RegisterExtension
  final ComponentHarness node =
      ComponentHarness.of("example.titles.Titles")
          .requiring(Renderer.class, "^1.0.0")
          .withService(Renderer.class, "1.0.0", markdown -> new Page("On " + markdown, ""));

  @Test
  void title_ofAFile_comesFromTheProvider(@TempDir Path folder) throws IOException {
    Path file = Files.writeString(folder.resolve("notes.md"), "spores");

    assertEquals(
        "{\"title\":\"On spores\"}", node.run("title", "{\"file\": \"%s\"}".formatted(file)));
  }
}
