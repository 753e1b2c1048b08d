package io.mycelium.runtime.loader;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;
import java.time.InstantSource;
import java.util.concurrent.atomic.AtomicLong;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

final class NativeLibrariesTest {
  @Test
  void deleteTemporaryFiles_leavesOlderLibrariesAndFilesOfASimilarName(@TempDir Path folder)
      throws IOException {
    Path unpacked = Files.createFile(folder.resolve("liba.so"));
    Path lock = Files.createFile(folder.resolve("liba.so.lck"));
    Path similar = Files.createFile(folder.resolve("liba.so.debug"));
    Path older = Files.createFile(folder.resolve("libb.so"));
    Instant created = InstantSource.system().instant();
    AtomicLong seconds = new AtomicLong(-600);
    NativeLibraries libraries = new NativeLibraries(() -> created.plusSeconds(seconds.get()));

    var _ = libraries.fileFor(unpacked.toString());
    seconds.set(60);
    var _ = libraries.fileFor(older.toString());
    libraries.deleteTemporaryFiles();

    assertThat(unpacked).doesNotExist();
    assertThat(lock).doesNotExist();
    assertThat(similar).exists();
    assertThat(older).exists();
  }
}
