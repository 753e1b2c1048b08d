package io.mycelium.node.attempt;

import static org.assertj.core.api.Assertions.assertThat;

import io.mycelium.actors.agent.runner.SlotTasks;
import io.mycelium.actors.instance.AttemptFiles;
import io.mycelium.actors.instance.LeaseHolder;
import io.mycelium.actors.instance.TaskFile;
import io.mycelium.api.NodeId;
import io.mycelium.api.TaskId;
import io.mycelium.distribution.Digest;
import io.mycelium.distribution.download.Progress;
import io.mycelium.distribution.file.FileFolder;
import io.mycelium.distribution.file.FileLimits;
import io.mycelium.distribution.file.FileStore;
import io.mycelium.distribution.file.FileStoreException;
import io.mycelium.distribution.file.StoredFile;
import io.mycelium.machine.settings.LogSettings;
import io.mycelium.node.log.LogFolder;
import io.mycelium.runtime.AttemptFolders;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.InstantSource;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.TimeUnit;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class StoredAttemptTest {
  private static final LeaseHolder ATTEMPT = new LeaseHolder(new TaskId("t"), 1);
  private static final Duration PATIENCE = Duration.ofSeconds(20);

  private final Path root;
  private final Path folder;
  private final OneDisk files;
  private final Heard runner = new Heard();

  StoredAttemptTest(@TempDir Path root) {
    this.root = root;
    this.folder = root.resolve("attempts/t@1");
    this.files =
        new OneDisk(
            new FileFolder(
                root.resolve("files"),
                new FileLimits(1 << 30, 0, Duration.ofDays(1), Duration.ZERO),
                _ -> 1L << 40,
                InstantSource.system()));
  }

  private boolean erasable;

  private StoredAttempt start(List<TaskFile> inputs, Runnable gate) {
    LogFolder logs =
        new LogFolder(
            root.resolve("logs"),
            new LogSettings(1 << 20, 1 << 20, Duration.ofDays(1)),
            InstantSource.system());
    StoredAttempt attempt =
        new StoredAttempt(
            new SlotTasks.Call(ATTEMPT, "op", new byte[0], inputs, null, 0, erasable),
            runner,
            new AttemptStore(
                root.resolve("attempts"), files, new InputCopies(_ -> 1L << 40, 0), gate),
            logs.open(ATTEMPT),
            _ -> {});
    attempt.start((_, _) -> () -> {}, false);
    return attempt;
  }

  private StoredAttempt startWithOutput(Runnable gate) throws IOException {
    StoredAttempt attempt = start(List.of(), gate);
    Files.writeString(new AttemptFolders(folder).outputs().resolve("out"), "text");
    return attempt;
  }

  private void awaitWait() {
    Awaitility.await().atMost(PATIENCE).until(() -> runner.message.contains("waits, because"));
  }

  private String end() {
    String end = runner.end.orTimeout(PATIENCE.toSeconds(), TimeUnit.SECONDS).join();
    Awaitility.await().atMost(PATIENCE).until(() -> Files.notExists(folder));
    return end;
  }

  @Test
  void attempt_withoutFilesAndLines_endsAtOnceAndWritesNothing() {
    start(List.of(), () -> {}).succeeded(new byte[0]);

    assertThat(runner.end).isCompletedWithValue("succeeded");
    assertThat(runner.stored).isEmpty();
    assertThat(root.toFile().list()).containsExactly("files");
  }

  @Test
  void failure_ofAnErasableTask_storesNoOutputs() throws IOException {
    erasable = true;
    startWithOutput(() -> {}).failed("no");

    assertThat(end()).contains("no");
    assertThat(runner.stored).isEmpty();
  }

  @Test
  void success_waitsForTheSecondCopy() throws IOException {
    files.alone = true;
    startWithOutput(() -> {}).succeeded(new byte[0]);
    awaitWait();
    assertThat(runner.end).isNotDone();

    files.alone = false;

    assertThat(end()).isEqualTo("succeeded");
    assertThat(runner.stored.getFirst().outputs())
        .containsExactly(
            new TaskFile("out", 4, Digest.of("text".getBytes(StandardCharsets.UTF_8))));
  }

  @Test
  void cancel_endsTheWaitForTheSecondCopy() throws IOException {
    files.alone = true;
    StoredAttempt attempt = startWithOutput(() -> {});
    attempt.succeeded(new byte[0]);
    awaitWait();

    attempt.cancel();

    assertThat(end()).isEqualTo("cancelled");
  }

  @Test
  void closedGate_failsAnAttemptWithOutputs_andNamesNoFile() throws IOException {
    StoredAttempt attempt =
        startWithOutput(
            () -> {
              throw new FileStoreException(FileStoreException.Reason.INVALID, "too old");
            });
    attempt.log("line");

    attempt.succeeded(new byte[0]);

    assertThat(end()).isEqualTo("[outputs-not-stored] too old");
    assertThat(runner.stored).isEmpty();
  }

  @Test
  void missingInput_failsTheAttempt_andLeavesNoOtherInput() throws IOException {
    TaskFile present = TaskFile.of("a", files.add(Files.writeString(root.resolve("a"), "a")));

    var _ = start(List.of(present, new TaskFile("b", 1, Digest.of(new byte[1]))), () -> {});

    assertThat(end()).isEqualTo("[inputs-unavailable] absent");
  }

  /** A real folder of files, whose second node answers unless it is alone. */
  private static final class OneDisk implements FileStore {
    private final FileFolder disk;
    volatile boolean alone;

    OneDisk(FileFolder disk) {
      this.disk = disk;
    }

    @Override
    public StoredFile add(Path file) {
      return disk.add(file);
    }

    @Override
    public void keep(Collection<StoredFile> kept) {
      if (alone) {
        throw new FileStoreException(FileStoreException.Reason.UNAVAILABLE, "alone");
      }
    }

    @Override
    public Path fetch(StoredFile file, Progress progress) {
      return disk.open(file.digest())
          .orElseThrow(() -> new FileStoreException(FileStoreException.Reason.ABSENT, "absent"));
    }

    @Override
    public Map<NodeId, Long> holders(Collection<StoredFile> sought) {
      return Map.of();
    }
  }

  private static final class Heard implements SlotTasks.Listener {
    final CompletableFuture<String> end = new CompletableFuture<>();
    final List<AttemptFiles> stored = new CopyOnWriteArrayList<>();
    volatile String message = "";

    @Override
    public void progress(double fraction, String text) {
      message = text;
    }

    @Override
    public void log(String line) {}

    @Override
    public void stored(AttemptFiles left) {
      stored.add(left);
    }

    @Override
    public void succeeded(byte[] result) {
      end.complete("succeeded");
    }

    @Override
    public void failed(String reason) {
      end.complete(reason);
    }

    @Override
    public void cancelled() {
      end.complete("cancelled");
    }
  }
}
