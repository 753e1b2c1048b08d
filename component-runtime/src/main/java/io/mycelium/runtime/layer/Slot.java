package io.mycelium.runtime.layer;

import io.mycelium.api.Component;
import io.mycelium.api.Version;
import io.mycelium.runtime.BoundedLog;
import io.mycelium.runtime.FailureText;
import io.mycelium.runtime.LineBudget;
import io.mycelium.runtime.LoadException;
import io.mycelium.runtime.LoadException.Reason;
import io.mycelium.runtime.LoadRequest;
import io.mycelium.runtime.LoadedSlot;
import io.mycelium.runtime.RuntimeLimits;
import io.mycelium.runtime.SlotPrograms;
import io.mycelium.runtime.UnloadOutcome;
import io.mycelium.runtime.context.CurrentTask;
import io.mycelium.runtime.context.SlotContext;
import io.mycelium.runtime.context.SlotDirectory;
import io.mycelium.runtime.context.SlotLog;
import io.mycelium.runtime.context.SlotResources;
import io.mycelium.runtime.context.SlotThreads;
import io.mycelium.runtime.library.SlotLibraries;
import io.mycelium.runtime.memory.MemoryFigure;
import io.mycelium.runtime.unload.EndingThreads;
import io.mycelium.runtime.unload.UnloadProof;
import java.io.IOException;
import java.nio.file.Files;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/** The holder of all strong references to one loaded component's code and objects. */
final class Slot {
  private final String name;
  private final SlotCode code;
  private final SlotThreads threads;
  private final SlotContext context;
  private final SlotLog log;
  private final RuntimeLimits limits;
  private final SlotMeasures measures;
  private final long declaredBytes;
  private final boolean takesJdkRecords;
  private volatile @Nullable Component component;
  private volatile boolean mayDefer;

  private Slot(LoadRequest request, SlotCode code, Ports ports) {
    this.name = request.slotName();
    this.code = code;
    this.limits = ports.limits();
    this.measures = ports.measures();
    this.declaredBytes = request.memoryBytes();
    this.takesJdkRecords = request.facilities().log().takesJdkRecords();
    log = new SlotLog(new BoundedLog(request.facilities().log(), new LineBudget(ports.nanos())));
    threads = new SlotThreads(name, code.loader(), code::thread, log::warn);
    context =
        new SlotContext(
            request,
            threads,
            new SlotResources(name),
            log,
            new SlotContext.Shared(ports.nanos(), ports.services()));
  }

  static Slot open(LoadRequest request, Supplier<SlotCode> code, Ports ports) {
    try {
      Files.createDirectories(request.storage().data());
      new SlotDirectory(request.storage().scratch(), 1).delete();
      Files.createDirectories(request.storage().scratch());
    } catch (IOException | RuntimeException e) {
      throw new LoadException(
          Reason.STORAGE_FAILED, request.slotName() + ": " + FailureText.headline(e));
    }
    return new Slot(request, code.get(), ports);
  }

  /** The result of a call into the component; {@code failure} is null if it returned normally. */
  private record Call(boolean ended, @Nullable String failure, boolean unanswered) {}

  @FunctionalInterface
  private interface Body {
    void run() throws Exception;
  }

  /** Instantiates and starts the component. */
  void start() throws InterruptedException {
    Call call = call("start", limits.start(), this::makeAndStart);
    if (!call.ended()) {
      throw new LoadException(
          Reason.START_TIMED_OUT,
          "start of %s took longer than its limit %s: %s"
              .formatted(name, limits.start(), call.failure()));
    }
    if (call.failure() != null) {
      throw new LoadException(
          Reason.START_FAILED,
          "start of %s has failed: %s".formatted(name, call.failure()),
          call.unanswered());
    }
  }

  private void makeAndStart() throws Exception {
    SlotLibraries.prepare(code.loader(), log, takesJdkRecords);
    Component made = code.make();
    component = made;
    mayDefer = overridesDefer(made.getClass());
    made.start(context);
  }

  /** Refuses new service calls from other components and waits for the running ones. */
  void drainServices(Duration atMost) throws InterruptedException {
    context.drainServices(atMost);
  }

  /** Stops the component. A failure is logged and never prevents the unload. */
  void stop() throws InterruptedException {
    Component stopped = component;
    if (stopped == null) {
      return;
    }
    Call call = call("stop", limits.stop(), stopped::stop);
    if (call.failure() != null) {
      log.warn(
          call.ended()
              ? "stop has failed: " + call.failure()
              : "stop took longer than its limit %s: %s".formatted(limits.stop(), call.failure()));
    }
  }

  /** Whether the component overrides {@code defer}. */
  boolean mayDefer() {
    return mayDefer;
  }

  /** Reflects on all public methods, which may load classes of the component and fail. */
  private static boolean overridesDefer(Class<? extends Component> type) {
    try {
      return type.getMethod("defer", Version.class).getDeclaringClass() != Component.class;
    } catch (NoSuchMethodException | LinkageError unknown) {
      // Assuming an override is harmless: the default method asks for no delay.
      return true;
    }
  }

  /** Asks the component how long to postpone its replacement. A failure is logged. */
  Duration defer(Version next) throws InterruptedException {
    Component asked = component;
    if (asked == null) {
      return Duration.ZERO;
    }
    AtomicReference<Duration> answer = new AtomicReference<>(Duration.ZERO);
    Call call =
        call(
            "defer",
            LoadedSlot.DEFER_LIMIT,
            () -> answer.set(asked.defer(next).orElse(Duration.ZERO)));
    if (call.failure() == null) {
      return answer.get();
    }
    log.warn(
        call.ended()
            ? "defer has failed: " + call.failure()
            : "defer took longer than its limit %s: %s"
                .formatted(LoadedSlot.DEFER_LIMIT, call.failure()));
    return Duration.ZERO;
  }

  private Call call(String what, Duration limit, Body body) throws InterruptedException {
    CountDownLatch end = new CountDownLatch(1);
    AtomicReference<@Nullable String> failure = new AtomicReference<>();
    AtomicBoolean unanswered = new AtomicBoolean();
    Thread thread =
        threads.startCode(
            what,
            () -> {
              try {
                body.run();
              } catch (Throwable thrown) {
                failure.set(FailureText.full(thrown));
                unanswered.set(FailureText.isUnanswered(thrown));
              } finally {
                end.countDown();
              }
            });
    if (end.await(limit.toNanos(), TimeUnit.NANOSECONDS)) {
      return new Call(true, failure.get(), unanswered.get());
    }
    String at = SlotThreads.describe(thread, thread.getStackTrace());
    thread.interrupt();
    boolean obeyed = end.await(limits.interrupted().toNanos(), TimeUnit.NANOSECONDS);
    return new Call(
        false, at + (obeyed ? ", ended when interrupted" : ", ignores interrupts"), false);
  }

  void run(TaskRun run) {
    Component running = component;
    if (running == null) {
      throw new IllegalStateException("slot " + name + " is not started");
    }
    threads.startCode(run.name(), () -> CurrentTask.run(run::log, () -> run.execute(running)));
  }

  /** Stops the slot's threads and releases all resources that the component acquired. */
  void sweep(Duration atMost) throws InterruptedException {
    List<String> failures = context.close();
    failures.forEach(failure -> log.warn("a resource could not be closed: " + failure));
    threads.close();
    if (!threads.interruptAll(atMost)) {
      log.warn("still runs after %s: %s".formatted(atMost, threads.describeLive().getFirst()));
    }
    List<String> left = EndingThreads.await(code.loader(), limits.endingThreads());
    if (!left.isEmpty()) {
      log.warn(
          "threads still run %d ms after stop(), which should end them: %s"
              .formatted(limits.endingThreads().toMillis(), left));
    }
    code.sweep();
    component = null;
    try {
      code.close();
      context.scratchDirectory().delete();
    } catch (RuntimeException e) {
      log.error("the slot's files could not be closed or deleted", e);
    }
  }

  UnloadProof.Watch watch(
      long startedNanos, Duration deadline, CompletableFuture<UnloadOutcome.Unloaded> collected) {
    return new UnloadProof.Watch(
        name,
        code.loader(),
        code.number(),
        threads,
        bytesWith(SlotPrograms.Held.NOTHING),
        startedNanos,
        deadline,
        collected);
  }

  long memoryBytes() {
    return bytesWith(context.programs());
  }

  private long bytesWith(SlotPrograms.Held programs) {
    return measures.bytes(code, threads, context.arenaBytes(), programs, declaredBytes);
  }

  List<MemoryFigure> memory() {
    return measures.figures(code, threads, context.arenaBytes(), context.programs(), declaredBytes);
  }

  /** The maximum number of concurrent tasks. */
  int maxTasks() {
    return code.maxTasks();
  }

  @Nullable String overQuota() {
    return context.overQuota();
  }
}
