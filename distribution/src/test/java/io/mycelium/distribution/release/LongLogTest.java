package io.mycelium.distribution.release;

import static io.mycelium.distribution.trust.TestKeys.PUBLISHER;
import static io.mycelium.distribution.trust.TestKeys.ROOT;
import static io.mycelium.distribution.trust.TestKeys.STRANGER;
import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.junit.jupiter.api.Assertions.assertAll;

import io.mycelium.api.ComponentId;
import io.mycelium.api.Version;
import io.mycelium.api.VersionRange;
import io.mycelium.distribution.Digest;
import io.mycelium.distribution.Golden;
import io.mycelium.distribution.bundle.BundleReader;
import io.mycelium.distribution.bundle.ComponentSignatureVerifier;
import io.mycelium.distribution.bundle.Declaration;
import io.mycelium.distribution.bundle.TestBundles;
import io.mycelium.distribution.store.StatementStore;
import io.mycelium.distribution.trust.KeyGroup;
import io.mycelium.distribution.trust.NamePattern;
import io.mycelium.distribution.trust.PublicKeySet;
import io.mycelium.distribution.trust.RootOfTrust;
import io.mycelium.distribution.trust.SigningKey;
import io.mycelium.distribution.trust.TestKeys;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.function.UnaryOperator;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** A log whose statements are on disk, and the ways to read less than all of it. */
class LongLogTest {
  private static final ComponentId HELLO = new ComponentId("acme.hello");
  private static final ComponentId OTHER = new ComponentId("acme.other");
  private static final SigningKey NEXT_ROOT = TestKeys.key(21);
  private static final ReleaseLog EMPTY = ReleaseLog.rootedIn(ROOT.publicKeys());

  @TempDir private static Path bundles;

  /** Has each kind of withdrawal, and ends with a summary by the second root. */
  private static ReleaseLog whole;

  @TempDir private Path folder;
  private final List<Long> fetched = new ArrayList<>();

  @BeforeAll
  static void publish() throws IOException {
    KeyGroup next = KeyGroup.of(NEXT_ROOT.publicKeys());
    whole = EMPTY;
    say(new ReleaseStatement.Delegate(NamePattern.ALL, PUBLISHER.publicKeys()), ROOT);
    say(new ReleaseStatement.Delegate(new NamePattern("acme.other"), STRANGER.publicKeys()), ROOT);
    for (int minor = 0; minor < 8; minor++) {
      say(publication(HELLO, minor, PUBLISHER), PUBLISHER);
    }
    say(publication(OTHER, 0, STRANGER), STRANGER);
    say(publication(HELLO, 8, PUBLISHER).replacing(version(7)), PUBLISHER);
    say(new ReleaseStatement.Revoke(HELLO, version(1), "leaks"), PUBLISHER);
    say(new ReleaseStatement.Bound(NamePattern.ALL, VersionRange.parse("[1.1.0,2.0.0)"), 13), ROOT);
    say(new ReleaseStatement.Rotate(new RootOfTrust(2, next, next)), ROOT, NEXT_ROOT);
    say(new ReleaseStatement.RevokeKey(STRANGER.id(), "stolen"), NEXT_ROOT);
    say(whole.summary(), NEXT_ROOT);
  }

  @Test
  void append_ofAPublishedBundle_isRefusedIfItWouldReplaceAnotherVersion() throws IOException {
    ReleaseStatement.Publish again = publication(HELLO, 8, PUBLISHER);

    assertThat(whole.append(signed(again.replacing(version(7)), PUBLISHER)))
        .isInstanceOfSatisfying(
            AppendResult.Appended.class, is -> assertThat(is.fresh()).isFalse());
    assertThat(whole.append(signed(again.replacing(version(6)), PUBLISHER)))
        .isInstanceOfSatisfying(
            AppendResult.Refused.class,
            is -> assertThat(is.message()).contains("did not replace 1.6.0", "release yank"));
  }

  @Test
  void resume_afterARestart_hasTheLogWithoutReadingAStatement() throws IOException {
    follow(StatementStore.open(folder));
    Files.delete(folder.resolve("statements"));

    ReleaseLog log = resumed(StatementStore.open(folder));

    assertThat(log.head()).isEqualTo(whole.head());
    assertThat(log.bundles().toList()).isEqualTo(whole.bundles().toList());
    assertThat(log.root()).isEqualTo(whole.root());
  }

  @Test
  void resume_toAnotherHead_orFromADamagedIndex_hasNoLogUntilItIsReadAgain() throws IOException {
    follow(StatementStore.open(folder));
    TreeHead forked = new TreeHead(whole.lastIndex(), whole.rootAt(1));
    assertThat(StatementStore.open(folder).resume(ROOT.publicKeys(), forked)).isEmpty();

    damage(folder.resolve(StatementStore.INDEX));
    assertThat(StatementStore.open(folder).resume(ROOT.publicKeys(), whole.head())).isEmpty();

    follow(StatementStore.open(folder));
    assertThat(resumed(StatementStore.open(folder)).head()).isEqualTo(whole.head());
  }

  @Test
  void signed_damagedOnDisk_isFetchedOnceAndOnlyIfGenuine() throws IOException {
    follow(StatementStore.open(folder));
    damage(folder.resolve("statements"));
    StatementStore store = StatementStore.open(folder);
    List<LogEntry> entries = resumed(store).entriesFrom(1);

    store.fetchFrom(_ -> statements(whole, 1));
    assertThatThrownBy(() -> entries.forEach(LogEntry::signed))
        .isInstanceOf(MissingStatementException.class);
    store.fetchFrom(this::fetch);
    entries.forEach(LogEntry::signed);

    assertThat(fetched).hasSize(1);
    assertThat(resumed(StatementStore.open(folder)).entriesFrom(1).stream().map(LogEntry::signed))
        .isEqualTo(whole.entriesFrom(1).stream().map(LogEntry::signed).toList());
  }

  @Test
  void follow_whileTheDiskIsNotWritable_goesOnAndWritesLater() throws IOException {
    Path blocked = Files.createFile(folder.resolve("releases"));
    StatementStore store = StatementStore.open(blocked);

    assertThat(follow(store).entriesFrom(3).getFirst().signed()).isEqualTo(signedAt(3));

    Files.delete(blocked);
    store.force();
    assertThat(resumed(StatementStore.open(blocked)).entriesFrom(3).getFirst().signed())
        .isEqualTo(signedAt(3));
  }

  @Test
  void follow_otherBytesAtAKnownIndex_verifiesThem() {
    StatementStore store = StatementStore.open(folder);
    follow(store);
    byte[] forged = signedAt(1).cose();
    forged[forged.length - 1] ^= 1;

    assertThat(store.hasVerified(1, signedAt(1))).isTrue();
    assertThat(reason(EMPTY.follow(new SignedStatement(forged), store)))
        .isEqualTo(AppendResult.Reason.BAD_SIGNATURE);
  }

  @Test
  void summary_givesTheSameLog_inWhichOldReleasesAreProved() {
    StatementStore store = StatementStore.open(folder);
    store.fetchFrom(this::fetch);

    ReleaseLog log =
        SummaryReader.read(EMPTY, whole.lastIndex(), source(whole, page -> page), store);

    assertThat(log.head()).isEqualTo(whole.head());
    assertThat(log.bundles().toList()).isEqualTo(whole.bundles().toList());
    assertThat(log.bundles().filter(Release::isUsable).map(Release::version))
        .containsExactly(version(2), version(3), version(4), version(5), version(6), version(8));
    assertThat(fetched).isEmpty();
    assertThat(store.hasVerified(3, signedAt(3))).isFalse();
    assertThat(ReleaseProof.of(log, HELLO, version(1)).verify(ROOT.id()).release(HELLO, version(1)))
        .get()
        .matches(Release::isRevoked);
    StatementStore later = StatementStore.open(folder);
    assertThat(resumed(later).head()).isEqualTo(whole.head());
    assertThat(later.resume(ROOT.publicKeys(), whole.upTo(5).head())).isEmpty();
  }

  @Test
  void summary_withAChangedOutline_isRefusedAndNothingIsKept() {
    UnaryOperator<byte[]> renaming =
        page -> new String(page, ISO_8859_1).replace("leaks", "works").getBytes(ISO_8859_1);
    StatementStore store = StatementStore.open(folder);

    assertThatThrownBy(
            () -> SummaryReader.read(EMPTY, whole.lastIndex(), source(whole, renaming), store))
        .hasMessageContaining("WRONG_SUMMARY");
    assertThat(folder.resolve(StatementStore.INDEX)).doesNotExist();
  }

  @Test
  void summary_byAnyOtherKeyOrOfAnotherLog_isRefused() {
    ReleaseStatement.Summary right = whole.summary();

    assertThat(reason(whole.append(signed(right, PUBLISHER))))
        .isEqualTo(AppendResult.Reason.NOT_ROOT);
    assertThat(reason(whole.append(signed(right, ROOT))))
        .isEqualTo(AppendResult.Reason.UNKNOWN_KEY);
    assertThat(
            reason(
                whole.append(signed(new ReleaseStatement.Summary(3, right.outlines()), NEXT_ROOT))))
        .isEqualTo(AppendResult.Reason.WRONG_SUMMARY);
    assertThat(reason(whole.upTo(16).append(signed(right, NEXT_ROOT))))
        .isEqualTo(AppendResult.Reason.FROM_THE_FUTURE);
    assertThat(whole.append(signedAt(17)))
        .isEqualTo(new AppendResult.Appended(whole, 17, whole.head(), false));
  }

  @Test
  void excerpt_hasTheNewestAndTheNamedReleasesAsTheWholeLogHasThem() {
    ReleaseLog excerpt = EMPTY;
    for (LogEntry entry : LogExcerpt.of(whole, List.of("acme.hello@1.1.0")).values()) {
      excerpt = excerpt.excerpted(entry.index(), entry.signed());
    }

    assertThat(excerpt.bundles().map(release -> release.version().minor()))
        .containsExactly(1, 4, 5, 6, 8);
    assertThat(excerpt.releases(HELLO)).isSubsetOf(whole.releases(HELLO));
    assertThat(excerpt.trust().revokedAt(STRANGER.id())).contains(16L);
    assertThat(excerpt.root()).isEqualTo(whole.root());
  }

  @Test
  void publication_thatReplaces_yanksWithTheSameStatement() {
    assertThat(whole.release(HELLO, version(7)).flatMap(Release::withdrawn))
        .contains(new Release.Withdrawn(12, false, "replaced by 1.8.0"));
  }

  @Test
  void storedStatements_haveTheStoredOutlines() throws IOException {
    ReleaseLog log = ReleaseLog.rootedIn(PublicKeySet.decode(Golden.read("root.key")));
    for (String kind : List.of("delegate", "publish", "yank", "bound", "rotate")) {
      log =
          log.excerpted(log.lastIndex() + 2, new SignedStatement(Golden.read(kind + ".statement")));
    }
    byte[] outlines = log.outlinesFrom(1);
    byte[] summary = signed(new ReleaseStatement.Summary(5, Digest.of(outlines)), ROOT).cose();
    ReleaseStatement.Publish publish =
        (ReleaseStatement.Publish) new SignedStatement(Golden.read("publish.statement")).claim();

    assertAll(
        () -> Golden.check("statements.outlines", outlines),
        () -> Golden.check("summary.statement", summary),
        () ->
            Golden.check(
                "replace.statement", signed(publish.replacing(version(0)), PUBLISHER).cose()));
  }

  private static SummaryReader.Source source(ReleaseLog log, UnaryOperator<byte[]> change) {
    return new SummaryReader.Source() {
      @Override
      public List<byte[]> statements(long from) {
        return LongLogTest.statements(log, from);
      }

      @Override
      public byte[] outlines(long from) {
        return change.apply(log.outlinesFrom(from));
      }
    };
  }

  private List<byte[]> fetch(long from) {
    fetched.add(from);
    return statements(whole, from);
  }

  private static List<byte[]> statements(ReleaseLog log, long from) {
    return log.entriesFrom(from, 2).stream().map(entry -> entry.signed().cose()).toList();
  }

  private static ReleaseLog follow(StatementStore store) {
    ReleaseLog log = EMPTY;
    for (LogEntry entry : whole.entriesFrom(1)) {
      log = log.replayed(entry.signed(), store);
    }
    return log;
  }

  private static ReleaseLog resumed(StatementStore store) {
    return store.resume(ROOT.publicKeys(), whole.head()).orElseThrow().log();
  }

  private static void damage(Path file) throws IOException {
    byte[] bytes = Files.readAllBytes(file);
    bytes[bytes.length / 2] ^= 1;
    Files.write(file, bytes);
  }

  private static AppendResult.Reason reason(AppendResult result) {
    return ((AppendResult.Refused) result).reason();
  }

  private static SignedStatement signedAt(long index) {
    return whole.entriesFrom(index, 1).getFirst().signed();
  }

  private static SignedStatement signed(ReleaseStatement statement, SigningKey... keys) {
    return SignedStatement.sign(statement, ROOT.id(), keys);
  }

  private static void say(ReleaseStatement statement, SigningKey... keys) {
    whole = whole.replayed(signed(statement, keys));
  }

  private static Version version(int minor) {
    return new Version(1, minor, 0, "");
  }

  private static ReleaseStatement.Publish publication(
      ComponentId component, int minor, SigningKey key) throws IOException {
    Declaration declared = TestBundles.declaration(component.value(), version(minor).toString());
    Path bundle =
        TestBundles.write(bundles, declared, Map.of("a.jar", component + " " + minor), key);
    try (BundleReader reader = BundleReader.open(bundle)) {
      return ReleaseStatement.Publish.of(
          ComponentSignatureVerifier.verify(reader.envelope(), key.publicKeys()));
    }
  }
}
