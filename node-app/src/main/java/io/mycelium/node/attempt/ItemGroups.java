package io.mycelium.node.attempt;

import io.mycelium.actors.instance.TaskFile;
import io.mycelium.api.TaskId;
import io.mycelium.distribution.download.Progress;
import io.mycelium.distribution.file.FileStore;
import io.mycelium.distribution.file.InlineFiles;
import io.mycelium.distribution.file.StoredFile;
import io.mycelium.runtime.AttemptSpec;
import io.mycelium.runtime.RunningTask;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.Iterator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;

/**
 * Ends the short items of a job or step in groups. A group's outputs are forced and copied
 * together. Its reports leave together too, so its tasks share the journal's commits, and the next
 * items arrive as a group again. Thread-safe.
 *
 * <p>INVARIANT: a group waits only while more items of its job wait for their start than it has, so
 * it keeps no processor idle.
 */
final class ItemGroups {
  /** The longest wait of a group, whose next items may turn out long. */
  static final Duration MAX_WAIT = Duration.ofMillis(250);

  /** An item with more outputs is a group by itself. */
  private static final int MAX_FILES_EACH = 32;

  private final FileStore files;
  private final Duration maxWait;
  private final Map<AttemptSpec.Claim, Series> series = new HashMap<>();

  /** The open attempts of one job on this node, and the group that grows. */
  private record Series(Set<RunningTask> open, List<Member> group) {}

  private record Member(
      TaskId task, Map<String, Path> outputs, CompletableFuture<List<TaskFile>> stored) {}

  ItemGroups(FileStore files, Duration maxWait) {
    this.files = files;
    this.maxWait = maxWait;
  }

  /** Counts an item's attempt until it has a result. */
  synchronized void follow(AttemptSpec item, RunningTask attempt) {
    AttemptSpec.Claim job = item.options().claim();
    Series own = series.computeIfAbsent(job, _ -> new Series(new HashSet<>(), new ArrayList<>()));
    own.open().add(attempt);
    var _ = attempt.result().thenRun(() -> forget(job, own, attempt));
  }

  private synchronized void forget(AttemptSpec.Claim job, Series own, RunningTask attempt) {
    own.open().remove(attempt);
    if (own.open().isEmpty()) {
      series.remove(job);
    }
  }

  /**
   * Stores the outputs of a short item on two nodes. Blocks, until interrupted.
   *
   * @return empty if the caller has to store them, which then also tells the reason of a failure
   */
  Optional<List<TaskFile>> store(AttemptSpec item, Map<String, Path> outputs) {
    if (outputs.size() > MAX_FILES_EACH
        || outputs.values().stream()
            .anyMatch(file -> file.toFile().length() > InlineFiles.MAX_BYTES)) {
      return Optional.empty();
    }
    Member member = new Member(item.task(), outputs, new CompletableFuture<>());
    Optional<Series> joined = join(item.options().claim(), member);
    try {
      return joined.isEmpty() ? Optional.empty() : Optional.of(await(joined.get(), member));
    } catch (ExecutionException _) {
      return Optional.empty();
    } catch (InterruptedException _) {
      leave(joined.orElseThrow(), member);
      Thread.currentThread().interrupt();
      return Optional.empty();
    }
  }

  private synchronized Optional<Series> join(AttemptSpec.Claim job, Member member) {
    Series own = series.get(job);
    if (own == null) {
      return Optional.empty();
    }
    boolean isFull =
        own.open().stream().filter(attempt -> !attempt.hasStarted()).count()
            <= own.group().size() + 1;
    if (isFull && own.group().isEmpty()) {
      return Optional.empty();
    }
    own.group().add(member);
    if (isFull) {
      close(own, member);
    }
    return Optional.of(own);
  }

  private List<TaskFile> await(Series own, Member member)
      throws ExecutionException, InterruptedException {
    try {
      return member.stored().get(maxWait.toNanos(), TimeUnit.NANOSECONDS);
    } catch (TimeoutException _) {
      close(own, member);
      return member.stored().get();
    }
  }

  private synchronized void leave(Series own, Member member) {
    own.group().remove(member);
  }

  /**
   * A group has a thread of its own, so that the cancellation of one item can't fail the others.
   */
  private synchronized void close(Series own, Member member) {
    if (own.group().contains(member)) {
      List<Member> group = List.copyOf(own.group());
      own.group().clear();
      Thread.startVirtualThread(() -> storeAll(group));
    }
  }

  private void storeAll(List<Member> group) {
    try {
      List<Path> paths = group.stream().flatMap(is -> is.outputs().values().stream()).toList();
      List<StoredFile> all = files.addAll(paths, () -> false, Progress.NONE);
      Iterator<StoredFile> added = all.iterator();
      List<Runnable> answers = new ArrayList<>();
      for (Member member : group) {
        List<TaskFile> own = new ArrayList<>();
        member.outputs().keySet().forEach(name -> own.add(TaskFile.of(name, added.next())));
        files.claims().addOutputs(member.task().value(), TaskFile.contents(own));
        answers.add(() -> member.stored().complete(own));
      }
      files.keep(all);
      answers.forEach(Runnable::run);
    } catch (RuntimeException | Error e) {
      group.forEach(member -> member.stored().completeExceptionally(e));
    }
  }
}
