package io.mycelium.ram;

import static org.assertj.core.api.Assertions.assertThat;

import io.mycelium.kit.harness.ComponentHarness;
import io.mycelium.ram.contract.DistributedRam;
import io.mycelium.ram.contract.DistributedRam.Limits;
import io.mycelium.ram.contract.DistributedRam.Replica;
import io.mycelium.ram.contract.DistributedRam.Source;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.api.io.TempDir;

/** The component in a slot. The harness also proves its unload, here with open regions. */
class DistributedRamSystemTest {
  @RegisterExtension
  final ComponentHarness node =
      ComponentHarness.of(DistributedRamSystem.class.getName())
          .providing(DistributedRam.class, "1.0.0");

  @Test
  void service_acrossARestartOfTheProvider_goesOnReplicating(@TempDir Path directory)
      throws IOException {
    DistributedRam ram = node.service(DistributedRam.class, "^1.0.0");
    try (TestRegion region = new TestRegion(directory, 256)) {
      List<String> self = List.of(node.members().self().node().value());
      long pid = ProcessHandle.current().pid();
      Source source =
          new Source(TestRegion.NAME, region.file.toString(), 1, pid, self, Limits.defaults());
      Replica replica = region.replica("replica", 1);
      ram.openReplica(replica);
      region.rewrite(200);
      TestRegion.epoch(ram, source);

      node.restart();
      region.rewrite(100);

      assertThat(ram.openReplica(replica).epoch()).isEqualTo(1);
      assertThat(TestRegion.epoch(ram, source)).isEqualTo(2);
      TestRegion.assertHolds(replica, region.content());
      assertThat(node.run("status", "{}")).contains("\"state\":\"READY\"", replica.file());
    }
  }
}
