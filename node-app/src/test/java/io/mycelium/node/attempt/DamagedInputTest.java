package io.mycelium.node.attempt;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.mycelium.actors.agent.runner.SlotTasks;
import io.mycelium.actors.instance.ListedFiles;
import io.mycelium.actors.instance.TaskFile;
import io.mycelium.api.TaskId;
import io.mycelium.distribution.download.Progress;
import io.mycelium.distribution.file.FileFolder;
import io.mycelium.distribution.file.FileLimits;
import io.mycelium.machine.settings.LogSettings;
import io.mycelium.node.log.LogFolder;
import io.mycelium.runtime.AttemptResult;
import io.mycelium.runtime.AttemptSpec;
import io.mycelium.runtime.RunningTask;
import io.mycelium.runtime.lifecycle.LeaseHolder;
import java.io.IOException;
import java.io.RandomAccessFile;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.FileTime;
import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Consumer;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** A copy is changed behind the node's back, and keeps its size and modification time. */
class DamagedInputTest {
  private static final int SMALL = 100;
  private static final int LARGE = 3 << 20;
  private static final Duration PATIENCE = Duration.ofSeconds(20);
  private static final String DISCARDED =
      "[inputs-unavailable] the node's copy of the input 'in' was damaged while the program ran";

  private final Path root;
  private final OneDisk files;
  private final LogFolder logs;
  private final AttemptStore store;
  private final AtomicInteger attempts = new AtomicInteger();
  private volatile Instant now = Instant.parse("2027-01-01T00:00:00Z");

  DamagedInputTest(@TempDir Path root) {
    this.root = root;
    var limits = new FileLimits(1 << 30, 0, Duration.ofDays(1), Duration.ZERO);
    this.files =
        new OneDisk(new FileFolder(root.resolve("files"), limits, _ -> 1L << 40, () -> now));
    this.logs =
        new LogFolder(
            root.resolve("logs"),
            new LogSettings(1 << 20, 16 << 20, Duration.ofDays(1)),
            InstantSource.system());
    this.store =
        new AttemptStore(root.resolve("attempts"), files, new InputCopies(_ -> 1L << 40, 0));
  }

  private TaskFile stored(String name, int sizeBytes) throws IOException {
    return TaskFile.of(name, files.add(Files.write(root.resolve("upload"), new byte[sizeBytes])));
  }

  private static void damage(Path file) {
    // The kernel's clock for change times advances in steps of up to 10 ms.
    Awaitility.await().pollDelay(Duration.ofMillis(20)).until(() -> Files.exists(file));
    var _ = file.toFile().setWritable(true);
    try (RandomAccessFile bytes = new RandomAccessFile(file.toFile(), "rw")) {
      FileTime modified = Files.getLastModifiedTime(file);
      bytes.write(1);
      Files.setLastModifiedTime(file, modified);
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  private static Path inputOf(AttemptSpec attempt) {
    return attempt.folders().inputs().resolve("in");
  }

  private Heard start(String task, TaskFile file, SlotTasks slot) {
    LeaseHolder holder = new LeaseHolder(new TaskId(task), attempts.incrementAndGet());
    AttemptSpec spec = Heard.spec(holder, List.of(file), false);
    Heard heard = new Heard(spec, StoredAttempt.Inputs.LINKED, store, logs.open(holder), slot);
    var _ = heard.end.orTimeout(PATIENCE.toSeconds(), TimeUnit.SECONDS).join();
    Awaitility.await()
        .pollInterval(Duration.ofMillis(2))
        .atMost(PATIENCE)
        .until(() -> Files.notExists(store.folderOf(holder)));
    return heard;
  }

  /** Runs a program that gets its input's path and succeeds; returns the attempt's end. */
  private String run(TaskFile file, Consumer<Path> program) {
    SlotTasks slot =
        attempt -> {
          program.accept(inputOf(attempt));
          return RunningTask.ended(AttemptResult.succeeded(new byte[0]));
        };
    return start("t", file, slot).end.join();
  }

  @Test
  void copy_thatIsDamagedRightAfterItsCheck_reachesNoProgram() throws IOException {
    TaskFile file = stored("in", LARGE);
    assertThat(run(file, _ -> {})).isEqualTo("succeeded");

    damage(files.fetch(file.content(), Progress.NONE));

    assertThat(run(file, _ -> {})).isEqualTo("[inputs-unavailable] absent");
  }

  @ParameterizedTest
  @ValueSource(ints = {SMALL, LARGE})
  void input_thatIsDamagedWhileItsProgramRuns_failsTheAttempt(int sizeBytes) throws IOException {
    assertThat(run(stored("in", sizeBytes), DamagedInputTest::damage)).startsWith(DISCARDED);
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void input_whoseCopyIsReplacedMeanwhile_isJudgedByItsOwnBytes(boolean isDamaged)
      throws IOException {
    TaskFile file = stored("in", LARGE);

    String end =
        run(
            file,
            input -> {
              if (isDamaged) {
                damage(input);
              }
              var _ = files.add(root.resolve("upload"));
            });

    assertThat(end).startsWith(isDamaged ? DISCARDED : "succeeded");
  }

  @ParameterizedTest
  @CsvSource({"100, false", "100, true", "3145728, false", "3145728, true"})
  void input_thatItsComponentDeletes_isJudgedByTheStoresCopy(int sizeBytes, boolean isDamaged)
      throws IOException {
    String end =
        run(
            stored("in", sizeBytes),
            input -> {
              if (isDamaged) {
                damage(input);
              }
              assertThat(input.toFile().delete()).isTrue();
            });

    assertThat(end).startsWith(isDamaged ? DISCARDED : "succeeded");
  }

  @Test
  void privateCopy_ofAFileThatChangedSinceItsCheck_isRefused() throws IOException {
    TaskFile file = stored("in", LARGE);
    damage(files.fetch(file.content(), Progress.NONE));

    assertThatThrownBy(() -> files.links().copy(file.content(), root.resolve("copy")))
        .hasMessageEndingWith("was damaged while it was copied");
    assertThat(root.resolve("copy")).doesNotExist();
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void listedInput_isChecked_afterTheStoreHasLostTheList(boolean isDamaged) throws IOException {
    List<TaskFile> packed = ListedFiles.pack(List.of(stored("in", SMALL)), 0, this::storeList);
    assertThat(ListedFiles.hasList(packed)).isTrue();

    String end =
        run(
            packed.getFirst(),
            input -> {
              if (isDamaged) {
                damage(input);
              }
              files.disk.erase(packed.getFirst().content().digest(), Long.MAX_VALUE);
            });

    assertThat(files.disk.has(packed.getFirst().content())).isFalse();
    assertThat(end).startsWith(isDamaged ? DISCARDED : "succeeded");
  }

  private void storeList(byte[] list) {
    try {
      var _ = files.add(Files.write(root.resolve("list"), list));
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  @Test
  void attempts_shareTheCheckOfALargeInput_untilItIsOld() throws IOException {
    TaskFile file = stored("in", LARGE);
    Path copy = files.fetch(file.content(), Progress.NONE);
    // Without its checksums, a check hashes the copy and writes them again.
    Path checksums = copy.resolveSibling(copy.getFileName() + ".sums");
    Files.delete(checksums);
    SlotTasks failing = _ -> RunningTask.ended(AttemptResult.failed("exit 1"));

    for (int i = 0; i < 10; i++) {
      assertThat(run(file, _ -> {})).isEqualTo("succeeded");
      assertThat(start("t", file, failing).end).isCompletedWithValue("exit 1");
    }
    assertThat(checksums).doesNotExist();

    assertThat(run(file, _ -> now = now.plusSeconds(31))).isEqualTo("succeeded");
    assertThat(checksums).exists();
  }
}
