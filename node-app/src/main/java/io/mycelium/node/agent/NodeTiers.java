package io.mycelium.node.agent;

import io.mycelium.actors.agent.slot.Tiers;
import io.mycelium.distribution.bundle.Isolation;
import io.mycelium.machine.settings.NodeSettings;
import io.mycelium.node.wiring.NodeContext;
import io.mycelium.runtime.RuntimeLimits;
import io.mycelium.runtime.confinement.Confinement;
import io.mycelium.runtime.confinement.LeaseFiles;
import io.mycelium.runtime.layer.ComponentRuntime;
import io.mycelium.runtime.process.host.ProcessTier;
import io.mycelium.runtime.services.ServiceEndpoint;
import io.mycelium.runtime.supervisor.SupervisedFolder;
import io.mycelium.runtime.wasm.WasmTier;
import java.nio.file.Path;
import java.security.SecureRandom;
import java.time.InstantSource;
import java.util.HexFormat;
import java.util.Map;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** The tiers of isolation that a node has. */
final class NodeTiers {
  private static final int MARK_BYTES = 16;

  private NodeTiers() {}

  /**
   * All tiers, as the settings configure them.
   *
   * @param runtime loads into this JVM
   * @param confinement applies the operating system's limits to processes, where possible
   */
  static Tiers of(NodeContext context, ComponentRuntime runtime, Confinement confinement) {
    NodeSettings settings = context.settings();
    return new Tiers(
        settings.isolation(),
        Map.of(
            Isolation.LAYER,
            runtime,
            Isolation.PROCESS,
            processes(context, runtime.services(), confinement),
            Isolation.WASM,
            new WasmTier(runtime, settings.modules(), InstantSource.system())));
  }

  private static ProcessTier processes(
      NodeContext context, ServiceEndpoint services, Confinement confinement) {
    Path folder = context.folders().processes();
    SecureRandom random = new SecureRandom();
    ProcessTier tier =
        new ProcessTier(
            new ProcessTier.Settings(
                folder,
                new LeaseFiles(folder).owner(context.node().value()),
                context.settings().processes(),
                RuntimeLimits.DEFAULTS,
                services,
                context.blocking(),
                confinement,
                System::nanoTime,
                () -> {
                  byte[] mark = new byte[MARK_BYTES];
                  random.nextBytes(mark);
                  return HexFormat.of().formatHex(mark);
                }));
    Logger log = LoggerFactory.getLogger(NodeTiers.class);
    log.info("processes of components: {}", tier.describe());
    var _ =
        tier.endLeftovers(SupervisedFolder.allIn(context.folders().attempts()))
            .thenAccept(
                left -> {
                  if (!left.isEmpty()) {
                    log.warn("processes {} from an earlier start do not exit", left);
                  }
                });
    return tier;
  }
}
