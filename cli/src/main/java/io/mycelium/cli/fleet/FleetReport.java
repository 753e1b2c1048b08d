package io.mycelium.cli.fleet;

import io.mycelium.cli.client.Contexts;
import io.mycelium.cli.client.SandboxNotes;
import io.mycelium.cli.output.TerminalText;
import io.mycelium.fleet.operator.Durations;
import io.mycelium.fleet.operator.RefusedException;
import io.mycelium.machine.identity.FleetDirectory;
import io.mycelium.machine.identity.FleetMember;
import io.mycelium.machine.identity.Machine;
import io.mycelium.machine.warden.KeptPort;
import io.mycelium.machine.warden.StartWait;
import io.mycelium.machine.warden.WardenState;
import java.io.PrintWriter;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** Prints the progress of a fleet's start: each node once, and any problem that stops one. */
final class FleetReport {
  private final PrintWriter out;
  private final PrintWriter err;
  private final Set<String> shown = new HashSet<>();
  private boolean complete;
  private @Nullable String refusal;

  FleetReport(PrintWriter out, PrintWriter err) {
    this.out = out;
    this.err = err;
  }

  /** Prints the changes since the last call. */
  synchronized void show(WardenState state) {
    Path root = Path.of(state.root());
    boolean advertised = Machine.of(root).isPresent();
    Optional<FleetDirectory> machine = advertised ? FleetDirectory.open(root) : Optional.empty();
    if (!advertised) {
      warnOfFew(state.nodes().size());
    }
    for (WardenState.NodeState node : state.nodes()) {
      if (node.isReady() && shown.add(node.name() + " " + node.pid())) {
        out.println(
            "READY %s %s process %d %s"
                .formatted(node.name(), node.node(), node.pid(), node.http())
                .strip());
        warnOfOtherPort(new KeptPort(root, node.name()), node.http());
        if (advertised) {
          showUrl(root, node.name());
        }
      }
      machine
          .flatMap(here -> StartWait.of(here.node(node.name()), node))
          .filter(shown::add)
          .map(TerminalText::line)
          .ifPresent(err::println);
      String problem =
          "%s can't run: %s".formatted(node.name(), Durations.inMessage(node.problem()));
      if (!node.problem().isEmpty() && shown.add(problem)) {
        // A node that is held down is not waited for.
        if (!complete && refusal == null && !node.isHeld()) {
          refusal = problem;
        } else {
          err.println(problem);
        }
      }
    }
    if (!complete && isComplete(state)) {
      complete = true;
      FleetDirectory.open(root).ifPresent(here -> warnOnceStarted(here, state));
    }
    out.flush();
    err.flush();
  }

  /** Whether all nodes are ready that are not held down. */
  static boolean isComplete(WardenState state) {
    return state.nodes().stream().allMatch(node -> node.isReady() || node.isHeld());
  }

  /** Refuses a machine whose nodes are all kept stopped for a problem. */
  static void requireOneRunning(WardenState state) {
    if (state.nodes().stream().allMatch(node -> node.isHeld() && !node.problem().isEmpty())) {
      throw new RefusedException(
          "no node runs; the warden (process %d) keeps them stopped for the reason above, until 'mycelium down'"
              .formatted(state.pid()));
    }
  }

  /** The problem that kept a node from running before all of them had run once. */
  synchronized Optional<String> refusal() {
    return Optional.ofNullable(refusal);
  }

  private void warnOnceStarted(FleetDirectory here, WardenState state) {
    List<String> ready =
        state.nodes().stream()
            .filter(WardenState.NodeState::isReady)
            .map(WardenState.NodeState::name)
            .toList();
    Stream.concat(
            SandboxNotes.of(here, ready).stream(),
            OtherContext.warning(here, Contexts.ofUser(), System.getenv())
                .filter(_ -> !here.isWorker())
                .stream())
        .forEach(warning -> err.println("warning: " + warning));
  }

  private void showUrl(Path root, String name) {
    FleetMember.readCopy(FleetDirectory.open(root).orElseThrow().node(name)).stream()
        .filter(member -> member.name().equals(name) && !member.worker())
        .forEach(
            member ->
                err.println("%s is at %s%s".formatted(name, member.api(), joinHint(root, member))));
  }

  /** Only the founder has a token for the first command. */
  private static String joinHint(Path root, FleetMember member) {
    String worker = Machine.of(root).filter(Machine::embedded).isPresent() ? " --worker" : "";
    return Files.notExists(root.resolve("client.json"))
        ? ""
        : "; to add a machine, run 'mycelium join-token create%s >token', copy that file, and run there 'mycelium join %s --token-file token%s'"
            .formatted(worker, member.api(), worker);
  }

  private void warnOfOtherPort(KeptPort kept, String address) {
    int port = kept.read();
    if (port != 0 && !address.endsWith(":" + port)) {
      err.println(
          "%s: its port %d is in use, so its API is at %s for now; delete %s to let it keep another"
              .formatted(kept.node(), port, address, kept.file()));
    }
  }

  private void warnOfFew(int nodes) {
    if (nodes == 1 && shown.add("few")) {
      err.println(
          "one node: tolerates no failure; the fleet is down while the node is down,"
              + " and tasks can't move");
    } else if (nodes == 2 && shown.add("few")) {
      err.println(
          "two nodes: tolerates a crash that the warden observes; if the nodes only lose"
              + " contact, the one with the lower address continues and the other stops");
    } else if (shown.add("few")) {
      err.println(
          "%d nodes: tolerates the crash or unreachability of fewer than half of them"
              .formatted(nodes));
    }
  }
}
