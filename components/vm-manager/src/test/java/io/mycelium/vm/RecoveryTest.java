package io.mycelium.vm;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.mycelium.api.NodeId;
import io.mycelium.api.TaskId;
import io.mycelium.vm.MachineRecord.Phase;
import io.mycelium.vm.MachineRecord.Replica;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Test;

class RecoveryTest {
  private static final NodeId HOST = new NodeId("a".repeat(64));
  private static final NodeId REPLICA = new NodeId("b".repeat(64));
  private static final NodeId OTHER = new NodeId("c".repeat(64));
  private static final List<NodeId> ALL = List.of(HOST, REPLICA, OTHER);
  private static final List<NodeId> SURVIVORS = List.of(REPLICA, OTHER);

  private static MachineRecord machine(boolean readOnly) {
    return new MachineRecord(
        new TaskId("t"),
        "{name: web, memory: 64M, disks: [{file: d, readOnly: %s}]}".formatted(readOnly),
        new MachineRecord.Hardware("q35", "tcg", "f"),
        new MachineRecord.Owner(HOST, "guest", 3, ""),
        readOnly ? List.of(new Replica("copy", Optional.of(REPLICA), Phase.READY)) : List.of());
  }

  @Test
  void owner_thatMayRun_isNeverReplaced() {
    assertThat(Recovery.of(machine(true), REPLICA, ALL, false))
        .isEqualTo(new Recovery.Follow(HOST));
    assertThat(Recovery.of(machine(true), HOST, ALL, true)).isEqualTo(new Recovery.AwaitAdoption());
  }

  @Test
  void owner_thatIsGone_isReplacedFromAReplica_orElseRebooted() {
    MachineRecord machine = machine(true);
    Recovery resume = new Recovery.Resume("copy");
    Recovery seek = new Recovery.SeekReplica(List.of(REPLICA));

    assertThat(Recovery.of(machine, REPLICA, SURVIVORS, false)).isEqualTo(resume);
    assertThat(Recovery.of(machine.ownerLost(), REPLICA, ALL, false)).isEqualTo(resume);
    assertThat(Recovery.of(machine, OTHER, SURVIVORS, false)).isEqualTo(seek);
    assertThat(Recovery.of(machine, HOST, ALL, false)).isEqualTo(seek);
    assertThat(Recovery.of(machine, OTHER, List.of(OTHER), false)).isEqualTo(new Recovery.Reboot());
  }

  @Test
  void machine_withAWritableDisk_rebootsOnlyOnItsNode() {
    assertThat(Recovery.of(machine(false), OTHER, SURVIVORS, false))
        .isEqualTo(new Recovery.Follow(HOST));
    assertThat(Recovery.of(machine(false), HOST, ALL, false)).isEqualTo(new Recovery.Reboot());
  }

  @Test
  void machine_onAVolume_rebootsAnywhere_andNeverResumesOlderMemory() {
    MachineRecord migrating = machine(true);
    MachineRecord machine =
        new MachineRecord(
            migrating.task(),
            "{name: web, memory: 64M, disks: [{volume: v}]}",
            migrating.hardware().bootedAs("q35", 3),
            migrating.owner(),
            migrating.replicas());

    assertThat(Recovery.of(machine, REPLICA, SURVIVORS, false)).isEqualTo(new Recovery.Reboot());
    assertThat(MachineRecord.of(machine.bytes())).isEqualTo(machine);
  }

  @Test
  void machine_whoseQemuCrashes_bootsAgain_untilThatKeepsHappening() {
    MachineRecord once = MachineRecord.of(machine(false).crashed("code 137").bytes());
    MachineRecord twice = once.ownedBy(HOST, "second").crashed("code 137");
    MachineRecord third = twice.ownedBy(HOST, "third");

    assertThat(Recovery.of(once, HOST, ALL, false)).isEqualTo(new Recovery.Reboot());
    assertThat(twice.owner().isFinal()).isFalse();
    assertThat(third.withCrashes(0).crashed("code 1").owner().isFinal()).isFalse();
    assertThat(third.crashed("code 1").owner().end()).contains("3 times", "code 1");
  }

  @Test
  void record_inItsStoredForm_isRead() {
    String stored =
        """
        {"task": "t", "spec": "%s", "machineType": "q35", "accelerator": "tcg", "images": "f",
         "node": "%s", "id": "guest", "fence": 3, "end": "", "unknown": 1,
         "replicas": [{"id": "copy", "node": "%s", "phase": "READY"}]}"""
            .formatted(machine(true).text(), HOST.value(), REPLICA.value());
    MachineRecord changed = machine(true).adding("next").ownerLost();

    assertThat(MachineRecord.of(stored.getBytes(UTF_8))).isEqualTo(machine(true));
    assertThat(MachineRecord.of(changed.bytes())).isEqualTo(changed);
  }

  @Test
  void replica_onAProcessorOfAnotherVendor_isRefused_unlessNoneWasRecorded() {
    var intel = new MachineRecord.Hardware("q35", "kvm", "f", 0, "GenuineIntel");
    var amd = new MachineRecord.Hardware("q35", "kvm", "f", 0, "AuthenticAMD");

    new MachineRecord.Hardware("q35", "kvm", "f").requireAlike(amd);
    assertThatThrownBy(() -> intel.requireAlike(amd)).hasMessageContaining("of AuthenticAMD");
    assertThat(MachineRecord.of(machine(true).with(intel).bytes()).hardware()).isEqualTo(intel);
  }
}
