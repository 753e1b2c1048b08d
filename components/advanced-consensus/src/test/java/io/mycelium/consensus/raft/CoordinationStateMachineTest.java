package io.mycelium.consensus.raft;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Path;
import org.apache.ratis.server.storage.RaftStorage;
import org.apache.ratis.statemachine.impl.SimpleStateMachineStorage;
import org.apache.ratis.util.SizeInBytes;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class CoordinationStateMachineTest {
  @Test
  void seed_repeatedAfterACrash_isFoundWhenRatisOpensTheStorage(@TempDir Path folder)
      throws IOException {
    Path group = folder.resolve("member/group");
    CoordinationStateMachine.seed(new CoordinationState(), group, 1);
    CoordinationStateMachine.seed(new CoordinationState(), group, 1);

    try (RaftStorage storage =
        RaftStorage.newBuilder()
            .setDirectory(group.toFile())
            .setOption(RaftStorage.StartupOption.RECOVER)
            .setStorageFreeSpaceMin(SizeInBytes.ZERO)
            .build()) {
      storage.initialize();
      var snapshots = new SimpleStateMachineStorage();
      snapshots.init(storage);
      assertThat(snapshots.loadLatestSnapshot()).hasFieldOrPropertyWithValue("index", 1L);
    }
  }
}
