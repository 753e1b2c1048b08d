package io.mycelium.simulation;

import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Objects;
import java.util.SplittableRandom;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/** All that determines a run: the steps, and the seed of latencies and interleavings. */
record Scenario(long seed, int nodes, int workers, List<Step> steps) {
  static final int MAX_NODES = 5;

  private static final int SPAN_MS = 150_000;
  private static final Pattern HEAD =
      Pattern.compile("seed (\\d{1,18}) nodes ([1-5])(?: workers ([1-4]))?");

  /** A message is chosen by its type, or periodic messages would take nearly all faults. */
  private static final List<String> MESSAGES =
      words(
          """
      * Agent* AgentCommand.* AgentCommand.Ensure AgentCommand.Unload AgentCommand.Hold
      AgentCommand.Fetch AgentCommand.Remove AgentReport.Fetch* AgentReport.Removed AgentReport.*
      AgentReport.Loaded AgentReport.LoadFailed AgentReport.Unloaded AgentReport.Died
      AgentReport.InventoryIs Runner* RunnerCommand.* RunnerCommand.Start RunnerCommand.Cancel
      RunnerReport.* RunnerReport.Succeeded ComponentCommand.* ComponentCommand.Acquire
      ComponentCommand.Release ComponentCommand.Renew ComponentCommand.Lost
      ComponentCommand.StopAttempt TaskCommand.Retry LeaseReply.* LeaseReply.Granted TaskCommand.*
      TaskCommand.Submit TaskCommand.Cancel TaskCommand.Lease* TaskReply.* Node* NodeCommand.Start
      NodeCommand.Lost NodeCommand.ChangeKind Fleet* FleetCommand.NodeJoined FleetCommand.Member*
      RoleReply.* Job* Schedule* Resident* ServiceCommand.* ServiceRouting.* Release*
      ReleaseCommand.Observed KeyValue* KeyValuePush.* Token* ComponentAudit* ItemPage*
      """);

  private static final List<String> MESSAGES_WITH_WORKERS =
      Stream.concat(
              MESSAGES.stream().filter(name -> !name.startsWith("Agent")),
              words(
                  """
              Frame.* Frame.Hello Frame.Welcome Frame.Ping Frame.Pong Frame.Status Frame.Order Frame.Run
              Frame.Request GatewayMessage.* GatewayMessage.Sessions GatewayMessage.Deliver
              GatewayMessage.Silent FleetCommand.WorkerGone TaskCommand.FromWorker AgentReport.*
              """)
                  .stream())
          .toList();

  private static final List<String> EVENTS =
      words(
          """
      * task.* task.submitted task.placed task.running task.succeeded task.cancel*
      task.attempt-* component.* component.lease-* component.load-* component.slot-*
      component.unload-* node.* fleet.* fleet.witnesses-* job.* schedule.* resident.* service.*
      release* key-value.* token.* component-audit.*
      """);

  private static final List<String> ENTITIES =
      words(
          "* Task* Component* Node* Fleet* Job* Schedule* Resident* Service* Release* KeyValue Tokens");

  /** The scenario of a seed. It omits some kinds of steps, because one kind can mask another. */
  static Scenario of(long seed) {
    return of(seed, false);
  }

  /** The scenario of a seed, optionally one in which one to three members have two workers. */
  static Scenario of(long seed, boolean withWorkers) {
    SplittableRandom random = new SplittableRandom(seed);
    int workers = withWorkers ? 2 : 0;
    int nodes = random.nextInt(3, MAX_NODES + 1) - workers;
    List<Step> steps = new ArrayList<>();
    double requests = random.nextDouble(0.3, 1.5);
    double faults = random.nextDouble(0.5, 6);
    for (Action action : Action.values()) {
      double mean =
          random.nextInt(3) == 0 ? 0 : action.weight * (action.isFault() ? faults : requests);
      List<String> subjects = subjects(action, nodes, workers);
      for (int left = (int) (mean + random.nextDouble()); left > 0; left--) {
        steps.add(
            new Step(
                random.nextInt(SPAN_MS),
                action,
                subjects.get(random.nextInt(subjects.size())),
                random.nextInt(1, random.nextBoolean() ? 10_000 : 45_000),
                random.nextInt(1, random.nextInt(4) == 0 ? 100 : 4)));
      }
    }
    steps.sort(Comparator.comparingLong(Step::atMs));
    return new Scenario(seed, nodes, workers, steps);
  }

  private static List<String> subjects(Action action, int nodes, int workers) {
    return switch (action.subject) {
      case NONE -> List.of("*");
      case MESSAGE -> workers == 0 ? MESSAGES : MESSAGES_WITH_WORKERS;
      case EVENT -> EVENTS;
      case ENTITY -> ENTITIES;
      case COMPONENT -> SimulatedReleases.COMPONENTS;
      case NODE ->
          IntStream.rangeClosed(1, nodes + workers).mapToObj(number -> "n" + number).toList();
    };
  }

  private static List<String> words(String text) {
    return List.of(text.strip().split("\\s+"));
  }

  /** Reads the form of {@link #toString}; lines that begin with {@code #} are comments. */
  static Scenario parse(String text) {
    List<String> lines =
        text.lines()
            .map(String::strip)
            .filter(line -> !line.isEmpty() && !line.startsWith("#"))
            .toList();
    Matcher head = HEAD.matcher(lines.isEmpty() ? "" : lines.getFirst());
    if (!head.matches()) {
      throw new IllegalArgumentException(
          "a scenario begins with a line like 'seed 7 nodes 3', with 1 to 5 nodes");
    }
    int nodes = Integer.parseInt(head.group(2));
    int workers = Integer.parseInt(Objects.requireNonNullElse(head.group(3), "0"));
    if (nodes + workers > MAX_NODES) {
      throw new IllegalArgumentException(
          "a scenario has %d nodes and workers, the limit is %d"
              .formatted(nodes + workers, MAX_NODES));
    }
    List<Step> steps = lines.stream().skip(1).map(Step::parse).toList();
    for (Step step : steps) {
      List<String> known = subjects(step.action(), nodes, workers);
      if (!known.contains("*") && !known.contains(step.subject())) {
        throw new IllegalArgumentException("'%s' must name one of %s".formatted(step, known));
      }
    }
    return new Scenario(Long.parseLong(head.group(1)), nodes, workers, steps);
  }

  Scenario with(List<Step> others) {
    return new Scenario(seed, nodes, workers, others);
  }

  /** When the last step is over. */
  long endMs() {
    return steps.stream().mapToLong(Step::endMs).max().orElse(0);
  }

  @Override
  public String toString() {
    return "seed %s nodes %s%s\n".formatted(seed, nodes, workers == 0 ? "" : " workers " + workers)
        + steps.stream().map(step -> step + "\n").collect(Collectors.joining());
  }
}
