package io.mycelium.node.log;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.mycelium.actors.agent.runner.AttemptLogs;
import io.mycelium.api.TaskId;
import io.mycelium.machine.settings.LogSettings;
import io.mycelium.runtime.lifecycle.LeaseHolder;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.nio.file.attribute.FileTime;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

final class LogFolderTest {
  private static final long LIMIT = 1 << 20;
  private static final LeaseHolder ATTEMPT = new LeaseHolder(new TaskId("t"), 1);

  @TempDir
  @SuppressWarnings("NullAway.Init")
  private Path root;

  private Instant now = Instant.parse("2030-01-01T00:00:00Z");

  private LogFolder folder() {
    return new LogFolder(root, new LogSettings(LIMIT, LIMIT, Duration.ofDays(14)), () -> now);
  }

  private List<LogLine> read(long tail, long sinceMs, String text) {
    List<LogLine> lines = new ArrayList<>();
    LogReader.Page page = new LogReader.Page(List.of(), 0, true);
    while (page.more()) {
      page =
          folder()
              .read(
                  ATTEMPT,
                  -1,
                  new LogReader.Filter(page.next(), page.next() == 0 ? tail : -1, sinceMs, text))
              .orElseThrow();
      lines.addAll(page.lines());
    }
    return lines;
  }

  private List<String> texts() {
    return read(-1, 0, "").stream().map(LogLine::text).toList();
  }

  private static List<String> numbered(int count) {
    return IntStream.rangeClosed(1, count).mapToObj(i -> "line " + i).toList();
  }

  @Test
  void close_withoutALine_touchesNoDisk() {
    AttemptLogs.Log log = folder().open(ATTEMPT);

    assertThat(log.close()).isEmpty();
    log.append("late");

    assertThat(root).isEmptyDirectory();
  }

  @Test
  void erase_whileTheAttemptStillRuns_keepsItsLaterLinesOffTheDisk() throws IOException {
    LogFolder folder = folder();
    AttemptLogs.Log log = folder.open(ATTEMPT);

    folder.erase(ATTEMPT);
    log.append("(stdout) personal data");

    assertThat(log.close()).isEmpty();
    try (var files = Files.walk(root)) {
      assertThat(files.filter(Files::isRegularFile)).isEmpty();
    }
  }

  @Test
  void burst_onAnInterruptedThread_isWholeBeforeAndAfterTheEnd() {
    AttemptLogs.Log log = folder().open(ATTEMPT);
    Thread.currentThread().interrupt();
    numbered(12_000).forEach(log::append);
    assertThat(Thread.interrupted()).isTrue();
    assertThat(texts()).isEqualTo(numbered(12_000));

    Thread.currentThread().interrupt();
    assertThat(log.close()).isPresent();
    assertThat(Thread.interrupted()).isTrue();

    assertThat(texts()).isEqualTo(numbered(12_000));
    assertThat(read(2, 0, ""))
        .extracting(LogLine::text)
        .containsExactly("line 11999", "line 12000");
    assertThat(read(0, 0, "")).isEmpty();
    assertThat(read(-1, 0, "e 1199")).hasSize(11);
  }

  @Test
  void log_aboveItsLimit_keepsBothEndsAndNamesTheRest() throws IOException {
    AttemptLogs.Log log = folder().open(ATTEMPT);
    numbered(5_000).forEach(line -> log.append(line + " " + "x".repeat(500)));
    List<LogLine> running = read(-1, 0, "");

    assertThat(Files.size(log.close().orElseThrow())).isBetween(LIMIT * 3 / 4, LIMIT);

    List<LogLine> lines = read(-1, 0, "");
    assertThat(lines).isEqualTo(running).filteredOn(LogLine::notice).hasSize(1);
    assertThat(lines.getFirst().text()).startsWith("line 1 ");
    assertThat(lines.getLast().text()).startsWith("line 5000 ");
    int gap = (int) lines.stream().takeWhile(line -> !line.notice()).count();
    assertThat(lines.get(gap).text())
        .startsWith(
            "[lines %d to %d are missing".formatted(gap + 1, lines.get(gap + 1).number() - 1));
  }

  @Test
  void text_ofAnyKind_staysOneLineOfText() {
    AttemptLogs.Log log = folder().open(ATTEMPT);
    String longest = "é".repeat(LogWriter.MAX_LINE_CHARACTERS - 1);

    List.of("", "a\n2 forged", "c:\\new\\\\", "\0\033[2J\r", longest + "😀").forEach(log::append);

    assertThat(texts()).containsExactly("", "a\n2 forged", "c:\\new\\\\", " ", longest, "😀");
  }

  @Test
  void read_since_leavesOutEarlierLines() {
    AttemptLogs.Log log = folder().open(ATTEMPT);
    log.append("early");
    now = now.plusMillis(1);
    log.append("late");

    assertThat(read(-1, now.toEpochMilli(), ""))
        .containsExactly(new LogLine(2, now.toEpochMilli(), "late", false));
  }

  @Test
  void lines_thatCannotBeWritten_areNamedOnceWritingWorksAgain() throws IOException {
    Path obstacle = Files.createFile(root.resolve("running"));
    AttemptLogs.Log log = folder().open(ATTEMPT);
    numbered(3).forEach(log::append);
    Files.delete(obstacle);

    assertThat(log.close()).isPresent();

    assertThat(texts()).hasSize(2).endsWith("line 3").first().asString().contains("1 to 2");
  }

  @Test
  void recover_afterAnOrderlyEnd_offersTheLogOnce() {
    List<LeaseHolder> offered = new ArrayList<>();
    AttemptLogs.Log log = folder().open(ATTEMPT);
    numbered(3).forEach(log::append);
    assertThat(log.close()).isPresent();

    folder().recover((attempt, _) -> offered.add(attempt));
    folder().recover((attempt, _) -> offered.add(attempt));

    assertThat(offered).containsExactly(ATTEMPT);
    assertThat(texts()).isEqualTo(numbered(3));
  }

  @Test
  void recover_afterACrash_offersTheLogUntilItIsTaken() throws IOException {
    LogFolder crashed = folder();
    numbered(3).forEach(crashed.open(ATTEMPT)::append);
    Files.writeString(
        root.resolve("running/t@1/0000000000000000001"),
        "\0\0\n4 2030-01-01T00:00:00Z half",
        StandardOpenOption.APPEND);
    List<LeaseHolder> offered = new ArrayList<>();
    crashed.recover((attempt, _) -> offered.add(attempt));
    assertThat(offered).as("logs that are being written").isEmpty();

    for (int i = 0; i < 3; i++) {
      folder().recover((attempt, _) -> offered.add(attempt) && offered.size() == 2);
    }

    assertThat(offered).containsExactly(ATTEMPT, ATTEMPT);
    assertThat(texts()).isEqualTo(numbered(3));
  }

  @Test
  void attempt_thatRunsAgainAfterARestore_replacesTheOldLog() {
    for (String line : List.of("old", "new")) {
      AttemptLogs.Log log = folder().open(ATTEMPT);
      log.append(line);
      assertThat(log.close()).isPresent();
    }

    assertThat(texts()).containsExactly("new");
  }

  @Test
  void expire_deletesByAgeAndThenBySize() throws IOException {
    Path expired = ended("expired", 1, Duration.ofDays(15));
    Path old = ended("old", 50, Duration.ofDays(13));
    folder().expire();
    assertThat(expired).doesNotExist();
    assertThat(old).exists();

    List<Path> recent = List.of(ended("a", 60, Duration.ZERO), ended("b", 60, Duration.ZERO));
    folder().expire();

    assertThat(old).doesNotExist();
    assertThat(recent).allMatch(Files::exists);
  }

  @Test
  void expire_afterTheClockHasSteppedAhead_goesByTheSettledClock() throws IOException {
    Path log = ended("old", 1, Duration.ofDays(15));
    LogSettings settings = new LogSettings(LIMIT, LIMIT, Duration.ofDays(14));

    new LogFolder(root, settings, () -> now, () -> now.minus(Duration.ofDays(10))).expire();

    assertThat(log).exists();
  }

  @Test
  void expireCopied_afterALongTimeWithoutALink_keepsLogsUntilTheyAreHandedOver()
      throws IOException {
    List<Path> logs =
        List.of(
            ended("old", 1, Duration.ofDays(15)),
            ended("a", 60, Duration.ofDays(2)),
            ended("b", 60, Duration.ofDays(1)));
    folder().recover((_, _) -> false);
    folder().expireCopied();
    assertThat(logs).allMatch(Files::exists);

    folder().recover((_, _) -> true);
    folder().expireCopied();

    assertThat(logs).filteredOn(Files::exists).containsExactly(logs.getLast());
  }

  private Path ended(String task, int lines, Duration age) throws IOException {
    AttemptLogs.Log log = folder().open(new LeaseHolder(new TaskId(task), 1));
    Collections.nCopies(lines, "x".repeat(10_000)).forEach(log::append);
    return Files.setLastModifiedTime(log.close().orElseThrow(), FileTime.from(now.minus(age)));
  }

  @Test
  void settings_outOfRange_nameTheirKey() {
    assertThatThrownBy(() -> new LogSettings(10, LIMIT, Duration.ofDays(1)))
        .hasMessageContaining("mycelium.logs.max-attempt-size is 10 bytes");
    assertThatThrownBy(() -> new LogSettings(LIMIT, 10, Duration.ofDays(1)))
        .hasMessageContaining("mycelium.logs.max-total-size is 10 bytes");
    assertThatThrownBy(() -> new LogSettings(LIMIT, LIMIT, Duration.ZERO))
        .hasMessageContaining("mycelium.files.retention is 0 ms");
  }
}
