package io.mycelium.services.network;

import io.mycelium.api.ComponentContext;
import java.time.Duration;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.Callable;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;

/** Finds out which parts of the fleet answer this node. */
record FleetProbe(ComponentContext context) {
  static final String EVENT_LOG = "the event log";

  /** Well below the shortest lease of a node, so that a change is reverted before that ends. */
  private static final Duration LIMIT = Duration.ofSeconds(4);

  private static final int MAX_NODES = 8;

  /** A check for the event log and some other nodes, by what it reaches. */
  Map<String, Callable<Object>> checks() {
    Map<String, Callable<Object>> checks = new TreeMap<>();
    // The node reads audit events over its own connection to the store.
    checks.put(EVENT_LOG, () -> context.audit().read(Long.MAX_VALUE - 1));
    context.members().all().stream()
        .filter(member -> member.reachable() && !member.node().equals(context.node()))
        .limit(MAX_NODES)
        .forEach(
            member ->
                checks.put(
                    "node " + member.node().shortForm(),
                    () -> new AgentCalls(context).call(member.node(), AgentCalls.PING, Map.of())));
    return checks;
  }

  /** Those of the checks that pass in time. */
  Map<String, Callable<Object>> passing(Map<String, Callable<Object>> checks)
      throws InterruptedException {
    // Not cancelled when late: an interrupt could close a connection that the node shares.
    Map<String, Future<Object>> running = new TreeMap<>();
    checks.forEach((name, check) -> running.put(name, context.executor().submit(check)));
    long end = System.nanoTime() + LIMIT.toNanos();
    Map<String, Callable<Object>> passed = new TreeMap<>(checks);
    for (Map.Entry<String, Future<Object>> each : running.entrySet()) {
      try {
        each.getValue().get(end - System.nanoTime(), TimeUnit.NANOSECONDS);
      } catch (ExecutionException | TimeoutException e) {
        passed.remove(each.getKey());
      }
    }
    return passed;
  }
}
