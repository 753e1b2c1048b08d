package io.mycelium.node.boot;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.typesafe.config.ConfigFactory;
import io.mycelium.api.Version;
import io.mycelium.cluster.NeighbouringVersions;
import io.mycelium.fleet.operator.ProgramVersion;
import io.mycelium.machine.identity.FleetDirectory;
import io.mycelium.machine.join.JoinRules;
import io.mycelium.machine.journal.OldestVersion;
import io.mycelium.persistence.MemoryRecords;
import java.nio.file.Path;
import java.security.SecureRandom;
import java.time.InstantSource;
import java.util.List;
import java.util.Map;
import org.apache.pekko.cluster.Invalid;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

final class OldestVersionTest {
  private static final Version NEW = Version.parse("0.5.0");

  @TempDir private Path temp;
  private final MemoryRecords store = new MemoryRecords();

  private OldestVersion machine(String name) {
    return new OldestVersion(
        FleetDirectory.openOrFound(temp.resolve(name), InstantSource.system(), new SecureRandom()),
        store);
  }

  private static boolean admits(OldestVersion member, String version) {
    return !(new OldestVersionCheck()
            .check(
                ConfigFactory.parseMap(Map.of(NeighbouringVersions.KEY, version)),
                OldestVersionCheck.settings(member.fleet().root()))
        instanceof Invalid);
  }

  @Test
  void olderProgram_isRefusedByEachMember_onlyOnceANewFeatureIsUsed() {
    OldestVersion first = machine("first");
    OldestVersion second = machine("second");
    first.raise(Version.parse("0.4.0"));
    second.follow();
    assertThat(List.of(first, second)).allMatch(member -> admits(member, "0.4.0"));
    assertThat(temp.resolve("first/fleet.json")).content().contains("\"layout\":2");

    first.raise(NEW);
    first.raise(Version.parse("0.4.0"));
    second.follow();

    assertThat(List.of(first, second))
        .noneMatch(member -> admits(member, "0.4.9"))
        .allMatch(member -> admits(member, "0.5.0-rc1"));
    assertThat(temp.resolve("second/fleet.json")).content().contains("\"layout\":3");
    assertThatThrownBy(() -> JoinRules.requireSupported("0.4.0", NEW))
        .hasMessageContainingAll("runs version 0.4.0", "features of 0.5.0", "install");
  }

  @Test
  void eachMinorVersion_hasALayout() {
    assertThat(FleetDirectory.oldestVersionFor(ProgramVersion.CURRENT))
        .as("add this version to FleetDirectory.LAYOUTS")
        .hasToString(ProgramVersion.CURRENT.toString().replaceFirst("\\d+$", "0"));
  }
}
