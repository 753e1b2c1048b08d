package io.mycelium.distribution.file;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.FileSystemException;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

final class FileStoreExceptionTest {
  @ParameterizedTest
  @ValueSource(strings = {"No space left on device", "Disk quota exceeded"})
  void io_onAFullDisk_namesTheCauseAndARemedy_butNoClassOrPath(String words) {
    IOException full = new FileSystemException("/fleet/draft", null, words);

    FileStoreException failure =
        FileStoreException.io("store a", new UncheckedIOException("not written", full));

    assertThat(failure.reason()).isEqualTo(FileStoreException.Reason.NO_ROOM);
    assertThat(failure)
        .hasMessage("cannot store a: the node's disk is full (%s); free space on it", words);
  }

  @Test
  void io_ofAnotherFailure_keepsItsWords() {
    assertThat(FileStoreException.io("store a", new IOException("Input/output error")))
        .returns(FileStoreException.Reason.IO, FileStoreException::reason)
        .hasMessageContaining("Input/output error");
  }
}
