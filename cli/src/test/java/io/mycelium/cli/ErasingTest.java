package io.mycelium.cli;

import static io.mycelium.cli.ScriptedNode.resource;
import static org.assertj.core.api.Assertions.assertThat;

import io.mycelium.audit.erasure.Erasure;
import java.io.IOException;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Tests the notices of the erase commands about content that was not erased. */
final class ErasingTest {
  @Test
  void scheduleErase_throughAnOlderMember_saysThatItsChecksStay(@TempDir Path data)
      throws IOException {
    Map<String, Object> facts = new HashMap<>(Map.of("done", true));
    try (ScriptedNode node = new ScriptedNode(data, (_, _) -> resource("n", facts))) {
      assertThat(node.run("schedule erase n").said())
          .contains("erased schedule n", "checked its pipelines", "after the upgrade");
      assertThat(node.run("job erase n").said()).contains("erased job n").doesNotContain("upgrade");

      facts.put("out-of-reach", List.of(Erasure.BACKUPS));
      assertThat(node.run("schedule erase n").said())
          .contains("erased schedule n")
          .doesNotContain("upgrade");
    }
  }
}
