package io.mycelium.runtime.process.host;

import io.mycelium.api.Version;
import io.mycelium.distribution.FileTree;
import io.mycelium.runtime.AttemptSpec;
import io.mycelium.runtime.FailureCode;
import io.mycelium.runtime.LoadException;
import io.mycelium.runtime.LoadRequest;
import io.mycelium.runtime.LoadedSlot;
import io.mycelium.runtime.NodeFacilities;
import io.mycelium.runtime.RunningTask;
import io.mycelium.runtime.SlotPrograms;
import io.mycelium.runtime.SlotRefusedException;
import io.mycelium.runtime.SlotStorage;
import io.mycelium.runtime.TaskOutcome;
import io.mycelium.runtime.UnloadOutcome;
import io.mycelium.runtime.confinement.Confinement;
import io.mycelium.runtime.layer.LoadedComponent;
import io.mycelium.runtime.memory.MemoryFigure;
import io.mycelium.runtime.process.protocol.Connection;
import io.mycelium.runtime.process.protocol.PageBuffer;
import io.mycelium.runtime.process.protocol.ToChild;
import io.mycelium.runtime.process.protocol.ToNode;
import io.mycelium.runtime.process.protocol.ToNodeCodec;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.concurrent.atomic.AtomicLong;
import org.jspecify.annotations.Nullable;

/** A slot in a process of its own, as the node holds it. */
final class ProcessSlot implements LoadedSlot {
  /** How long a child whose socket is closed may take to end by itself. */
  private static final Duration SILENT = Duration.ofSeconds(1);

  /** How long to wait for the child, which answers for a component that takes too long. */
  private static final Duration ANSWER_LIMIT = LoadedSlot.DEFER_LIMIT.multipliedBy(2);

  /**
   * The parts of a slot.
   *
   * @param request the component to load
   * @param settings of the tier
   * @param process its process
   * @param held the limits of the process
   * @param log takes as many lines as are allowed
   * @param mark the secret by which the child proves that it is this process
   * @param folder the working folder of the process
   */
  record Parts(
      LoadRequest request,
      ProcessTier.Settings settings,
      ChildProcess process,
      Confinement.Held held,
      NodeFacilities.LogSink log,
      String mark,
      Path folder) {}

  private final Parts parts;
  private final ChildChannel link = new ChildChannel(this::kill);
  private final ChildRuns runs;
  private final FacilityHost lent;
  private final PortHost ports;
  private final RemoteOffers offers;
  private final ServiceHost services;
  private final PageBuffer pages = new PageBuffer();
  private final CompletableFuture<Void> drained = new CompletableFuture<>();
  private final Map<Long, CompletableFuture<Duration>> questions = new ConcurrentHashMap<>();
  private final AtomicLong numbers = new AtomicLong();
  private final CompletableFuture<@Nullable LoadException> loaded = new CompletableFuture<>();
  private final CompletableFuture<UnloadOutcome> outcome = new CompletableFuture<>();
  private final CompletableFuture<String> died = new CompletableFuture<>();
  private volatile boolean mayDefer;
  private boolean greeted;
  private boolean unloading;
  private boolean gone;
  private long unloadNanos;
  private long heldBytes;

  ProcessSlot(Parts parts) {
    this.parts = parts;
    this.lent = new FacilityHost(parts.request().facilities(), link::offer);
    ProcessTier.Settings settings = parts.settings();
    this.ports = new PortHost(lent, settings.calls(), link);
    this.offers = new RemoteOffers(parts.request(), settings.services(), link);
    this.services = new ServiceHost(parts.request(), settings.services(), settings.calls(), link);
    this.runs = new ChildRuns(link, settings.nanos());
    // The last lines of a child that has died may still be in the socket.
    var _ =
        parts
            .process()
            .ended()
            .thenCompose(
                left ->
                    drained
                        .completeOnTimeout(null, 1, TimeUnit.SECONDS)
                        .thenRun(() -> ended(left)));
  }

  /** Waits for the child and reads its frames until it ends, on a thread of its own. */
  void serve(ChildSocket socket) {
    Thread.ofPlatform()
        .daemon()
        .name("process of " + name())
        .inheritInheritableThreadLocals(false)
        .start(() -> hear(socket));
  }

  private void hear(ChildSocket socket) {
    try {
      Connection open;
      try (socket) {
        open =
            new Connection(
                socket.accept(parts.settings().limits().start(), parts.process().exit()));
        link.connected(open);
      }
      open.read(this::heard);
    } catch (IOException | RuntimeException e) {
      link.failed(String.valueOf(e.getMessage()));
    } finally {
      offers.withdraw();
      parts.process().killAfter(SILENT);
      drained.complete(null);
    }
  }

  private void heard(ByteBuffer bytes) {
    ToNode frame = ToNodeCodec.decode(bytes);
    if (!greeted) {
      greet(frame);
      return;
    }
    switch (frame) {
      case ToNode.Hello hello -> throw new IllegalArgumentException("it sent its handshake twice");
      case ToNode.Loaded() -> loaded.complete(null);
      case ToNode.MayDefer() -> mayDefer = true;
      case ToNode.Deferred(long question, long millis) -> {
        CompletableFuture<Duration> asked = questions.remove(question);
        if (asked != null) {
          asked.complete(Duration.ofMillis(millis));
        }
      }
      case ToNode.Refused(var reason, String text, boolean passes) ->
          loaded.complete(new LoadException(reason, text, passes));
      case ToNode.Progress(long run, double fraction, String message) ->
          runs.progress(run, fraction, message);
      case ToNode.Status(long run, String json) -> runs.status(run, json);
      case ToNode.Line(long run, String text) -> runs.line(run, text);
      case ToNode.Ended(long run, TaskOutcome how, FailureCode code) -> runs.ended(run, how, code);
      case ToNode.Log(var level, String text) -> parts.log().line(level, text);
      case ToNode.Invoke call -> ports.invoke(call);
      case ToNode.Stopped() -> kill();
      case ToNode.Page(byte[] page) -> pages.add(page);
      case ToNode.Offered(long offer, String contract) -> offers.offered(offer, contract);
      case ToNode.Withdrawn(long offer) -> offers.withdrawn(offer);
      case ToNode.ServiceCalled(long call, String contract, var what) ->
          services.called(call, contract, pages.whole(what));
      case ToNode.ServiceCancelled(long call) -> services.cancelled(call);
      case ToNode.ServiceAnswered(long call, var what) -> offers.answered(call, pages.whole(what));
    }
  }

  private void greet(ToNode frame) {
    if (!(frame instanceof ToNode.Hello(int protocol, String mark))
        || protocol != ToNodeCodec.PROTOCOL
        || !mark.equals(parts.mark())) {
      throw new IllegalArgumentException(
          "the process that connected is not the one that was started");
    }
    greeted = true;
    lent.tellSettings();
    LoadRequest request = parts.request();
    link.tell(
        new ToChild.Load(
            request.component(),
            request.version(),
            request.generation(),
            request.node(),
            request.mainClass(),
            request.jars().stream().map(Path::toAbsolutePath).toList(),
            absolute(request.storage()),
            parts.settings().runtime(),
            lent.lent(),
            request.provides(),
            request.requires()));
  }

  /** Makes the paths absolute, since the child has another working folder. */
  private static SlotStorage absolute(SlotStorage storage) {
    return new SlotStorage(
        storage.scratch().toAbsolutePath(),
        storage.scratchQuotaBytes(),
        storage.data().toAbsolutePath(),
        storage.dataQuotaBytes());
  }

  private void kill() {
    parts.held().kill();
    parts.process().kill();
  }

  /** Blocks until the component works. */
  void awaitLoaded() throws InterruptedException {
    Duration limit = ProcessTier.loadLimit(parts.settings());
    try {
      LoadException refused = loaded.get(limit.toNanos(), TimeUnit.NANOSECONDS);
      if (refused != null) {
        throw refused;
      }
    } catch (TimeoutException e) {
      throw new LoadException(
          LoadException.Reason.START_TIMED_OUT,
          "%s did not load within %s: its process does not answer".formatted(name(), limit));
    } catch (ExecutionException never) {
      throw new IllegalStateException(never);
    }
  }

  /** Ends a slot that did not load. */
  void giveUp() {
    synchronized (this) {
      unloading = true;
    }
    kill();
  }

  @Override
  public String name() {
    return parts.request().slotName();
  }

  @Override
  public long memoryBytes() {
    return parts.process().memoryBytes() + programs().residentBytes();
  }

  @Override
  public List<MemoryFigure> memory() {
    List<MemoryFigure> figures = new ArrayList<>();
    figures.add(
        new MemoryFigure(
            MemoryFigure.Kind.PROCESSES,
            parts.process().memoryBytes(),
            "resident memory of its processes, as the system counts it",
            "pages shared with other processes are counted for each"));
    figures.addAll(programs().figures());
    return figures;
  }

  private SlotPrograms.Held programs() {
    SlotPrograms programs = parts.request().facilities().programs();
    return programs == null ? SlotPrograms.Held.NOTHING : programs.held();
  }

  @Override
  public int runningTasks() {
    return runs.size();
  }

  @Override
  public RunningTask run(AttemptSpec spec) {
    long number = numbers.incrementAndGet();
    RunningTask run;
    synchronized (this) {
      if (unloading || gone) {
        throw unloading
            ? SlotRefusedException.unloads(name())
            : SlotRefusedException.gone(name(), parts.process().howItEnded());
      }
      if (runs.size() >= LoadedComponent.MAX_RUNNING_TASKS) {
        throw SlotRefusedException.full(name(), runs.size(), LoadedComponent.MAX_RUNNING_TASKS);
      }
      run = runs.add(number, spec);
    }
    link.tell(
        new ToChild.Run(
            number,
            spec.task(),
            spec.attempt(),
            spec.operation(),
            spec.input(),
            spec.folders().location().orElse(null),
            spec.port()));
    return run;
  }

  @Override
  public boolean mayDefer() {
    return mayDefer;
  }

  @Override
  public Duration defer(Version next) {
    long question = numbers.incrementAndGet();
    CompletableFuture<Duration> answer = new CompletableFuture<>();
    synchronized (this) {
      if (unloading || gone) {
        return Duration.ZERO;
      }
      questions.put(question, answer);
    }
    link.tell(new ToChild.Defer(question, next));
    try {
      return answer.get(ANSWER_LIMIT.toNanos(), TimeUnit.NANOSECONDS);
    } catch (TimeoutException silent) {
      return Duration.ZERO;
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      return Duration.ZERO;
    } catch (ExecutionException never) {
      throw new IllegalStateException(never);
    } finally {
      questions.remove(question);
    }
  }

  @Override
  public CompletableFuture<UnloadOutcome> unload(Duration deadline) {
    synchronized (this) {
      if (unloading) {
        return outcome;
      }
      unloading = true;
      unloadNanos = parts.settings().nanos().getAsLong();
      if (gone) {
        outcome.complete(new UnloadOutcome.Unloaded(0, 0, 0));
        return outcome;
      }
      heldBytes = parts.process().memoryBytes();
    }
    offers.withdraw();
    link.tell(new ToChild.Stop());
    parts.process().killAfter(deadline);
    return outcome;
  }

  @Override
  public CompletableFuture<String> died() {
    return died;
  }

  /** Called when all processes of the slot have ended, or the remaining ones can't be killed. */
  private void ended(List<Long> left) {
    boolean expected;
    synchronized (this) {
      expected = unloading;
      gone = true;
    }
    String how = parts.process().howItEnded();
    String broken = link.broken();
    String reason = broken.isEmpty() ? how : how + "; " + broken;
    offers.close(expected ? "it was withdrawn before it answered" : reason);
    services.close();
    ports.close();
    parts.held().close();
    deleteFiles();
    loaded.complete(new LoadException(LoadException.Reason.PROCESS_FAILED, name() + ": " + reason));
    if (expected) {
      runs.failAll(FailureCode.UNLOADED, "the task did not end when its component was unloaded");
    } else {
      runs.failAll(FailureCode.PROCESS_ENDED, reason);
    }
    questions.values().forEach(question -> question.complete(Duration.ZERO));
    long millis = TimeUnit.NANOSECONDS.toMillis(parts.settings().nanos().getAsLong() - unloadNanos);
    outcome.complete(
        left.isEmpty()
            ? new UnloadOutcome.Unloaded(expected ? millis : 0, heldBytes, 0)
            : new UnloadOutcome.Leaked(
                "processes %s did not end when they were killed".formatted(left)));
    if (!expected) {
      died.complete(reason);
    }
  }

  private void deleteFiles() {
    for (Path each : List.of(parts.folder(), parts.request().storage().scratch())) {
      try {
        FileTree.delete(each);
      } catch (IOException e) {
        parts.log().line(NodeFacilities.Level.ERROR, "%s can't be deleted: %s".formatted(each, e));
      }
    }
  }
}
