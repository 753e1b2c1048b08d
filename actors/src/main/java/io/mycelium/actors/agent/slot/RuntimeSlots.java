package io.mycelium.actors.agent.slot;

import io.mycelium.actors.agent.runner.SlotTasks;
import io.mycelium.actors.capability.Capability;
import io.mycelium.actors.capability.MissingModules;
import io.mycelium.api.Component;
import io.mycelium.api.ComponentId;
import io.mycelium.api.Configuration;
import io.mycelium.api.NodeId;
import io.mycelium.api.Version;
import io.mycelium.distribution.bundle.ConfidentialFiles;
import io.mycelium.distribution.bundle.Extras;
import io.mycelium.distribution.bundle.Isolation;
import io.mycelium.distribution.bundle.Manifest;
import io.mycelium.distribution.bundle.Platform;
import io.mycelium.distribution.bundle.Program;
import io.mycelium.distribution.bundle.Service;
import io.mycelium.distribution.bundle.VerifiedManifest;
import io.mycelium.distribution.cache.CacheException;
import io.mycelium.distribution.cache.CachedBundle;
import io.mycelium.distribution.cache.ComponentDiskCache;
import io.mycelium.distribution.trust.KeyFiles;
import io.mycelium.distribution.trust.VerificationException;
import io.mycelium.runtime.AttemptResult;
import io.mycelium.runtime.LoadException;
import io.mycelium.runtime.LoadRequest;
import io.mycelium.runtime.LoadedSlot;
import io.mycelium.runtime.NodeFacilities;
import io.mycelium.runtime.RunningTask;
import io.mycelium.runtime.SlotStorage;
import io.mycelium.runtime.Tier;
import io.mycelium.runtime.UnloadOutcome;
import io.mycelium.runtime.exec.ProgramTier;
import io.mycelium.runtime.fetch.Wanted;
import io.mycelium.runtime.layer.LoadedComponent;
import io.mycelium.runtime.mask.ReadSecrets;
import io.mycelium.runtime.memory.MemoryFigure;
import io.mycelium.runtime.services.Contract;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Function;

/** Slots in some tier: each bundle is checked against its chunks, unpacked and loaded by itself. */
public final class RuntimeSlots implements Slots {
  /**
   * The directories of slots.
   *
   * @param unpacked the jars of loaded bundles
   * @param scratch one folder for each slot
   * @param data one folder for each component
   * @param groups the keys of the groups that this node belongs to
   * @param quotas the most that the scratch and data folders may hold
   */
  public record Folders(Path unpacked, Path scratch, Path data, Path groups, StorageQuotas quotas) {
    /** With the same quotas for all components. */
    public Folders(
        Path unpacked,
        Path scratch,
        Path data,
        Path groups,
        long scratchQuotaBytes,
        long dataQuotaBytes) {
      this(unpacked, scratch, data, groups, StorageQuotas.fixed(dataQuotaBytes, scratchQuotaBytes));
    }
  }

  private static final NodeCapabilities HERE =
      new NodeCapabilities(Component.API_VERSION, Platform.HERE);

  private final NodeId node;
  private final Tiers tiers;
  private final ComponentDiskCache cache;
  private final Function<Wanted, Optional<VerifiedManifest>> releases;
  private final Function<Manifest, NodeFacilities> facilities;
  private final Folders folders;
  private final ImageTrees images;
  private final MissingModules missingModules = new MissingModules();
  private final StartedComponents started = new StartedComponents();

  /** The settings of each component that was loaded, which include a task's dependencies. */
  private final Map<ComponentId, Configuration> configurations = new ConcurrentHashMap<>();

  /**
   * @param tiers where components are loaded
   * @param releases the verified manifest of the wanted release
   * @param facilities the node's services for a component
   */
  public RuntimeSlots(
      NodeId node,
      Tiers tiers,
      ComponentDiskCache cache,
      Function<Wanted, Optional<VerifiedManifest>> releases,
      Function<Manifest, NodeFacilities> facilities,
      Folders folders) {
    this.node = node;
    this.tiers = tiers;
    this.cache = cache;
    this.releases = releases;
    this.facilities = facilities;
    this.folders = folders;
    this.images = new ImageTrees(cache);
    // Deletes the leftovers of a crash: none is loaded, and they may hold decrypted files.
    new UnpackedFolder(folders.unpacked()).delete();
  }

  @Override
  public Loaded load(Wanted wanted) {
    VerifiedManifest manifest =
        releases
            .apply(wanted)
            .filter(release -> release.manifest().root().equals(wanted.root()))
            .orElseThrow(
                () ->
                    new SlotException(
                        "no release %s %s has the root %s"
                            .formatted(wanted.component(), wanted.version(), wanted.root())));
    Optional<String> refusal = HERE.refusal(manifest.manifest());
    if (refusal.isPresent()) {
      throw new SlotException(refusal.get());
    }
    String slot = wanted.component() + "-" + wanted.generation();
    SlotStorage storage = storage(manifest.manifest(), slot);
    IsolationPolicy.Choice choice = isolation(wanted, manifest.manifest());
    if (choice.isolation() == Isolation.WASM && hasServices(manifest.manifest())) {
      throw new SlotException(
          ("%s %s offers or requires services but must run in the tier %s (%s): only the"
                  + " tiers layer and process support services")
              .formatted(
                  wanted.component(), wanted.version(), choice.isolation().text(), choice.why()));
    }
    UnpackedFolder unpacked = new UnpackedFolder(folders.unpacked().resolve(slot));
    ReadSecrets secrets = new ReadSecrets();
    boolean isInUse = false;
    try {
      CachedBundle bundle =
          cache
              .open(wanted.root())
              .orElseThrow(
                  () -> SlotException.passing("bundle %s is not on disk".formatted(wanted.root())));
      boolean isProgram = choice.isolation() == Isolation.PROGRAM;
      List<Path> code = code(bundle, manifest, choice, unpacked);
      LoadRequest request = request(wanted, manifest, code, storage, secrets);
      Optional.ofNullable(request.facilities().configuration())
          .ifPresent(values -> configurations.put(wanted.component(), values));
      LoadedSlot loaded = tiers.tier(choice).load(request);
      isInUse = true;
      if (!isProgram) {
        started.add(loaded);
      }
      return new Working(
          loaded,
          unpacked,
          new IsolationPolicy.Choice(choice.isolation(), loaded.confinement().orElse(choice.why())),
          mostCounted(wanted, manifest.manifest()),
          manifest.manifest().declaration().linksInputs(),
          new RuntimeTasks(
              loaded,
              manifest.manifest().declaration().healthChecks(),
              manifest.manifest().program().map(Program::fixedPort).orElse(0),
              isProgram ? text -> text : text -> missingModules.failed(wanted.root(), text),
              secrets,
              new BaselineSettings(wanted.component(), configurations, isProgram),
              started),
          secrets,
          started);
    } catch (LoadException e) {
      isInUse = e.left().isPresent();
      throw SlotException.refused(
          e,
          missingModules.failed(wanted.root(), secrets.masked(e.coded())),
          choice.isolation() == Isolation.LAYER
              && e.reason() == LoadException.Reason.START_TIMED_OUT,
          e.left()
              .map(
                  left ->
                      new Left(
                          new Working(
                              left.component(),
                              unpacked,
                              choice,
                              Long.MAX_VALUE,
                              false,
                              _ -> RunningTask.ended(AttemptResult.failed("its start has failed")),
                              secrets,
                              started),
                          left.bytes()))
              .orElse(null));
    } catch (CacheException e) {
      throw new SlotException(String.valueOf(e.getMessage()));
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      throw SlotException.passing("the load was interrupted");
    } finally {
      if (!isInUse) {
        unpacked.delete();
      }
    }
  }

  /** The bundles that need a JDK module which this node lacks, as missing capabilities. */
  public List<Capability> capabilities() {
    return missingModules.capabilities();
  }

  /** The components that are loaded. */
  public StartedComponents started() {
    return started;
  }

  /** What the tier loads: jars, a module, the folder of a program, or the tree of an image. */
  private List<Path> code(
      CachedBundle bundle,
      VerifiedManifest manifest,
      IsolationPolicy.Choice choice,
      UnpackedFolder unpacked) {
    if (manifest.manifest().image().isPresent()
        && tiers.tier(choice) instanceof ProgramTier programs) {
      return List.of(unpacked.use(images.of(bundle, manifest, programs)));
    }
    unpacked.delete();
    unpacked.countIn(cache, bundle, manifest.manifest());
    List<Path> files = extract(bundle, manifest, unpacked.path());
    return choice.isolation() == Isolation.PROGRAM
        ? List.of(unpacked.path())
        : files.stream()
            .filter(file -> file.toString().endsWith(choice.isolation().codeSuffix()))
            .toList();
  }

  /** The files of a bundle; those that are encrypted are deciphered here and nowhere else. */
  private List<Path> extract(CachedBundle bundle, VerifiedManifest manifest, Path unpacked) {
    List<Path> files = bundle.extract(manifest, unpacked);
    try {
      if (ConfidentialFiles.isIn(manifest.manifest())) {
        ConfidentialFiles.decrypt(
            manifest.manifest(), unpacked, KeyFiles.readGroups(folders.groups()));
      }
      manifest.manifest().restoreIn(unpacked, cache.limits().keepFreeBytes());
      return files;
    } catch (VerificationException e) {
      String why = String.valueOf(e.getMessage());
      throw e.reason() == VerificationException.Reason.UNKNOWN_KEY
          ? SlotException.withoutKey(why)
          : new SlotException(why);
    } catch (IOException e) {
      throw new SlotException(String.valueOf(e.getMessage()));
    }
  }

  @Override
  public Optional<String> refusal(Wanted wanted) {
    return releases.apply(wanted).map(VerifiedManifest::manifest).flatMap(this::unreadable);
  }

  /** The manifest says whether a bundle is encrypted; only the bundle says for which groups. */
  private Optional<String> unreadable(Manifest manifest) {
    try {
      return ConfidentialFiles.isIn(manifest) && KeyFiles.readGroups(folders.groups()).isEmpty()
          ? Optional.of(
              "%s %s is encrypted for groups, and this node belongs to none: no key is in %s"
                  .formatted(manifest.component(), manifest.version(), folders.groups()))
          : Optional.empty();
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  @Override
  public Demand demand(Wanted wanted) {
    return releases
        .apply(wanted)
        .map(VerifiedManifest::manifest)
        .map(manifest -> new Demand(memoryBytes(wanted, manifest), manifest.publisher().toString()))
        .orElse(Demand.UNKNOWN);
  }

  private long memoryBytes(Wanted wanted, Manifest manifest) {
    Tier tier = tiers.tiers().get(isolation(wanted, manifest).isolation());
    return Math.max(manifest.slotMemoryBytes(), tier == null ? 0 : tier.leastBytes());
  }

  private IsolationPolicy.Choice isolation(Wanted wanted, Manifest manifest) {
    return tiers.policy().choose(wanted.component(), manifest.isolation(), wanted.isolation());
  }

  private static List<Contract> contracts(List<Service> services) {
    return services.stream().map(each -> new Contract(each.contract(), each.range())).toList();
  }

  private static boolean hasServices(Manifest manifest) {
    return !manifest.provides().isEmpty() || !manifest.requires().isEmpty();
  }

  private SlotStorage storage(Manifest manifest, String slot) {
    Extras extras = manifest.declaration().extras();
    return new SlotStorage(
        folders.scratch().resolve(slot),
        folders.quotas().scratch().of(manifest.component(), extras.scratchBytes()),
        folders.data().resolve(manifest.component().value()),
        folders.quotas().data().of(manifest.component(), extras.dataBytes()));
  }

  private LoadRequest request(
      Wanted wanted,
      VerifiedManifest manifest,
      List<Path> code,
      SlotStorage storage,
      ReadSecrets secrets) {
    return new LoadRequest(
        wanted.component(),
        wanted.version(),
        wanted.generation(),
        node,
        manifest.manifest().mainClass(),
        code,
        storage,
        secrets.watch(facilities.apply(manifest.manifest())),
        manifest.manifest().memoryBytes(),
        contracts(manifest.manifest().provides()),
        contracts(manifest.manifest().requires()),
        manifest.manifest().program().orElse(null),
        manifest.manifest().dependencies());
  }

  /** A process counts at most with its declared heap: the node's limit is a share of a heap too. */
  private long mostCounted(Wanted wanted, Manifest manifest) {
    return isolation(wanted, manifest).isolation() == Isolation.PROCESS
            && manifest.memoryBytes() > 0
        ? memoryBytes(wanted, manifest)
        : Long.MAX_VALUE;
  }

  private record Working(
      LoadedSlot component,
      UnpackedFolder unpacked,
      IsolationPolicy.Choice isolation,
      long mostCountedBytes,
      boolean linksInputs,
      SlotTasks tasks,
      ReadSecrets secrets,
      StartedComponents started)
      implements Loaded {
    @Override
    public long ownBytes() {
      return Math.min(Loaded.super.ownBytes(), mostCountedBytes);
    }

    @Override
    public CompletionStage<String> died() {
      return component
          .died()
          .thenApply(
              reason -> {
                started.remove(component);
                unpacked.delete();
                return secrets.masked(reason);
              });
    }

    @Override
    public long memoryBytes() {
      return component.memoryBytes();
    }

    @Override
    public List<MemoryFigure> memory() {
      return component.memory();
    }

    @Override
    public boolean protectsInputs() {
      return linksInputs || component.protectsInputs();
    }

    @Override
    public boolean mayDefer() {
      return component.mayDefer();
    }

    @Override
    public Duration defer(Version next) {
      return component.defer(next);
    }

    @Override
    public CompletionStage<Void> gone() {
      return component instanceof LoadedComponent inThisJvm
          ? inThisJvm.collected().thenAccept(proof -> unpacked.delete())
          : new CompletableFuture<>();
    }

    @Override
    public CompletionStage<Proof> unload(Duration deadline) {
      return component
          .unload(deadline)
          .whenComplete((_, _) -> started.remove(component))
          .thenApply(
              outcome ->
                  switch (outcome) {
                    case UnloadOutcome.Unloaded(long ms, long bytes, long collections) -> {
                      unpacked.delete();
                      yield new Proof.Unloaded(ms, bytes, Math.toIntExact(collections));
                    }
                    case UnloadOutcome.Leaked(String path) -> new Proof.Leaked(path);
                  });
    }
  }
}
