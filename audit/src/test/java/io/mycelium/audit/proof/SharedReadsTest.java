package io.mycelium.audit.proof;

import static org.assertj.core.api.Assertions.assertThat;

import io.mycelium.audit.saved.Fold;
import io.mycelium.audit.saved.SavedFile;
import io.mycelium.audit.saved.SavedOutput;
import io.mycelium.audit.saved.ViewReader;
import io.mycelium.persistence.JournalReader;
import io.mycelium.persistence.SharedFeed;
import io.mycelium.persistence.StoredRow;
import java.io.IOException;
import java.lang.reflect.Proxy;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** A member's checkpoints and views read each event once, and still notice a changed store. */
final class SharedReadsTest {
  private static H2Log h2;

  @TempDir private Path node;
  private final AtomicInteger rowsRead = new AtomicInteger();
  private SignedLog log;
  private SharedFeed feed;
  private CheckpointSigner signer;

  private record Rows(String idPrefix, List<StoredRow> all) implements Fold {
    @Override
    public void add(StoredRow row) {
      all.add(row);
    }

    @Override
    public void write(SavedOutput out) {}
  }

  @BeforeAll
  static void start(@TempDir Path directory) {
    h2 = new H2Log(directory);
  }

  @AfterAll
  static void stop() {
    h2.close();
  }

  @BeforeEach
  void share() {
    h2.clear();
    JournalReader counting =
        (JournalReader)
            Proxy.newProxyInstance(
                getClass().getClassLoader(),
                new Class<?>[] {JournalReader.class},
                (_, method, arguments) -> {
                  Object read = method.invoke(h2.store().reader(), arguments);
                  rowsRead.addAndGet(read instanceof List<?> rows ? rows.size() : 0);
                  return read;
                });
    log = new SignedLog(h2.store(), node);
    feed = new SharedFeed(counting, SharedFeed.MAX_BYTES, () -> 0);
    signer = log.signerOf(feed);
  }

  private List<StoredRow> view(String prefix) {
    JournalReader journal = new ArchivedJournal(feed, node.resolve("archive"));
    SavedFile file = new SavedFile(node.resolve("view"), journal, () -> "");
    ViewReader<Rows> reader =
        new ViewReader<>(
            journal, new SavedFile.Saved<>(file.start(), new Rows(prefix, new ArrayList<>())));
    reader.readToEnd(() -> {});
    return reader.content().all();
  }

  @Test
  void checkpointAndFourViews_readEachEventOnce() throws IOException {
    log.runMany(500);
    List<StoredRow> stored = log.feed();

    assertThat(view(TaskRows.PREFIX)).isEqualTo(stored);
    signer.sign();
    for (int others = 0; others < 3; others++) {
      assertThat(view("")).isEqualTo(stored);
    }

    assertThat(signer.signedEvents()).isEqualTo(1_000);
    // Each answer also reads the newest kept row again.
    assertThat(rowsRead.get()).isBetween(1_000, 1_030);
  }

  @Test
  void cutTail_reachesNoView_andRaisesTheAlarm() throws IOException {
    log.run("a");
    log.run("b");
    signer.sign();
    log.rows("b").forEach(h2::delete);
    log.run("c");

    assertThat(view("")).isEqualTo(log.feed());
    signer.sign();

    assertThat(signer.checkpoints().alarm()).contains("does not extend");
  }

  @Test
  void removedEvents_thatAreStillKept_areFoundByVerification_andByTheSigner() throws IOException {
    log.run("a");
    log.run("b");
    signer.sign();
    log.rows("a").forEach(h2::delete);
    assertThat(view("")).hasSize(6);

    assertThat(log.proof(feed).verdict(false, _ -> {}).fault()).isNotNull();
    signer.doubt();
    signer.sign();

    assertThat(signer.checkpoints().alarm()).contains("does not extend");
  }
}
