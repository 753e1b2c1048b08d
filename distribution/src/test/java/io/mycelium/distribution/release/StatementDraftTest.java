package io.mycelium.distribution.release;

import static io.mycelium.distribution.trust.TestKeys.PUBLISHER;
import static io.mycelium.distribution.trust.TestKeys.ROOT;
import static io.mycelium.distribution.trust.TestKeys.STRANGER;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.mycelium.api.ComponentId;
import io.mycelium.api.Version;
import io.mycelium.distribution.trust.KeyGroup;
import io.mycelium.distribution.trust.NamePattern;
import io.mycelium.distribution.trust.RootOfTrust;
import io.mycelium.distribution.trust.SigningKey;
import io.mycelium.distribution.trust.VerificationException;
import java.util.List;
import org.junit.jupiter.api.Test;

class StatementDraftTest {
  private static final ReleaseLog EMPTY = ReleaseLog.rootedIn(ROOT.publicKeys());
  private static final KeyGroup BOTH =
      KeyGroup.of(2, List.of(PUBLISHER.publicKeys(), STRANGER.publicKeys()));

  private static StatementDraft passedOn(StatementDraft draft) {
    return StatementDraft.decode(draft.encoded());
  }

  @Test
  void rotation_signedByOneAfterTheOther_isTakenOnceItIsComplete() {
    StatementDraft draft =
        StatementDraft.of(new ReleaseStatement.Rotate(new RootOfTrust(2, BOTH, BOTH)), EMPTY);
    assertThat(passedOn(draft).signers()).isEmpty();

    StatementDraft two = passedOn(passedOn(draft.signedBy(STRANGER)).signedBy(ROOT));
    assertThat(two.isComplete()).isFalse();
    assertThat(EMPTY.append(two.signed())).isInstanceOf(AppendResult.Refused.class);

    StatementDraft all = passedOn(two.signedBy(PUBLISHER));
    assertThat(all.isComplete()).isTrue();
    assertThat(EMPTY.append(all.signed()))
        .isInstanceOfSatisfying(
            AppendResult.Appended.class,
            appended -> assertThat(appended.log().root().root()).isEqualTo(BOTH));
  }

  @Test
  void revocation_ofARelease_isForItsPublishersTogetherOrForTheRoot() {
    NamePattern acme = new NamePattern("acme.*");
    ReleaseLog log = EMPTY;
    for (SigningKey publisher : List.of(PUBLISHER, STRANGER)) {
      ReleaseStatement may = new ReleaseStatement.Delegate(acme, publisher.publicKeys(), 2);
      log = ((AppendResult.Appended) log.append(SignedStatement.sign(may, ROOT.id(), ROOT))).log();
    }
    StatementDraft draft =
        StatementDraft.of(
            new ReleaseStatement.Revoke(
                new ComponentId("acme.hello"), Version.parse("1.0.0"), "it leaks"),
            log);

    StatementDraft one = passedOn(draft.signedBy(PUBLISHER));
    assertThat(one.isComplete()).isFalse();
    assertThat(passedOn(one.signedBy(STRANGER)).isComplete()).isTrue();
    assertThat(passedOn(draft.signedBy(ROOT)).isComplete()).isTrue();
  }

  @Test
  void draft_signedByAKeyThatDoesNotCount_isRefused() {
    StatementDraft draft =
        StatementDraft.of(
            new ReleaseStatement.Delegate(new NamePattern("acme.*"), PUBLISHER.publicKeys()),
            EMPTY);

    assertThatThrownBy(() -> draft.signedBy(STRANGER))
        .isInstanceOf(VerificationException.class)
        .hasMessageContaining("is not authorized to sign this");
  }

  @Test
  void draft_damagedAnywhereInItsStatementOrSignature_isRefused() {
    byte[] encoded =
        StatementDraft.of(new ReleaseStatement.RevokeKey(PUBLISHER.id(), "stolen"), EMPTY)
            .signedBy(ROOT)
            .encoded();
    for (int at = 0; at < 3_500; at += 97) {
      byte[] damaged = encoded.clone();
      damaged[at] ^= 1;
      assertThatThrownBy(() -> StatementDraft.decode(damaged))
          .as("byte %d", at)
          .isInstanceOf(VerificationException.class);
    }
  }
}
