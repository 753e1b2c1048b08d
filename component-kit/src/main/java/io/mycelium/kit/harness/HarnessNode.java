package io.mycelium.kit.harness;

import io.mycelium.api.Audit;
import io.mycelium.api.ComponentId;
import io.mycelium.api.HttpRoutes;
import io.mycelium.api.Kubernetes;
import io.mycelium.api.NodeId;
import io.mycelium.api.NotAvailableException.Facility;
import io.mycelium.api.Registration;
import io.mycelium.distribution.FileTree;
import io.mycelium.distribution.bundle.Extras;
import io.mycelium.distribution.bundle.Isolation;
import io.mycelium.runtime.LoadRequest;
import io.mycelium.runtime.LoadedSlot;
import io.mycelium.runtime.NodeFacilities;
import io.mycelium.runtime.SlotStorage;
import io.mycelium.runtime.UnloadOutcome;
import io.mycelium.runtime.loader.ClassPathIndex;
import io.mycelium.runtime.port.SlotPorts;
import io.mycelium.runtime.port.StreamPort;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.EnumMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CopyOnWriteArrayList;
import org.jspecify.annotations.Nullable;

/** The node of one test: its isolation tiers, its facilities and its loaded slots. */
final class HarnessNode {
  private static final NodeId SELF = new NodeId("a1".repeat(32));
  private static final long SCRATCH_QUOTA_BYTES = 64L * 1024 * 1024;
  private static final String FILLER = "filled-by-the-harness";

  private final HarnessPlan plan;
  private final Path folder;
  private final CodeUnderTest code;
  private final HarnessTiers tiers;
  private final List<String> log = new CopyOnWriteArrayList<>();
  private final HarnessStore store = new HarnessStore();
  private final HarnessSettings settings;
  private final HarnessMembers members = new HarnessMembers(SELF);
  private final HarnessNetwork network = new HarnessNetwork();
  private final HarnessAudit audit = new HarnessAudit();
  private final HarnessSecrets secrets;
  private final HarnessTasks tasks;
  private final Map<String, HarnessSlot> loaded = new LinkedHashMap<>();
  private final Set<String> started = new HashSet<>();
  private final List<String> leaks = new ArrayList<>();
  private long generation;
  private long offers;

  private HarnessNode(HarnessPlan plan, Path folder, CodeUnderTest code) {
    this.plan = plan;
    this.folder = folder;
    this.code = code;
    tiers = new HarnessTiers(plan.limits(), folder.resolve("process"));
    settings = new HarnessSettings(plan.settings());
    secrets = new HarnessSecrets(code.component());
    tasks = new HarnessTasks(code.component());
  }

  static HarnessNode open(HarnessPlan plan) {
    try {
      Path folder = Files.createTempDirectory("component-harness-");
      try {
        CodeUnderTest code = plan.code().apply(folder.resolve("jars")).with(plan.services());
        HarnessNode node = new HarnessNode(plan, folder, code);
        plan.services().stubs().forEach(node::offer);
        return node;
      } catch (RuntimeException e) {
        FileTree.delete(folder);
        throw e;
      }
    } catch (IOException e) {
      throw new UncheckedIOException("no folder can be made for the test", e);
    }
  }

  CodeUnderTest code() {
    return code;
  }

  HarnessStore store() {
    return store;
  }

  HarnessSettings settings() {
    return settings;
  }

  HarnessMembers members() {
    HarnessTiers.requireLent(code.isolation(), Facility.MEMBERS);
    return members;
  }

  HarnessSecrets secrets() {
    HarnessTiers.requireLent(code.isolation(), Facility.SECRETS);
    return secrets;
  }

  HarnessTasks tasks() {
    HarnessTiers.requireLent(code.isolation(), Facility.TASKS);
    return tasks;
  }

  HarnessNetwork network() {
    HarnessTiers.requireLent(code.isolation(), Facility.MESSAGING);
    return network;
  }

  HarnessHttp http() {
    HarnessTiers.requireLent(code.isolation(), Facility.HTTP);
    return new HarnessHttp(
        network.exchange(SELF), code.component(), HttpRoutes.Role.ADMIN, Map.of());
  }

  List<Audit.Entry> audit() {
    HarnessTiers.requireLent(code.isolation(), Facility.AUDIT);
    return audit.entries();
  }

  List<String> log() {
    return List.copyOf(log);
  }

  Registration offer(HarnessServices.Stub<?> stub) {
    return stub.offer(tiers.services(), ++offers);
  }

  <S> S service(Class<S> contract, String range) {
    return HarnessServices.of(tiers.services(), contract, range);
  }

  HarnessSlot load(CodeUnderTest what) {
    return load(what, SELF);
  }

  HarnessSlot load(CodeUnderTest what, NodeId node) {
    Isolation isolation = what.isolation().atLeast(plan.isolation());
    if (!what.provides().isEmpty() || !what.requires().isEmpty()) {
      HarnessTiers.requireLent(isolation, Facility.SERVICES);
    }
    if (isolation == Isolation.LAYER && ClassPathIndex.find(what.files()).isEmpty()) {
      BootLayer.requireApi();
    }
    HarnessMetrics metrics = new HarnessMetrics();
    generation++;
    LoadRequest request =
        new LoadRequest(
            what.component(),
            what.version(),
            generation,
            node,
            what.mainClass(),
            what.files(),
            new SlotStorage(
                folder.resolve("scratch-" + generation),
                SCRATCH_QUOTA_BYTES,
                node.equals(SELF) ? data() : folder.resolve("data-" + node),
                plan.dataQuotaBytes()),
            new NodeFacilities(
                (level, line) -> log.add(level + " " + line),
                lent(Facility.KEY_VALUE, store),
                lent(Facility.CONFIGURATION, settings),
                lent(Facility.METRICS, metrics),
                lent(Facility.MEMBERS, members.seenFrom(node)),
                lent(Facility.PROCESSES, tiers.programs(what.component())),
                ports(what, node)),
            what.memoryBytes(),
            what.provides(),
            what.requires());
    try {
      LoadedSlot component = tiers.tier(isolation).load(request);
      HarnessSlot slot =
          new HarnessSlot(
              component,
              isolation,
              metrics,
              plan.unloadLimit(),
              folder.resolve("attempts-" + request.generation()));
      loaded.put(slot.name(), slot);
      started.add(slot.name());
      return slot;
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      throw new AssertionError("the load was interrupted", e);
    }
  }

  private SlotPorts ports(CodeUnderTest what, NodeId node) {
    ComponentId component = what.component();
    StreamPort streams = network.exchange(node).port(component);
    Map<Facility, Object> ports = new EnumMap<>(Facility.class);
    ports.put(Facility.MESSAGING, streams);
    ports.put(Facility.HTTP, streams);
    ports.put(Facility.SECRETS, secrets.port());
    ports.put(Facility.IDENTITY, network.identity(component, node));
    ports.put(Facility.ENDPOINTS, network.endpoints(component, node, members));
    ports.put(
        Facility.AUDIT,
        audit.port(component, node, what.permissions().contains(Extras.READ_AUDIT)));
    if (what.permissions().contains(Extras.SUBMIT_TASKS)) {
      ports.put(Facility.TASKS, tasks.port());
    }
    if (what.permissions().contains(Extras.KUBERNETES)) {
      Kubernetes cluster =
          () ->
              secrets
                  .port()
                  .read("kubernetes")
                  .map(text -> new String(text, StandardCharsets.UTF_8));
      ports.put(Facility.KUBERNETES, cluster);
    }
    ports.keySet().removeAll(plan.lacking());
    return new SlotPorts(ports);
  }

  private <F> @Nullable F lent(Facility facility, F given) {
    return plan.lacking().contains(facility) ? null : given;
  }

  /** Unloads a slot, and records a leak if the unload is not verified. */
  UnloadOutcome unload(HarnessSlot slot) {
    UnloadOutcome outcome = slot.unload();
    if (loaded.remove(slot.name()) != null && outcome instanceof UnloadOutcome.Leaked(var path)) {
      String hint = slot.isolation() == Isolation.PROCESS ? "" : BootLayer.softReferenceHint();
      leaks.add(
          "the unload of %s was not verified within %s; suspected references: %s%s"
              .formatted(slot.name(), plan.unloadLimit(), path, hint));
    }
    return outcome;
  }

  private Path data() {
    return folder.resolve("data");
  }

  void fillData() {
    try (var file = new java.io.RandomAccessFile(data().resolve(FILLER).toFile(), "rw")) {
      // A sparse file is enough, because the quota counts only its length.
      file.setLength(plan.dataQuotaBytes() + 1);
    } catch (IOException e) {
      throw new UncheckedIOException("the data directory can't be filled", e);
    }
  }

  void freeData() {
    try {
      Files.deleteIfExists(data().resolve(FILLER));
    } catch (IOException e) {
      throw new UncheckedIOException("the data directory can't be freed", e);
    }
  }

  /** Unloads the remaining slots; returns a description of all leaks, if there are any. */
  Optional<String> close() {
    List.copyOf(loaded.values()).forEach(this::unload);
    network.close();
    for (String slot : tiers.leaked()) {
      if (!started.contains(slot)) {
        leaks.add(slot + " failed to start and is still in memory");
      }
    }
    for (long process : tiers.close()) {
      leaks.add("process %d of a component did not end when it was killed".formatted(process));
    }
    try {
      FileTree.delete(folder);
    } catch (IOException e) {
      leaks.add("files of the component can't be deleted: " + e);
    }
    return leaks.isEmpty() ? Optional.empty() : Optional.of(String.join("\n", leaks));
  }
}
