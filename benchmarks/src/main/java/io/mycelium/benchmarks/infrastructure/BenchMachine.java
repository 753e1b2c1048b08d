package io.mycelium.benchmarks.infrastructure;

import com.fasterxml.jackson.databind.JsonNode;
import io.mycelium.benchmarks.fixture.HttpLoad;
import io.mycelium.cli.startup.RunFailedException;
import io.mycelium.testbed.Fleet;
import io.mycelium.testbed.FleetNode;
import io.mycelium.testbed.TaskOrder;
import io.mycelium.testbed.Waiting;
import java.time.Duration;
import java.util.Map;
import java.util.Optional;
import java.util.regex.Pattern;

/** The test guest as a machine of a fleet, observed through its console. */
final class BenchMachine {
  private static final Duration WINDOW = Duration.ofSeconds(4);
  private static final Pattern SWEEP = Pattern.compile("sweep (\\d+)\\s");
  private static final Pattern BOOT = Pattern.compile("count \\d+ boot (\\w{8})\\s");
  private static final Pattern REPLICA = Pattern.compile("replicas: (\\w{64})");

  private final Fleet fleet;
  private final String name;
  private final String task;
  private final String boot;
  private FleetNode host;

  /** Starts the machine on the first node, and waits until its guest works. */
  BenchMachine(Fleet fleet, String name, int replicas) {
    this.fleet = fleet;
    this.name = name;
    host = fleet.nodes().getFirst();
    String spec =
        """
        name: %s
        memory: %d MiB
        accelerator: tcg
        kernel: {file: vmlinuz, initrd: initrd, arguments: "%s"}
        replicas: %d
        epochsPerSecond: 10
        """
            .formatted(name, VmBench.MEMORY_MIB, VmBench.KERNEL_ARGUMENTS, replicas);
    task = fleet.tasks().submit(order("host", Map.of("spec", spec, "on", host.id())));
    fleet.tasks().await(task, "at work", Waiting.LIMIT, _ -> VmBench.hasSwept(console(host)));
    boot = Waiting.awaitPresent("the boot id", Waiting.LIMIT, () -> last(BOOT, console(host)));
  }

  private static TaskOrder order(String operation, Map<String, Object> input) {
    return TaskOrder.running("vm-manager", operation).with(input);
  }

  /** The recent output; empty if the guest is not on this node. */
  private String console(FleetNode node) {
    String path = "/components/vm-manager/machines/%s/console".formatted(name);
    return node.api().get(path).body().path("text").asText();
  }

  private static Optional<String> last(Pattern pattern, String text) {
    return pattern.matcher(text).results().map(it -> it.group(1)).reduce((_, next) -> next);
  }

  /** How often a second the guest rewrites its buffer. */
  double sweepsPerSecond() {
    long before = sweeps();
    long start = System.nanoTime();
    HttpLoad.pause(WINDOW);
    return (double) (sweeps() - before) * 1e9 / (double) (System.nanoTime() - start);
  }

  private long sweeps() {
    return Long.parseLong(
        Waiting.awaitPresent("a sweep", Waiting.LIMIT, () -> last(SWEEP, console(host))));
  }

  /** The number of the last epoch that the replica has confirmed. */
  long epoch() {
    JsonNode status = fleet.tasks().run(TaskOrder.running("distributed-ram", "status").on(host));
    return status.findPath("committedEpoch").asLong();
  }

  /** Moves the machine between the first two nodes, and returns the times that it reports. */
  JsonNode migrate() {
    return migrate(fleet.others(host).getFirst());
  }

  /** Moves the machine to the node of its replica, which lacks only the last epoch. */
  JsonNode migrateToReplica() {
    return migrate(awaitReplica());
  }

  private JsonNode migrate(FleetNode target) {
    JsonNode result = fleet.tasks().run(order("migrate", Map.of("name", name, "to", target.id())));
    awaitOn(target);
    fleet
        .tasks()
        .await(
            task,
            "on " + target,
            Waiting.LIMIT,
            facts -> facts.path("node").asText().equals(target.id()));
    return result;
  }

  /** Waits for a replica that has an epoch, on another node than the host. */
  FleetNode awaitReplica() {
    return Waiting.awaitPresent(
        "a replica of " + name,
        Waiting.LIMIT,
        () ->
            fleet
                .tasks()
                .described(task)
                .flatMap(facts -> last(REPLICA, facts.toString()))
                .filter(id -> !id.equals(host.id()))
                .map(fleet::nodeOfId));
  }

  /** The seconds from {@code kill -9} of the host's node to the guest's next line elsewhere. */
  double failOver() {
    FleetNode replica = awaitReplica();
    long start = System.nanoTime();
    host.kill();
    awaitOn(replica);
    return (double) (System.nanoTime() - start) / 1e9;
  }

  private void awaitOn(FleetNode node) {
    String seen =
        Waiting.awaitPresent(
            "the guest on " + node, Waiting.LIMIT, () -> last(BOOT, console(node)));
    if (!seen.equals(boot)) {
      throw new RunFailedException("the guest has rebooted on " + node);
    }
    host = node;
  }

  void stop() {
    fleet.tasks().cancel(task);
    Waiting.awaitTrue("the end of " + name, Waiting.LIMIT, () -> console(host).isEmpty());
  }
}
