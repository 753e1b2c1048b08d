package io.mycelium.node.api.job;

import io.mycelium.actors.agent.file.FilePeers;
import io.mycelium.actors.agent.file.FleetFiles;
import io.mycelium.actors.instance.TaskFile;
import io.mycelium.actors.job.JobName;
import io.mycelium.actors.job.JobPlan;
import io.mycelium.actors.job.JobState;
import io.mycelium.actors.job.Launch;
import io.mycelium.distribution.Deadline;
import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import java.util.BitSet;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.IntStream;

/** Holds back the items of one job whose input files are still being uploaded. Blocks. */
public final class ArrivingFiles {
  /** After this time, an item without its files fails, so that an abandoned job ends. */
  static final Duration UPLOAD_LIMIT = Duration.ofHours(24);

  /** Less than the job's tick, at which a delayed launch is repeated. */
  private static final Duration WAIT = Duration.ofSeconds(4);

  private static final Duration LOOK_EVERY = Duration.ofMillis(250);
  private static final int ITEMS_AT_ONCE = 256;

  private final JobName name;
  private final FleetFiles files;
  private final ItemReader reader;
  private final InstantSource clock;
  private final BitSet arrived = new BitSet();
  private final BitSet missed = new BitSet();
  private Deadline nextLook = Deadline.after(Duration.ZERO);

  public ArrivingFiles(JobName name, FleetFiles files, ItemReader reader, InstantSource clock) {
    this.name = name;
    this.files = files;
    this.reader = reader;
    this.clock = clock;
  }

  /** Waits briefly for the files of an item; returns a delayed launch if one is missing. */
  public Optional<Launch> await(JobState job, int item) {
    Instant until = job.plan().uploadUntil();
    // A retried job need not wait, because the retry has checked that all files exist.
    if (until == null
        || job.cancelledBy() != null
        || job.retriedBy() != null
        || clock.instant().isAfter(until)) {
      return Optional.empty();
    }
    Deadline end = Deadline.after(WAIT);
    while (!hasArrived(job.plan(), item)) {
      if (end.isOver()) {
        return Optional.of(
            Launch.delayed(
                "item %d waits for its upload; if that was stopped, repeat the command with --job %s"
                    .formatted(item + 1, name)));
      }
      Deadline.pauseUnlessInterrupted(LOOK_EVERY);
    }
    return Optional.empty();
  }

  private synchronized boolean hasArrived(JobPlan plan, int item) {
    if (nextLook.isOver()) {
      missed.clear();
      nextLook = Deadline.after(LOOK_EVERY);
    }
    if (!arrived.get(item) && !missed.get(item)) {
      int first = item - item % ITEMS_AT_ONCE;
      Map<Integer, List<TaskFile>> wanted = new HashMap<>();
      IntStream.range(first, Math.min(plan.items(), first + ITEMS_AT_ONCE))
          .filter(each -> !arrived.get(each))
          .forEach(each -> wanted.put(each, reader.item(plan, each).files()));
      FilePeers.Survey found =
          files
              .peers()
              .survey(
                  wanted.values().stream().flatMap(List::stream).map(TaskFile::digest).toList(),
                  false,
                  WAIT);
      wanted.forEach(
          (each, its) ->
              (its.stream()
                          .anyMatch(
                              file ->
                                  file.sizeBytes() > 0 && found.holders(file.content()).isEmpty())
                      ? missed
                      : arrived)
                  .set(each));
      nextLook = Deadline.after(LOOK_EVERY);
    }
    return arrived.get(item);
  }
}
