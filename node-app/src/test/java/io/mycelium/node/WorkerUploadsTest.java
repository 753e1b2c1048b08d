package io.mycelium.node;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.mycelium.actors.agent.file.FleetFiles;
import io.mycelium.api.NodeId;
import io.mycelium.distribution.Digest;
import io.mycelium.distribution.download.Progress;
import io.mycelium.distribution.file.FileFolder;
import io.mycelium.distribution.file.FileLimits;
import io.mycelium.distribution.file.FileStoreException;
import io.mycelium.distribution.file.FileUploads;
import io.mycelium.distribution.file.InlineFiles;
import io.mycelium.distribution.file.StoredFile;
import io.mycelium.node.gateway.WorkerUploads;
import io.mycelium.node.link.LinkCodec;
import io.mycelium.node.link.Upload;
import io.mycelium.node.worker.WorkerFiles;
import io.mycelium.runtime.stream.Link;
import io.mycelium.runtime.stream.MemoryLink;
import io.mycelium.runtime.stream.StreamExchange;
import io.mycelium.runtime.stream.TimedLink;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.InstantSource;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.FutureTask;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.IntStream;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** A worker's files and a member's uploads, with real folders. */
final class WorkerUploadsTest implements WorkerFiles.Members {
  private final Path temp;
  private final FileFolder disk;
  private final FileFolder cache;
  private volatile WorkerUploads member;
  private final WorkerFiles worker;
  private volatile List<Link> ends = MemoryLink.pair();
  private final AtomicInteger answers = new AtomicInteger();
  private final List<Digest> taken = new CopyOnWriteArrayList<>();
  private final AtomicInteger chunks = new AtomicInteger();

  private boolean offline;

  WorkerUploadsTest(@TempDir Path temp) {
    this.temp = temp;
    disk = UploadsFuzz.folder(temp.resolve("member"));
    FleetFiles files = UploadsFuzz.alone(disk);
    member = new WorkerUploads(disk, new FileUploads(disk), files);
    cache = UploadsFuzz.folder(temp.resolve("worker"));
    worker = new WorkerFiles(cache, files, this, () -> 0, () -> offline);
  }

  @AfterEach
  void closeLink() {
    ends.getFirst().close();
  }

  @Override
  public List<NodeId> reachable() {
    return List.of(UploadsFuzz.MEMBER);
  }

  @Override
  public TimedLink connect(NodeId node) {
    ends = MemoryLink.pair();
    Link end = new MembersEnd();
    Thread.startVirtualThread(
        new FutureTask<>(
            () -> {
              member.serve(end, taken::add);
              return true;
            }));
    return new StreamExchange(_ -> ends.getFirst(), () -> 0).timed(ends.getFirst());
  }

  private final class MembersEnd implements Link {
    private final Link end = ends.getLast();

    @Override
    public Optional<byte[]> read() throws IOException {
      Optional<byte[]> chunk = end.read();
      chunks.incrementAndGet();
      return chunk;
    }

    @Override
    public void write(byte[] chunk) throws IOException {
      answers.incrementAndGet();
      end.write(chunk);
    }

    @Override
    public void finish() throws IOException {
      end.finish();
    }

    @Override
    public void close() {
      end.close();
    }
  }

  private void keep(IntStream sizes) throws IOException {
    List<Path> outputs = new ArrayList<>();
    for (int size : sizes.toArray()) {
      outputs.add(Files.write(temp.resolve("out" + size), new byte[size]));
    }
    List<StoredFile> files = worker.addAll(outputs, () -> false, Progress.NONE);
    worker.keep(files);
    assertThat(files).allMatch(file -> disk.verify(file.digest()));
  }

  @Test
  void erasure_onAWorkerWhoseClockIsAhead_sparesAnOutputOnlyUntilItIsSent() throws IOException {
    long untilMs = cache.nowMs() - 60_000;
    StoredFile file = worker.add(Files.writeString(temp.resolve("out"), "Ada"));
    cache.erase(file.digest(), untilMs);
    worker.keep(List.of(file));

    cache.erase(file.digest(), untilMs);

    assertThat(cache.has(file)).isFalse();
  }

  @Test
  void keep_ofSmallFiles_takesTwoAnswersForEachGroup_andSendsOnlyMissingOnes() throws IOException {
    keep(IntStream.range(0, 257));
    assertThat(answers).hasValue(4);
    chunks.set(0);
    keep(IntStream.range(0, 20));
    assertThat(chunks).hasValue(1);
    keep(IntStream.of(InlineFiles.MAX_BYTES + 1, InlineFiles.MAX_BYTES, (2 << 20) + 1));
    assertThat(taken).as("the files that are not small").hasSize(2);
  }

  @Test
  void keep_ofAHugeFile_waitsWhileTheMemberSaysThatItWorks() throws IOException {
    StoredFile file = new StoredFile(Digest.of(new byte[1]), 11L << 30);
    FileLimits limits = new FileLimits(50L << 30, 0, Duration.ofDays(1), Duration.ZERO);
    FileFolder slow =
        new FileFolder(
            temp.resolve("slow"), limits, _ -> refuseAfterAnAnswer(), InstantSource.system());
    member = new WorkerUploads(slow, new FileUploads(slow), UploadsFuzz.alone(slow));

    assertThatThrownBy(() -> worker.keep(List.of(file))).hasMessage("slow disk");
    assertThat(answers).hasValueGreaterThan(1);
  }

  private long refuseAfterAnAnswer() {
    Awaitility.await().atMost(Upload.LIMIT).until(() -> answers.get() > 0);
    throw new FileStoreException(FileStoreException.Reason.INVALID, "slow disk");
  }

  @Test
  void keep_ofADamagedCopy_sendsNoWrongChunk() throws IOException {
    StoredFile file = worker.add(Files.write(temp.resolve("out"), new byte[3 << 20]));
    Path copy = cache.open(file.digest()).orElseThrow();
    byte[] damaged = new byte[3 << 20];
    damaged[2 << 20] = 1;
    Files.delete(copy);
    Files.write(copy, damaged);

    assertThatThrownBy(() -> worker.keep(List.of(file))).hasMessageContaining("run the task again");
    assertThat(cache.has(file)).isFalse();
  }

  @Test
  void keep_withADamagedListOfChunks_succeedsAtTheNextTry() throws IOException {
    StoredFile file = worker.add(Files.write(temp.resolve("out"), new byte[3 << 20]));
    Path list = Path.of(cache.open(file.digest()).orElseThrow() + ".sums");
    Files.write(list, new byte[(int) Files.size(list)]);

    assertThatThrownBy(() -> worker.keep(List.of(file)))
        .isInstanceOfSatisfying(
            FileStoreException.class,
            e -> assertThat(e.reason()).isEqualTo(FileStoreException.Reason.UNAVAILABLE));
    worker.keep(List.of(file));

    assertThat(disk.verify(file.digest())).isTrue();
  }

  @Test
  void keep_whileOffline_failsForGood_andNamesTheStateFolder() {
    offline = true;

    assertThatThrownBy(() -> keep(IntStream.of(1)))
        .hasMessageContaining("$MYCELIUM_STATE")
        .isInstanceOfSatisfying(
            FileStoreException.class,
            e -> assertThat(e.reason()).isNotEqualTo(FileStoreException.Reason.UNAVAILABLE));
  }

  @ParameterizedTest
  @ValueSource(ints = {1, 257})
  void group_withWrongBytesOrTooManyFiles_isRefused(int count) throws IOException {
    StoredFile file = InlineFiles.identify(new byte[] {1});
    TimedLink link = connect(UploadsFuzz.MEMBER);
    link.write(
        LinkCodec.write(
            Upload.Offer.class,
            new Upload.Offer(file.digest(), 1, Collections.nCopies(count, file))),
        Upload.LIMIT);
    if (count == 1) {
      assertThat(link.read(Upload.LIMIT)).isPresent();
      link.write(new byte[] {2}, Upload.LIMIT);
    }
    assertThat(LinkCodec.read(link.read(Upload.LIMIT).orElseThrow(), Upload.class).failure())
        .isEqualTo(FileStoreException.Reason.INVALID);
    assertThat(disk.has(file)).isFalse();
  }
}
