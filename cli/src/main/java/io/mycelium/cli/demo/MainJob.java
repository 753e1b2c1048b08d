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
  static final List<String> NODES = List.of("node-1", "node-2", "node-3");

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
  }

  void run() {
    step("three nodes form a fleet", publishing::found);
    step("two components are signed", publishing::sign);
    step("they are published", publishing::publish);
    step("first node: from the source", () -> using.index("node-1", Using.Origin.SOURCE));
    step("second node: from the first", () -> using.index("node-2", Using.Origin.ONE_PEER));
    step("third node: from both peers", () -> using.index("node-3", Using.Origin.TWO_PEERS));
    step("second use: a memory hit", using::searchTwice);
    // The next three steps run while text-search has to stay idle for its unload.
    step("a script is published, and run on an uploaded file", using::script);
    step("a pipeline runs twice, and reuses its results", reusing::pipelineTwice);
    step("its result is attested, and the proof is verified", reusing::attested);
    step("an idle component is unloaded", using::unloads);
    step("configuration reaches all nodes", using::configures);
    step("a service wakes from zero replicas", waking::fromZero);
    step("a flipped bit is refused", attacks::flippedBit);
    step("an unknown signer is refused", attacks::stranger);
    step("a corrupt peer is identified", attacks::lyingPeer);
    step("kill -9: the task moves to another node", surviving::killedNode);
    step("the node comes back", surviving::nodeReturns);
    step("a node is demoted and promoted", surviving::promotion);
    step("retention removes the files", surviving::retention);
    step("the event log of one instance", surviving::story);
  }

  private void step(String name, Action action) {
    if (failed) {
      return;
    }
    out.println();
    out.println(name);
    out.flush();
    long begun = System.nanoTime();
    Map<String, Object> figures = new LinkedHashMap<>();
    try {
      Map<String, Object> measured = action.run();
      figures.put("seconds", seconds(begun));
      figures.putAll(measured);
      report.add(new Report.Step(name, true, figures));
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
