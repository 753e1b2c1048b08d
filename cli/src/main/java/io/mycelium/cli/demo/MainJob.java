package io.mycelium.cli.demo;

import io.mycelium.fleet.routes.NodeFacts;
import java.io.IOException;
import java.io.PrintWriter;
import java.nio.file.Path;
import java.time.Duration;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/** Runs the demo's steps in order, and stops at the first failure. */
final class MainJob {
  /**
   * The locations that the demo uses.
   *
   * @param home the project, for the prepared components and the documentation
   * @param work a folder of the demo's own
   * @param fleet the fleet's directory, below it
   * @param journal the address of a database; empty for the embedded journal
   */
  record Places(Path home, Path work, Path fleet, String journal) {}

  /** The nodes of the demo's fleet. */
  static final List<String> NODES = List.of("node-1", "node-2", "node-3", "node-4");

  private static final Duration GOSSIP_LIMIT = Duration.ofSeconds(20);

  /** One step; returns what it measured. */
  @FunctionalInterface
  private interface Action {
    Map<String, Object> run() throws IOException;
  }

  private final Shell shell;
  private final Report report;
  private final PrintWriter out;
  private final Publishing publishing;
  private final Using using;
  private final Reusing reusing;
  private final Waking waking;
  private final Attacks attacks;
  private final Surviving surviving;
  private final Counting counting;
  private boolean failed;

  MainJob(Shell shell, Places places, Report report, PrintWriter out) {
    this.shell = shell;
    this.report = report;
    this.out = out;
    this.publishing = new Publishing(shell, places);
    this.using = new Using(shell, places);
    this.reusing = new Reusing(shell, places);
    this.waking = new Waking(shell, places);
    this.attacks = new Attacks(shell, places);
    this.surviving = new Surviving(shell, places);
    this.counting = new Counting(shell, places);
  }

  void run() {
    sourceDesign();
    furtherFeatures();
  }

  private void sourceDesign() {
    step(
        "four nodes form a fleet",
        "Each node is a JVM on this machine, and starts without any component.",
        publishing::found);
    step(
        "two components are signed",
        "A component is code that nodes load on demand. Its publisher signs it first.",
        publishing::sign);
    step(
        "they are published",
        "The fleet's root key allows that publisher these names. No node fetches anything yet.",
        publishing::publish);
    step(
        "first node: from the source",
        "A task needs text-search, so its node fetches, verifies and loads it.",
        () -> using.index("node-1", Using.Origin.SOURCE));
    step(
        "second node: from the first",
        "The next node has heard of that copy, and leaves the source alone.",
        () -> using.index("node-2", Using.Origin.ONE_PEER));
    step(
        "third node: from both peers",
        "With two copies in the fleet, each peer sends a part.",
        () -> using.index("node-3", Using.Origin.TWO_PEERS));
    step(
        "second use: a memory hit",
        "A loaded component serves further tasks at once.",
        using::searchTwice);
    step(
        "a node counts a component's users",
        "Each task holds a lease, and the component stays loaded while it has one.",
        surviving::users);
    step(
        "an idle component is unloaded",
        "The node gets its memory back once no task uses text-search.",
        using::unloads);
    step(
        "kill -9: the task moves to another node",
        "A task in Java dies with its node, and the fleet starts it again elsewhere.",
        () -> surviving.killedNode(counting));
    step(
        "a rhizomorph is promoted",
        "The dead node was one of three sclerotia, which coordinate the fleet. The fourth node takes its role.",
        surviving::promotion);
    step(
        "the event log is replayed",
        "The log shows the nodes, leases and tasks before the death, and what has changed since.",
        surviving::replay);
  }

  private void furtherFeatures() {
    step(
        "configuration reaches the other nodes",
        "A value that is set through one node is in force on the others.",
        () -> using.configures(surviving.killed()));
    step(
        "a flipped bit is refused",
        "A bundle that has changed since it was signed can't be published.",
        attacks::flippedBit);
    step(
        "an unknown signer is refused",
        "A valid signature is not enough: the root key must have allowed the signer.",
        attacks::stranger);
    step(
        "a corrupt peer is identified",
        "A node notices a damaged download, names its sender, and fetches it elsewhere.",
        attacks::lyingPeer);
    // The next steps run while the killed node starts, and network-services awaits its removal.
    step(
        "a script is published, and run on an uploaded file",
        "Your own work needs only a folder with a component.yaml.",
        using::script);
    step(
        "a pipeline runs twice, and reuses its results",
        "The second run finds that code and inputs are unchanged, and runs nothing.",
        reusing::pipelineTwice);
    step(
        "its result is attested, and the proof is verified",
        "A small signed file shows an outsider how the result was made.",
        reusing::attested);
    step(
        "the node comes back",
        "The warden, which supervises this machine's nodes, has started it again.",
        surviving::nodeReturns);
    step(
        "its program goes on",
        "A program in the sandbox is paused while its node is away, and loses no work.",
        () -> counting.goesOn(surviving.killed()));
    step(
        "a service wakes from zero replicas",
        "An idle service has no replica, and the first request starts one.",
        waking::fromZero);
    step(
        "retention removes the files",
        "Nodes delete a component from their disks when it has not been used for a while.",
        surviving::retention);
    step(
        "the event log of one instance",
        "The fleet has recorded each decision. These are about text-search on node-3.",
        surviving::story);
  }

  private void step(String name, String meaning, Action action) {
    if (failed) {
      return;
    }
    out.println();
    out.println(name);
    out.println("  " + meaning);
    out.flush();
    long begun = System.nanoTime();
    Map<String, Object> figures = new LinkedHashMap<>();
    try {
      Map<String, Object> measured = action.run();
      figures.put("seconds", seconds(begun));
      figures.putAll(measured);
      report.add(new Report.Step(name, !figures.containsKey(Report.SKIPPED), figures));
    } catch (IOException | RuntimeException e) {
      failed = true;
      // After any failure, the table and the file still show the finished steps.
      shell.say("FAILED: " + (e instanceof StepFailedException ? e.getMessage() : e));
      figures.put("seconds", seconds(begun));
      figures.put("error", String.valueOf(e.getMessage()));
      report.add(new Report.Step(name, false, figures));
    }
  }

  private static double seconds(long begunNanos) {
    long millis = Duration.ofNanos(System.nanoTime() - begunNanos).toMillis();
    return millis / 1000.0;
  }

  /** The bundles on a node's card, as another node has received it by gossip. */
  static String holdings(Shell shell, String viewer, String name) {
    return shell
        .node(shell.node(name).id(), "--node", viewer)
        .facts(NodeFacts.Announced.class)
        .holdings();
  }

  /** Waits until gossip has told all other nodes that a node's bundles have changed. */
  static void awaitGossip(Shell shell, String name, String before) {
    for (String viewer : NODES) {
      shell.await(
          "the gossip of %s at %s".formatted(name, viewer),
          GOSSIP_LIMIT,
          () ->
              holdings(shell, viewer, name).equals(before) ? Optional.empty() : Optional.of(true));
    }
  }
}
