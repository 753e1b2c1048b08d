package io.mycelium.actors.agent.file;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.mycelium.actors.agent.file.FileEndpoint.Command;
import io.mycelium.actors.agent.file.FileEndpoint.Reply;
import io.mycelium.actors.agent.file.FileFleet.Node;
import io.mycelium.actors.event.RoundTrips;
import io.mycelium.api.NodeId;
import io.mycelium.distribution.Digest;
import io.mycelium.distribution.download.Progress;
import io.mycelium.distribution.file.FileCopy;
import io.mycelium.distribution.file.FileFolder;
import io.mycelium.distribution.file.FileStoreException;
import io.mycelium.distribution.file.FileStoreException.Reason;
import io.mycelium.distribution.file.FileUploads;
import io.mycelium.distribution.file.InlineFiles;
import io.mycelium.distribution.file.StoredFile;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.FutureTask;
import java.util.stream.Stream;
import org.apache.pekko.actor.typed.ActorRef;
import org.assertj.core.api.ThrowableAssert.ThrowingCallable;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

final class FleetFilesTest extends FileFleetFixture {
  private static final int LARGE = 2 * MIB + 17;

  FleetFilesTest(@TempDir Path temp) {
    super(temp);
  }

  private static StoredFile nameOf(byte[] content) {
    return new StoredFile(Digest.of(content), content.length);
  }

  private static byte[] read(Node node, StoredFile file, long start, long end) throws IOException {
    ByteArrayOutputStream out = new ByteArrayOutputStream();
    node.files.fetcher().read(file, start, end, out);
    return out.toByteArray();
  }

  private static void assertFails(ThrowingCallable call, Reason reason, String words) {
    assertThatThrownBy(call)
        .isInstanceOfSatisfying(
            FileStoreException.class, e -> assertThat(e.reason()).isEqualTo(reason))
        .hasMessageContaining(words);
  }

  @Test
  void keep_ofAnySize_leavesTwoCopiesThatEveryNodeReads() throws IOException {
    List<Node> nodes = List.of(fleet.start("a"), fleet.start("b"), fleet.start("c"));
    for (int size : List.of(1, MIB, MIB + 1, LARGE)) {
      byte[] content = bytes(size);
      StoredFile file = keep(nodes.getFirst(), content);

      assertThat(file).isEqualTo(nameOf(content));
      assertThat(nodes.getLast().files.holders(List.of(file)))
          .hasSize(2)
          .containsEntry(nodes.getFirst().id, (long) size);
      for (Node node : nodes) {
        assertThat(read(node, file, size / 2, size))
            .isEqualTo(Arrays.copyOfRange(content, size / 2, size));
      }
      assertThat(fleet.holders(file)).as("reading stores nothing").hasSize(2);
      nodes.forEach(
          node -> assertThat(node.files.fetch(file, Progress.NONE)).hasBinaryContent(content));
    }
    assertThat(nodes.getLast().files.fetch(keep(nodes.getFirst(), new byte[0]), Progress.NONE))
        .isEmptyFile();
  }

  private List<StoredFile> keepGroup(Node node, int files, int length) {
    List<StoredFile> group =
        InlineFiles.store(
            node.folder,
            Stream.generate(() -> bytes(length)).limit(files).toList(),
            node.folder::newCopy);
    node.files.keep(group);
    return group;
  }

  @Test
  void smallFiles_travelInGroupsOfALimitedSize() {
    Node first = fleet.start("a");
    fleet.start("b");
    List<StoredFile> files = new ArrayList<>(keepGroup(first, 30, 9));
    assertThat(fleet.requests.getAndSet(0)).isEqualTo(1);
    files.addAll(keepGroup(first, 5, InlineFiles.MAX_BYTES));
    assertThat(fleet.requests.getAndSet(0)).isEqualTo(2);

    Map<StoredFile, byte[]> read = new FileGroups(fleet.start("c").files.peers()).read(files);

    assertThat(read.values())
        .map(FleetFilesTest::nameOf)
        .containsExactlyInAnyOrderElementsOf(files);
    assertThat(fleet.requests).as("a survey of two nodes, and two groups").hasValue(4);
    assertThat(files).allSatisfy(file -> assertThat(fleet.holders(file)).hasSize(2));
  }

  @Test
  void group_forAFullNode_goesToAnother_orIsRefused() {
    Node first = fleet.start("a");
    Node full = fleet.start("b", "other", 4096);
    assertFails(() -> keepGroup(first, 3, 9), Reason.NO_ROOM, "b: no room");
    assertThat(full.directory.resolve("drafts").toFile().list()).containsExactly("empty");

    Node roomy = fleet.start("c");
    fleet.requests.set(0);
    assertThat(keepGroup(first, 9, 9)).allMatch(roomy::has);
    assertThat(fleet.requests).hasValue(2);
  }

  @Test
  void group_betweenReleasedNodes_travelsFileByFile() {
    fleet.released = true;
    Node second = fleet.start("b");
    List<StoredFile> files = keepGroup(fleet.start("a"), 3, 9);
    assertThat(files).allMatch(second::has);
    assertThat(fleet.start("c").files.fetch(files.getLast(), Progress.NONE)).hasSize(9);
  }

  @Test
  void smallFiles_onMeteredLinks_travelInGroupsWithinTheBudget() {
    fleet.metered = true;
    Node first = fleet.start("a");
    Node second = fleet.start("b");
    List<StoredFile> files = keepGroup(first, 20, 30);
    assertThat(files).allMatch(second::has);
    assertThat(fleet.requests).as("an order and a download").hasValue(2);
    first.files.keep(files);
    assertThat(second.budget.usedBytes()).isEqualTo(600);

    Node third = fleet.start("c");
    assertThat(new FileGroups(third.files.peers()).read(files)).hasSize(20);
    third.files.prefetch(files);
    assertThat(files).as("beyond the budget").noneMatch(third::has);
    assertThat(third.budget.usedBytes()).isEqualTo(600);
  }

  @Test
  void addAll_keepsTheOrder_andPrefetchBringsTheSmallFilesWithTheirRetention() throws IOException {
    Node first = fleet.start("a");
    List<byte[]> contents = new ArrayList<>(Stream.generate(() -> bytes(9)).limit(99).toList());
    contents.addAll(1, List.of(bytes(InlineFiles.MAX_BYTES + 1), bytes(0), contents.getLast()));
    List<Path> paths = new ArrayList<>();
    for (byte[] content : contents) {
      paths.add(Files.write(temp.resolve("out" + paths.size()), content));
    }
    List<StoredFile> files = first.files.addAll(paths, () -> false, Progress.NONE);
    assertThat(files).isEqualTo(contents.stream().map(FleetFilesTest::nameOf).toList());
    fleet.after(Duration.ofDays(1));
    Node second = fleet.start("b");

    second.files.prefetch(Stream.concat(files.stream(), Stream.of(nameOf(bytes(9)))).toList());

    assertThat(fleet.requests).as("a survey and a group").hasValue(2);
    assertThat(files)
        .allMatch(file -> second.folder.verify(file.digest()) == InlineFiles.fits(file));
    Digest digest = files.getFirst().digest();
    assertThat(second.folder.find(digest)).isEqualTo(first.folder.find(digest));
  }

  @Test
  void group_hasNoDamagedCopy_andReplacesOne() throws IOException {
    Node node = fleet.start("a");
    byte[] content = bytes(9);
    StoredFile file = keep(node, content);
    damage(node, file, (int) file.sizeBytes() - 1);
    assertThat(new FileGroups(node.files.peers()).read(List.of(file))).isEmpty();
    assertThat(
            InlineFiles.store(
                node.folder, List.of(content, new byte[0], content), node.folder::newCopy))
        .containsExactly(file, FileFolder.EMPTY);
    assertThat(node.folder.verify(file.digest())).isTrue();
  }

  @Test
  void keep_withAnotherMachine_putsTheCopyThere() throws IOException {
    Node first = fleet.start("a");
    Stream.of("b", "c", "d").forEach(fleet::start);
    Node far = fleet.start("e", "other", MIB);
    for (int i = 0; i < 5; i++) {
      assertThat(fleet.holders(keep(first, bytes(9)))).containsExactlyInAnyOrder(first, far);
    }
  }

  @Test
  void keep_whenTheOtherNodeIsFull_isRefusedUntilOneHasRoom() throws IOException {
    Node first = fleet.start("a");
    fleet.start("b", "host", MIB);
    byte[] content = bytes(LARGE);

    assertFails(() -> keep(first, content), Reason.NO_ROOM, "b: no room for a file of " + LARGE);
    assertThat(first.keeper.lastCopies(first.id, () -> fleet.needed)).isEqualTo(1);

    Node roomy = fleet.start("c");
    assertThat(fleet.holders(keep(first, content))).containsExactlyInAnyOrder(first, roomy);
    assertThat(roomy.keeper.lastCopies(first.id, () -> fleet.needed)).isZero();
  }

  @Test
  void round_countsTheFilesWithOneCopy_untilANodeTakesThem() throws IOException {
    Node first = fleet.start("a");
    keep(first, bytes(LARGE));
    fleet.start("b", "host", MIB);
    fleet.after(Duration.ZERO);
    assertThat(first.keeper.singleCopies()).isEqualTo(1);

    fleet.start("c");
    fleet.after(Duration.ZERO);
    assertThat(first.keeper.singleCopies()).isZero();
  }

  @Test
  void round_countsNoFileAsSingleOrLost_whileAMemberIsUnreachable() throws IOException {
    Node first = fleet.start("a");
    Node second = fleet.start("b");
    keep(first, bytes(10));
    StoredFile damaged = keep(first, bytes(20));
    fleet.unreachable = Set.of(first, second);
    damage(first, damaged, 0);
    first.keeper.scrub(Long.MAX_VALUE);

    fleet.after(Duration.ofMinutes(1));
    assertThat(first.keeper.singleCopies()).isZero();
    assertThat(first.keeper.lost()).isEmpty();
    assertThat(first.files.isAbsent(damaged)).isFalse();
    assertThat(first.files.peers().withoutCopy(List.of(damaged.digest())))
        .isEqualTo(new FilePeers.Absent(List.of(damaged.digest()), false));

    second.stop();
    assertThat(first.files.isAbsent(damaged)).isTrue();
    fleet.after(Duration.ofMinutes(1));
    assertThat(first.keeper.lost()).containsExactly(damaged.digest());

    fleet.unreachable = Set.of(fleet.start("c"));
    fleet.after(Duration.ofMinutes(1));
    assertThat(first.keeper.lost()).as("what was known stays").containsExactly(damaged.digest());
  }

  @Test
  void round_afterALoss_replacesTheCopy() throws IOException {
    Node first = fleet.start("a");
    fleet.start("b");
    List<StoredFile> files = List.of(keep(first, bytes(9)), keep(first, bytes(LARGE)));
    fleet.start("c");
    fleet.after(Duration.ZERO);

    first.stop();
    fleet.after(Duration.ZERO);

    assertThat(files).allSatisfy(file -> assertThat(fleet.holders(file)).hasSize(2));
  }

  @Test
  void fetch_ofAMissingFile_saysWhetherAStoppedNodeMayHaveIt() throws IOException {
    Node first = fleet.start("a");
    StoredFile file = keep(first, bytes(9));
    Node second = fleet.start("b");
    assertFails(
        () -> second.files.keep(List.of(nameOf(bytes(9)))), Reason.ABSENT, "upload it again");

    first.stop();
    fleet.needed = Optional.of(Set.of(file.digest()));

    assertFails(() -> second.files.fetch(file, Progress.NONE), Reason.UNAVAILABLE, "start a,");
    assertThat(second.keeper.lastCopies(first.id, () -> fleet.needed)).isEqualTo(1);
  }

  @Test
  void damagedCopy_isNeverHandedOut_andIsReplaced() throws IOException {
    Node first = fleet.start("a");
    fleet.start("b");
    for (byte[] content : List.of(bytes(9), bytes(LARGE))) {
      StoredFile file = keep(first, content);
      damage(first, file, (int) file.sizeBytes() - 1);
      assertThat(first.files.fetch(file, Progress.NONE)).hasBinaryContent(content);
      damage(first, file, (int) file.sizeBytes() - 1);
      assertThat(read(first, file, 0, content.length)).isEqualTo(content);
      damage(first, file, (int) file.sizeBytes() - 1);
      first.keeper.scrub(Long.MAX_VALUE);
      assertThat(first.folder.verify(file.digest())).isTrue();
    }
  }

  @Test
  void file_staysWhileARetentionOrAnOpenTaskNeedsIt() throws IOException {
    Node first = fleet.start("a");
    Node second = fleet.start("b");
    StoredFile unused = keep(first, bytes(9));
    StoredFile input = keep(first, bytes(9));
    StoredFile again = keep(first, bytes(9));
    fleet.after(FileFleet.RETENTION.minusHours(1));
    second.files.keep(List.of(again));
    second.files.fetch(unused, Progress.NONE);

    fleet.needed = Optional.empty();
    fleet.after(Duration.ofHours(2));
    assertThat(fleet.holders(unused)).as("while open tasks are unknown").hasSize(2);

    fleet.needed = Optional.of(Set.of(input.digest()));
    fleet.after(Duration.ofHours(1));
    assertThat(Stream.of(unused, input, again).map(file -> fleet.holders(file).size()))
        .containsExactly(0, 2, 2);

    fleet.needed = Optional.of(Set.of());
    fleet.doubtedMs = FileFleet.RETENTION.toMillis();
    fleet.after(FileFleet.RETENTION);
    assertThat(fleet.holders(again)).as("while a step of the clock is in doubt").hasSize(2);

    fleet.doubtedMs = 0;
    fleet.after(Duration.ofHours(1));
    assertThat(Stream.of(input, again).flatMap(file -> fleet.holders(file).stream())).isEmpty();
  }

  @Test
  void file_storedUnderAClockThatWasAhead_expiresByTheRightOne() throws IOException {
    Node node = fleet.start("a");
    fleet.after(Duration.ofDays(200));
    StoredFile file = keep(node, bytes(9));

    fleet.after(Duration.ofDays(-200));
    assertThat(node.has(file)).isTrue();
    fleet.after(FileFleet.RETENTION);
    assertThat(node.has(file)).isFalse();
  }

  @Test
  void file_outlastsAClockThatWasBrieflyBehind() throws IOException {
    Node node = fleet.start("a");
    StoredFile file = keep(node, bytes(9));
    fleet.after(Duration.ofDays(1));

    fleet.setBack = true;
    fleet.after(Duration.ofDays(-200));
    fleet.setBack = false;
    fleet.after(Duration.ofDays(200));
    assertThat(node.has(file)).isTrue();
  }

  @Test
  void add_toFullNodes_evictsOnlyCopiesBeyondTwo() throws IOException {
    List<Node> nodes =
        Stream.of("a", "b", "c").map(name -> fleet.start(name, "host", 4096)).toList();
    StoredFile file = keep(nodes.getFirst(), bytes(9));
    nodes.forEach(node -> node.files.fetch(file, Progress.NONE));
    fleet.after(FileFolder.IN_USE.multipliedBy(2));
    Path next = Files.write(temp.resolve("next"), bytes(9));

    List<String> refusals = new ArrayList<>();
    for (Node node : nodes) {
      try {
        node.files.add(next);
      } catch (FileStoreException e) {
        refusals.add(String.valueOf(e.getMessage()));
      }
    }

    assertThat(fleet.holders(file)).hasSize(2);
    assertThat(refusals)
        .hasSize(2)
        .allMatch(message -> message.contains("raise mycelium.files.max-bytes"));
  }

  @Test
  void add_ofALinkOrToAFullDisk_isRefused() throws IOException {
    Node node = fleet.start("a");
    Path file = Files.write(temp.resolve("file"), bytes(9));
    Path link = Files.createSymbolicLink(temp.resolve("link"), file);
    assertFails(() -> node.files.add(link), Reason.INVALID, "link is not a regular file");
    fleet.freeBytes = 8;
    assertFails(() -> node.files.add(file), Reason.NO_ROOM, "has 8 bytes free");
  }

  @Test
  void upload_continuesAfterARestart_andIgnoresPartsOutOfPlace() {
    byte[] content = bytes(LARGE);
    StoredFile file = nameOf(content);
    byte[] head = Arrays.copyOf(content, MIB + 5);
    byte[] rest = Arrays.copyOfRange(content, head.length, LARGE);
    Node before = fleet.start("a");
    assertThat(before.uploads.write(file, 0, head)).isEqualTo(head.length);
    before.stop();

    Node node = fleet.start("a");
    assertThat(node.uploads.write(file, 0, head)).isEqualTo(head.length);
    assertThat(node.uploads.write(file, head.length, rest)).isEqualTo(LARGE);

    assertThat(fleet.start("b").files.fetch(file, Progress.NONE)).hasBinaryContent(content);
    assertThat(node.directory.resolve("uploads")).isEmptyDirectory();
  }

  @Test
  void upload_ofAPartThatIsAhead_waitsForTheEarlierOne() throws Exception {
    FileUploads uploads = fleet.start("a").uploads;
    StoredFile file = nameOf(new byte[] {1, 2});
    assertThat(uploads.write(file, 0, new byte[0])).isZero();
    FutureTask<Long> last =
        new FutureTask<>(
            () -> {
              uploads.awaitOffset(file, 1, Duration.ofHours(1));
              return uploads.write(file, 1, new byte[] {2});
            });
    Thread waiting = Thread.ofPlatform().start(last);
    Awaitility.await().until(() -> waiting.getState() == Thread.State.TIMED_WAITING);

    assertThat(uploads.write(file, 0, new byte[] {1})).isEqualTo(1);
    assertThat(last.get()).isEqualTo(2);
  }

  @Test
  void upload_wrongOrAbandoned_leavesNothingAndFreesItsRoom() {
    Node node = fleet.start("a", "host", 4096);
    byte[] content = bytes(9);
    StoredFile file = nameOf(content);

    assertFails(() -> node.uploads.write(file, 1, content), Reason.INVALID, "ends behind");
    assertFails(() -> node.uploads.write(file, 0, bytes(9)), Reason.INVALID, "send it again");
    assertThat(node.directory.resolve("uploads")).isEmptyDirectory();

    assertThat(node.uploads.write(nameOf(bytes(9)), 0, bytes(4))).isEqualTo(4);
    assertFails(() -> node.uploads.write(file, 0, content), Reason.NO_ROOM, "4096 of 4096");
    fleet.after(FileUploads.KEPT);
    assertThat(node.directory.resolve("uploads")).isEmptyDirectory();
    assertThat(node.uploads.write(file, 0, content)).isEqualTo(9);
  }

  @Test
  void messages_keepTheirForm() {
    ActorRef<Reply> replyTo = actors.<Reply>createTestProbe().getRef();
    FileCopy copy = FileCopy.of(nameOf(bytes(9)), 2, 1);
    RoundTrips.verify(
        actors.system(),
        Command.class,
        List.of(
            new Command.AskCopies(List.of(copy.file().digest()), true, true, replyTo),
            new Command.AskChunks(copy.file(), 32, true, true, replyTo),
            new Command.AskRoom(1, replyTo),
            new Command.Take(
                copy,
                List.of(new NodeId("ab".repeat(32))),
                List.of(bytes(9)),
                List.of(copy.file()),
                copy.file(),
                replyTo),
            new Command.AskLast(replyTo)));
    RoundTrips.verify(
        actors.system(),
        Reply.class,
        List.of(
            new Reply.Copies(
                List.of(copy),
                List.of(bytes(9)),
                List.of(new WorkerCopies.Copy(new NodeId("ab".repeat(32)), copy.file().digest())),
                List.of(copy.file().digest())),
            new Reply.Chunks(bytes(32)),
            new Reply.Last(1),
            new Reply.Room(true),
            new Reply.Failed(true, "full")));
  }
}
