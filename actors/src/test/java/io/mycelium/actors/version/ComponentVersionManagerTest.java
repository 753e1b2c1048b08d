package io.mycelium.actors.version;

import static org.assertj.core.api.Assertions.assertThat;

import io.mycelium.api.Component;
import io.mycelium.api.ComponentId;
import io.mycelium.api.NodeId;
import io.mycelium.api.Version;
import io.mycelium.runtime.version.CompatibilityMatrix;
import io.mycelium.runtime.version.ComponentUpdate;
import io.mycelium.runtime.version.ComponentUpdate.UpdateType;
import io.mycelium.runtime.version.ComponentVersionManager;
import io.mycelium.runtime.version.ComponentVersionManager.InUse;
import io.mycelium.runtime.version.Evidence;
import io.mycelium.runtime.version.MaintenanceWindow;
import io.mycelium.runtime.version.Rollout;
import io.mycelium.runtime.version.RolloutPlan;
import io.mycelium.runtime.version.UpdatePolicy;
import io.mycelium.runtime.version.UpdateRules;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;

class ComponentVersionManagerTest {
  private static final ComponentId A = new ComponentId("a");
  private static final ComponentId B = new ComponentId("b");
  private static final NodeId NODE = new NodeId("a".repeat(NodeId.LENGTH));
  private static final Instant SATURDAY = Instant.parse("2026-11-28T12:00:00Z");

  private final FakeVersions versions =
      new FakeVersions().publish("a", "1.0.0").publish("a", "1.0.1").publish("a", "2.0.0");

  private Map<ComponentId, Rollout> rollouts = Map.of();

  private List<ComponentUpdate> check(UpdateRules rules, String version) {
    return check(rules, version, CompatibilityMatrix.EMPTY);
  }

  private List<ComponentUpdate> check(
      UpdateRules rules, String version, CompatibilityMatrix matrix) {
    return new ComponentVersionManager(versions, Map.of(A, rules), rollouts, matrix)
        .checkForUpdates(List.of(new InUse(NODE, A, Version.parse(version))), SATURDAY);
  }

  private static List<ComponentUpdate> update(
      String from, String to, UpdateType type, String reason) {
    return List.of(
        new ComponentUpdate(NODE, A, Version.parse(from), Version.parse(to), type, reason));
  }

  private static UpdateRules at(UpdatePolicy policy, String current) {
    return UpdateRules.NONE.with(policy, List.of()).at(Version.parse(current));
  }

  @Test
  void check_ofWhatIsUpToDate_saysNothing() {
    assertThat(check(UpdateRules.NONE, "2.0.0")).isEmpty();
  }

  @Test
  void check_withoutRules_takesTheNewest() {
    assertThat(check(UpdateRules.NONE, "1.0.0"))
        .isEqualTo(update("1.0.0", "2.0.0", UpdateType.AUTOMATIC, "policy ALWAYS"));
  }

  @Test
  void check_underAPolicy_goesAsFarAsItAllowsAndHoldsTheRest() {
    assertThat(check(at(UpdatePolicy.PATCH, "1.0.0"), "1.0.0"))
        .isEqualTo(update("1.0.0", "1.0.1", UpdateType.AUTOMATIC, "policy PATCH"));
    assertThat(check(at(UpdatePolicy.PATCH, "1.0.1"), "1.0.0"))
        .isEqualTo(
            update("1.0.0", "1.0.1", UpdateType.AUTOMATIC, "policy PATCH, the fleet is at 1.0.1"));
    assertThat(check(at(UpdatePolicy.PATCH, "1.0.1"), "1.0.1"))
        .isEqualTo(
            update(
                "1.0.1",
                "2.0.0",
                UpdateType.HELD,
                "policy PATCH does not allow an update from 1.0.1 to 2.0.0"));
    assertThat(check(at(UpdatePolicy.MANUAL, "1.0.0"), "1.0.0").getFirst().updateType())
        .isEqualTo(UpdateType.HELD);
  }

  @Test
  void check_outsideTheMaintenanceWindow_saysWhenItOpens() {
    UpdateRules rules =
        at(UpdatePolicy.MINOR, "1.0.0")
            .with(UpdatePolicy.MINOR, List.of(MaintenanceWindow.parse("Sun 02:00-04:00 UTC")));

    assertThat(check(rules, "1.0.0"))
        .isEqualTo(
            update(
                "1.0.0",
                "1.0.1",
                UpdateType.WAITING,
                "policy MINOR, the maintenance window opens at 2026-11-29T02:00:00Z"));
  }

  @Test
  void check_ofWhatARolloutHasGivenUp_holdsItWithTheReason() {
    Version tried = Version.parse("1.0.1");
    versions.yank("a", "2.0.0");
    rollouts =
        Map.of(
            A,
            Rollout.planned(
                    Version.parse("1.0.0"),
                    tried,
                    new RolloutPlan(
                        List.of(NODE),
                        0,
                        Duration.ofHours(1),
                        Duration.ofMinutes(1),
                        Duration.ofMinutes(1),
                        Duration.ofMinutes(1)),
                    SATURDAY.toEpochMilli(),
                    List.of())
                .moved(Rollout.Stage.ROLLED_BACK, SATURDAY.toEpochMilli(), "1 failures"));

    assertThat(check(at(UpdatePolicy.PATCH, "1.0.0"), "1.0.0"))
        .isEqualTo(
            update(
                "1.0.0",
                "1.0.1",
                UpdateType.HELD,
                "its last rollout was abandoned (1 failures); start another"));
  }

  @Test
  void check_ofWhatIsPinned_holdsIt() {
    assertThat(check(UpdateRules.NONE.withPin(NODE, Version.parse("1.0.0")), "1.0.0"))
        .isEqualTo(update("1.0.0", "2.0.0", UpdateType.HELD, "pinned to 1.0.0"));
  }

  @Test
  void check_ofWhatWasYanked_goesBackToWhatIsAllowed() {
    versions.yank("a", "1.0.1");

    assertThat(check(at(UpdatePolicy.PATCH, "1.0.1"), "1.0.1"))
        .isEqualTo(
            update(
                "1.0.1",
                "1.0.0",
                UpdateType.AUTOMATIC,
                "1.0.1 is yanked; policy PATCH, the fleet is at 1.0.1"));
  }

  private static CompatibilityMatrix failed(String version) {
    return CompatibilityMatrix.of(
        List.of(
            new Evidence(
                A, Version.parse(version), Evidence.CORE, Component.API_VERSION, false, NODE)));
  }

  @Test
  void check_ofAVersionThatHasFailed_saysSo() {
    assertThat(check(UpdateRules.NONE, "1.0.0", failed("2.0.0")))
        .isEqualTo(
            update(
                "1.0.0",
                "1.0.1",
                UpdateType.AUTOMATIC,
                "policy ALWAYS; a 2.0.0 has failed on node aaaaaaaaaaaa"));
    versions.yank("a", "2.0.0");
    assertThat(check(at(UpdatePolicy.PATCH, "1.0.0"), "1.0.0", failed("1.0.1")))
        .isEqualTo(
            update(
                "1.0.0",
                "1.0.1",
                UpdateType.HELD,
                "policy PATCH does not allow an update from 1.0.0 to 1.0.1; a 1.0.1 has"
                    + " failed on node aaaaaaaaaaaa"));
  }

  @Test
  void rulesOfOneComponent_sayNothingAboutAnother() {
    versions.publish("b", "1.0.0").publish("b", "1.1.0");
    List<InUse> inUse =
        List.of(
            new InUse(NODE, A, Version.parse("1.0.0")), new InUse(NODE, B, Version.parse("1.0.0")));
    Map<ComponentId, UpdateRules> held = Map.of(B, at(UpdatePolicy.MANUAL, "1.0.0"));
    Map<ComponentId, UpdateRules> both =
        Map.of(A, at(UpdatePolicy.PATCH, "1.0.0"), B, at(UpdatePolicy.MANUAL, "1.0.0"));

    assertThat(
            new ComponentVersionManager(versions, held, Map.of(), CompatibilityMatrix.EMPTY)
                .checkForUpdates(inUse, SATURDAY)
                .get(1))
        .isEqualTo(
            new ComponentVersionManager(versions, both, Map.of(), CompatibilityMatrix.EMPTY)
                .checkForUpdates(inUse, SATURDAY)
                .get(1));
  }
}
