package io.mycelium.node.boot;

import io.mycelium.actors.capability.Capability;
import io.mycelium.actors.capability.CapabilityBoard;
import io.mycelium.actors.capability.CapabilityExchange;
import io.mycelium.node.capability.CapabilityProbe;
import io.mycelium.node.settings.DeclaredCapabilities;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.atomic.AtomicReference;

/** Probes this node's capabilities periodically, and exchanges them with the other nodes. */
final class CapabilityWiring {
  private static final Duration PROBE_EVERY = Duration.ofSeconds(10);
  private static final Duration EXCHANGE_EVERY = Duration.ofSeconds(5);

  private CapabilityWiring() {}

  static void start(NodeContext context, CapabilityBoard board) {
    List<String> declared = DeclaredCapabilities.from(context.system().settings().config());
    CapabilityProbe probe =
        new CapabilityProbe(
            Path.of("/"), System.getenv().getOrDefault("PATH", ""), System.getProperty("os.arch"));
    AtomicReference<List<Capability>> latest = new AtomicReference<>(probe.probe(declared));
    context.repeat(
        PROBE_EVERY,
        PROBE_EVERY,
        () -> context.blocking().execute(() -> latest.set(probe.probe(declared))));
    context.spawn(
        "capabilities",
        CapabilityExchange.create(context.node(), latest::get, board, EXCHANGE_EVERY));
  }
}
