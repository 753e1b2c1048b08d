package io.mycelium.machine.backup;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.IOException;
import java.io.OutputStream;
import java.io.RandomAccessFile;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** The content of a component's folders that a backup must neither take nor wait for. */
@Timeout(value = 60, threadMode = Timeout.ThreadMode.SEPARATE_THREAD)
final class DataFolderTest {
  private final Path data;
  private final Path archive;
  private final DataFolder folder;

  DataFolderTest(@TempDir Path temp) throws IOException {
    this.data = Files.createDirectory(temp.resolve("data"));
    this.archive = temp.resolve("archive.zip");
    this.folder = new DataFolder(data, ".");
  }

  private void shell(String script) throws IOException {
    Process shell = new ProcessBuilder("sh", "-ec", script).directory(data.toFile()).start();
    assertThat(shell.onExit().join().exitValue()).isZero();
  }

  @Test
  void path_thatARestoreCouldNotCreate_isRefused() throws IOException {
    Path deep = Files.createDirectories(data.resolve(("d".repeat(199) + "/").repeat(15)));
    Files.createFile(deep.resolve("f".repeat(72)));
    assertThat(VolumeArchives.pack(data, archive)).isTrue();

    Files.createFile(deep.resolve("f".repeat(73)));

    assertThatThrownBy(() -> VolumeArchives.pack(data, archive))
        .hasMessageContainingAll("3073 bytes", "the limit is 3072");
    assertThatThrownBy(() -> folder.pack(_ -> true, archive)).hasMessageContaining("3073 bytes");
  }

  @Test
  void linkTarget_inAnotherEncoding_isRefused() throws IOException {
    shell("ln -s \"$(printf 'caf\\351')\" link");

    assertThatThrownBy(() -> VolumeArchives.pack(data, archive)).hasMessageContaining("encoding");
  }

  @Test
  void offeredName_inAnotherEncoding_isRefused() throws IOException {
    shell("touch \"$(printf 'caf\\351')\"");

    assertThatThrownBy(() -> folder.pack(_ -> true, archive)).hasMessageContaining("encoding");
  }

  @Test
  void name_withARealReplacementCharacter_isKept() throws IOException {
    shell(
        "name=\"$(printf 'caf\\357\\277\\275')\"; mkdir $name; echo a >$name/f; ln -s $name link");
    Path restored = data.resolveSibling("restored");

    folder.pack(_ -> true, archive);
    assertThat(VolumeArchives.pack(data, archive)).isTrue();
    VolumeArchives.unpack(archive, restored);

    assertThat(restored.resolve("link/f")).hasContent("a");
  }

  @Test
  void file_thatBecomesAFifoBeforeItsCopy_countsAsGone() throws IOException {
    Files.createFile(data.resolve("rows"));

    assertThatThrownBy(
            () ->
                folder.walk(
                    (parent, name, _, _) -> {
                      shell("rm rows; mkfifo rows");
                      DataFolder.copy(parent, name, OutputStream.nullOutputStream());
                    }))
        .isInstanceOf(NoSuchFileException.class);
  }

  @Test
  void fifo_withASilentWriter_isNotRead() throws IOException {
    shell("mkfifo rows");

    try (var _ = new RandomAccessFile(data.resolve("rows").toFile(), "rw")) {
      assertThatThrownBy(
              () ->
                  folder.walk(
                      (parent, name, _, _) ->
                          DataFolder.copy(parent, name, OutputStream.nullOutputStream())))
          .isInstanceOf(IOException.class);
    }
  }

  @Test
  void folder_thatIsAFifo_countsAsGone() throws IOException {
    shell("mkfifo offered");

    assertThatThrownBy(() -> new DataFolder(data, "offered").pack(_ -> true, archive))
        .isInstanceOf(NoSuchFileException.class);
  }
}
