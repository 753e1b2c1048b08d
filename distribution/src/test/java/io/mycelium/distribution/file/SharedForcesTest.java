package io.mycelium.distribution.file;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.InstantSource;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.FutureTask;
import jdk.jfr.Recording;
import jdk.jfr.consumer.RecordingFile;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

final class SharedForcesTest {
  private static final int CALLERS = 50;

  private final List<List<Path>> begun = new CopyOnWriteArrayList<>();
  private final CompletableFuture<Void> firstEnd = new CompletableFuture<>();
  private final CompletableFuture<Boolean> groupEnds = new CompletableFuture<>();
  private final List<Thread> threads = new ArrayList<>();
  private final List<FutureTask<Boolean>> calls = new ArrayList<>();
  private volatile boolean mayShare = true;
  private final SharedForces forces = new SharedForces(this::slowDisk, _ -> mayShare);

  private void slowDisk(List<Path> paths, List<FolderForce> opened) throws IOException {
    begun.add(paths);
    if (opened.size() == 1) {
      firstEnd.join();
    } else if (!groupEnds.join()) {
      throw new IOException("bad sector");
    }
  }

  /** Returns the calls that have found the disk busy, while their force runs. */
  private List<FutureTask<Boolean>> callWhileBusy() {
    for (int i = 0; i < CALLERS; i++) {
      List<Path> paths = List.of(Path.of("file-" + i), Path.of("folder"));
      calls.add(
          new FutureTask<>(
              () -> {
                forces.force(paths, FolderForce.EACH);
                return true;
              }));
      threads.add(Thread.ofPlatform().daemon().start(calls.getLast()));
      Awaitility.await()
          .pollInterval(Duration.ofMillis(1))
          .until(() -> threads.getLast().getState() == Thread.State.WAITING);
    }
    firstEnd.complete(null);
    Awaitility.await().until(() -> begun.size() > SharedForces.AT_ONCE);
    return calls.subList(SharedForces.AT_ONCE, CALLERS);
  }

  @Test
  void callers_ofABusyDisk_shareOneForce_whichAnInterruptDoesNotEnd() throws Exception {
    List<FutureTask<Boolean>> group = callWhileBusy();
    threads.getLast().interrupt();
    assertThat(group).noneMatch(FutureTask::isDone);

    groupEnds.complete(true);

    for (FutureTask<Boolean> call : calls) {
      assertThat(call.get()).isTrue();
    }
    assertThat(begun).hasSize(SharedForces.AT_ONCE + 1);
    assertThat(begun.getLast()).as("each file, and their folder once").hasSize(group.size() + 1);
  }

  @Test
  void callers_whoseGroupWouldSaveNothing_doNotWait() {
    mayShare = false;

    var _ = callWhileBusy();

    assertThat(begun).hasSize(CALLERS);
  }

  @Test
  void failure_ofAGroup_reachesAllItsCallers_andNoLaterOne() throws IOException {
    List<FutureTask<Boolean>> group = callWhileBusy();

    groupEnds.complete(false);

    group.forEach(call -> assertThatThrownBy(call::get).hasMessageContaining("bad sector"));
    forces.force(List.of(Path.of("later")), FolderForce.EACH);
  }

  @Test
  void loneFile_takesAForceOfItself_andOneOfItsFolder(@TempDir Path temp) throws IOException {
    FileFolder folder =
        new FileFolder(
            temp.resolve("files"),
            new FileLimits(1 << 30, 0, Duration.ofDays(1), Duration.ZERO),
            _ -> 1L << 40,
            InstantSource.system());

    long forces =
        forcesBelow(
            folder.root(),
            () -> {
              for (int i = 0; i < 20; i++) {
                var _ = folder.add(Files.writeString(temp.resolve("output"), "item " + i));
              }
            });

    assertThat(forces).isEqualTo(2 * 20);
  }

  @Test
  void group_takesOneForceAfterItsSyncfs_whereThatIsSafe(@TempDir Path temp) throws IOException {
    Path folder = Files.createDirectory(temp.resolve("files"));
    boolean isSafe = FolderForce.isSafe(folder);
    try (FolderForce first = isSafe ? FolderForce.open(folder) : FolderForce.EACH;
        FolderForce second = isSafe ? FolderForce.open(folder) : FolderForce.EACH) {
      List<Path> paths = new ArrayList<>();
      for (int i = 0; i < 6; i++) {
        paths.add(Files.writeString(folder.resolve("file-" + i), "item " + i));
      }

      assertThat(forcesBelow(folder, () -> FolderForce.force(paths, List.of(second, first))))
          .isEqualTo(isSafe ? 1 : 6);
      assertThat(
              forcesBelow(folder, () -> FolderForce.force(paths, List.of(first, FolderForce.EACH))))
          .as("with a writer whose errors no descriptor has seen")
          .isEqualTo(6);
    }
  }

  private interface Writes {
    void run() throws IOException;
  }

  private static long forcesBelow(Path folder, Writes writes) throws IOException {
    Path events = folder.resolveSibling("forces.jfr");
    try (Recording recording = new Recording()) {
      recording.enable("jdk.FileForce").withoutThreshold();
      recording.start();
      writes.run();
      recording.dump(events);
    }
    return RecordingFile.readAllEvents(events).stream()
        .filter(event -> String.valueOf(event.getString("path")).startsWith(folder + "/"))
        .count();
  }
}
