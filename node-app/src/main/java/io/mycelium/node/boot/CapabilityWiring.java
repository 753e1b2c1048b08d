package io.mycelium.node.boot;

import io.mycelium.actors.capability.Capability;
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

  static void start(NodeContext context) {
    List<String> declared = DeclaredCapabilities.from(context.system().settings().config());
    CapabilityProbe probe =
        new CapabilityProbe(
            Path.of("/"), System.getenv().getOrDefault("PATH", ""), System.getProperty("os.arch"));
    AtomicReference<List<Capability>> latest = new AtomicReference<>(probe.probe(declared));
    context.repeatBlocking("probing", PROBE_EVERY, () -> latest.set(probe.probe(declared)));
    context.spawn(
        "capabilities",
        CapabilityExchange.create(
            context.node(), latest::get, context.spores().capabilities(), EXCHANGE_EVERY));
  }
}
