package io.mycelium.consensus.bft;

import static io.mycelium.consensus.bft.SimulatedGroup.node;
import static io.mycelium.consensus.bft.SimulatedGroup.secret;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class RestartTest {
  private final SimulatedGroup group = SimulatedGroup.of(4);
  private final Epoch epoch = group.epoch;

  private Restart consent(int member) {
    Checkpoint last = group.instances.get(member).replica.status().committed();
    return Restart.of(epoch, member, secret(member), secret(10 + member), last);
  }

  private Epoch after(Restart... consents) {
    Restart all = Restart.merge(List.of(consents)).orElseThrow();
    return epoch.after(Decoder.decode(all.encoded().array(), Restart::read));
  }

  @Test
  void epoch_afterARestore_continuesFromTheHighestCopy_andRefusesLaterCertificates() {
    Restart early = consent(0);
    Certificate saved = group.order(1, "before the backup");
    group.run(4);
    Epoch next = after(early, consent(1), consent(2));
    Certificate lost = group.order(1, "after the backup");

    assertThat(next.base().count()).isEqualTo(1);
    assertThat(next.members()).hasSize(3).doesNotContainAnyElementsOf(epoch.members());
    saved.verifyBefore(next);
    assertThatThrownBy(() -> lost.verifyBefore(next)).hasMessageContaining("after its epoch");
  }

  @Test
  void restart_withoutAQuorum_orForged_orBelowAMembersCheckpoint_isRefused() {
    var _ = group.order(1, "value");
    group.run(4);
    Restart forged = Restart.of(epoch, 2, secret(1), secret(12), consent(1).last());
    Restart all = Restart.merge(List.of(consent(0), consent(1), consent(2))).orElseThrow();

    assertThatThrownBy(() -> after(consent(0), consent(1), consent(1)))
        .hasMessageContaining("at least 3");
    assertThatThrownBy(() -> after(consent(0), consent(1), forged)).hasMessageContaining("forged");
    assertThatThrownBy(() -> epoch.after(new Restart(Checkpoint.genesis(epoch), all.consents())))
        .hasMessageContaining("has committed more");
  }

  @Test
  void key_fromABackup_consentsButNeverVotes(@TempDir Path backup, @TempDir Path folder)
      throws IOException {
    Bytes old;
    try (ReplicaFile file = ReplicaFile.open(backup)) {
      old = file.secret();
    }
    SignatureScheme scheme = epoch.scheme();
    Epoch alone = Epoch.first("main", List.of(new Member(node(0), scheme.publicKey(old))), scheme);

    ReplicaFile.restore(backup, folder);
    try (ReplicaFile file = ReplicaFile.open(folder)) {
      Epoch next = alone.after(file.consent(alone, node(0)).orElseThrow());
      assertThat(file.secret()).isNotEqualTo(old);
      assertThat(next.members())
          .containsExactly(new Member(node(0), scheme.publicKey(file.secret())));
      assertThat(file.consent(next, node(0))).isEmpty();
    }
  }
}
