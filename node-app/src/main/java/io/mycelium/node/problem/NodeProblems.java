package io.mycelium.node.problem;

import io.mycelium.actors.capability.Capability;
import io.mycelium.actors.capability.NodeDisk;
import io.mycelium.actors.fleet.RoleReply;
import io.mycelium.actors.fleet.Roles;
import io.mycelium.actors.instance.AdoptionTerms;
import io.mycelium.actors.node.NodeEvent;
import io.mycelium.actors.spore.CardCapacity;
import io.mycelium.api.NodeId;
import io.mycelium.fleet.api.ProblemCode;
import io.mycelium.runtime.exec.Sandbox;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Stream;

/** Finds the problems of nodes, each of which is given by its name. */
public final class NodeProblems {
  /** Begins the subject of a node's problem. */
  static final String SUBJECT = "node/";

  /** How long a node may be unreachable or without capacity, as while it starts. */
  private static final Duration GRACE = Duration.ofSeconds(15);

  /** A disk with this much free is no problem, however large it is. */
  private static final long AMPLE_BYTES = 5L << 30;

  /** The least free space of a node that does not report the size of its disk. */
  private static final long MIN_FREE_BYTES = 1L << 30;

  private NodeProblems() {}

  /** A node that the fleet has declared lost. One that was stopped on purpose may be restarting. */
  public static Finding lost(String name, History<NodeEvent> history) {
    Finding lost =
        history.start("stop", event -> since(NodeEvent.Stopping.class, event)).isPresent()
            ? down(name, "it was stopped, and has not started again")
                .after(AdoptionTerms.RESTART_WAIT)
            : down(name, "it is lost");
    return lost.since(history.start("loss", event -> since(NodeEvent.Lost.class, event)));
  }

  /** A node that the fleet counts on, but that can't be reached. */
  public static Finding unreachable(String name) {
    return down(name, "it can't be reached").after(GRACE);
  }

  private static Finding down(String name, String says) {
    return Finding.of(
        ProblemCode.NODE_DOWN,
        SUBJECT + name,
        says,
        "on its machine, 'mycelium doctor' says why and 'mycelium up' starts it; if it is gone for good, run 'mycelium node remove %s'"
            .formatted(name));
  }

  /**
   * The links that keep a node out of the cluster. A link to a member that is down itself is none.
   *
   * @param unreached the ids of the members that each node could not reach, by its id
   * @param names of the nodes that should run, by their ids
   * @param running the ids of the reachable members
   */
  public static List<Finding> links(
      Map<String, List<String>> unreached, Map<String, String> names, Set<String> running) {
    return unreached.entrySet().stream()
        .filter(node -> names.containsKey(node.getKey()) && !running.contains(node.getKey()))
        .flatMap(
            node ->
                node.getValue().stream()
                    .filter(running::contains)
                    .map(
                        member ->
                            link(
                                names.getOrDefault(node.getKey(), ""),
                                names.getOrDefault(member, member))))
        .toList();
  }

  private static Finding link(String node, String member) {
    return Finding.of(
        ProblemCode.LINK_DOWN,
        "link/%s/%s".formatted(node, member),
        "%s reaches other members, but not %s, so it stays out of the fleet"
            .formatted(node, member),
        "check the network and the firewalls between their machines, in both directions; %s then joins by itself"
            .formatted(node));
  }

  /** Keeps the problems that only a node's own reports can end, while it sends none. */
  public static List<Finding> unresolved(String name) {
    return Stream.concat(
            Stream.of(
                    ProblemCode.NODE_NOT_READY,
                    ProblemCode.DISK_LOW,
                    ProblemCode.SANDBOX_MISSING,
                    ProblemCode.CLOCK_WRONG)
                .map(code -> Finding.unresolved(code, SUBJECT + name)),
            Stream.of(Finding.unresolved(ProblemCode.EXPIRES, "certificate/" + name)))
        .toList();
  }

  /** A member that can be reached, but does not tell its facts. */
  public static Finding silent(String name) {
    return Finding.of(
            ProblemCode.LIST_INCOMPLETE,
            SUBJECT + name,
            "it does not answer, so its problems and those of its tasks are missing or outdated",
            "run 'mycelium doctor' on its machine; if this lasts, restart it")
        .after(GRACE.multipliedBy(2));
  }

  /**
   * The problem of a fleet that has enough members for its sclerotia, but runs with fewer.
   *
   * @param members the names of the members that run
   */
  public static Optional<Finding> sclerotia(RoleReply.Status roles, Map<NodeId, String> members) {
    List<RoleReply.NodeRole> running =
        roles.nodes().stream().filter(each -> members.containsKey(each.node())).toList();
    List<String> others =
        running.stream()
            .filter(each -> !each.kind().isSclerotium())
            .map(each -> members.get(each.node()) + ": " + whyNoSclerotium(each))
            .sorted()
            .toList();
    int count = running.size() - others.size();
    return running.size() < roles.wanted() || count >= roles.wanted()
        ? Optional.empty()
        : Optional.of(
            Finding.of(
                ProblemCode.PROMOTION_FAILED,
                "fleet",
                "%d of its %d sclerotia run, although it has %d members (%s)"
                    .formatted(count, roles.wanted(), running.size(), others.getFirst()),
                "'mycelium node readiness' gives each member's reason; fix that, or run 'mycelium node promote NODE'"));
  }

  private static String whyNoSclerotium(RoleReply.NodeRole member) {
    String preference =
        member.preference() == Roles.Preference.EXCUSED
            ? "it was demoted on request"
            : "it is not promoted yet";
    return Stream.of(member.notReady(), member.failure())
        .filter(reason -> !reason.isEmpty())
        .findFirst()
        .orElse(preference);
  }

  /** A member can't read or write the journal. */
  public static Finding journalDown(String says) {
    return Finding.of(
        ProblemCode.JOURNAL_DOWN,
        "fleet",
        says,
        "run 'mycelium doctor' on a member; free space on the journal's disk, start the warden ('mycelium up') or the database, or let the database take writes");
  }

  /** Finds the last event of a type since the node's start. */
  private static Onsets.Mark since(Class<? extends NodeEvent> type, NodeEvent event) {
    if (event instanceof NodeEvent.Started) {
      return Onsets.Mark.CURE;
    }
    return type.isInstance(event) ? Onsets.Mark.FIRST : Onsets.Mark.NONE;
  }

  /** The problem of a running node's resources; {@code disk} is empty until it is reported. */
  public static Optional<Finding> resources(
      String name, CardCapacity card, Optional<NodeDisk> disk) {
    if (card.memoryTotalBytes() == 0) {
      return Optional.of(
          Finding.of(
                  ProblemCode.NODE_NOT_READY,
                  SUBJECT + name,
                  "it takes no tasks, for example because it can't write its directory",
                  "'mycelium doctor' on its machine names the cause")
              .after(GRACE));
    }
    if (!disk.map(NodeProblems::isLow).orElse(card.diskFreeBytes() < MIN_FREE_BYTES)) {
      return Optional.empty();
    }
    return Optional.of(
        Finding.of(
            ProblemCode.DISK_LOW,
            SUBJECT + name,
            disk.map(NodeProblems::room).orElse("less than 1 GiB is free on its disk"),
            "free space on the disk of its fleet directory; 'mycelium cache list --node %s' shows the bundles that 'cache remove' can delete"
                .formatted(name)));
  }

  private static boolean isLow(NodeDisk disk) {
    return disk.full()
        || (disk.freeBytes() < AMPLE_BYTES
            && Caps.isNear(disk.totalBytes() - disk.freeBytes(), disk.totalBytes()));
  }

  private static String room(NodeDisk disk) {
    return "%d of %d MiB are free on its disk%s"
        .formatted(
            disk.freeBytes() >> 20,
            disk.totalBytes() >> 20,
            disk.full()
                ? ", less than files.keep-free, so it takes no task that needs files or a bundle"
                : "");
  }

  /** The problem of a node with these capabilities, in a fleet that has programs. */
  public static Optional<Finding> sandbox(String name, List<Capability> capabilities) {
    return capabilities.stream()
        .filter(each -> each.name().equals(Sandbox.CAPABILITY) && !each.isPresent())
        .findFirst()
        .map(
            missing ->
                Finding.of(
                    ProblemCode.SANDBOX_MISSING,
                    SUBJECT + name,
                    Sandbox.isUnconfined(missing.remedy())
                        ? "it runs programs without the sandbox, so they can read its keys"
                        : "it runs no programs, because it lacks the required sandbox",
                    missing.remedy()));
  }
}
