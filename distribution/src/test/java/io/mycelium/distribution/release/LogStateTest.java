package io.mycelium.distribution.release;

import static io.mycelium.distribution.trust.TestKeys.PUBLISHER;
import static io.mycelium.distribution.trust.TestKeys.ROOT;
import static io.mycelium.distribution.trust.TestKeys.STRANGER;
import static org.assertj.core.api.Assertions.assertThat;

import com.sun.management.ThreadMXBean;
import io.mycelium.api.ComponentId;
import io.mycelium.api.Version;
import io.mycelium.distribution.bundle.BundleReader;
import io.mycelium.distribution.bundle.ComponentSignatureVerifier;
import io.mycelium.distribution.bundle.TestBundles;
import io.mycelium.distribution.bundle.VerifiedManifest;
import io.mycelium.distribution.store.StatementStore;
import io.mycelium.distribution.trust.KeyId;
import io.mycelium.distribution.trust.NamePattern;
import io.mycelium.distribution.trust.SigningKey;
import io.mycelium.distribution.trust.TestKeys;
import io.mycelium.distribution.trust.TrustView;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.lang.management.ManagementFactory;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.SortedSet;
import java.util.TreeSet;
import java.util.function.IntFunction;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Judges statements as if their signatures were verified, so that only the log itself costs. */
class LogStateTest {
  private static final int LONG = 5_000;
  private static final int SHORT = 100;
  private static final int MEASURED = 50;
  private static final ComponentId HELLO = new ComponentId("acme.hello");
  private static final ComponentId OTHER = new ComponentId("acme.other");
  private static final SignedStatement BIG =
      new SignedStatement(new byte[SignedStatement.MAX_BYTES]);
  private static final ThreadMXBean THREADS = (ThreadMXBean) ManagementFactory.getThreadMXBean();

  @TempDir private Path directory;

  @Test
  void judge_aLongLog_copiesHardlyMoreThanAShortOne() {
    VerifiedManifest verified = verified(HELLO, version(0), PUBLISHER);
    LogState shortLog = log(verified, SHORT);
    LogState longLog = log(verified, LONG);
    assertThat(longLog.history().lastIndex()).isEqualTo(2 * LONG);
    // What the first run loads and compiles counts for neither.
    bytesAllocated(shortLog, SHORT);

    long forShort = bytesAllocated(shortLog, SHORT);
    long forLong = bytesAllocated(longLog, LONG);

    // A copy of the log would be 50 times as much, the logarithm of its size is twice.
    assertThat(forLong)
        .as("bytes for %d statements, %d for a short log", 2 * MEASURED, forShort)
        .isLessThan(3 * forShort);
  }

  @Test
  void judge_whenPublishersFillTheLog_leavesHalfToOthersAndTheLastRoomToTheRoot() {
    LogState log = after(LogState.rootedIn(ROOT.publicKeys()), delegate(0), ROOT);
    log = after(log, new ReleaseStatement.Delegate(NamePattern.ALL, STRANGER.publicKeys()), ROOT);

    LogState half =
        filled(
            log,
            PUBLISHER,
            i -> published(HELLO, i, PUBLISHER),
            "the publications of key " + PUBLISHER.id());
    LogState published =
        filled(
            half,
            STRANGER,
            i -> published(OTHER, i, STRANGER),
            "the log, excluding the space reserved for withdrawals,");
    SigningKey third = TestKeys.key(20);
    LogState withdrawn =
        after(
            withdrawing(withdrawing(published, PUBLISHER, HELLO), STRANGER, OTHER),
            new ReleaseStatement.Delegate(NamePattern.ALL, third.publicKeys()),
            ROOT);
    withdrawn =
        filled(
            withdrawn,
            third,
            i -> new ReleaseStatement.Revoke(HELLO, version(i), "broken"),
            "the log, excluding the space reserved for the root,");

    LogState revoked =
        after(withdrawn, new ReleaseStatement.RevokeKey(PUBLISHER.id(), "stolen"), ROOT);
    assertThat(revoked.catalogue().find(HELLO, version(0))).matches(Release::isRevoked);
    assertThat(half.history().taken().bytes()).isGreaterThan(ReleaseLog.MIN_BYTES / 3);
    assertThat(revoked.history().taken().bytes())
        .isGreaterThan(ReleaseLog.MIN_BYTES - LogUsage.reserve(ReleaseLog.MIN_BYTES) - BIG.length())
        .isLessThan(ReleaseLog.MIN_BYTES);
  }

  @Test
  void judge_whenAPublisherTakesBackAllItPublished_leavesRoomForPublicationsOfOthers() {
    LogState log = after(LogState.rootedIn(ROOT.publicKeys()), delegate(0), ROOT);
    log = after(log, new ReleaseStatement.Delegate(NamePattern.ALL, STRANGER.publicKeys()), ROOT);
    log =
        filled(
            log,
            PUBLISHER,
            i -> published(HELLO, i, PUBLISHER),
            "the publications of key " + PUBLISHER.id());
    log = withdrawing(log, PUBLISHER, HELLO);
    assertThat(log.catalogue().find(HELLO, version(0))).matches(release -> !release.isUsable());

    log = after(log, published(OTHER, 0, STRANGER), STRANGER);
    after(log, new ReleaseStatement.Yank(OTHER, version(0), "broken"), STRANGER);
  }

  @Test
  void judge_underALargerLimit_takesWhatAFullLogRefusedWithTheRemedy() {
    LogState full =
        filled(
            after(LogState.rootedIn(ROOT.publicKeys()), delegate(0), ROOT),
            PUBLISHER,
            i -> published(HELLO, i, PUBLISHER),
            "the publications of key " + PUBLISHER.id());
    LogState.Told more = told(full, PUBLISHER, published(OTHER, 0, PUBLISHER), BIG);

    assertThat(full.judge(more, ReleaseLog.MIN_BYTES))
        .isInstanceOfSatisfying(
            LogState.Verdict.Refused.class,
            refused ->
                assertThat(refused.refusal().message()).contains("mycelium.release-log.max-bytes"));
    assertThat(full.judge(more, 2 * ReleaseLog.MIN_BYTES))
        .isInstanceOf(LogState.Verdict.Added.class);
  }

  @Test
  void judge_asAReader_followsWhatALargerLimitHasTaken() {
    LogState log = after(LogState.rootedIn(ROOT.publicKeys()), delegate(0), ROOT);
    Publication first = Publication.of(verified(HELLO, version(0), PUBLISHER), null);
    LogEntry.Measure gibibyte = new LogEntry.Measure(new byte[32], 1 << 30, 1 << 30);
    log = log.with(new LogEntry(2, gibibyte, only(PUBLISHER), first, _ -> BIG));
    SignedStatement more =
        SignedStatement.sign(published(HELLO, 1, PUBLISHER), ROOT.id(), PUBLISHER);

    ReleaseLog reader =
        ReleaseLog.rootedIn(ROOT.publicKeys()).with(log.history().entries().values());

    assertThat(reader.append(more, ReleaseLog.MIN_BYTES)).isInstanceOf(AppendResult.Refused.class);
    assertThat(reader.replayed(more, StatementStore.temporary()).release(HELLO, version(1)))
        .isPresent();
  }

  @Test
  void quota_ofAKey_isFoundBeforeItIsUsedUp_untilALargerLimitOrAnotherKey() {
    List<LogEntry> log = new ArrayList<>();
    Publication publish = Publication.of(verified(HELLO, version(0), PUBLISHER), null);
    long fitting = LogUsage.publishableByKey(ReleaseLog.MIN_BYTES) * 80 / 100 / BIG.length();
    for (long index = 1; index <= fitting + 2; index++) {
      log.add(entry(index, PUBLISHER, publish, BIG));
    }

    assertThat(LogQuota.above(80, log, ReleaseLog.MIN_BYTES))
        .singleElement()
        .returns(LogQuota.Kind.PUBLICATIONS, LogQuota::kind)
        .returns(fitting + 1, LogQuota::since);
    assertThat(LogQuota.above(80, log, 2 * ReleaseLog.MIN_BYTES)).isEmpty();
    assertThat(LogQuota.above(30, log, ReleaseLog.MIN_BYTES)).hasSize(2);
    log.add(entry(fitting + 3, STRANGER, publish, BIG));
    assertThat(LogQuota.above(80, log, ReleaseLog.MIN_BYTES)).isEmpty();
  }

  /** The log after as many large withdrawals as it takes from one key. */
  private static LogState withdrawing(LogState log, SigningKey signer, ComponentId component) {
    String full = "the withdrawals and bounds of key " + signer.id();
    LogState yanked =
        filled(log, signer, i -> new ReleaseStatement.Yank(component, version(i), "broken"), full);
    return filled(
        yanked, signer, i -> new ReleaseStatement.Revoke(component, version(i), "broken"), full);
  }

  /** The log after as many large statements as it takes. */
  private static LogState filled(
      LogState log, SigningKey signer, IntFunction<ReleaseStatement> statement, String full) {
    LogState last = log;
    for (int i = 0; i < ReleaseLog.MIN_BYTES / BIG.length(); i++) {
      switch (last.judge(told(last, signer, statement.apply(i), BIG), ReleaseLog.MIN_BYTES)) {
        case LogState.Verdict.Added(LogState next) -> last = next;
        case LogState.Verdict.Known known -> throw new AssertionError("repeated " + i);
        case LogState.Verdict.Refused(var refusal) -> {
          assertThat(refusal.reason()).isEqualTo(AppendResult.Reason.LOG_FULL);
          assertThat(refusal.message()).startsWith(full + " would have");
          return last;
        }
      }
    }
    throw new AssertionError("the log has no end");
  }

  /** A log in which so many delegations were said, and so many releases made. */
  private static LogState log(VerifiedManifest verified, int size) {
    LogState log = LogState.rootedIn(ROOT.publicKeys());
    for (int i = 0; i < size; i++) {
      log = after(log, delegate(i), ROOT);
    }
    // Publications would be verified: they get their places as the log gives them.
    Publication first = Publication.of(verified, null);
    for (int i = 0; i < size; i++) {
      Publication next =
          new Publication(
              HELLO,
              version(i),
              version(i),
              first.root(),
              first.envelopeDigest(),
              first.signers(),
              first.traits(),
              null);
      SignedStatement signed = new SignedStatement(new byte[] {(byte) i});
      log = log.with(entry(log.history().lastIndex() + 1, PUBLISHER, next, signed));
    }
    return log;
  }

  private static LogEntry entry(
      long index, SigningKey signer, Publication said, SignedStatement signed) {
    return new LogEntry(index, LogEntry.Measure.of(signed), only(signer), said, _ -> signed);
  }

  private static LogState.Told told(
      LogState log, SigningKey signer, ReleaseStatement statement, SignedStatement signed) {
    return new LogState.Told(
        LogEntry.of(log.history().lastIndex() + 1, only(signer), statement, signed), false);
  }

  private static long bytesAllocated(LogState log, int size) {
    long before = THREADS.getCurrentThreadAllocatedBytes();
    LogState delegated = afterAll(log, i -> delegate(size + i), ROOT);
    LogState yanked =
        afterAll(delegated, i -> new ReleaseStatement.Yank(HELLO, version(i), "broken"), PUBLISHER);
    long bytes = THREADS.getCurrentThreadAllocatedBytes() - before;
    assertThat(yanked.history().lastIndex()).isEqualTo(log.history().lastIndex() + 2 * MEASURED);
    assertThat(yanked.authority().trust().allows(PUBLISHER.id(), new ComponentId("acme.c" + size)))
        .isTrue();
    assertThat(yanked.catalogue().find(HELLO, version(0))).matches(release -> !release.isUsable());
    assertThat(log.catalogue().find(HELLO, version(0))).matches(Release::isUsable);
    return bytes;
  }

  private static LogState afterAll(
      LogState log, IntFunction<ReleaseStatement> statement, SigningKey signer) {
    LogState after = log;
    for (int i = 0; i < MEASURED; i++) {
      after = after(after, statement.apply(i), signer);
    }
    return after;
  }

  private static LogState after(LogState log, ReleaseStatement statement, SigningKey signer) {
    LogState.Verdict verdict =
        log.judge(
            told(log, signer, statement, new SignedStatement(new byte[] {1})),
            ReleaseLog.MIN_BYTES);
    assertThat(verdict).isInstanceOf(LogState.Verdict.Added.class);
    return ((LogState.Verdict.Added) verdict).next();
  }

  private static SortedSet<KeyId> only(SigningKey key) {
    return new TreeSet<>(Set.of(key.id()));
  }

  private static ReleaseStatement.Delegate delegate(int i) {
    NamePattern pattern = i == 0 ? NamePattern.ALL : new NamePattern("acme.c" + i);
    return new ReleaseStatement.Delegate(pattern, PUBLISHER.publicKeys());
  }

  private static Version version(int i) {
    return new Version(1, i, 0, "");
  }

  private ReleaseStatement published(ComponentId component, int i, SigningKey publisher) {
    return ReleaseStatement.Publish.of(verified(component, version(i), publisher));
  }

  private VerifiedManifest verified(ComponentId component, Version version, SigningKey publisher) {
    try {
      Path bundle =
          TestBundles.write(
              directory,
              TestBundles.declaration(component.value(), version.toString()),
              Map.of("a.jar", "hello"),
              publisher);
      try (BundleReader reader = BundleReader.open(bundle)) {
        return ComponentSignatureVerifier.verify(
            reader.envelope(), TrustView.of(NamePattern.ALL, publisher.publicKeys()));
      }
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }
}
