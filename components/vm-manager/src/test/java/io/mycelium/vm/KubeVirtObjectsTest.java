package io.mycelium.vm;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;

final class KubeVirtObjectsTest {
  @Test
  void machine_outlastsAnEviction_andGetsTimeToShutDown() {
    MachineSpec spec =
        MachineSpec.parse(
            "name: db\nmemory: 1 GiB\nkubevirt: {namespace: default}\ndisks: [{claim: data}]");

    assertThat(KubeVirtObjects.machine(spec, false).toString())
        .contains(
            "runStrategy=Always",
            "evictionStrategy=LiveMigrateIfPossible",
            "terminationGracePeriodSeconds=3600");
  }

  @Test
  void complaint_isTheCause_notThatTheGuestIsNotReady() {
    List<?> conditions =
        List.of(
            Map.of("type", "Ready", "message", "not running"),
            Map.of("type", "PodScheduled", "message", "no node has room"));

    assertThat(KubeVirtObjects.complaint(Map.of("conditions", conditions)))
        .isEqualTo(": no node has room");
    assertThat(
            KubeVirtObjects.complaint(
                Map.of("migrationState", Map.of("failureReason", "timed out"))))
        .isEqualTo(": timed out");
    assertThat(KubeVirtObjects.complaint(null)).isEmpty();
  }
}
