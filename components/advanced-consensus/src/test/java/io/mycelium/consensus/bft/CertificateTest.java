package io.mycelium.consensus.bft;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.util.Arrays;
import java.util.List;
import org.junit.jupiter.api.Test;

class CertificateTest {
  private static Certificate certified(Epoch epoch) {
    SimulatedGroup group = new SimulatedGroup(epoch, VotingRule.JOLTEON);
    group.run(1);
    return group.order(0, "grüße");
  }

  @Test
  void text_savedWithABomAndLineBreaks_verifies() {
    Epoch epoch = SimulatedGroup.epoch(4, new Ed25519Scheme());
    String text = certified(epoch).toText();
    Certificate read = Certificate.parse("\uFEFF" + text.replaceAll(".{64}", "$0\r\n"));

    read.verify(SimulatedGroup.epoch(4, new Ed25519Scheme()));
    assertThat(read.value().content().text()).isEqualTo("grüße");
    assertThat(read.index()).isEqualTo(1);
  }

  @Test
  void certificate_withAnyByteChangedOrCutOff_isRefused() {
    Epoch epoch = SimulatedGroup.epoch(4, SimulatedGroup.DIGESTS);
    byte[] valid = certified(epoch).encoded().array();
    for (int i = 0; i < valid.length; i++) {
      byte[] changed = valid.clone();
      changed[i] ^= 1;
      for (byte[] bytes : List.of(changed, Arrays.copyOf(valid, i))) {
        assertThatThrownBy(
                () -> Decoder.decode(bytes, Certificate::read).verify(epoch), "byte %d", i)
            .isInstanceOf(InvalidDataException.class);
      }
    }
  }

  @Test
  void certificate_signedInAnEpochThatHasEnded_isRefused() {
    SimulatedGroup group = SimulatedGroup.of(1);
    Certificate inTime = group.order(0, "in time");
    List<Member> four = SimulatedGroup.members(4, SimulatedGroup.DIGESTS);
    group.get(0).replica.observe(new FleetView(four, List.of()));
    group.run(2);
    Epoch next = group.epoch.next(group.get(0).replica.status().committed());
    SimulatedGroup replayed = SimulatedGroup.of(1);
    replayed.order(0, "in time");
    Certificate late = replayed.order(0, "late");

    inTime.verifyBefore(next);
    late.verify(group.epoch);
    assertThatThrownBy(() -> late.verifyBefore(next))
        .hasMessage("its index is from after its epoch");
  }

  @Test
  void certificate_withTooFewVotes_isRefused() {
    Epoch epoch = SimulatedGroup.epoch(4, SimulatedGroup.DIGESTS);
    CommitProof proof = certified(epoch).receipt().proof();
    Votes two = new Votes(proof.votes().ballot(), proof.votes().signatures().subList(0, 2));

    assertThatThrownBy(() -> new CommitProof(proof.headers(), two).verify(epoch))
        .hasMessage("it has 2 signatures of 2 members, and needs one each of at least 3");
  }
}
