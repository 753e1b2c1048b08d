package io.mycelium.actors.agent.file;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.mycelium.actors.agent.file.FileFleet.Node;
import io.mycelium.api.NodeId;
import io.mycelium.distribution.Digest;
import io.mycelium.distribution.bundle.ContentLayout;
import io.mycelium.distribution.download.PeerFinder;
import io.mycelium.distribution.download.Progress;
import io.mycelium.distribution.file.InlineFiles;
import io.mycelium.distribution.file.StoredFile;
import io.mycelium.distribution.source.Source;
import io.mycelium.distribution.source.SourceException;
import io.mycelium.distribution.source.SourceId;
import io.mycelium.distribution.source.SourceKind;
import io.mycelium.distribution.source.SourceSession;
import java.io.IOException;
import java.io.RandomAccessFile;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.FileTime;
import java.nio.file.attribute.PosixFilePermissions;
import java.time.Duration;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.Gatherers;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** How often the bytes of a large file are hashed and written. */
final class LargeFilesTest extends FileFleetFixture {
  private static final int SIZE = 9 * MIB + 17;

  private final byte[] content = bytes(SIZE);
  private final StoredFile file = InlineFiles.identify(content);
  private final HashedBytes hashed = new HashedBytes();

  LargeFilesTest(@TempDir Path temp) {
    super(temp);
  }

  @AfterEach
  void stopCounting() {
    hashed.close();
  }

  private Path stored(Node node, String suffix) {
    String name = file.digest().hex();
    return node.directory.resolve(name.substring(0, 2)).resolve(name + suffix);
  }

  /** Changes a bit as a disk does, so that the size and the times stay. */
  private static void rot(Path path, long position) throws IOException {
    FileTime modified = Files.getLastModifiedTime(path);
    assertThat(path.toFile().setWritable(true)).isTrue();
    try (RandomAccessFile open = new RandomAccessFile(path.toFile(), "rw")) {
      open.seek(position);
      int old = open.read();
      open.seek(position);
      open.write(old ^ 1);
    }
    Files.setLastModifiedTime(path, modified);
  }

  private void assertFetches(Node node) throws IOException {
    assertThat(Arrays.equals(Files.readAllBytes(node.files.fetch(file, Progress.NONE)), content))
        .isTrue();
  }

  private void assertReads(Node node) {
    assertThat(Arrays.equals(node.files.read(file), content)).isTrue();
  }

  @Test
  void upload_toATaskOnTheSecondNode_isHashedOnceOnEach() throws IOException {
    Node first = fleet.start("a");
    Node second = fleet.start("b");
    for (int at = 0; at < SIZE; at += MIB) {
      first.uploads.write(file, at, Arrays.copyOfRange(content, at, Math.min(SIZE, at + MIB)));
    }
    first.files.keep(List.of(file));
    assertFetches(second);

    assertThat(hashed.passesOver(SIZE)).isEqualTo(2);
  }

  @Test
  void output_isHashedOnceOnEachNodeThatGetsIt_andNotForADownload() throws IOException {
    List<Node> nodes = List.of(fleet.start("a"), fleet.start("b"), fleet.start("c"));
    keep(nodes.getFirst(), content);
    assertThat(hashed.passesOver(SIZE)).isEqualTo(2);

    nodes.forEach(this::assertReads);
    assertThat(hashed.passesOver(SIZE)).isZero();

    for (Node node : nodes) {
      assertFetches(node);
    }
    assertThat(hashed.passesOver(SIZE)).isEqualTo(1);
  }

  @Test
  void input_ofAHundredItems_isReadOnce_andNotHashedAgain() throws IOException {
    Node node = fleet.start("a");
    keep(node, content);
    fleet.after(Duration.ofMinutes(1));
    var _ = hashed.passesOver(SIZE);
    AtomicInteger passes = new AtomicInteger();
    Progress counting = (done, all) -> passes.addAndGet(done == all ? 1 : 0);

    assertThat(
            IntStream.range(0, 100)
                .boxed()
                .gather(
                    Gatherers.mapConcurrent(100, _ -> node.folder.open(file.digest(), counting))))
        .allMatch(path -> path.isPresent());

    assertThat(passes).hasValue(1);
    assertThat(hashed.passesOver(SIZE)).isZero();
  }

  @Test
  void rottenCopy_isFoundByItsChecksums_beforeATaskOrAPeerGetsIt() throws IOException {
    Node first = fleet.start("a");
    Node second = fleet.start("b");
    keep(first, content);
    rot(stored(first, ""), 3 * MIB);
    fleet.after(Duration.ofMinutes(1));
    assertFetches(first);

    rot(stored(first, ""), 3 * MIB);
    rot(stored(second, ""), 5 * MIB);
    Node third = fleet.start("c");
    assertReads(third);
    assertFetches(third);
  }

  @Test
  void rottenList_isMended_andCostsNoCopy() throws IOException {
    Node node = fleet.start("a");
    keep(node, content);
    byte[] sound = Files.readAllBytes(stored(node, ".sums"));
    rot(stored(node, ".sums"), sound.length - 1);
    fleet.after(Duration.ofMinutes(1));

    assertFetches(node);

    assertThat(stored(node, ".sums")).hasBinaryContent(sound);
  }

  @Test
  void swarm_beginsWithTheThirdMember_andHasTheHolderListItsDigestsOnce() throws IOException {
    try (RealSearches searches = new RealSearches(actors, temp.resolve("cache"))) {
      fleet.searches = searches;
      keep(fleet.start("holder"), content);
      // A node that reads in order has asked the holder, and offers no part.
      assertReads(fleet.start("a"));
      Node second = fleet.start("b");
      assertFetches(second);
      assertThat(stored(second, ".chunks")).as("two need no swarm").doesNotExist();
      assertReads(fleet.start("c"));

      Node third = fleet.start("d");
      assertFetches(third);
      assertThat(stored(third, ".chunks")).exists();
      third.folder.erase(file.digest(), Long.MAX_VALUE);
      assertThat(stored(third, "").getParent()).isEmptyDirectory();

      second.stop();
      assertFetches(fleet.start("e"));
      var _ = hashed.passesOver(SIZE);
      assertFetches(fleet.start("f"));
      // The swarm may fetch its last chunks from both holders; a holder's new list would add two.
      assertThat(hashed.passesOver(SIZE)).as("its chunks and the whole").isBetween(2.0, 3.5);
    }
  }

  @Test
  void download_fromAHolderWithoutAFreeSlot_waitsForOne() throws IOException {
    keep(fleet.start("a"), content);
    Node node = fleet.start("b");
    AtomicInteger searches = new AtomicInteger();
    Source busy =
        new Source() {
          @Override
          public SourceId id() {
            return new SourceId("busy");
          }

          @Override
          public SourceKind kind() {
            return SourceKind.PEER;
          }

          @Override
          public SourceSession session(ContentLayout layout) {
            throw SourceException.withoutPlace();
          }
        };
    FileFetcher fetcher =
        new FileFetcher(
            node.files.peers(),
            node.downloads,
            holders ->
                searches.incrementAndGet() > 5
                    ? node.sources(holders)
                    : (_, _) -> PeerFinder.of(List.of(busy)));

    assertThat(fetcher.fetch(file, Progress.NONE)).hasSize(SIZE);
  }

  @Test
  void read_ofARestoredCopy_waitsWhileItsHolderHashesIt() throws IOException {
    Node holder = fleet.start("a");
    keep(holder, content);
    Files.delete(stored(holder, ".sums"));
    Node other = fleet.start("b");
    long before = fleet.requests.get();
    CompletableFuture<Void> reading;

    // The hashing can't end without this lock. The requests are a survey, and two for the list.
    synchronized (holder.folder) {
      reading = CompletableFuture.runAsync(() -> assertReads(other), Thread::startVirtualThread);
      await()
          .atMost(Duration.ofMinutes(1))
          .until(() -> reading.isDone() || fleet.requests.get() >= before + 3);
    }

    assertThat(reading).succeedsWithin(Duration.ofMinutes(1));
  }

  @Test
  void releasedNode_getsTheDigestsOfTheChunks() throws IOException {
    Node node = fleet.start("a");
    keep(node, content);

    FileEndpoint.Reply reply =
        FileEndpoint.answer(
            new FileEndpoint.Command.AskChunks(file, null, null, null, actors.system().ignoreRef()),
            node.files.fetcher(),
            node.keeper);

    assertThat(((FileEndpoint.Reply.Chunks) reply).digests())
        .hasSize(10 * Digest.BYTES)
        .startsWith(Digest.of(Arrays.copyOf(content, MIB)).bytes())
        .endsWith(Digest.of(Arrays.copyOfRange(content, 9 * MIB, SIZE)).bytes());
  }

  @Test
  void releasedHolder_sendsDigests_andItsCopiesStayReadable() throws IOException {
    fleet.released = true;
    Node first = fleet.start("a");
    Node second = fleet.start("b");
    keep(first, content);
    assertFetches(second);

    Files.delete(stored(first, ".sums"));
    fleet.after(Duration.ofMinutes(1));
    assertReads(first);
    assertFetches(first);
  }

  private Path add(Node node, Path output, boolean mayMove) {
    assertThat(node.files.addAll(List.of(output), () -> mayMove, Progress.NONE))
        .containsExactly(file);
    return node.files.fetch(file, Progress.NONE);
  }

  @Test
  void output_thatNothingCanWrite_isMoved_andNeedsNoFreeSpace() throws IOException {
    Node node = fleet.start("a");
    Path output = Files.write(temp.resolve("output"), content);
    Files.setPosixFilePermissions(output, PosixFilePermissions.fromString("rwxrwxrwx"));
    fleet.freeBytes = 0;

    Path moved = add(node, output, true);

    assertThat(Files.isSameFile(moved, output)).isTrue();
    assertThat(PosixFilePermissions.toString(Files.getPosixFilePermissions(moved)))
        .isEqualTo("r--r--r--");
    assertThat(hashed.passesOver(SIZE)).isEqualTo(1);
    Files.delete(output);
    assertThat(node.folder.verify(file.digest())).isTrue();
  }

  @Test
  void output_thatMayBeWrittenOrHasAnotherName_isCopied() throws IOException {
    Node node = fleet.start("a");
    Path output = Files.write(temp.resolve("output"), content);
    assertThat(Files.isSameFile(add(node, output, false), output)).isFalse();

    Files.createLink(temp.resolve("other"), output);
    assertThat(Files.isSameFile(add(node, output, true), output)).isFalse();
  }

  @Test
  void output_withExtendedAttributes_isStoredWithoutThem() throws IOException {
    Path output = Files.write(temp.resolve("output"), content);
    Files.setAttribute(output, "user:note", new byte[] {1});

    assertThat(Files.readAttributes(add(fleet.start("a"), output, true), "user:*")).isEmpty();
  }

  @Test
  void output_withBlocksBeyondItsEnd_isMovedWithoutThem() throws Exception {
    Path output = Files.write(temp.resolve("output"), content);
    var _ = run("fallocate", "--keep-size", "--length", "64M", output.toString());
    Files.setPosixFilePermissions(output, PosixFilePermissions.fromString("r--------"));

    Path moved = add(fleet.start("a"), output, true);

    assertThat(Files.isSameFile(moved, output)).isTrue();
    assertThat(512 * Long.parseLong(run("stat", "--format=%b", moved.toString())))
        .isLessThan(SIZE + MIB);
  }

  private static String run(String... command) throws Exception {
    Process process = new ProcessBuilder(command).redirectErrorStream(true).start();
    String output = new String(process.getInputStream().readAllBytes(), StandardCharsets.UTF_8);
    assertThat(process.waitFor()).as(output).isZero();
    return output.strip();
  }

  @Test
  void smallOutput_thatTheStoreHas_isRenewed_andWrittenOnlyIfItsCopyIsDamaged() throws IOException {
    Node node = fleet.start("a");
    byte[] small = bytes(100);
    Path output = Files.write(temp.resolve("output"), small);
    StoredFile added = node.files.add(output);
    Path copy = node.files.fetch(added, Progress.NONE);
    Path first = Files.createLink(temp.resolve("first"), copy);
    fleet.after(Duration.ofDays(1));

    var _ = node.files.add(output);
    assertThat(Files.isSameFile(copy, first)).isTrue();
    assertThat(node.folder.find(added.digest())).contains(node.folder.newCopy(added));

    rot(copy, 5);
    var _ = node.files.add(output);
    assertThat(copy).hasBinaryContent(small);
  }

  @Test
  void holders_includeTheWorkersThatAnyMemberHasSeenWithTheFile() throws IOException {
    Node first = fleet.start("a");
    Node second = fleet.start("b");
    keep(first, content);
    NodeId maker = new NodeId("1".repeat(64));
    NodeId user = new NodeId("2".repeat(64));
    first.files.fetcher().workers().note(maker, file.digest());
    second.files.fetcher().workers().note(maker, file.digest());
    second.files.fetcher().workers().note(user, file.digest());
    long size = SIZE;

    assertThat(first.files.holders(List.of(file)))
        .isEqualTo(Map.of(first.id, size, second.id, size, maker, size, user, size));
    assertThat(first.files.peers().survey(file.digest()).holders(file))
        .as("a worker keeps no copy for the fleet")
        .containsExactlyInAnyOrder(first.id, second.id);
  }

  @Test
  void workerCopies_areBounded_andTheLatestAreKept() {
    WorkerCopies copies = new WorkerCopies();
    Digest old = Digest.of(new byte[1]);
    copies.note(new NodeId(old.hex()), old);
    IntStream.range(0, WorkerCopies.MAX_KNOWN)
        .forEach(number -> copies.note(new NodeId("%064x".formatted(number)), file.digest()));

    assertThat(copies.of(List.of(old))).isEmpty();
    assertThat(copies.of(List.of(file.digest()))).hasSize(WorkerCopies.MAX_TOLD);
  }
}
