package io.mycelium.machine.join;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.mycelium.machine.identity.FleetDirectory;
import io.mycelium.machine.identity.FleetMember;
import io.mycelium.machine.identity.NodeNameFiles;
import io.mycelium.persistence.MemoryRecords;
import java.nio.file.Path;
import java.security.SecureRandom;
import java.time.InstantSource;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

final class AbsentMembersTest {
  @Test
  void member_thatHasNotStartedSinceAMigration_keepsItsName_unlessItIsRevoked(@TempDir Path temp) {
    MemoryRecords copy = new MemoryRecords();
    copy.addAll("earlier-member", Map.of("a", "node-1", "b", "node-2", "c", "node-3"));
    Roster roster = new Roster(copy, "c"::equals);
    roster.register(new FleetMember("node-1", "a", "", "", true, false));
    FleetDirectory fleet =
        FleetDirectory.openOrFound(
            temp.resolve("fleet"), InstantSource.system(), new SecureRandom());
    fleet.admit("node-1", InstantSource.system(), new SecureRandom());

    NodeNameFiles.keepAbsent(fleet.node("node-1"), roster.absent(roster.all()));

    assertThat(NodeNameFiles.read(fleet.root()).nameOfId()).containsEntry("b", "node-2").hasSize(2);
    assertThat(roster.reserve("", "new", false, false).name()).isEqualTo("node-3");
    for (boolean worker : List.of(false, true)) {
      assertThatThrownBy(() -> roster.reserve("node-2", "other", worker, false))
          .hasMessageContaining("node remove b");
    }
    roster.register(new FleetMember("node-2", "b", "", "", false, false));
    assertThat(roster.absent(roster.all())).isEmpty();
  }
}
