package io.mycelium.distribution.release;

import static io.mycelium.distribution.trust.TestKeys.PUBLISHER;
import static io.mycelium.distribution.trust.TestKeys.ROOT;
import static org.assertj.core.api.Assertions.assertThat;

import io.mycelium.api.NodeId;
import io.mycelium.distribution.Golden;
import io.mycelium.distribution.trust.NamePattern;
import io.mycelium.distribution.trust.SigningKey;
import java.io.IOException;
import java.util.List;
import org.junit.jupiter.api.Test;

class AppointmentTest {
  private static final NodeId ONE = new NodeId("ab".repeat(32));
  private static final NodeId TWO = new NodeId("cd".repeat(32));
  private static final ReleaseLog EMPTY = ReleaseLog.rootedIn(ROOT.publicKeys());

  private static SignedStatement appointing(SigningKey key, long after, NodeId... nodes) {
    return SignedStatement.sign(
        new ReleaseStatement.AppointWitnesses(List.of(nodes), after), ROOT.id(), key);
  }

  private static AppendResult.Reason refusal(ReleaseLog log, SignedStatement statement) {
    return ((AppendResult.Refused) log.append(statement)).reason();
  }

  @Test
  void appointment_ofTheRoot_holdsUntilALaterOne() throws IOException {
    SignedStatement first = appointing(ROOT, 0, ONE, TWO);
    Golden.check("appoint-witnesses.statement", first.cose());
    ReleaseLog log = EMPTY.replayed(first);
    assertThat(log.appointment()).isEqualTo(new Appointment(1, List.of(ONE, TWO)));

    ReleaseLog later = log.replayed(appointing(ROOT, 1, TWO));
    assertThat(later.appointment()).isEqualTo(new Appointment(2, List.of(TWO)));
    assertThat(refusal(later, appointing(ROOT, 1, ONE))).isEqualTo(AppendResult.Reason.OUTDATED);
    assertThat(refusal(later, appointing(ROOT, 9, ONE)))
        .isEqualTo(AppendResult.Reason.FROM_THE_FUTURE);
  }

  @Test
  void appointment_ofAPublisher_isRefused() {
    ReleaseStatement delegate =
        new ReleaseStatement.Delegate(NamePattern.ALL, PUBLISHER.publicKeys());
    ReleaseLog log = EMPTY.replayed(SignedStatement.sign(delegate, ROOT.id(), ROOT));

    assertThat(refusal(log, appointing(PUBLISHER, 1, ONE))).isEqualTo(AppendResult.Reason.NOT_ROOT);
  }
}
