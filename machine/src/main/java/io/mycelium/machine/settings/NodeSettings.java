package io.mycelium.machine.settings;

import com.typesafe.config.Config;
import io.mycelium.actors.agent.slot.IsolationPolicy;
import io.mycelium.actors.agent.slot.StorageQuotas;
import io.mycelium.actors.fleet.PromotionSettings;
import io.mycelium.actors.release.ReleaseLogLimit;
import io.mycelium.distribution.source.SourceSettings;
import io.mycelium.runtime.confinement.ProcessLimits;
import io.mycelium.runtime.exec.ProgramSettings;
import io.mycelium.runtime.wasm.WasmLimits;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;

/**
 * The settings of a node, read from {@code mycelium} in the configuration.
 *
 * @param zone the node's zone; nodes of a zone may fail together
 * @param sources where bundles may come from, after peers and the fleet's own folder
 * @param witnesses the sources of the signatures of the external witnesses that the root names
 * @param cache the settings of the disk cache
 * @param dataPlane the settings for serving bundles to other nodes
 * @param collectionInterval between two collections that are forced to prove an unload
 * @param heapInterval between two measurements of the heap of all components; zero for none
 * @param startLimit how long a start may take before the node gives up
 * @param checkpointInterval between two checkpoints of the event log
 * @param isolation the minimum isolation of components
 * @param processes the limits of components in processes of their own
 * @param modules the limits of WebAssembly components
 * @param programs the settings of components that are programs
 * @param components the settings that components read themselves
 */
public record NodeSettings(
    String zone,
    List<SourceSettings> sources,
    List<SourceSettings> witnesses,
    CacheSettings cache,
    DataPlaneSettings dataPlane,
    Duration collectionInterval,
    Duration heapInterval,
    Duration startLimit,
    Duration checkpointInterval,
    IsolationPolicy isolation,
    ProcessLimits processes,
    WasmLimits modules,
    ProgramSettings programs,
    ComponentValues components) {
  private static final String PROCESS = "mycelium.isolation.process";
  private static final String PROGRAMS = "mycelium.programs";
  private static final String WASM = "mycelium.isolation.wasm";

  public NodeSettings {
    sources = List.copyOf(sources);
    witnesses = List.copyOf(witnesses);
    requirePositive("mycelium.unload.collection-interval", collectionInterval);
    requirePositive("mycelium.start-limit", startLimit);
    requirePositive("mycelium.audit.checkpoint-every", checkpointInterval);
    if (heapInterval.isNegative()) {
      throw new IllegalArgumentException(
          "mycelium.memory.measure-heap-every is %s, it must be 0 or above"
              .formatted(heapInterval));
    }
  }

  public static NodeSettings from(Config config) {
    // The entity reads the limit only when it starts, which is too late to stop the node.
    var _ = ReleaseLogLimit.from(config);
    var _ = PromotionSettings.from(config);
    var _ = ViewSettings.from(config);
    var _ = LogSettings.from(config);
    var _ = StorageQuotas.from(config);
    var _ = FileSettings.from(config);
    var _ = EndpointSettings.from(config);
    var _ = DeclaredCapabilities.from(config);
    var _ = OfferSettings.from(config);
    var _ = LinkSettings.from(config, Path.of(""));
    var _ = KubernetesSettings.from(config, Path.of("node"), true);
    return new NodeSettings(
        config.getString("mycelium.zone"),
        SourceList.of(config, "mycelium.sources"),
        SourceList.of(config, "mycelium.witnesses"),
        CacheSettings.from(config),
        DataPlaneSettings.from(config),
        config.getDuration("mycelium.unload.collection-interval"),
        config.getDuration("mycelium.memory.measure-heap-every"),
        config.getDuration("mycelium.start-limit"),
        config.getDuration("mycelium.audit.checkpoint-every"),
        IsolationPolicy.from(config),
        processes(config),
        modules(config),
        programs(config),
        ComponentValues.from(config.getConfig("mycelium.configuration")));
  }

  private static ProgramSettings programs(Config config) {
    return new ProgramSettings(
        config.getInt(PROGRAMS + ".max-running"),
        config.getBytes(PROGRAMS + ".total-memory"),
        config.getBytes(PROGRAMS + ".default-memory"),
        config.getBytes(PROGRAMS + ".max-disk"),
        config.getDuration(PROGRAMS + ".stop-grace"),
        ProgramSettings.Mode.parse(config.getString(PROGRAMS + ".sandbox")),
        config.getString(PROGRAMS + ".path"),
        config.getStringList(PROGRAMS + ".visible-paths").stream().map(Path::of).toList(),
        HostOfferSettings.from(config),
        config.getDuration(PROGRAMS + ".max-pause"));
  }

  private static WasmLimits modules(Config config) {
    try {
      return new WasmLimits(
          config.getBytes(WASM + ".default-memory"),
          config.getBytes(WASM + ".max-memory"),
          config.getBytes(WASM + ".total-memory"),
          config.getDuration(WASM + ".attempt-limit"));
    } catch (IllegalArgumentException e) {
      throw new IllegalArgumentException(WASM + ": " + e.getMessage(), e);
    }
  }

  private static ProcessLimits processes(Config config) {
    try {
      return new ProcessLimits(
          config.getBytes(PROCESS + ".default-memory"),
          config.getBytes(PROCESS + ".max-memory"),
          config.getDuration(PROCESS + ".start-limit"),
          config.getDuration(PROCESS + ".kill-limit"),
          config.getInt(PROCESS + ".max-pids"),
          config.getInt(PROCESS + ".max-files"));
    } catch (IllegalArgumentException e) {
      throw new IllegalArgumentException(PROCESS + ": " + e.getMessage(), e);
    }
  }

  private static void requirePositive(String key, Duration value) {
    if (!value.isPositive()) {
      throw new IllegalArgumentException("%s is %s, it must be above 0".formatted(key, value));
    }
  }
}
