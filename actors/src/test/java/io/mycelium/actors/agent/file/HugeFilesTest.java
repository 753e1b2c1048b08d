package io.mycelium.actors.agent.file;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.mycelium.distribution.Digest;
import io.mycelium.distribution.bundle.ContentLayout;
import io.mycelium.distribution.download.Progress;
import io.mycelium.distribution.file.FileCopy;
import io.mycelium.distribution.file.FileStoreException;
import io.mycelium.distribution.file.FileUploads;
import io.mycelium.distribution.file.StoredFile;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.RandomAccessFile;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Files above 10 GiB. They are sparse, and no test reads all of one. */
final class HugeFilesTest extends FileFleetFixture {
  private static final long GIB = 1L << 30;
  private static final int CHUNK = 4 * MIB;
  private static final Digest NAME = Digest.of(new byte[] {1});

  HugeFilesTest(@TempDir Path temp) {
    super(temp);
  }

  private static Path sparse(Path path, long sizeBytes, byte[] end) throws IOException {
    Files.createDirectories(path.resolveSibling(""));
    try (RandomAccessFile file = new RandomAccessFile(path.toFile(), "rw")) {
      file.setLength(sizeBytes);
      file.seek(sizeBytes - end.length);
      file.write(end);
    }
    return path;
  }

  private Path stored(String node) {
    return temp.resolve(node).resolve(NAME.hex().substring(0, 2)).resolve(NAME.hex());
  }

  /** Gives a node that has not started a file of zeros with this last chunk. */
  private StoredFile plant(String node, long sizeBytes, byte[] last) throws IOException {
    ByteArrayOutputStream digests = new ByteArrayOutputStream();
    byte[] ofZeros = Digest.of(new byte[CHUNK]).bytes();
    for (long at = 0; at < sizeBytes - last.length; at += CHUNK) {
      digests.writeBytes(ofZeros);
    }
    digests.writeBytes(Digest.of(last).bytes());
    Files.write(Path.of(sparse(stored(node), sizeBytes, last) + ".chunks"), digests.toByteArray());
    return new StoredFile(NAME, sizeBytes);
  }

  private static byte[] end(FileFleet.Node node, StoredFile file, int length) throws IOException {
    ByteArrayOutputStream out = new ByteArrayOutputStream();
    node.files.fetcher().read(file, file.sizeBytes() - length, file.sizeBytes(), out);
    return out.toByteArray();
  }

  @Test
  void read_ofTheLargestFile_reachesItsLastChunk_alsoThroughAPeer() throws IOException {
    byte[] last = bytes(CHUNK);
    StoredFile file = plant("first", StoredFile.MAX_BYTES, last);
    byte[] expected = new byte[CHUNK + 7];
    System.arraycopy(last, 0, expected, 7, CHUNK);

    for (FileFleet.Node node : List.of(fleet.start("first"), fleet.start("second"))) {
      assertThat(end(node, file, expected.length)).isEqualTo(expected);
    }
    assertThatThrownBy(() -> new StoredFile(NAME, StoredFile.MAX_BYTES + 1))
        .hasMessageContaining("1 TiB");
  }

  @Test
  void read_ofADamagedChunkBeyondTheFirstPage_fails() throws IOException {
    StoredFile file = plant("first", 5_000L * CHUNK + 9, bytes(9));
    var _ = sparse(stored("first"), file.sizeBytes(), bytes(9));
    var _ = fleet.start("first");

    try {
      assertThatThrownBy(() -> end(fleet.start("second"), file, 9))
          .hasMessageContaining("damaged chunk 5000");
    } finally {
      // This ends the hashing that the failed download has asked for.
      Files.write(stored("first"), new byte[0]);
    }
  }

  @Test
  void read_ofARestoredCopy_reportsItsVerification_insteadOfWaitingForIt() throws IOException {
    var _ = sparse(stored("first"), StoredFile.MAX_BYTES, new byte[0]);
    StoredFile file = new StoredFile(NAME, StoredFile.MAX_BYTES);
    FileFleet.Node first = fleet.start("first");
    try {
      assertThatThrownBy(() -> end(fleet.start("second"), file, 1))
          .hasMessageContainingAll("is verifying its copy", "of 1048576 MiB", "try again");
    } finally {
      // This ends the hashing, which then changes the folder. That must be over before it is
      // deleted.
      Files.write(stored("first"), new byte[0]);
      first.files.fetcher().huge().awaitVerified(file, Progress.NONE);
    }
  }

  @Test
  void download_inOrder_continuesABeginning_andKeepsTheTimesOfTheCopy() throws IOException {
    FileFleet.Node first = fleet.start("first");
    byte[] content = bytes(3 * MIB + 5);
    StoredFile file = keep(first, content);
    FileFleet.Node second = fleet.start("second");
    var _ = second.downloads.early().write(file, 0, Arrays.copyOf(content, 2 * MIB + 1));
    FileCopy copy = FileCopy.of(file, 2_000, 1_000);
    List<Long> seen = new ArrayList<>();

    second.files.fetcher().early().complete(copy, List.of(first.id), (done, _) -> seen.add(done));

    assertThat(seen).containsExactly(3L * MIB, file.sizeBytes());
    assertThat(second.folder.find(file.digest())).contains(copy);
    assertThat(second.folder.verify(file.digest())).isTrue();
  }

  @Test
  void download_inOrder_continuesAfterARestart_unlessItHasBeenIdle() throws IOException {
    StoredFile file = plant("first", 11 * GIB, bytes(CHUNK));
    FileCopy copy = FileCopy.of(file, 2_000, 1_000);
    FileFleet.Node first = fleet.start("first", "host", 50 * GIB);
    ContentLayout layout = first.files.peers().layout(file, List.of(first.id));
    first.stop();
    FileFleet.Node second = fleet.start("second", "host", 50 * GIB);
    var _ = second.downloads.early().write(file, 0, bytes(9));
    second.stop();
    Path part;
    try (Stream<Path> all = Files.walk(temp.resolve("second"))) {
      part = all.filter(each -> each.endsWith(NAME + "-" + 11 * GIB)).findAny().orElseThrow();
    }
    var _ = sparse(part, 260L * MIB, new byte[0]);
    second = fleet.start("second", "host", 50 * GIB);
    FileUploads early = second.downloads.early();

    var _ = early.completing(copy, layout, (_, _) -> {});

    assertThat(early.awaitOffset(file, 0, Duration.ZERO)).isEqualTo(260L * MIB);
    second.stop();
    var _ = fleet.start("second", "host", 50 * GIB);
    fleet.after(Duration.ofMinutes(6));
    assertThat(part).doesNotExist();
  }

  @Test
  void download_inOrder_afterAWrongBeginning_succeedsAtTheNextTry() throws IOException {
    FileFleet.Node first = fleet.start("first");
    StoredFile file = keep(first, bytes(3 * MIB));
    FileFleet.Node second = fleet.start("second");
    var _ = second.downloads.early().write(file, 0, bytes(MIB));
    FileCopy copy = first.folder.newCopy(file);
    EarlyCopies copies = second.files.fetcher().early();

    assertThatThrownBy(() -> copies.complete(copy, List.of(first.id), (_, _) -> {}))
        .isInstanceOfSatisfying(
            FileStoreException.class,
            e -> assertThat(e.reason()).isEqualTo(FileStoreException.Reason.UNAVAILABLE));
    copies.complete(copy, List.of(first.id), (_, _) -> {});

    assertThat(second.folder.verify(file.digest())).isTrue();
  }

  @Test
  void upload_afterARestart_isHashedInSteps_andTakesNoPartMeanwhile() throws IOException {
    StoredFile file = new StoredFile(NAME, 11 * GIB);
    long arrived = 257L * MIB;
    Path draft = temp.resolve("first/uploads/" + NAME + "-" + file.sizeBytes());
    var _ = sparse(draft, arrived, new byte[0]);
    FileUploads uploads = fleet.start("first", "host", 50 * GIB).uploads;

    assertThat(uploads.write(file, 256L * MIB, bytes(9))).isEqualTo(256L * MIB);
    assertThat(uploads.write(file, 256L * MIB, bytes(9))).isEqualTo(arrived);
    assertThat(uploads.write(file, arrived, bytes(9))).isEqualTo(arrived + 9);
    assertThat(draft).hasSize(arrived + 9);
  }

  @Test
  void room_isNeededHereAndOnAnotherNode() {
    HugeFiles first = fleet.start("first", "host", 50 * GIB).files.fetcher().huge();
    first.requireRoom(50 * GIB);
    assertThatThrownBy(() -> first.requireRoom(60 * GIB))
        .hasMessageContainingAll("64424509440", "53687091200", "config set files.max-bytes 120GiB");

    var _ = fleet.start("second", "host", 20 * GIB);
    first.requireRoom(20 * GIB);
    assertThatThrownBy(() -> first.requireRoom(21 * GIB))
        .hasMessageContainingAll("second copy; second: ", "files.max-bytes");

    fleet.freeBytes = 5 * GIB;
    assertThatThrownBy(() -> first.requireRoom(11 * GIB)).hasMessageContaining("files.keep-free");
  }

  @Test
  void room_isNotNeeded_ifSomeNodeMayHaveTheFile() throws IOException {
    StoredFile file = plant("second", 40 * GIB, bytes(CHUNK));
    FileFleet.Node first = fleet.start("first");
    FileFleet.Node second = fleet.start("second", "host", 50 * GIB);

    first.files.fetcher().huge().requireRoom(file.sizeBytes());
    second.files.fetcher().huge().requireRoom(file.sizeBytes());

    assertThatThrownBy(() -> first.files.fetcher().huge().requireRoom(file.sizeBytes() + 1))
        .hasMessageContaining("files.max-bytes");
  }
}
