package io.mycelium.testbed.job;

import io.mycelium.testbed.Fleet;
import io.mycelium.testbed.FleetPlan;
import io.mycelium.testbed.support.Guide;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The recipe for a schedule that works on new files, on a node that offers their folder. */
@Tag("pipelines")
final class InboxEndToEnd {
  @Test
  void guide_doesWhatItSays(@TempDir Path incoming) throws Exception {
    try (Fleet fleet =
        FleetPlan.aFleet()
            .withNodes(1)
            .withSetting("mycelium.programs.folders.inbox.path", "\"" + incoming + "\"")
            .withSetting("mycelium.programs.folders.inbox.components", "[inbox]")
            .start()) {
      Files.createSymbolicLink(fleet.work().resolve("incoming"), incoming);
      fleet
          .verbs()
          .done(
              "release", "install-bundled", "pipelines", "--home", fleet.projectHome().toString());

      new Guide(fleet).run("docs/operating/inbox.md");
    }
  }
}
