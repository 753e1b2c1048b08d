package io.mycelium.testbed.client;

import static org.assertj.core.api.Assertions.assertThat;

import io.mycelium.testbed.Fleet;
import io.mycelium.testbed.FleetExtension;
import io.mycelium.testbed.FleetPlan;
import io.mycelium.testbed.support.Guide;
import io.mycelium.testbed.support.Shell;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Today's program runs the guides of the last release, with only their upgrade steps applied. */
@Tag("upgrade")
final class ReleasedGuidesEndToEnd {
  @RegisterExtension
  static final FleetExtension FLEET =
      FleetExtension.of(
          FleetPlan.aFleet()
              .withNodes(2)
              .withSetting("mycelium.nodes.node-2.configuration.greeter.colour", "local"));

  private final Fleet fleet = FLEET.fleet();

  @BeforeAll
  static void install() throws IOException, InterruptedException {
    Fleet fleet = FLEET.fleet();
    Shell.Ended ended =
        new Guide(fleet)
            .shell()
            .run(
                """
                git -C '%1$s' archive %2$s docs/operating | tar -x
                sed -i '/^mycelium schedule add nightly /s/nightly/& --same-files/' docs/operating/jobs.md
                mycelium release install-bundled pipelines --home '%1$s'
                """
                    .formatted(fleet.projectHome(), ReleasedClientsEndToEnd.RELEASE_COMMIT));
    assertThat(ended.code()).as("%s", ended.output()).isZero();
    Shell.program(
        fleet.work().resolve("programs/python3"),
        "PYTHONPATH='%s/clients/python/src' MYCELIUM_DATA='%s' exec /usr/bin/python3 -B \"$@\""
            .formatted(fleet.projectHome(), fleet.directory()));
  }

  @ParameterizedTest
  @ValueSource(strings = {"config", "pipeline-loop", "samples"})
  void guideOfTheRelease_doesWhatItSays(String guide) throws Exception {
    follow(guide);
  }

  /** The Python guide continues that of pipelines. */
  @Test
  void guidesOfJobsAndPipelinesAndPython_doWhatTheySay() throws Exception {
    follow("jobs");
    follow("pipelines");
    Path python = Files.createDirectory(fleet.work().resolve("python"));
    Files.copy(fleet.work().resolve("pipelines/stats.yaml"), python.resolve("stats.yaml"));
    follow("python");
  }

  private void follow(String guide) throws IOException, InterruptedException {
    Path page = fleet.work().resolve("docs/operating/" + guide + ".md");
    Path folder = Files.createDirectories(fleet.work().resolve(guide));
    Guide.run(page, new Shell(folder, fleet.work().resolve("programs"), folder));
  }
}
