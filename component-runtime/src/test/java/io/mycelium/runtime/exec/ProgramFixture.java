package io.mycelium.runtime.exec;

import static org.awaitility.Awaitility.await;

import io.mycelium.api.ComponentId;
import io.mycelium.api.NodeId;
import io.mycelium.api.NotAvailableException.Facility;
import io.mycelium.api.TaskId;
import io.mycelium.api.Version;
import io.mycelium.api.VersionRange;
import io.mycelium.distribution.Digest;
import io.mycelium.distribution.bundle.Dependency;
import io.mycelium.distribution.bundle.Image;
import io.mycelium.distribution.bundle.OperationSpec;
import io.mycelium.distribution.bundle.Program;
import io.mycelium.distribution.bundle.ProgramTree;
import io.mycelium.distribution.bundle.SandboxSpec;
import io.mycelium.distribution.extension.HealthCheck;
import io.mycelium.runtime.Adoptable;
import io.mycelium.runtime.AttemptFolders;
import io.mycelium.runtime.AttemptListener;
import io.mycelium.runtime.AttemptResult;
import io.mycelium.runtime.AttemptSpec;
import io.mycelium.runtime.AttemptUpdate;
import io.mycelium.runtime.LoadRequest;
import io.mycelium.runtime.LoadedSlot;
import io.mycelium.runtime.NodeFacilities;
import io.mycelium.runtime.RunningTask;
import io.mycelium.runtime.SlotStorage;
import io.mycelium.runtime.TaskOutcome;
import io.mycelium.runtime.confinement.Confinement;
import io.mycelium.runtime.confinement.LeaseFiles;
import io.mycelium.runtime.confinement.ProcessLimits;
import io.mycelium.runtime.confinement.ProcessTree;
import io.mycelium.runtime.port.SecretPort;
import io.mycelium.runtime.port.SecretVersions;
import io.mycelium.runtime.port.SlotPorts;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Consumer;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;

/** A node's program tier in a folder, with real processes. */
final class ProgramFixture implements AutoCloseable {
  static final Duration SOON = Duration.ofSeconds(30);
  static final long MEMORY_BYTES = 64L << 20;
  static final ComponentId DEMO = new ComponentId("demo");

  final Path root;
  final Map<String, String> secrets = new ConcurrentHashMap<>();
  final Map<String, String> env = new HashMap<>();
  String task = "t";
  String submitter = "";

  /** The job whose items may share sandboxes; empty for a single task. */
  String job = "";

  /** Whether even the first item of the job gets a shared sandbox. */
  boolean provedShort;

  boolean standing;
  String resident = "";
  boolean isCheck;
  boolean network;
  SandboxSpec sandbox = SandboxSpec.NONE;
  @Nullable HealthCheck health;
  long memoryBytes = MEMORY_BYTES;
  int milliCpus;
  String inputName = "a book";
  String inputText = "read";
  Map<String, String> moreInputs = Map.of();
  OperationSpec spec = OperationSpec.NONE;
  @Nullable List<String> sources;
  volatile LongSupplier nanos = System::nanoTime;

  /** Null for attempts that end with this JVM. */
  private Adoptable.@Nullable Pause pause;

  private Duration continuation = Duration.ZERO;
  @Nullable Duration lostAfter;

  Consumer<String> alsoLog = _ -> {};
  private final NodeId node;
  final Sandbox ofNode;
  final ProgramTier tier;
  private List<Dependency> images = List.of();
  final AtomicLong numbers = new AtomicLong();

  /** An attempt with what it has reported. */
  record Attempt(
      RunningTask running,
      AttemptFolders folders,
      List<String> log,
      List<String> progress,
      AtomicBoolean usedState) {
    AttemptResult result() {
      return running.result().copy().orTimeout(SOON.toSeconds(), TimeUnit.SECONDS).join();
    }

    TaskOutcome outcome() {
      return result().outcome();
    }

    String text() {
      return switch (outcome()) {
        case TaskOutcome.Succeeded(byte[] result) -> new String(result, StandardCharsets.UTF_8);
        case TaskOutcome.Failed(String reason) -> "failed: " + reason;
        case TaskOutcome.Cancelled() -> "cancelled";
      };
    }

    Attempt whenLogged(String line) {
      await().atMost(SOON).pollInterval(Duration.ofMillis(10)).until(() -> log.contains(line));
      return this;
    }
  }

  ProgramFixture(
      Path root,
      ProgramSettings.Mode mode,
      String nodePath,
      Confinement confinement,
      HostOffer... offers) {
    this(root, Path.of("/etc"), mode, nodePath, confinement, List.of(offers));
  }

  /** A node with the sandbox, on a machine that has its settings in another folder. */
  ProgramFixture(Path root, Path etc) {
    this(
        root,
        etc,
        ProgramSettings.Mode.REQUIRED,
        System.getenv("PATH"),
        Confinement.none("none in a test"),
        List.of());
  }

  private ProgramFixture(
      Path root,
      Path etc,
      ProgramSettings.Mode mode,
      String nodePath,
      Confinement confinement,
      List<HostOffer> offers) {
    if (mode == ProgramSettings.Mode.REQUIRED
        && nodePath.equals(System.getenv("PATH"))
        && "none()".equals(System.getProperty("test.tags"))) {
      throw new IllegalStateException(
          "the quick tests must pass without bubblewrap; give this test the @Tag of a suite");
    }
    this.root = root;
    this.node = new NodeId(Digest.of(root.toString().getBytes(StandardCharsets.UTF_8)).hex());
    ProgramSettings settings =
        new ProgramSettings(
            2,
            5 * MEMORY_BYTES,
            MEMORY_BYTES,
            8 << 20,
            Duration.ofMillis(500),
            mode,
            "/usr/bin:/bin",
            List.of(root, root.resolve("visible")),
            offers);
    ProcessLimits limits = new ProcessLimits(MEMORY_BYTES, MEMORY_BYTES, SOON, SOON, 48, 256);
    this.ofNode = new Sandbox(settings, root.resolve("fleet"), nodePath, etc);
    this.tier =
        new ProgramTier(
            new ProgramTier.Settings(
                node.value(), settings, limits, ofNode, confinement, () -> nanos.getAsLong()));
  }

  ProgramFixture(Path root, ProgramSettings.Mode mode) {
    this(root, mode, System.getenv("PATH"), Confinement.none("none in a test"));
  }

  /** Loads a component with one executable file {@code run}, and one operation of that name. */
  LoadedSlot load(String file, String... command) throws IOException {
    long generation = numbers.incrementAndGet();
    Path files = Files.createDirectories(root.resolve("fleet/unpacked-" + generation));
    Files.writeString(files.resolve("run"), file);
    Files.writeString(files.resolve("plain"), "echo plain");
    // A scratch folder with an executable file would get a sandbox of its own.
    boolean isInterpreted =
        !job.isEmpty() && spec.scratch() && List.of(command).equals(List.of("run"));
    Set<String> executables = isInterpreted ? Set.of() : Set.of("run");
    ProgramTree tree =
        new ProgramTree(ProgramTree.unpackedIn(files).files(), executables, Map.of());
    OperationSpec own =
        new OperationSpec(
            sources == null
                ? null
                : new OperationSpec.Sources(sources, tree.only(sources).digest()),
            spec.memoryBytes(),
            spec.scratch(),
            spec.outputs());
    Program program =
        new Program(
            Map.of(
                "run",
                new Program.Operation(
                    isInterpreted ? List.of("sh", "run") : List.of(command), health, own)),
            env,
            network,
            executables,
            Map.of(),
            false,
            sandbox);
    program.restoreIn(files);
    return load(DEMO, generation, files, program);
  }

  /** Loads a tree as the image of the components that are loaded afterwards. */
  LoadedSlot image(Path tree) {
    return image(tree, false);
  }

  LoadedSlot image(Path tree, boolean isConda) {
    Image image = new Image("test", Digest.of(new byte[1]), isConda);
    SandboxSpec spec = new SandboxSpec("", Map.of(), List.of(), List.of(), image);
    Program none = new Program(Map.of(), Map.of(), false, Set.of(), Map.of(), false, spec);
    images = List.of(new Dependency(image.componentFor(DEMO), VersionRange.ANY));
    return load(image.componentFor(DEMO), numbers.incrementAndGet(), tree, none);
  }

  private LoadedSlot load(ComponentId id, long generation, Path files, Program program) {
    SecretPort port =
        new SecretVersions()
            .port(
                id,
                name ->
                    Optional.ofNullable(secrets.get(name))
                        .map(text -> text.getBytes(StandardCharsets.UTF_8)),
                secrets::keySet);
    return tier.load(
        new LoadRequest(
            id,
            Version.parse("1.0.0"),
            generation,
            node,
            "program",
            List.of(files),
            new SlotStorage(
                root.resolve("fleet/scratch-" + generation),
                1,
                root.resolve("fleet/data"),
                4 << 20),
            new NodeFacilities(
                (_, _) -> {},
                null,
                null,
                null,
                null,
                null,
                new SlotPorts(Map.of(Facility.SECRETS, port))),
            memoryBytes,
            List.of(),
            List.of(),
            program,
            id.equals(DEMO) ? images : List.of()));
  }

  /** The loaded component as the unpacker of an image. */
  ImageUnpacker unpacker() {
    return tier.unpacker(new Dependency(DEMO, VersionRange.ANY));
  }

  LoadedSlot script(String script) throws IOException {
    return load("#!/bin/sh\n" + script, "run");
  }

  Attempt run(String script) throws IOException {
    return start(script(script), "");
  }

  Attempt start(LoadedSlot slot, String input) throws IOException {
    AttemptFolders folders =
        new AttemptFolders(root.resolve("fleet/attempt-" + numbers.incrementAndGet()));
    Files.writeString(folders.input(inputName), inputText);
    for (Map.Entry<String, String> more : moreInputs.entrySet()) {
      Files.writeString(folders.input(more.getKey()), more.getValue());
    }
    return start(slot, input, folders, null);
  }

  /** Lets further attempts outlive this JVM, which gets a long lease. */
  void supervise(Duration continuation, Duration maxPause) throws IOException {
    this.pause = new Adoptable.Pause(maxPause, maxPause);
    this.continuation = continuation;
    Files.createDirectories(root.resolve("fleet/leases"));
    lease(Duration.ofHours(1));
  }

  /** Runs further attempts as the supervised items of a job that has proved short. */
  void shareSandboxes() throws IOException {
    if (pause == null) {
      supervise(Duration.ZERO, Duration.ofHours(1));
    }
    job = "job.short";
    provedShort = true;
  }

  /** Runs items with this input until one prints a {@code $$} that shows it to follow another. */
  void keepASandbox(LoadedSlot slot, String input) {
    // A program alone has the id 2, and the first items of all shared sandboxes have one id.
    Set<String> shared = ConcurrentHashMap.newKeySet();
    await()
        .atMost(SOON)
        .pollInterval(Duration.ofMillis(1))
        .until(
            () -> {
              String pid = start(slot, input).text().strip();
              return Integer.parseInt(pid) > 2 && shared.add(pid) && shared.size() > 1;
            });
  }

  /** This JVM has just had contact, and its lease lasts this long. */
  void lease(Duration left) throws IOException {
    new LeaseFiles(root.resolve("fleet/leases"))
        .writeForSupervisors(ProcessHandle.current().pid(), left, Duration.ZERO);
  }

  /** Adopts the attempt of another JVM, which has logged these lines. */
  Attempt resume(Path folder, List<String> logged) throws IOException {
    numbers.addAndGet(100);
    supervise(Duration.ZERO, SOON);
    return start(script("echo started anew"), "", new AttemptFolders(folder), logged);
  }

  private Attempt start(
      LoadedSlot slot, String input, AttemptFolders folders, @Nullable List<String> logged) {
    List<String> log =
        Collections.synchronizedList(new ArrayList<>(logged == null ? List.of() : logged));
    List<String> progress = new CopyOnWriteArrayList<>();
    AtomicBoolean usedState = new AtomicBoolean();
    AttemptListener listener =
        update -> {
          switch (update) {
            case AttemptUpdate.Progress(_, String message) -> progress.add(message);
            case AttemptUpdate.UsedState() -> usedState.set(true);
            case AttemptUpdate.Line(String line) -> {
              log.add(line);
              alsoLog.accept(line);
            }
            case AttemptUpdate.Status _, AttemptUpdate.Checked _, AttemptUpdate.Declared _ -> {}
          }
        };
    var claim = new AttemptSpec.Claim(milliCpus, 0, 0, submitter, job);
    var terms = new AttemptSpec.Adoption(logged != null, continuation, lostAfter);
    AttemptSpec attempt =
        new AttemptSpec(
            new TaskId(task),
            3,
            "run",
            input.getBytes(StandardCharsets.UTF_8),
            new AttemptSpec.Options(
                List.of(), !job.isEmpty(), false, standing, resident, claim, null, terms),
            listener,
            folders,
            0,
            isCheck,
            null,
            pause == null
                ? null
                : new Adoptable(root.resolve("fleet/leases"), pause, pause, 0, log::size));
    if (provedShort) {
      ((ProgramSlot) slot).kept().endedShort(new KeptSandboxes.Key(submitter, job, "run", 0), null);
    }
    return new Attempt(slot.run(attempt), folders, log, progress, usedState);
  }

  NodeId node() {
    return node;
  }

  /** The processes of all attempts that still run. */
  Set<Long> living() {
    return ProcessTree.of(node.value() + ":").living(Optional.empty()).keySet();
  }

  @Override
  public void close() {
    tier.end().join();
  }
}
