package io.mycelium.testbed.deploy;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import io.mycelium.testbed.TestPrograms;
import io.mycelium.testbed.support.DeployFiles;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The compose file and the systemd unit, checked by their own tools. */
@Tag("deploy-files")
final class DeployFilesTest {
  @Test
  void compose_hasCassandra_andThreeConfinedNodesOfWhichOneFounds() {
    JsonNode services = DeployFiles.compose(Map.of()).path("services");

    assertThat(services.fieldNames())
        .toIterable()
        .containsExactly("cassandra", "node-1", "node-2", "node-3");
    assertThat(services.findValuesAsText("MYCELIUM_JOURNAL"))
        .containsExactly("cassandra://cassandra:9042/mycelium");
    assertThat(services.findValuesAsText("MYCELIUM_PROGRAMS_SANDBOX"))
        .hasSize(3)
        .containsOnly("required");
    assertThat(services.findValuesAsText("read_only")).containsExactly("true", "true", "true");
    assertThat(services.findValuesAsText("mem_limit")).hasSize(3).containsOnly("1073741824");
  }

  @Test
  void compose_withTheProfile_addsWorkersThatHaveNoPortAndOnlyTheirOwnToken() {
    JsonNode services = DeployFiles.compose(Map.of("COMPOSE_PROFILES", "workers")).path("services");
    JsonNode founder = services.path("node-1");

    assertThat(founder.at("/volumes/2/source").asText()).isEqualTo("worker-token");
    assertThat(founder.at("/volumes/2/target"))
        .isEqualTo(founder.at("/environment/MYCELIUM_WORKER_SHARED"));
    for (String name : List.of("worker-1", "worker-2")) {
      JsonNode worker = services.path(name);
      assertThat(worker.path("hostname").asText()).isEqualTo(name);
      assertThat(worker.path("environment").fieldNames())
          .toIterable()
          .containsExactly("MYCELIUM_JOIN", "MYCELIUM_PROGRAMS_SANDBOX", "MYCELIUM_WORKER");
      assertThat(worker.path("volumes").findValuesAsText("source"))
          .containsExactly(name, "worker-token");
      assertThat(worker.at("/volumes/1/read_only").asBoolean()).isTrue();
      assertThat(worker.path("read_only").asBoolean()).isTrue();
      assertThat(worker.has("ports")).isFalse();
    }
  }

  @Test
  void unit_passesSystemdsCheck_andDelegatesItsControlGroup(@TempDir Path temp) throws Exception {
    String unit = Files.readString(DeployFiles.DOCKER.resolve("mycelium.service"));
    // The check wants the program to exist.
    Path installed =
        Files.writeString(
            temp.resolve("mycelium.service"),
            unit.replace("=/opt/mycelium/", "=" + DeployFiles.HOME.resolve("launcher") + "/"));

    // An unknown key or a bad value is only a warning.
    assertThat(
            TestPrograms.done(
                TestPrograms.builder(
                    List.of("systemd-analyze", "verify", "--man=no", installed.toString()))))
        .doesNotContain("mycelium.service");
    assertThat(unit.lines()).contains("Delegate=yes");
  }
}
