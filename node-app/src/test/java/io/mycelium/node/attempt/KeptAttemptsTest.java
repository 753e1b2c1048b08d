package io.mycelium.node.attempt;

import static org.assertj.core.api.Assertions.assertThat;

import io.mycelium.api.ComponentId;
import io.mycelium.api.TaskId;
import io.mycelium.api.Version;
import io.mycelium.machine.settings.LogSettings;
import io.mycelium.node.log.LogFolder;
import io.mycelium.node.log.LogLine;
import io.mycelium.node.log.LogReader;
import io.mycelium.runtime.Adoptable;
import io.mycelium.runtime.AttemptSpec;
import io.mycelium.runtime.confinement.Uptime;
import io.mycelium.runtime.lifecycle.LeaseHolder;
import io.mycelium.runtime.supervisor.AttemptRecord;
import io.mycelium.runtime.supervisor.ProcessId;
import io.mycelium.runtime.supervisor.SupervisedFolder;
import io.mycelium.runtime.supervisor.Supervisor;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.InstantSource;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeoutException;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** The folder of a program that has ended while its node was away. */
final class KeptAttemptsTest {
  private static final LeaseHolder ATTEMPT = new LeaseHolder(new TaskId("t"), 1);
  private static final ComponentId DEMO = new ComponentId("demo");

  private final Path root;
  private final Path folder;
  private final AtomicInteger reserved = new AtomicInteger();

  KeptAttemptsTest(@TempDir Path root) throws IOException {
    this.root = root;
    this.folder = Files.createDirectories(root.resolve("attempts/t@1"));
    ProcessId gone = ProcessId.of(0);
    new SupervisedFolder(
            folder,
            new AttemptRecord(
                ATTEMPT.task(),
                1,
                "token",
                DEMO,
                Version.parse("1.0.0"),
                true,
                new Supervisor(gone, gone, gone, gone),
                new AttemptRecord.Marks(root + ";", "", "", 0),
                new AttemptRecord.Resources(1, 0, 0, root.resolve("files"), 1, List.of(), root, 0)))
        .create(Map.of());
    Files.writeString(folder.resolve("state"), "ended 0 500 " + Uptime.now() + "\n");
    Files.writeString(folder.resolve("exit"), "0\n");
    Files.writeString(folder.resolve("log/stderr.0"), "last\n");
    Files.writeString(Files.createDirectory(folder.resolve("secrets")).resolve("key"), "s3cret");
  }

  private LogFolder logs() {
    return new LogFolder(
        root.resolve("logs"),
        new LogSettings(1 << 20, 16 << 20, Duration.ofDays(1)),
        InstantSource.system());
  }

  private KeptAttempts startNode() {
    LogFolder logs = logs();
    KeptAttempts kept =
        new KeptAttempts(
            FoundAttempts.in(root.resolve("attempts"), logs),
            logs,
            _ -> {
              reserved.incrementAndGet();
              return reserved::decrementAndGet;
            },
            Runnable::run);
    logs.recover((_, _) -> true);
    return kept;
  }

  private List<String> logged() {
    return logs().read(ATTEMPT, -1, new LogReader.Filter(0, 100, 0, "")).stream()
        .flatMap(page -> page.lines().stream())
        .map(LogLine::text)
        .toList();
  }

  @Test
  void attempt_staysWithoutAnAnswer_andIsRemovedBeforeOthersStartIfRefused() {
    KeptAttempts kept = startNode();
    CompletableFuture<Void> other = kept.clearFor(new TaskId("other"), DEMO);
    kept.offer(_ -> CompletableFuture.failedFuture(new TimeoutException()), 2);
    kept.expire();
    assertThat(kept.token(ATTEMPT)).contains("token");
    assertThat(folder.resolve("secrets")).doesNotExist();
    assertThat(other).isNotDone();

    kept.offer(_ -> CompletableFuture.completedFuture(false), 2);
    assertThat(other).isDone();
    assertThat(folder).doesNotExist();
    assertThat(reserved).hasValue(0);
    assertThat(logged()).containsExactly("last");
  }

  @Test
  void log_keepsAllLinesThroughManyAdoptions_andALateRefusalChangesNothing() {
    List<String> lines = IntStream.range(0, 12).mapToObj(Integer::toString).toList();
    for (String line : lines) {
      KeptAttempts kept = startNode();
      CompletableFuture<Boolean> answer = new CompletableFuture<>();
      kept.offer(_ -> answer, 2);
      kept.resume(ATTEMPT).orElseThrow().log().append(line);
      answer.complete(false);
    }
    assertThat(logged()).isEqualTo(lines);
  }

  @Test
  void slowFleet_getsOnlyTwoOffersAtATime() {
    KeptAttempts kept = startNode();
    List<CompletableFuture<Boolean>> offers = new ArrayList<>();
    KeptAttempts.Tasks slow =
        _ -> {
          offers.add(new CompletableFuture<>());
          return offers.getLast();
        };
    IntStream.range(0, 5).forEach(_ -> kept.offer(slow, 2));
    assertThat(offers).hasSize(2);

    offers.getFirst().completeExceptionally(new TimeoutException());
    kept.offer(slow, 2);
    assertThat(offers).hasSize(3);
  }

  @Test
  void newAttemptOfTheTask_removesIt() {
    assertThat(startNode().clearFor(ATTEMPT.task(), DEMO)).isDone();
    assertThat(folder).doesNotExist();
  }

  @Test
  void erasure_leavesNothingToAdoptOrLog() {
    KeptAttempts kept = startNode();
    AttemptStore.erase(root.resolve("attempts"), ATTEMPT);
    assertThat(folder).doesNotExist();
    kept.expire();
    assertThat(reserved).hasValue(0);
    assertThat(logged()).isEmpty();
  }

  @ParameterizedTest
  @ValueSource(strings = {"\"place\":\"", "\"format\":", "{"})
  void recordOfAnotherBootOrFormat_orADamagedOne_leavesOnlyItsLog(String changed)
      throws IOException {
    Path record = folder.resolve("attempt.json");
    Files.writeString(record, Files.readString(record).replace(changed, changed + "9"));

    assertThat(startNode().token(ATTEMPT)).isEmpty();
    assertThat(folder).doesNotExist();
    assertThat(logged()).containsExactly("last");
  }

  @ParameterizedTest
  @CsvSource({
    "60, , 60, 2, 10",
    "1, , 1, 1, 1",
    "60, 1, 60, 2, 2",
    "60, 30, 60, 30, 30",
    "60, 90, 90, 90, 90"
  })
  void minutesOfAPause_followTheFleetsWait_ifTheProgramMayHoldALock(
      long maxPause, @Nullable Long lostAfter, long pause, long lockingLeast, long lockingMost) {
    var fleet =
        new AttemptSpec.Adoption(
            false, Duration.ZERO, lostAfter == null ? null : Duration.ofMinutes(lostAfter));

    Adoptable terms =
        new Adoptions(startNode(), root, Duration.ofMinutes(maxPause)).adoptable(fleet, 0, () -> 0);

    assertThat(terms.pause()).isEqualTo(minutes(pause, pause));
    assertThat(terms.lockingPause()).isEqualTo(minutes(lockingLeast, lockingMost));
  }

  private static Adoptable.Pause minutes(long least, long most) {
    return new Adoptable.Pause(Duration.ofMinutes(least), Duration.ofMinutes(most));
  }
}
