package io.mycelium.cli.client;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.fasterxml.jackson.databind.JsonNode;
import io.mycelium.fleet.api.Json;
import io.mycelium.fleet.operator.RefusedException;
import io.mycelium.machine.identity.FleetDirectory;
import io.mycelium.machine.identity.NodeNameFiles;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.SecureRandom;
import java.time.InstantSource;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Names of nodes that don't run, in a fleet without a warden. */
final class LocalNamesTest {
  @TempDir private Path directory;

  @SuppressWarnings("NullAway.Init")
  private FleetDirectory fleet;

  @BeforeEach
  void admitTwo() {
    SecureRandom random = new SecureRandom();
    fleet = FleetDirectory.openOrFound(directory, InstantSource.system(), random);
    fleet.admit("node-1", InstantSource.system(), random);
    fleet.admit("node-2", InstantSource.system(), random);
  }

  private String nameOf(String id) throws IOException {
    JsonNode items = Json.MAPPER.readTree("[{\"name\": \"%s\", \"facts\": {}}]".formatted(id));
    LocalNames.of(directory).addTo(items);
    return items.at("/0/facts/name").asText();
  }

  @Test
  void node_thatDoesNotRun_keepsItsName() throws IOException {
    String id = fleet.identity("node-2").nodeId();

    assertThat(LocalNames.id(NodeNameFiles.read(directory), "node-2")).isEqualTo(id);
    assertThat(LocalNames.id(NodeNameFiles.read(directory), id)).isEqualTo(id);
    assertThat(nameOf(id)).isEqualTo("node-2");
    assertThat(nameOf("ab".repeat(32))).as("of another machine").isEmpty();
  }

  @Test
  void node_thatIsDamaged_hasNoName_andHidesNoOther() throws IOException {
    String id = fleet.identity("node-2").nodeId();
    Files.writeString(fleet.node("node-1").resolve("node.crt"), "nothing");

    assertThat(nameOf(id)).isEqualTo("node-2");
    assertThatThrownBy(() -> LocalNames.id(NodeNameFiles.read(directory), "node-1"))
        .isInstanceOf(RefusedException.class)
        .hasMessageContaining("there is no node 'node-1' here");
  }
}
