package io.mycelium.runtime.supervisor;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import io.mycelium.runtime.mask.SecretMask;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CancellationException;
import java.util.function.Consumer;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

final class LogSpoolTest {
  @TempDir Path folder;
  private final List<String> log = new ArrayList<>();
  private SecretMask mask = SecretMask.NONE;

  /** Reads as a JVM that dies after this many lines; true if it has reached the end before. */
  private boolean read(int lines) throws IOException {
    int last = log.size() + lines;
    Consumer<String> dying =
        line -> {
          log.add(mask.apply(line));
          if (log.size() == last) {
            throw new CancellationException();
          }
        };
    try {
      LogSpool printed = LogSpool.open(folder, LogSpool.STDOUT, log::size, mask, dying);
      LogSpool errors = LogSpool.open(folder, LogSpool.STDERR, log::size, mask, dying);
      printed.finish();
      errors.finish();
      return true;
    } catch (CancellationException died) {
      return false;
    }
  }

  @ParameterizedTest
  @ValueSource(ints = {1, 2, 3, 100})
  void eachLine_isLoggedOnce_whereverItsReaderDies(int lines) throws IOException {
    String longest = "é".repeat(LineSplitter.MAX_LINE_LENGTH);
    LogSpool.create(folder);
    Files.writeString(folder.resolve("log/stdout.0"), "a\nb");
    List<String> parts = List.of("1\n2\nth", "r", "ee\n\n" + longest + "rest\n", "last", "");
    for (int i = 0; i < parts.size(); i++) {
      Files.writeString(folder.resolve("log/stderr." + i), parts.get(i));
    }

    for (int jvms = 1; !read(lines); jvms++) {
      assertThat(jvms).isLessThan(20);
    }

    assertThat(log).containsExactly("a", "b", "1", "2", "three", "", longest, "rest", "last");
    assertThat(folder.resolve("log/stderr.2")).doesNotExist();
  }

  @ParameterizedTest
  @ValueSource(ints = {1, 2, 100})
  void secret_acrossTheEndOfAFileAndOfALongLine_isMasked_whereverItsReaderDies(int lines)
      throws IOException {
    mask = SecretMask.of(List.of("made-up-token".getBytes(UTF_8)));
    String filler = "x".repeat(LineSplitter.MAX_LINE_LENGTH - 7);
    LogSpool.create(folder);
    List<String> parts = List.of("a made-", "up-token\n" + filler + "made", "-up-token", "!\nend");
    for (int i = 0; i < parts.size(); i++) {
      Files.writeString(folder.resolve("log/stderr." + i), parts.get(i));
    }

    for (int jvms = 1; !read(lines); jvms++) {
      assertThat(jvms).isLessThan(20);
    }

    assertThat(String.join("", log)).isEqualTo("a ***" + filler + "***!end");
  }

  @Test
  void readLogged_leavesOutALineThatMayBeginWithinASecret() throws IOException {
    mask = SecretMask.of(List.of("made-up-token".getBytes(UTF_8)));
    LogSpool.create(folder);
    Files.writeString(folder.resolve("log/stderr.0"), "a ma");
    Files.writeString(folder.resolve("log/stderr.1"), "de-up-token\nlast\n");
    assertThat(read(100)).isTrue();

    List<String> latest = new ArrayList<>();
    LogSpool.open(folder, LogSpool.STDERR, log::size, mask, log::add).readLogged(latest::add);

    assertThat(latest).containsExactly("last");
  }
}
