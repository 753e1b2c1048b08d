package io.mycelium.actors.registry;

import static org.assertj.core.api.Assertions.assertThat;

import io.mycelium.distribution.Digest;
import io.mycelium.distribution.release.ReleaseLog;
import io.mycelium.distribution.release.TreeHead;
import io.mycelium.distribution.store.StatementStore;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

final class CatchUpTest {
  private static final TreeHead NOTHING = new TreeHead(0, Digest.of(new byte[0]));

  @TempDir private Path directory;
  private Published published;

  @BeforeEach
  void publish() {
    published = new Published(directory);
    published.publish("1.0.0");
    published.publish("1.1.0");
  }

  @Test
  void judge_wholeLog_isCurrent() {
    assertThat(judge(published.empty(), published.page(1, 100), NOTHING))
        .isInstanceOfSatisfying(
            CatchUp.Verdict.Current.class,
            current -> assertThat(current.log().head()).isEqualTo(published.log().head()));
  }

  @Test
  void judge_partOfLog_isBehind() {
    assertThat(judge(published.empty(), published.page(1, 2), NOTHING))
        .isInstanceOfSatisfying(
            CatchUp.Verdict.Behind.class,
            behind -> assertThat(behind.log().head().lastIndex()).isEqualTo(2));
  }

  @Test
  void judge_changedStatement_isRefused() {
    ReleaseReads.Page page = published.page(1, 100);
    byte[] changed = page.statements().get(1).clone();
    changed[changed.length / 2] ^= 1;

    refused(
        new ReleaseReads.Page(
            List.of(page.statements().getFirst(), changed), 3, page.treeHead(), 0),
        LogFault.LOG_REFUSED,
        "statement 2");
  }

  @Test
  void judge_gapOrNothing_isRefused() {
    refused(published.page(2, 100), LogFault.LOG_REFUSED, "statement 1");
    refused(
        new ReleaseReads.Page(List.of(), 3, published.log().head().root(), 0),
        LogFault.LOG_REFUSED,
        "none were returned");
  }

  @Test
  void judge_otherTreeHead_isRefused() {
    ReleaseReads.Page page = published.page(1, 100);

    refused(
        new ReleaseReads.Page(page.statements(), 3, Digest.of(new byte[] {1}), 0),
        LogFault.LOG_FORKED,
        "tree head at 3");
  }

  @Test
  void judge_shorterLog_isRefused() {
    refused(
        judge(
            published.log(),
            new ReleaseReads.Page(List.of(), 2, published.log().head().root(), 0),
            NOTHING),
        LogFault.LOG_SHRANK,
        "known=3, returned=2");
  }

  @Test
  void judge_logThatEndsBeforeWhatWasSeen_isRefusedAsRolledBack() {
    refused(
        judge(
            published.empty(), published.page(1, 100), new TreeHead(4, Digest.of(new byte[] {4}))),
        LogFault.LOG_ROLLED_BACK,
        "has seen 4 statements, returned=3");
  }

  @Test
  void judge_logThatIsAnotherThanWasSeen_isRefusedWithBothHeads() {
    TreeHead other = new TreeHead(2, Digest.of(new byte[] {2}));

    refused(
        judge(published.empty(), published.page(1, 100), other),
        LogFault.LOG_FORKED,
        "differs from the one this node has seen: tree head at 2 was " + other.root());
  }

  @Test
  void judge_logThatGoesOnFromWhatWasSeen_isCurrent() {
    TreeHead seen = published.log().head();
    published.publish("1.2.0");

    assertThat(judge(published.empty(), published.page(1, 100), seen))
        .isInstanceOf(CatchUp.Verdict.Current.class);
  }

  @Test
  void judge_rotationAfterOneThatIsLeftOut_isRefused() {
    ReleaseLog known = published.log();
    published.rotate();
    published.rotate();

    refused(
        judge(known, published.page(5, 1), NOTHING),
        LogFault.LOG_REFUSED,
        "statement 4: UNKNOWN_KEY");
    assertThat(judge(known, published.page(4, 2), NOTHING))
        .isInstanceOfSatisfying(
            CatchUp.Verdict.Current.class,
            current ->
                assertThat(current.steps())
                    .extracting(log -> log.root().version())
                    .containsExactly(2L, 3L));
  }

  private void refused(ReleaseReads.Page page, LogFault fault, String reason) {
    refused(judge(published.empty(), page, NOTHING), fault, reason);
  }

  private static void refused(CatchUp.Verdict verdict, LogFault fault, String reason) {
    assertThat(verdict)
        .isInstanceOfSatisfying(
            CatchUp.Verdict.Refused.class,
            refused -> {
              assertThat(refused.fault()).isEqualTo(fault);
              assertThat(refused.reason()).contains(reason);
            });
  }

  private static CatchUp.Verdict judge(ReleaseLog known, ReleaseReads.Page page, TreeHead seen) {
    return CatchUp.judge(known, page, seen, StatementStore.temporary());
  }
}
