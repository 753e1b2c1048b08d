package io.mycelium.testbed.fault;

import static java.util.Objects.requireNonNull;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.mycelium.testbed.EventLog;
import io.mycelium.testbed.HostFleet;
import io.mycelium.testbed.HostInternals;
import io.mycelium.testbed.RandomFaults;
import io.mycelium.testbed.consensus.RaftCounters;
import io.mycelium.testbed.support.Ticks;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;

/** One part of a soak run: faults under all loads, and then every check. */
final class SoakPart {
  private static final int FAULTS_PER_ROUND = 4;

  /** All loads are light, because a dozen JVMs may share two cores. */
  private static final Duration SUBMIT_EVERY = Duration.ofSeconds(2);

  /** Less than a round takes with its recovery, so that the job ends about when the faults do. */
  private static final Duration JOB_PER_ROUND = Duration.ofSeconds(12);

  /** Longer than idle threads, connections and slots are kept. */
  private static final Duration SETTLING = Duration.ofSeconds(150);

  private static final String PIPELINE_ITEMS = "pipeline items";

  private final HostFleet fleet;
  private final SoakProgress earlier;
  private final int number;
  private final int spared;
  private final Path folder;
  private final ShortJobs shortJobs;
  private final UnsignedCommands commands;

  SoakPart(HostFleet fleet, SoakProgress earlier) {
    this.fleet = fleet;
    this.earlier = earlier;
    this.number = earlier.parts().size() + 1;
    this.spared = number % fleet.nodes().size();
    this.folder = fleet.work().resolve("part-" + number);
    this.shortJobs = new ShortJobs(fleet, folder, "part-%d-short-".formatted(number));
    this.commands = new UnsignedCommands(fleet, folder, "part-%d-exec-".formatted(number));
  }

  /** Runs this many faults, rounded up to whole rounds, but begins no round after that time. */
  SoakProgress run(int faults, Instant lastRound) throws IOException {
    report("begins, with seed %d and logs in %s".formatted(earlier.seed(), fleet.work()));
    int rounds = Math.ceilDiv(faults, FAULTS_PER_ROUND);
    Ticks ticks = Ticks.in(folder);
    FaultRun tasks = new FaultRun(fleet, ticks, "part-%d-".formatted(number));
    RaftCounters raft = new RaftCounters(fleet, earlier.counters());
    WebService web = new WebService(fleet);
    ImagePipeline pipeline =
        pipeline(number, (int) JOB_PER_ROUND.multipliedBy(rounds).dividedBy(ImagePipeline.ITEM));
    // Also brings the image to every node, before the disks are measured.
    pipeline.awaitEachNode();
    LongPrograms programs = new LongPrograms(fleet, "part-%d-long".formatted(number));
    programs.start().forEach(task -> tasks.acknowledged().put(task, "submitted"));
    tasks.begin();
    TickJob job =
        TickJob.submit(
            fleet, ticks, "part-%d-job".formatted(number), JOB_PER_ROUND.multipliedBy(rounds));
    var _ = raft.awaitWrites();
    web.awaitWhole();
    Footprint before = measure("before");
    tasks.acknowledged().put(pipeline.submit(), "submitted");

    List<RandomFaults.Done> done;
    try (NodeClients _ = new NodeClients(fleet, raft::raise);
        NodeClients _ = new NodeClients(fleet, web::request)) {
      done = tasks.run(SUBMIT_EVERY, () -> inject(rounds, lastRound));
    }

    report("has undone its faults");
    Map<String, Long> counters = raft.awaitWrites();
    web.awaitWhole();
    report("has a whole service and Raft group");
    Map<String, Number> load = new TreeMap<>(programs.stopAndJudge());
    report("has ended its long programs: " + load);
    load.putAll(shortJobs.judge());
    load.putAll(commands.judge(tasks.acknowledged()));
    report("has the outputs of its short items and commands: " + load);
    var _ = job.awaitEnd();
    judge(pipeline);
    // Before the checkers, which wake every task's entity.
    Footprint after = awaitFootprint(before);
    Footprint first = earlier.parts().isEmpty() ? before : earlier.parts().getFirst().before();
    assertThat(after.beyond(first))
        .as("since the first part")
        .noneMatch(line -> line.contains(" files "));
    tasks.acknowledged().putAll(earlier.tasks());
    tasks.judge(done);
    report("has passed the checkers");
    try (EventLog log = fleet.openLog()) {
      load.putAll(
          Map.of(
              "seconds",
              Duration.between(done.getFirst().from(), done.getLast().until()).toSeconds(),
              "items",
              job.items(),
              "items succeeded",
              job.judge(log),
              PIPELINE_ITEMS,
              pipeline.items(),
              "requests",
              web.sent(),
              "requests answered",
              web.answered()));
    }
    List<SoakProgress.Part> parts = new ArrayList<>(earlier.parts());
    parts.add(new SoakProgress.Part(RandomFaults.fired(done), load, before, after));
    report("has passed: " + load);
    return new SoakProgress(earlier.seed(), parts, counters, tasks.acknowledged());
  }

  private ImagePipeline pipeline(int part, int items) {
    return new ImagePipeline(fleet, "part-%d-pipeline".formatted(part), items);
  }

  private void judge(ImagePipeline pipeline) {
    pipeline.awaitSuccess();
    pipeline.awaitEachNode();
    pipeline.assertKept(folder);
    for (int part = 1; part < number; part++) {
      Number items = requireNonNull(earlier.parts().get(part - 1).load().get(PIPELINE_ITEMS));
      pipeline(part, items.intValue()).assertKept(folder);
    }
    report("has the results of all pipelines");
  }

  private List<RandomFaults.Done> inject(int rounds, Instant lastRound) {
    List<RandomFaults.Done> done = new ArrayList<>();
    long seed = earlier.seed() + number;
    var plan = RandomFaults.planSparing(seed, rounds, fleet.nodes().size(), spared);
    for (var round :
        HostInternals.isOnPostgres(fleet) ? HostInternals.strikingTheStore(plan) : plan) {
      if (done.isEmpty() || done.getLast().until().isBefore(lastRound)) {
        startShortWork(done.size());
        done.addAll(RandomFaults.run(fleet, List.of(round), _ -> report("runs " + round)));
      }
    }
    return done;
  }

  /** This work ends within seconds, so it begins just before the faults of a round. */
  private void startShortWork(int round) {
    try {
      commands.start();
      if (round % 2 == 0) {
        shortJobs.start();
      }
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  private Footprint awaitFootprint(Footprint before) {
    List<Long> processes = measure("after").processes();
    assertThat(processes.getLast()).as("the spared warden").isEqualTo(before.processes().getLast());
    assertThat(processes.getFirst()).as("the spared node").isEqualTo(before.processes().getFirst());
    return await()
        .atMost(SETTLING)
        .pollDelay(Duration.ZERO)
        .pollInterval(Duration.ofSeconds(5))
        .until(() -> measure("after"), now -> isWithinMargins(now, before));
  }

  private boolean isWithinMargins(Footprint now, Footprint before) {
    List<String> grown = now.beyond(before);
    report("exceeds these margins: " + grown);
    return grown.isEmpty();
  }

  private Footprint measure(String label) {
    Footprint footprint = Footprint.of(fleet, fleet.nodes().get(spared), folder, label);
    report("uses " + footprint.amounts());
    return footprint;
  }

  private void report(String text) {
    System.out.printf("%s part %d %s%n", InstantSource.system().instant(), number, text);
  }
}
