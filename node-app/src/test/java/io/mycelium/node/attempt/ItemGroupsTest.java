package io.mycelium.node.attempt;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.mycelium.actors.instance.TaskFile;
import io.mycelium.api.TaskId;
import io.mycelium.distribution.Digest;
import io.mycelium.distribution.file.FileFolder;
import io.mycelium.distribution.file.FileLimits;
import io.mycelium.distribution.file.InlineFiles;
import io.mycelium.runtime.AttemptResult;
import io.mycelium.runtime.AttemptSpec;
import io.mycelium.runtime.RunningTask;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.InstantSource;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

final class ItemGroupsTest {
  private static final Duration PATIENCE = Duration.ofSeconds(20);

  private final Path root;
  private final OneDisk files;
  private ItemGroups groups;

  ItemGroupsTest(@TempDir Path root) {
    this.root = root;
    this.files =
        new OneDisk(
            new FileFolder(
                root.resolve("files"),
                new FileLimits(1 << 30, 0, Duration.ofDays(1), Duration.ZERO),
                _ -> 1L << 40,
                InstantSource.system()));
    this.groups = new ItemGroups(files, Duration.ofDays(1));
  }

  /** An attempt that waits for its start until its program ends. */
  private final class Item implements RunningTask {
    final CompletableFuture<Optional<List<TaskFile>>> stored = new CompletableFuture<>();
    private final CompletableFuture<AttemptResult> result = new CompletableFuture<>();
    private final AttemptSpec spec;
    private volatile boolean hasStarted;

    Item(String job, int number) {
      var claim = new AttemptSpec.Claim(0, 0, 0, "ada", job);
      var options = new AttemptSpec.Options(List.of(), true, false, false, "", claim, null, null);
      spec = AttemptSpec.of(new TaskId(job + number), 1, "op", new byte[0], options);
      groups.follow(spec, this);
    }

    /** Returns the thread that stores the output, once that waits or has ended. */
    Thread end(String output) throws IOException {
      hasStarted = true;
      Path file = Files.writeString(root.resolve(spec.task().value()), output);
      Thread thread =
          Thread.ofPlatform()
              .daemon()
              .start(() -> stored.complete(groups.store(spec, Map.of("out", file))));
      await()
          .atMost(PATIENCE)
          .until(() -> stored.isDone() || thread.getState() == Thread.State.TIMED_WAITING);
      return thread;
    }

    void assertStored(String output) {
      byte[] bytes = output.getBytes(UTF_8);
      TaskFile file = new TaskFile("out", bytes.length, Digest.of(bytes));
      assertThat(stored).succeedsWithin(PATIENCE).isEqualTo(Optional.of(List.of(file)));
      assertThat(files.disk.has(file.content())).isTrue();
    }

    void assertAlone() {
      assertThat(stored).succeedsWithin(PATIENCE).isEqualTo(Optional.empty());
    }

    @Override
    public boolean hasStarted() {
      return hasStarted;
    }

    @Override
    public CompletableFuture<AttemptResult> result() {
      return result;
    }

    @Override
    public void cancel() {
      result.complete(AttemptResult.CANCELLED);
    }
  }

  private List<Item> open(String job, int items) {
    return IntStream.range(0, items).mapToObj(number -> new Item(job, number)).toList();
  }

  @Test
  void items_endTogether_eachWithItsOwnOutputsAndClaim() throws IOException {
    List<Item> items = open("a", 3);

    items.get(0).end("first");
    assertThat(items.get(0).stored).isNotDone();
    items.get(1).end("second");
    items.get(2).end("third");

    items.get(0).assertStored("first");
    items.get(1).assertStored("second");
    assertThat(files.claimOwners()).contains("a0", "a1");
  }

  @Test
  void item_afterWhichNoneOfItsJobWaits_doesNotWait() throws IOException {
    var _ = open("other", 9);
    List<Item> items = open("a", 9);
    items.subList(1, 9).forEach(Item::cancel);

    items.getFirst().end("only");

    items.getFirst().assertAlone();
  }

  @Test
  void group_whoseNextItemsAreLong_endsWithoutThem() throws IOException {
    groups = new ItemGroups(files, Duration.ofMillis(1));
    Item first = open("a", 9).getFirst();

    first.end("short");

    first.assertStored("short");
  }

  @Test
  void cancelledItem_leavesItsGroup_andStoresNothing() throws IOException {
    List<Item> items = open("a", 9);
    items.get(0).end("kept");

    items.get(1).end("cancelled").interrupt();
    items.get(1).assertAlone();
    items.subList(3, 9).forEach(Item::cancel);
    items.get(2).end("last");

    items.get(0).assertStored("kept");
    items.get(2).assertStored("last");
    assertThat(files.claimOwners()).containsExactlyInAnyOrder("a0", "a2");
  }

  @Test
  void group_withoutASecondCopy_succeedsForNoItem() throws IOException {
    files.alone = true;
    List<Item> items = open("a", 3);

    for (Item item : items) {
      item.end("same");
    }

    items.forEach(Item::assertAlone);
  }

  @Test
  void largeOutput_joinsNoGroup() throws IOException {
    Item first = open("a", 9).getFirst();

    first.end("x".repeat(InlineFiles.MAX_BYTES + 1));

    first.assertAlone();
  }
}
