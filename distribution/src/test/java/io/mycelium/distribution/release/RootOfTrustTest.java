package io.mycelium.distribution.release;

import static io.mycelium.distribution.trust.TestKeys.PUBLISHER;
import static io.mycelium.distribution.trust.TestKeys.ROOT;
import static io.mycelium.distribution.trust.TestKeys.STRANGER;
import static org.assertj.core.api.Assertions.assertThat;

import io.mycelium.api.ComponentId;
import io.mycelium.api.Version;
import io.mycelium.api.VersionRange;
import io.mycelium.distribution.bundle.BundleLimits;
import io.mycelium.distribution.bundle.BundleReader;
import io.mycelium.distribution.bundle.ComponentSignatureVerifier;
import io.mycelium.distribution.bundle.ManifestCodec;
import io.mycelium.distribution.bundle.TestBundles;
import io.mycelium.distribution.cose.CoseSign;
import io.mycelium.distribution.release.AppendResult.Appended;
import io.mycelium.distribution.release.AppendResult.Reason;
import io.mycelium.distribution.release.AppendResult.Refused;
import io.mycelium.distribution.trust.KeyGroup;
import io.mycelium.distribution.trust.NamePattern;
import io.mycelium.distribution.trust.RootOfTrust;
import io.mycelium.distribution.trust.SigningKey;
import io.mycelium.distribution.trust.TestKeys;
import io.mycelium.distribution.trust.TrustView;
import java.io.IOException;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Several keys that decide together: who may rotate, delegate, publish and bound. */
class RootOfTrustTest {
  private static final ComponentId HELLO = new ComponentId("acme.hello");
  private static final NamePattern ACME = new NamePattern("acme.*");
  private static final SigningKey ANNE = TestKeys.key(11);
  private static final SigningKey BERT = TestKeys.key(12);
  private static final SigningKey CARL = TestKeys.key(13);
  private static final SigningKey DORA = TestKeys.key(14);
  private static final ReleaseLog EMPTY = ReleaseLog.rootedIn(ROOT.publicKeys());
  private static final RootOfTrust TWO_OF_THREE = root(2, 2, ANNE, BERT, CARL);

  @TempDir private Path directory;

  @Test
  void rotation_signedByTheOldAndEnoughOfTheNew_replacesTheRootAndKeepsTheFleet() {
    ReleaseLog log = shared();

    assertThat(log.root()).isEqualTo(TWO_OF_THREE);
    refuses(log, delegate(1), Reason.UNKNOWN_KEY, ROOT);
    refuses(log, delegate(1), Reason.TOO_FEW_SIGNERS, ANNE);
    ReleaseLog delegated = added(log, delegate(1), ANNE, CARL);
    assertThat(delegated.trust().allows(PUBLISHER.id(), HELLO)).isTrue();
    assertThat(replayed(delegated).head()).isEqualTo(delegated.head());
  }

  @Test
  void rotation_thatEitherSideLacks_isRefused() {
    ReleaseStatement.Rotate first = new ReleaseStatement.Rotate(TWO_OF_THREE);
    refuses(EMPTY, first, Reason.TOO_FEW_SIGNERS, ROOT, ANNE);
    refuses(EMPTY, first, Reason.NOT_ROOT, ROOT);
    refuses(EMPTY, first, Reason.NOT_ROOT, ANNE, BERT);

    ReleaseStatement.Rotate coup = new ReleaseStatement.Rotate(root(3, 1, STRANGER));
    refuses(shared(), coup, Reason.NOT_ROOT, STRANGER);
    refuses(shared(), coup, Reason.TOO_FEW_SIGNERS, STRANGER, BERT);
  }

  @Test
  void rotation_toAnyVersionButTheNext_isRefused() {
    ReleaseLog log = shared();

    for (long version : new long[] {1, 2, 4, Long.MAX_VALUE}) {
      ReleaseStatement.Rotate rotate = new ReleaseStatement.Rotate(root(version, 1, DORA));
      refuses(log, rotate, Reason.WRONG_ROOT_VERSION, ANNE, BERT, DORA);
    }
    assertThat(log.append(signed(new ReleaseStatement.Rotate(TWO_OF_THREE), ROOT, ANNE, BERT)))
        .isInstanceOf(Refused.class);
    assertThat(log.append(signed(new ReleaseStatement.Rotate(TWO_OF_THREE), ANNE, BERT)))
        .isInstanceOfSatisfying(Appended.class, again -> assertThat(again.fresh()).isFalse());
  }

  @Test
  void threshold_paddedWithUnknownKeysOrOneKeyTwice_isNotReached() {
    refuses(shared(), delegate(1), Reason.UNKNOWN_KEY, ANNE, STRANGER, DORA);
    assertThat(CoseSign.unsigned("x", new byte[1]).signedBy(ANNE).signedBy(ANNE).claimedSigners())
        .hasSize(1);
    refuses(shared(), delegate(1), Reason.TOO_FEW_SIGNERS, ANNE, ANNE);
    byte[] once = signed(delegate(1), ANNE).cose();
    assertThat(shared().append(new SignedStatement(withFirstSignerTwice(once))))
        .isInstanceOfSatisfying(
            Refused.class, refused -> assertThat(refused.reason()).isEqualTo(Reason.MALFORMED));
  }

  @Test
  void lostRootKey_isReplacedByTheBackupKeys_andEverythingGoesOn() throws IOException {
    ReleaseLog log = added(shared(), delegate(1), ANNE, BERT);
    log = added(log, publish("1.0.0", PUBLISHER), PUBLISHER);

    // Anne's key is lost: Bert and Carl name Dora in her place.
    RootOfTrust next = root(3, 2, BERT, CARL, DORA);
    ReleaseLog recovered = added(log, new ReleaseStatement.Rotate(next), BERT, CARL);

    refuses(recovered, new ReleaseStatement.Rotate(root(4, 1, ANNE)), Reason.NOT_ROOT, ANNE);
    assertThat(recovered.release(HELLO, Version.parse("1.0.0"))).get().matches(Release::isUsable);
    added(recovered, publish("1.1.0", PUBLISHER), PUBLISHER);
    added(recovered, new ReleaseStatement.RevokeKey(PUBLISHER.id(), "left"), CARL, DORA);
  }

  @Test
  void publication_underAThreshold_needsAsManyPublishers() throws IOException {
    ReleaseLog log = added(EMPTY, delegate(2), ROOT);
    log = added(log, new ReleaseStatement.Delegate(ACME, BERT.publicKeys(), 1), ROOT);

    refuses(log, publish("1.0.0", PUBLISHER), Reason.BAD_MANIFEST, PUBLISHER);
    assertThat(log.append(signed(publish("1.0.0", PUBLISHER), PUBLISHER)).toString())
        .contains("TOO_FEW_SIGNERS: 1 of 2 required keys have signed for 'acme.hello'");
    ReleaseLog published = added(log, publish("1.0.0", PUBLISHER, BERT), PUBLISHER);

    // One of two keys was stolen: what the other signed, too, stands. Both: nothing does.
    ReleaseLog one = added(published, new ReleaseStatement.RevokeKey(BERT.id(), "stolen"), ROOT);
    assertThat(one.releases(HELLO)).singleElement().matches(Release::isUsable);
    ReleaseLog both = added(one, new ReleaseStatement.RevokeKey(PUBLISHER.id(), "stolen"), ROOT);
    assertThat(both.releases(HELLO)).singleElement().matches(Release::isRevoked);
  }

  @Test
  void withdrawal_byOneOfSeveralRootKeys_isRefused() throws IOException {
    ReleaseLog log = added(shared(), delegate(1), ANNE, BERT);
    log = added(log, publish("1.0.0", PUBLISHER), PUBLISHER);

    for (ReleaseStatement withdrawal : List.of(yank(), revoke())) {
      refuses(log, withdrawal, Reason.TOO_FEW_SIGNERS, ANNE);
      added(log, withdrawal, ANNE, CARL);
      added(log, withdrawal, PUBLISHER);
    }
  }

  @Test
  void withdrawal_underAThreshold_needsAsManyPublishersAsTheRelease() throws IOException {
    ReleaseLog log = added(shared(), delegate(2), ANNE, BERT);
    log = added(log, new ReleaseStatement.Delegate(ACME, DORA.publicKeys()), ANNE, BERT);
    log = added(log, publish("1.0.0", PUBLISHER, DORA), PUBLISHER);

    for (ReleaseStatement withdrawal : List.of(yank(), revoke())) {
      refuses(log, withdrawal, Reason.TOO_FEW_SIGNERS, DORA);
      refuses(log, withdrawal, Reason.TOO_FEW_SIGNERS, DORA, ANNE);
      added(log, withdrawal, DORA, PUBLISHER);
      added(log, withdrawal, DORA, PUBLISHER, ANNE);
    }
  }

  @Test
  void bound_ofTheDirectors_decidesWhichReleasesAreUsable() throws IOException {
    ReleaseLog log = directed();
    log = added(log, publish("1.0.0", PUBLISHER), PUBLISHER);
    log = added(log, publish("2.0.0", PUBLISHER), PUBLISHER);
    assertThat(usable(log)).containsExactly("1.0.0", "2.0.0");

    refuses(log, bound("acme.*", "[2.0.0,3.0.0)", 5), Reason.NOT_ROOT, ROOT);
    refuses(log, bound("acme.*", "[2.0.0,3.0.0)", 5), Reason.NOT_ROOT, PUBLISHER);
    log = added(log, bound("acme.*", "[2.0.0,3.0.0)", 4), DORA);
    assertThat(usable(log)).containsExactly("2.0.0");
    log = added(log, publish("3.0.0", PUBLISHER), PUBLISHER);
    log = added(log, publish("2.1.0", PUBLISHER), PUBLISHER);
    assertThat(usable(log)).containsExactly("2.0.0", "2.1.0");

    assertThat(usable(added(log, bound("acme.hello", "[,2.0.0]", 7), DORA)))
        .containsExactly("2.0.0");
    assertThat(usable(added(log, bound("acme.*", "*", 7), DORA))).hasSize(4);
  }

  @Test
  void publication_byOneStolenKey_runsUnlessABoundNamesTheVersion() throws IOException {
    ReleaseLog log = added(directed(), publish("1.0.0", PUBLISHER), PUBLISHER);
    ReleaseStatement.Publish stolen = publish("1.0.1", PUBLISHER);
    assertThat(usable(added(log, stolen, PUBLISHER))).containsExactly("1.0.0", "1.0.1");

    ReleaseLog exact = added(log, bound("acme.hello", "1.0.0", 3), DORA);
    assertThat(usable(added(exact, stolen, PUBLISHER))).containsExactly("1.0.0");
    refuses(exact, bound("acme.hello", "*", 4), Reason.NOT_ROOT, PUBLISHER);
  }

  @Test
  void bound_thatIsOldOrFromTheFuture_isRefused() throws IOException {
    ReleaseLog log = directed();
    ReleaseStatement.Bound loose = bound("acme.*", "*", 2);
    log = added(log, bound("acme.*", "[1.0.0,]", 2), DORA);
    log = added(log, bound("acme.*", "[2.0.0,]", 3), DORA);

    refuses(log, bound("acme.*", "[1.0.0,]", 2), Reason.OUTDATED, DORA);
    refuses(log, loose, Reason.OUTDATED, DORA);
    refuses(log, bound("acme.*", "*", Long.MAX_VALUE), Reason.FROM_THE_FUTURE, DORA);
  }

  @Test
  void bound_thatIsSaidAgain_voidsWhatWasSignedInBetween_andIsKnownFromThenOn() {
    ReleaseLog log = added(directed(), bound("acme.*", "[1.4.0,]", 2), DORA);
    log = added(log, bound("acme.other", "[1.0.0,]", 3), DORA);
    ReleaseStatement.Bound neverSent = bound("acme.*", "*", 4);
    ReleaseStatement.Bound again = bound("acme.*", "[1.4.0,]", 4);

    log = added(log, again, DORA);
    assertThat(log.head().lastIndex()).isEqualTo(5);
    refuses(log, neverSent, Reason.OUTDATED, DORA);
    for (ReleaseStatement.Bound old : List.of(again, bound("acme.*", "[1.4.0,]", 2))) {
      assertThat(log.append(signed(old, DORA))).isEqualTo(new Appended(log, 5, log.head(), false));
    }
    assertThat(replayed(log).head()).isEqualTo(log.head());
  }

  @Test
  void key_thatWasRevoked_directsNoMoreAndIsNamedByNoNewRoot() {
    ReleaseLog log =
        added(directed(), new ReleaseStatement.Delegate(ACME, DORA.publicKeys()), ROOT);
    log = added(log, bound("acme.*", "[1.0.0,]", 3), DORA);
    log = added(log, new ReleaseStatement.RevokeKey(DORA.id(), "stolen"), ROOT);

    refuses(log, bound("acme.*", "*", 5), Reason.KEY_REVOKED, DORA);
    KeyGroup root = KeyGroup.of(ROOT.publicKeys());
    KeyGroup dora = KeyGroup.of(DORA.publicKeys());
    for (RootOfTrust next :
        List.of(
            new RootOfTrust(3, dora, root),
            new RootOfTrust(3, root, dora),
            new RootOfTrust(3, root, root, dora))) {
      refuses(log, new ReleaseStatement.Rotate(next), Reason.KEY_REVOKED, ROOT);
    }
    log = added(log, new ReleaseStatement.Rotate(new RootOfTrust(3, root, root)), ROOT);
    added(log, bound("acme.*", "*", 6), ROOT);
  }

  @Test
  void key_ofTheRoot_isRevokedOnlyWhileEnoughOthersAreLeft() {
    ReleaseLog log =
        added(shared(), new ReleaseStatement.Delegate(ACME, ANNE.publicKeys()), ANNE, BERT);
    log = added(log, new ReleaseStatement.Delegate(ACME, BERT.publicKeys()), ANNE, BERT);
    log = added(log, new ReleaseStatement.RevokeKey(ANNE.id(), "stolen"), BERT, CARL);

    refuses(log, delegate(1), Reason.KEY_REVOKED, ANNE, BERT);
    refuses(
        log, new ReleaseStatement.RevokeKey(BERT.id(), "left"), Reason.TOO_FEW_SIGNERS, BERT, CARL);
    added(log, delegate(1), BERT, CARL);
  }

  @Test
  void key_thatOnlyDirects_isNotRevokedButReplaced() {
    ReleaseStatement revocation = new ReleaseStatement.RevokeKey(DORA.id(), "stolen");

    refuses(directed(), revocation, Reason.UNKNOWN_KEY, ROOT);
    assertThat(directed().append(signed(revocation, ROOT)).toString()).contains("keys rotate");
    assertThat(shared().append(signed(revocation, ANNE, BERT)).toString())
        .contains("was never delegated");
  }

  private static ReleaseStatement yank() {
    return new ReleaseStatement.Yank(HELLO, Version.parse("1.0.0"), "it is slow");
  }

  private static ReleaseStatement revoke() {
    return new ReleaseStatement.Revoke(HELLO, Version.parse("1.0.0"), "it leaks");
  }

  private static ReleaseStatement.Bound bound(String pattern, String range, long after) {
    return new ReleaseStatement.Bound(new NamePattern(pattern), VersionRange.parse(range), after);
  }

  private static List<String> usable(ReleaseLog log) {
    return log.releases(HELLO).stream()
        .filter(Release::isUsable)
        .map(release -> release.verified().manifest().version().toString())
        .toList();
  }

  /** A log whose directors are not its root. */
  private static ReleaseLog directed() {
    RootOfTrust next =
        new RootOfTrust(2, KeyGroup.of(ROOT.publicKeys()), KeyGroup.of(DORA.publicKeys()));
    return added(added(EMPTY, new ReleaseStatement.Rotate(next), ROOT), delegate(1), ROOT);
  }

  private static ReleaseLog shared() {
    return added(EMPTY, new ReleaseStatement.Rotate(TWO_OF_THREE), ROOT, ANNE, CARL);
  }

  private static RootOfTrust root(long version, int threshold, SigningKey... keys) {
    KeyGroup group =
        KeyGroup.of(threshold, Arrays.stream(keys).map(SigningKey::publicKeys).toList());
    return new RootOfTrust(version, group, group);
  }

  private static ReleaseStatement.Delegate delegate(int threshold) {
    return new ReleaseStatement.Delegate(ACME, PUBLISHER.publicKeys(), threshold);
  }

  private ReleaseStatement.Publish publish(String version, SigningKey... keys) throws IOException {
    Path bundle =
        TestBundles.write(
            directory,
            TestBundles.declaration(HELLO.value(), version),
            Map.of("a.jar", version),
            keys[0]);
    try (BundleReader reader = BundleReader.open(bundle)) {
      CoseSign message =
          CoseSign.parse(
              reader.envelope(), ManifestCodec.CONTENT_TYPE, BundleLimits.MAX_MANIFEST_BYTES);
      TrustView trust = TrustView.NOBODY;
      for (SigningKey key : keys) {
        message = message.signedBy(key);
        trust = trust.plus(NamePattern.ALL, key.publicKeys());
      }
      return ReleaseStatement.Publish.of(
          ComponentSignatureVerifier.verify(message.toBytes(), trust));
    }
  }

  /** The signatures of one key, written as if they were those of two. */
  private static byte[] withFirstSignerTwice(byte[] cose) {
    int signatures = indexOf(cose, new byte[] {(byte) 0x82, (byte) 0x83});
    byte[] own = Arrays.copyOfRange(cose, signatures + 1, cose.length);
    byte[] twice = Arrays.copyOf(cose, cose.length + own.length);
    twice[signatures] = (byte) 0x84;
    System.arraycopy(own, 0, twice, cose.length, own.length);
    return twice;
  }

  private static int indexOf(byte[] bytes, byte[] wanted) {
    for (int i = bytes.length - wanted.length; i >= 0; i--) {
      if (Arrays.equals(bytes, i, i + wanted.length, wanted, 0, wanted.length)
          && bytes.length - i > 3_300
          && bytes.length - i < 3_600) {
        return i;
      }
    }
    throw new AssertionError("no signatures found");
  }

  private static ReleaseLog replayed(ReleaseLog log) {
    return ReleaseLog.replay(
        ROOT.id(), ROOT.publicKeys(), log.entriesFrom(1).stream().map(LogEntry::signed).toList());
  }

  private static SignedStatement signed(ReleaseStatement statement, SigningKey... keys) {
    return SignedStatement.sign(statement, ROOT.id(), keys);
  }

  private static ReleaseLog added(ReleaseLog log, ReleaseStatement statement, SigningKey... keys) {
    AppendResult result = log.append(signed(statement, keys));
    assertThat(result).isInstanceOf(Appended.class);
    return ((Appended) result).log();
  }

  private static void refuses(
      ReleaseLog log, ReleaseStatement statement, Reason reason, SigningKey... keys) {
    assertThat(log.append(signed(statement, keys)))
        .isInstanceOfSatisfying(
            Refused.class,
            refused -> assertThat(refused.reason()).as(refused.message()).isEqualTo(reason));
  }
}
