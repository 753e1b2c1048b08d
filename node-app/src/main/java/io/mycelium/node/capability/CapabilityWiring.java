package io.mycelium.node.capability;

import io.mycelium.actors.capability.Capability;
import io.mycelium.actors.capability.CapabilityExchange;
import io.mycelium.actors.capability.NodeDisk;
import io.mycelium.actors.capability.NodeOffer;
import io.mycelium.distribution.bundle.Platform;
import io.mycelium.distribution.file.FileLimits;
import io.mycelium.machine.settings.DeclaredCapabilities;
import io.mycelium.machine.settings.FileSettings;
import io.mycelium.machine.settings.OfferSettings;
import io.mycelium.node.wiring.NodeContext;
import java.io.File;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Supplier;
import java.util.stream.Stream;

/** Probes this node's capabilities periodically, and exchanges them with the other nodes. */
public final class CapabilityWiring {
  private static final Duration PROBE_EVERY = Duration.ofSeconds(10);
  private static final Duration EXCHANGE_EVERY = Duration.ofSeconds(5);

  private CapabilityWiring() {}

  /** Probes once, which blocks, and then periodically. */
  public static void start(
      NodeContext context,
      Supplier<List<Capability>> confinement,
      Supplier<Capability> kubernetes) {
    Supplier<List<String>> declared = context.live().reading(DeclaredCapabilities::from);
    CapabilityProbe probe =
        new CapabilityProbe(
            Path.of("/"), System.getenv().getOrDefault("PATH", ""), System.getProperty("os.arch"));
    Supplier<List<Capability>> probed = () -> with(probe.probe(declared.get()), confinement.get());
    AtomicReference<List<Capability>> latest = new AtomicReference<>(probed.get());
    context.repeatBlocking("probing", PROBE_EVERY, () -> latest.set(probed.get()));
    Supplier<NodeOffer> offered = context.live().reading(OfferSettings::from);
    Supplier<NodeDisk> disk = watchDisk(context);
    context.spawn(
        "capabilities",
        CapabilityExchange.create(
            context.node(),
            () ->
                with(latest.get(), List.of(kubernetes.get(), Capability.ofPlatform(Platform.HERE))),
            () ->
                offered
                    .get()
                    .with(disk.get(), context.spores().capabilities().ownProgramBytes())
                    .leavingForTasks(context.spores().capabilities().ownMaxTaskBytes())
                    .certifiedUntil(context.self().certificateEnd()),
            context.spores().capabilities(),
            EXCHANGE_EVERY));
  }

  private static Supplier<NodeDisk> watchDisk(NodeContext context) {
    File folder = context.folders().root().toFile();
    Supplier<FileLimits> limits = context.live().reading(FileSettings::from);
    Supplier<NodeDisk> measured =
        () ->
            new NodeDisk(
                folder.getUsableSpace(),
                folder.getTotalSpace(),
                limits.get().keepFreeBytes(),
                context.settings().cache().maxBytes());
    AtomicReference<NodeDisk> latest = new AtomicReference<>(measured.get());
    context.repeatBlocking(
        "measuring the disk",
        EXCHANGE_EVERY,
        () -> latest.set(latest.get().orChanged(measured.get())));
    return latest::get;
  }

  /** A capability of that name is in the list if it was declared, and then stays. */
  private static List<Capability> with(List<Capability> probed, List<Capability> more) {
    Map<String, Capability> byName = new TreeMap<>();
    Stream.concat(probed.stream(), more.stream())
        .forEach(each -> byName.putIfAbsent(each.name(), each));
    return List.copyOf(byName.values());
  }
}
