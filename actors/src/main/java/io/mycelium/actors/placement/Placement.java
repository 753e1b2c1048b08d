package io.mycelium.actors.placement;

import io.mycelium.actors.event.TaskOrigin;
import io.mycelium.actors.instance.RunnerCommand;
import io.mycelium.actors.instance.TaskFile;
import io.mycelium.actors.node.NodeKind;
import io.mycelium.actors.placement.FleetView.NodeFacts;
import io.mycelium.actors.placement.FleetView.ReleaseFacts;
import io.mycelium.actors.task.body.NetworkTask;
import io.mycelium.actors.task.body.NetworkTask.Need;
import io.mycelium.actors.task.body.Scheduling;
import io.mycelium.actors.task.body.Work;
import io.mycelium.api.NodeId;
import io.mycelium.api.TaskId;
import io.mycelium.distribution.Digest;
import io.mycelium.distribution.bundle.MemorySize;
import io.mycelium.distribution.file.StoredFile;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/** The node chosen for a task, or the reasons why none fits; a pure function of the view. */
public sealed interface Placement {
  /** The penalty for downloading all of the task's bundles, however small; prorated for some. */
  int DOWNLOAD_PENALTY = 1_000;

  /** The additional penalty for each MiB to download. */
  int MIB_PENALTY = 10;

  /** Inputs that are smaller together are fetched faster than their holders are found. */
  int MIN_WEIGHED_INPUT_BYTES = 1 << 20;

  /** The download of this much input weighs as much as one item of a job on each processor. */
  long ROUND_OF_ITEMS_BYTES = 1L << 30;

  /** The penalty per task on a node: four outweigh a small download, eight one of 100 MiB. */
  int TASK_PENALTY = 250;

  /** The reason given for a node that is eligible but full. */
  String FULL = "at its limit of %d tasks of the component".formatted(RunnerCommand.MAX_RUNNING);

  /** The reason given for a full node if the task reserves processors. */
  String CPUS_TAKEN = "short of CPUs, which other tasks hold or are queued for";

  /** The reason given for a worker, where other nodes could not reach the data. */
  String NO_DATA_ON_WORKERS = "a worker runs no component that keeps data on its node";

  /** The score of a node with all of its memory free. */
  int MEMORY_SCORE = 400;

  /** The score of a node whose processors are idle. */
  int CPU_SCORE = 200;

  /** The penalty for a zone where an attempt was lost; equal to half the memory score. */
  int LOST_IN_ZONE_PENALTY = 200;

  // Coarse steps make similar nodes equal, so that the hash spreads a burst of tasks over them.
  int STEPS = 4;

  /** The task goes to this node. */
  record Here(NodeId node, long incarnation, List<Need> besides) implements Placement {
    /** Copies the list. */
    public Here {
      besides = List.copyOf(besides);
    }
  }

  /**
   * No node can take the task now.
   *
   * @param full the nodes that are eligible but full
   */
  record Nowhere(List<NotHere> nodes, List<NodeId> full) implements Placement {
    /** Copies the lists. */
    public Nowhere {
      nodes = List.copyOf(nodes);
      full = List.copyOf(full);
    }
  }

  /**
   * A component has no release that fits.
   *
   * @param own whether the task names that component; otherwise one of its components needs it
   */
  record NoRelease(String text, boolean own) implements Placement {}

  /** The reason why one node can't take the task. */
  record NotHere(NodeId node, String reason) {}

  /**
   * Chooses the node with the highest score; a hash of task and node breaks ties. In a large fleet,
   * the best of a {@link NodeSample} is taken if it has room. A node that is short of disk space is
   * chosen only if no other is eligible: the task may need none, or be what frees it.
   *
   * @param lostOn the nodes where earlier attempts were lost; reused only as a last resort
   */
  static Placement of(TaskId task, NetworkTask body, FleetView view, Set<NodeId> lostOn) {
    List<NodeFacts> all = NodeSample.candidates(body, view.nodes());
    NodeRoom room = NodeRoom.of(body, view);
    List<NodeFacts> sample =
        lostOn.isEmpty()
            ? NodeSample.of(task, body, all).stream().filter(room::hasDisk).toList()
            : List.of();
    if (!sample.isEmpty()
        && among(sample, task, body, view, lostOn) instanceof Here here
        && missingCpus(here.node(), body.work().options(), view) == 0) {
      return here;
    }
    List<NodeFacts> roomy = all.stream().filter(room::hasDisk).toList();
    if (roomy.size() < all.size()) {
      Placement first = among(roomy, task, body, view.only(roomy), lostOn);
      if (first instanceof Here || (first instanceof Nowhere queue && !queue.full().isEmpty())) {
        return first;
      }
    }
    return among(all, task, body, view, lostOn);
  }

  private static Placement among(
      List<NodeFacts> nodes, TaskId task, NetworkTask body, FleetView view, Set<NodeId> lostOn) {
    List<ReleaseFacts> releases = new ArrayList<>();
    for (Need need : body.loads()) {
      Optional<ReleaseFacts> release = view.releases().resolve(need.component(), need.range());
      if (release.isEmpty()) {
        return unresolved(need, nodes, view.releases());
      }
      releases.add(release.get());
    }
    List<NotHere> refused = new ArrayList<>();
    List<Loads.Fit> fit = new ArrayList<>();
    List<Loads.Fit> mayHaveLoaded = new ArrayList<>();
    List<NodeId> full = new ArrayList<>();
    List<String> missing = new ArrayList<>();
    boolean elsewhere = false;
    Scheduling options = body.work().options();
    for (NodeFacts node : nodes) {
      String reason = whyNot(node, body, releases.getFirst(), view);
      if (reason == null) {
        switch (Loads.on(node.node(), body, releases, view.releases())
            .forPlatformOf(node.node(), view)) {
          case Loads.Not(String text, boolean awaited) -> {
            reason = text;
            elsewhere |= awaited;
            missing.add(text);
          }
          case Loads.These loads
              when node.worker() && loads.releases().stream().anyMatch(ReleaseFacts::keepsData) -> {
            reason = NO_DATA_ON_WORKERS;
            elsewhere = true;
          }
          case Loads.These loads
              when node.worker() && loads.releases().stream().anyMatch(ReleaseFacts::runsSteps) -> {
            reason = "a worker runs no component that runs steps";
            elsewhere = true;
          }
          case Loads.These loads when !allowsMemory(loads.releases().getFirst(), body.work()) -> {
            reason = whyNotMemory(loads.releases().getFirst(), body.work());
            missing.add(reason);
          }
          case Loads.These loads -> {
            Optional<String> lack =
                view.notSetUp(node.node(), loads.releases())
                    .or(() -> tooSmall(node.node(), body, loads.releases().getFirst(), view));
            reason =
                lack.isPresent()
                    ? lack.get()
                    : noRoom(node, body.work().requirements(), loads.releases());
            elsewhere = true;
            FleetView.Usage usage =
                view.load().on(node.node(), releases.getFirst().component(), options.milliCpus());
            if (reason == null && usage.hasRoom()) {
              fit.add(new Loads.Fit(node, loads, usage));
            } else if (reason == null) {
              reason = whyFull(options);
              full.add(node.node());
            } else if (lack.isEmpty()
                && usage.hasRoom()
                && fitsIfLoaded(node, body, loads.releases())) {
              mayHaveLoaded.add(new Loads.Fit(node, loads, usage));
            }
          }
        }
      }
      if (reason != null) {
        refused.add(new NotHere(node.node(), reason));
      }
    }
    if (!elsewhere && !missing.isEmpty()) {
      return new NoRelease(missing.getFirst(), false);
    }
    Nowhere nowhere = new Nowhere(refused, full);
    boolean isSample =
        nodes.size() < view.nodes().size() && body.work().requirements().node() == null;
    if (fit.isEmpty() && nowhere.full().isEmpty() && !isSample) {
      fit = mayHaveLoaded;
    }
    // A node that fails every attempt always has room, and would use up the attempts of a burst.
    if (fit.stream().allMatch(is -> lostOn.contains(is.node().node()))
        && !lostOn.containsAll(nowhere.full())) {
      return nowhere;
    }
    return best(task, body.work(), fit, view, lostOn).orElse(nowhere);
  }

  /** The reason given for an eligible node that has no room for a task with these options. */
  static String whyFull(Scheduling options) {
    return options.milliCpus() == 0 ? FULL : CPUS_TAKEN;
  }

  /** A human-readable reason why a need has no release. */
  static String noRelease(Need need, FleetView.ReleaseView releases) {
    return "component %s has no release in %s as of index %d of the release log%s"
        .formatted(
            need.component(),
            need.range(),
            releases.logIndex(),
            releases.whyNone(need.component(), need.range()).map(why -> "; " + why).orElse(""));
  }

  private static Placement unresolved(
      Need need, List<NodeFacts> nodes, FleetView.ReleaseView releases) {
    String unread = "the manifest of %s can't be read now".formatted(need.component());
    return releases.hasUsable(need.component(), need.range())
        ? new Nowhere(nodes.stream().map(is -> new NotHere(is.node(), unread)).toList(), List.of())
        : new NoRelease(noRelease(need, releases), true);
  }

  private static Optional<Placement> best(
      TaskId task, Work work, List<Loads.Fit> fit, FleetView view, Set<NodeId> lostOn) {
    Set<String> lostIn =
        view.nodes().stream()
            .filter(node -> lostOn.contains(node.node()))
            .map(NodeFacts::zone)
            .collect(Collectors.toUnmodifiableSet());
    long inputBytes = inputBytes(work);
    boolean isBulk = TaskOrigin.claimedBy(task).isBulk();
    long mostHeldBytes = fit.stream().mapToLong(is -> is.usage().inputBytes()).max().orElse(0);
    // Messages between members cost more than a quick task. Entities are spread over the sclerotia,
    // so their tasks are too; any other node would be left idle.
    boolean mayStayHome =
        !weighsInputs(work) && fit.stream().allMatch(is -> is.node().kind().isSclerotium());
    return fit.stream()
        .max(
            Comparator.<Loads.Fit, Boolean>comparing(is -> !lostOn.contains(is.node().node()))
                .thenComparing(is -> mayStayHome && is.usage().isQuickHome())
                .thenComparingLong(is -> -missingCpus(is.node().node(), work.options(), view))
                // A job repays a download, and would otherwise leave nodes idle to its end.
                .thenComparingLong(each -> isBulk ? -depth(each, mostHeldBytes, work, view) : 0)
                .thenComparingLong(
                    is ->
                        score(is)
                            + inputScore(is.usage().inputBytes(), inputBytes)
                            - (lostIn.contains(is.node().zone()) ? LOST_IN_ZONE_PENALTY : 0))
                .thenComparing(is -> preference(task, is.node().node())))
        .map(is -> new Here(is.node().node(), is.node().incarnation(), is.loads().besides()));
  }

  /** A node that lacks a large input is not idle, but it is used before another one has a queue. */
  private static long depth(Loads.Fit fit, long mostHeldBytes, Work work, FleetView view) {
    boolean lacksInput = mostHeldBytes - fit.usage().inputBytes() >= ROUND_OF_ITEMS_BYTES;
    return Math.max(lacksInput ? 1 : 0, Processors.depth(fit, work, view));
  }

  private static @Nullable String whyNot(
      NodeFacts node, NetworkTask body, ReleaseFacts newest, FleetView view) {
    Work.Requirements wanted = body.work().requirements();
    if (wanted.node() != null && !wanted.node().equals(node.node())) {
      return "the task is bound to node " + wanted.node().shortForm();
    }
    if (wanted.notOn().contains(node.node())) {
      return "the task excludes this node";
    }
    if (node.kind() == NodeKind.HYPHA) {
      return "a node of the kind HYPHA runs no tasks";
    }
    if (node.worker() && body instanceof NetworkTask.HostVirtualMachine) {
      return "a worker runs no virtual machine";
    }
    if (!node.reachable()) {
      return "unreachable";
    }
    if (node.capacity().memoryTotalBytes() == 0) {
      return "not ready: it is starting, or can't write its directory";
    }
    if (node.drained() && !runsOnDrained(node, body, newest, view)) {
      return "drained";
    }
    return wanted.zone() != null && !wanted.zone().equals(node.zone())
        ? "zone is %s, wanted is %s".formatted(node.zone(), wanted.zone())
        : view.capabilities()
            .lack(node.node(), wanted.capabilities())
            .or(() -> notOffered(node.node(), body.work().options(), view))
            .orElse(null);
  }

  private static Optional<String> notOffered(NodeId node, Scheduling options, FleetView view) {
    return options.where().isEmpty() && options.milliCpus() == 0
        ? Optional.empty()
        : view.capabilities()
            .offerOf(node)
            .map(offer -> offer.lack(options.where(), options.milliCpus()))
            .orElse(Optional.of("has not reported its labels and CPUs yet"));
  }

  /** An operation's own memory is the most that a task may ask for. */
  private static boolean allowsMemory(ReleaseFacts release, Work work) {
    Long asked = work.options().memoryBytes();
    return asked == null
        || (release.program()
            && asked <= release.operationBytes().getOrDefault(work.operation(), asked));
  }

  private static String whyNotMemory(ReleaseFacts release, Work work) {
    String name = release.component() + "@" + release.version();
    return release.program()
        ? "option memory is %s, and the operation '%s' of %s allows %s: ask for less, or raise its 'memory' in component.yaml"
            .formatted(
                work.options().options().get("memory"),
                work.operation(),
                name,
                MemorySize.text(release.operationBytes().getOrDefault(work.operation(), 0L)))
        : "option memory is for programs, and %s is none: leave it out".formatted(name);
  }

  /** Why the node could not hold the memory of the task's program even without other tasks. */
  private static Optional<String> tooSmall(
      NodeId node, NetworkTask body, ReleaseFacts release, FleetView view) {
    long declared = release.operationBytes().getOrDefault(body.work().operation(), 0L);
    long bytes = Objects.requireNonNullElse(body.work().options().memoryBytes(), declared);
    return view.capabilities()
        .offerOf(node)
        .filter(offer -> offer.neverFits(bytes))
        .map(
            offer ->
                "has %d MiB for the programs of tasks, needed are %d: lower the task's --memory or the operation's 'memory' in component.yaml, or raise mycelium.programs.total-memory"
                    .formatted(offer.maxTaskBytes() >> 20, Math.ceilDiv(bytes, 1 << 20)));
  }

  /** The processors that the attempt would wait for, because other sclerotia have placed tasks. */
  private static long missingCpus(NodeId node, Scheduling options, FleetView view) {
    return options.milliCpus() == 0
        ? 0
        : view.capabilities()
            .offerOf(node)
            .map(
                offer ->
                    Math.max(0, offer.claimedMilliCpus() + options.milliCpus() - offer.milliCpus()))
            .orElse(0L);
  }

  /** True for a component that keeps data, if the task is bound or all nodes are drained. */
  private static boolean runsOnDrained(
      NodeFacts node, NetworkTask body, ReleaseFacts newest, FleetView view) {
    return view.releases().takenOn(node.node(), newest, body.loads().getFirst().range()).keepsData()
        && (body.work().requirements().node() != null
            || view.nodes().stream()
                .noneMatch(
                    other ->
                        other.reachable() && !other.drained() && other.kind() != NodeKind.HYPHA));
  }

  /** Why the node's card has no room for these releases; null if it has. */
  static @Nullable String noRoom(
      NodeFacts node, Work.Requirements wanted, List<ReleaseFacts> releases) {
    long memoryBytes = saturated(wanted.memoryBytes(), memoryBytes(releases));
    if (memoryBytes > node.capacity().memoryFreeBytes()) {
      return "free memory is %d bytes, needed are %d"
          .formatted(node.capacity().memoryFreeBytes(), memoryBytes);
    }
    long diskBytes = missingBytes(node, releases);
    if (diskBytes > node.capacity().diskFreeBytes()) {
      return "free disk is %d bytes, needed are %d"
          .formatted(node.capacity().diskFreeBytes(), diskBytes);
    }
    return null;
  }

  /**
   * Whether the task fits if the node's cached bundles are already loaded, which cards do not tell.
   * A loaded component needs no more memory, and the node refuses a load that does not fit.
   */
  private static boolean fitsIfLoaded(
      NodeFacts node, NetworkTask body, List<ReleaseFacts> releases) {
    List<ReleaseFacts> absent =
        releases.stream().filter(release -> !node.holdings().mayHold(release.root())).toList();
    return memoryBytes(releases) <= node.capacity().memoryTotalBytes()
        && noRoom(node, body.work().requirements(), absent) == null;
  }

  private static long score(Loads.Fit fit) {
    FleetView.Capacity capacity = fit.node().capacity();
    double memory = (double) capacity.memoryFreeBytes() / Math.max(1, capacity.memoryTotalBytes());
    return (long) stepped(memory, MEMORY_SCORE)
        + stepped(capacity.cpuIdle(), CPU_SCORE)
        - TASK_PENALTY * fit.usage().tasks()
        - (fit.usage().inUse() ? 0 : downloadPenalty(fit.node(), fit.loads().releases()));
  }

  /** Whether the task's inputs are large enough to prefer the nodes that have them. */
  static boolean weighsInputs(Work work) {
    return inputBytes(work) >= MIN_WEIGHED_INPUT_BYTES;
  }

  /** The size of the input files. */
  static long inputBytes(Work work) {
    return work.files().isEmpty()
        ? 0
        : TaskFile.contents(work.files()).stream().mapToLong(StoredFile::sizeBytes).sum();
  }

  /** Inputs on a node save what the download of bundles of their size would cost. */
  private static long inputScore(long heldBytes, long allBytes) {
    return DOWNLOAD_PENALTY * heldBytes / Math.max(1, allBytes) + MIB_PENALTY * (heldBytes >> 20);
  }

  private static long downloadPenalty(NodeFacts node, List<ReleaseFacts> releases) {
    long missing = releases.stream().filter(it -> !node.holdings().mayHold(it.root())).count();
    return DOWNLOAD_PENALTY * missing / releases.size()
        + MIB_PENALTY * (missingBytes(node, releases) >> 20);
  }

  private static int stepped(double fraction, int worth) {
    int steps = (int) Math.floor(Math.clamp(fraction, 0.0, 1.0) * STEPS);
    return steps * worth / STEPS;
  }

  private static String preference(TaskId task, NodeId node) {
    return Digest.of((task + "@" + node).getBytes(StandardCharsets.UTF_8)).hex();
  }

  private static long memoryBytes(List<ReleaseFacts> releases) {
    return releases.stream().mapToLong(ReleaseFacts::memoryBytes).reduce(0, Placement::saturated);
  }

  /** The size of the bundles that the node would download. */
  static long missingBytes(NodeFacts node, List<ReleaseFacts> releases) {
    return releases.stream()
        .filter(release -> !node.holdings().mayHold(release.root()))
        .mapToLong(ReleaseFacts::contentBytes)
        .reduce(0, Placement::saturated);
  }

  private static long saturated(long left, long right) {
    return left > Long.MAX_VALUE - right ? Long.MAX_VALUE : left + right;
  }
}
