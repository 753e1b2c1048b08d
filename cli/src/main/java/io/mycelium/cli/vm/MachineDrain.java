package io.mycelium.cli.vm;

import io.mycelium.cli.output.Display;
import io.mycelium.cli.output.TerminalText;
import io.mycelium.fleet.client.ApiClient;
import io.mycelium.fleet.operator.RefusedException;
import java.io.PrintWriter;
import java.time.Duration;
import java.util.HashSet;
import java.util.Map;
import java.util.Set;

/**
 * Migrates the machines of a drained node. Moving a machine's task instead would end the lease that
 * keeps {@code vm-manager} loaded there, and lose a guest whose migration outlasts the idle grace.
 */
public final class MachineDrain {
  private final MachineTasks tasks;

  /** Progress and failures go to {@code err}. */
  public MachineDrain(ApiClient client, Display display, PrintWriter err) {
    tasks = new MachineTasks(client, display, err);
  }

  /** Returns the tasks of the machines that stay on the node, and must not be moved. */
  public Set<String> migrateOff(String node, Duration limit) throws InterruptedException {
    Set<String> staying = new HashSet<>();
    for (Machine listed : tasks.all()) {
      if (!listed.isOver() && listed.node().equals(node)) {
        Machine machine = Machine.of(tasks.task(listed.task()));
        if (machine.hasLocalGuest() && !migrate(machine, limit)) {
          staying.add(machine.task());
        }
      }
    }
    return staying;
  }

  private boolean migrate(Machine machine, Duration limit) throws InterruptedException {
    report("migrating machine " + machine.name());
    try {
      // Without a target, the machine goes to the node on which this operation is placed.
      var _ =
          tasks.run(
              "migrate",
              Map.of("name", machine.name(), "seconds", Math.max(1, limit.toSeconds())),
              Map.of("requires", "qemu", "not-on", machine.node()),
              limit);
      return true;
    } catch (RefusedException e) {
      report("machine %s stays: %s".formatted(machine.name(), e.getMessage()));
      return false;
    }
  }

  private void report(String line) {
    tasks.err().printf("%s%n", TerminalText.line(line)).flush();
  }
}
