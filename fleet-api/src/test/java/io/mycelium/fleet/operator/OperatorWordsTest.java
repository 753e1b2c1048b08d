package io.mycelium.fleet.operator;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.ConnectException;
import java.nio.file.AccessDeniedException;
import java.nio.file.FileSystemException;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

final class OperatorWordsTest {
  @TempDir private Path temp;

  @Test
  void reason_ofAnExceptionThatSaysItByItsType_isInWords() {
    assertThat(OperatorWords.reason(new NoSuchFileException(temp + "/a")))
        .isEqualTo("there is no file " + temp + "/a");
    assertThat(OperatorWords.reason(new NoSuchFileException(temp + "/a/b")))
        .isEqualTo("there is no folder " + temp + "/a");
    assertThat(OperatorWords.reason(new AccessDeniedException("/a")))
        .endsWith("permission denied: /a");
    assertThat(OperatorWords.reason(new FileSystemException("/a", null, "No space left")))
        .isEqualTo("/a: No space left");
    assertThat(OperatorWords.reason(new FileSystemException("/a", null, "Read-only file system")))
        .contains("/a: Read-only file system", "ReadWritePaths");
    assertThat(OperatorWords.reason(new ConnectException())).isEqualTo("there is no connection");
  }

  @Test
  void refusal_thatQuotesItsCause_isInWords() {
    IOException cause = new NoSuchFileException(temp + "/a");
    assertThat(OperatorWords.of(new WardenException("not written (%s)".formatted(cause), cause)))
        .isEqualTo("not written (there is no file %s/a)", temp);
    assertThat(OperatorWords.of(new UncheckedIOException(cause)))
        .isEqualTo("there is no file %s/a", temp);
  }
}
