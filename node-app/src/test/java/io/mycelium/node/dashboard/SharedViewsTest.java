package io.mycelium.node.dashboard;

import static org.assertj.core.api.Assertions.assertThat;

import io.mycelium.actors.relay.RelayEndpoint;
import io.mycelium.audit.proof.SignedLog;
import io.mycelium.audit.saved.Borrowing;
import io.mycelium.audit.saved.Fold;
import io.mycelium.audit.saved.Lender;
import io.mycelium.audit.saved.MemoryView;
import io.mycelium.audit.saved.SavedFile;
import io.mycelium.audit.saved.SavedInput;
import io.mycelium.audit.saved.SavedOutput;
import io.mycelium.machine.settings.NodeFolders;
import io.mycelium.persistence.JournalStore;
import io.mycelium.persistence.StoredRow;
import io.mycelium.persistence.h2.server.JournalServer;
import io.mycelium.persistence.plugin.JournalStores;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** A member that saves no views answers from those of another. */
final class SharedViewsTest {
  private static final int MIN_GAIN = 6;

  private static JournalServer server;
  private static JournalStore store;
  private static SignedLog log;

  @TempDir private Path sclerotium;
  @TempDir private Path member;
  private final AtomicInteger folded = new AtomicInteger();
  private Instant now = Instant.EPOCH;
  private boolean saves = true;

  @BeforeAll
  static void start(@TempDir Path directory) {
    server = JournalServer.start(directory.resolve("journal"), 0);
    store = JournalStores.open(server.connectionFile());
    log = new SignedLog(store, directory);
    List.of("a", "b", "c").forEach(log::run);
  }

  @AfterAll
  static void stop() {
    store.close();
    server.close();
  }

  /** The indexes of the events; its file needs several parts. */
  private final class Indexes implements Fold {
    private final List<Long> all = new ArrayList<>();

    @Override
    public void add(StoredRow row) {
      folded.incrementAndGet();
      all.add(row.ordering());
    }

    @Override
    public void write(SavedOutput out) {
      out.number(all.size());
      all.forEach(out::number);
      out.bytes(new byte[1 << 20]);
    }
  }

  private final class View extends MemoryView<Indexes> {
    View(Path node, String basis) {
      super(
          new SavedFile(new NodeFolders(node).taskList(), store.reader(), () -> basis),
          () -> now,
          Duration.ofDays(1));
    }

    List<Long> answer() {
      folded.set(0);
      return query(
          reader -> {
            reader.readToEnd(() -> {});
            return reader.content().all;
          });
    }

    @Override
    public long heapBytes() {
      return 0;
    }

    @Override
    protected Indexes empty() {
      return new Indexes();
    }

    @Override
    protected Indexes load(SavedInput in) {
      Indexes read = new Indexes();
      for (long left = in.number(); left > 0; left--) {
        read.all.add(in.number());
      }
      return read;
    }
  }

  private SharedViews views(Path node, String basis) {
    return new SharedViews(new NodeFolders(node), () -> basis, () -> saves);
  }

  private SharedViews.Member answering(String basis) {
    return (query, _) ->
        Optional.of(
            views(sclerotium, basis)
                .serve(new RelayEndpoint.Request(SharedViews.ROUTE, Map.of(), query, "", "")));
  }

  private Borrowing from(SharedViews.Member... others) {
    List<Lender> lenders =
        Stream.of(others).map(other -> views(member, "").of(other, () -> now)).toList();
    return new Borrowing(() -> lenders, store.reader()::lastIndex, MIN_GAIN);
  }

  private static List<Long> feed() {
    return store.reader().eventsAfter(0, 1_000).stream().map(StoredRow::ordering).toList();
  }

  @Test
  void query_firstAndAfterALongPause_readsOnlyWhatTheBorrowedCopyLacks() {
    View saved = new View(sclerotium, "");
    View asked = new View(member, "");
    asked.borrowFrom(from((_, _) -> Optional.empty(), answering("")));
    saved.save();
    log.run("d");

    assertThat(asked.answer()).isEqualTo(feed());
    assertThat(folded).hasValue(3);

    List.of("e", "f").forEach(log::run);
    saved.save();
    now = now.plusSeconds(3_600);
    assertThat(asked.answer()).isEqualTo(feed());
    assertThat(folded).hasValue(0);
  }

  @Test
  void query_withACopyOfAnotherBasisOrOneThatBreaksOff_readsTheLog() {
    new View(sclerotium, "").save();
    View alarmed = new View(member, "alarm");
    alarmed.borrowFrom(from(answering("")));
    View cutOff = new View(member, "");
    cutOff.borrowFrom(
        from(
            (query, limit) ->
                answering("").ask(query, limit).filter(_ -> "0".equals(query.get("offset")))));

    for (View view : List.of(alarmed, cutOff)) {
      assertThat(view.answer()).isEqualTo(feed()).hasSize(folded.get());
      assertThat(member).isEmptyDirectory();
    }
  }

  @Test
  void lender_listsThePoints_andGivesNoOtherFile() throws IOException {
    Files.writeString(sclerotium.resolve("secrets.keys"), "secret");
    Files.writeString(Files.createDirectory(sclerotium.resolve("audit.cache")).resolve("1-2"), "x");
    Lender lender = views(member, "").of(answering(""), () -> now);

    assertThat(lender.names(member.resolve("audit.cache"))).containsExactly("1-2");
    assertThat(lender.read(member.resolve("audit.cache/1-2"), 0, 9)).asString().isEqualTo("x");
    assertThat(lender.read(member.resolve("secrets.keys"), 0, 9)).isEmpty();
    assertThat(lender.read(member.resolve("audit.cache/../secrets.keys"), 0, 9)).isEmpty();
  }

  @Test
  void lacksLender_onlyIfEachSclerotiumSaysSo() {
    SharedViews own = views(member, "same");
    SharedViews.Member older = (_, _) -> Optional.of(new RelayEndpoint.Answer(404, "no route"));

    assertThat(own.lacksLender(List.of(older, answering("other")))).isTrue();
    assertThat(own.lacksLender(List.of(older, answering("same")))).isFalse();
    assertThat(own.lacksLender(List.of(older, (_, _) -> Optional.empty()))).isFalse();
    assertThat(own.lacksLender(List.of())).isFalse();
  }

  @Test
  void lacksLender_ifNoSclerotiumSaves() {
    saves = false;

    assertThat(views(member, "same").lacksLender(List.of(answering("same")))).isTrue();
  }

  @Test
  void lender_thatWasSilent_isNotAskedForAWhile() {
    AtomicInteger asked = new AtomicInteger();
    SharedViews.Member frozen =
        (_, _) -> {
          asked.incrementAndGet();
          return Optional.empty();
        };
    Lender lender = views(member, "").of(frozen, () -> now);

    assertThat(lender.names(member)).isEmpty();
    now = now.plusSeconds(29);
    assertThat(lender.read(member.resolve("tasks.cache"), 0, 9)).isEmpty();
    assertThat(asked).hasValue(1);
    now = now.plusSeconds(1);
    assertThat(lender.names(member)).isEmpty();
    assertThat(asked).hasValue(2);
  }
}
