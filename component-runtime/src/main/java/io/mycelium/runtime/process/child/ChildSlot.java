package io.mycelium.runtime.process.child;

import io.mycelium.api.Component;
import io.mycelium.api.KeyValueStore;
import io.mycelium.api.Members;
import io.mycelium.api.NotAvailableException.Facility;
import io.mycelium.runtime.AttemptFolders;
import io.mycelium.runtime.AttemptSpec;
import io.mycelium.runtime.AttemptUpdate;
import io.mycelium.runtime.FailureCode;
import io.mycelium.runtime.HeldConfiguration;
import io.mycelium.runtime.LoadException;
import io.mycelium.runtime.LoadRequest;
import io.mycelium.runtime.NodeFacilities;
import io.mycelium.runtime.RunningTask;
import io.mycelium.runtime.RuntimeLimits;
import io.mycelium.runtime.TaskOutcome;
import io.mycelium.runtime.confinement.LeaseFiles;
import io.mycelium.runtime.confinement.ProcessTree;
import io.mycelium.runtime.layer.ComponentRuntime;
import io.mycelium.runtime.layer.LoadedComponent;
import io.mycelium.runtime.leak.LeakPaths;
import io.mycelium.runtime.port.SlotPorts;
import io.mycelium.runtime.process.protocol.Connection;
import io.mycelium.runtime.process.protocol.FacilityPorts;
import io.mycelium.runtime.process.protocol.ToChild;
import io.mycelium.runtime.process.protocol.ToNode;
import io.mycelium.runtime.process.protocol.ToNodeCodec;
import io.mycelium.runtime.services.PortCalls;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CancellationException;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/** The slot on the side of the child: an ordinary component, whose node is at the other end. */
final class ChildSlot {
  private static final Duration KILL_LIMIT = Duration.ofSeconds(5);

  private final Connection node;
  private final Calls calls;
  private final ChildWatches watches;
  private final ProxyServices services;
  private final ProxyPrograms programs;
  private final HeldConfiguration settings = new HeldConfiguration(Map.of());
  private final Map<Long, RunningTask> runs = new ConcurrentHashMap<>();
  private final Continuation continuation = new Continuation();
  private volatile @Nullable LoadedComponent component;
  private volatile RuntimeLimits limits = RuntimeLimits.DEFAULTS;

  ChildSlot(Connection node) {
    this.node = node;
    this.calls = new Calls(node);
    this.watches = new ChildWatches();
    this.services = new ProxyServices(node);
    this.programs = new ProxyPrograms(calls);
    prepareForTheWorst();
  }

  /** Loads the classes that report a failure now, since later no file descriptor may be left. */
  private static void prepareForTheWorst() {
    LoadException refusal = new LoadException(LoadException.Reason.START_FAILED, "prepared");
    var _ = ToNodeCodec.encode(new ToNode.Refused(refusal.reason(), "prepared", false));
    var _ = ToNodeCodec.encode(new ToNode.Ended(0, new TaskOutcome.Failed("prepared")));
  }

  /** Handles a frame from the node; never blocks for long. */
  void heard(ToChild frame) {
    switch (frame) {
      case ToChild.Load load -> Thread.ofVirtual().name("load").start(() -> load(load));
      case ToChild.Invoke(String method, byte[] arguments) -> {
        var _ = PortCalls.invoke(FacilityPorts.Child.class, new FromTheNode(), method, arguments);
      }
      case ToChild.Run run -> run(run);
      case ToChild.Cancel(long run) ->
          Optional.ofNullable(runs.get(run)).ifPresent(RunningTask::cancel);
      case ToChild.Defer ask -> Thread.ofVirtual().name("defer").start(() -> defer(ask));
      case ToChild.Stop() -> Thread.ofVirtual().name("stop").start(this::stop);
      case ToChild.Answer answer -> calls.answered(answer);
      case ToChild.Page(byte[] bytes) -> services.page(bytes);
      case ToChild.ServiceCalled called -> services.called(called);
      case ToChild.ServiceCancelled(long call) -> services.cancelled(call);
      case ToChild.ServiceAnswered answered -> services.answered(answered);
    }
  }

  private void tell(ToNode frame) {
    node.put(ToNodeCodec.encode(frame));
  }

  private void load(ToChild.Load load) {
    limits = load.limits();
    // A process needs no proof that a loader is collected, so nothing forces a collection.
    ComponentRuntime runtime =
        ComponentRuntime.create(limits, services, LeakPaths.NONE, System::nanoTime, () -> {});
    try {
      LoadedComponent loaded =
          runtime.load(
              new LoadRequest(
                  load.component(),
                  load.version(),
                  load.generation(),
                  load.node(),
                  load.mainClass(),
                  load.jars(),
                  load.storage(),
                  facilities(load.lent()),
                  0,
                  load.provides(),
                  load.requires()));
      component = loaded;
      if (loaded.mayDefer()) {
        tell(new ToNode.MayDefer());
      }
      tell(new ToNode.Loaded());
    } catch (LoadException e) {
      tell(new ToNode.Refused(e.reason(), String.valueOf(e.getMessage()), e.passes()));
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
    } catch (RuntimeException | Error e) {
      // The component has left no memory or no files to go on with; the node must not wait.
      tell(
          new ToNode.Refused(
              LoadException.Reason.START_FAILED, "its process failed during start: " + e, false));
    }
  }

  private void defer(ToChild.Defer ask) {
    LoadedComponent loaded = component;
    Duration answer = loaded == null ? Duration.ZERO : loaded.defer(ask.next());
    // Capped at the longest deferral, since a larger duration may overflow a long.
    long millis =
        answer.compareTo(Component.MAX_DEFER) < 0
            ? Math.max(0, answer.toMillis())
            : Component.MAX_DEFER.toMillis();
    tell(new ToNode.Deferred(ask.question(), millis));
  }

  private NodeFacilities facilities(Set<Facility> lent) {
    return new NodeFacilities(
        (level, line) -> tell(new ToNode.Log(level, line)),
        lent.contains(Facility.KEY_VALUE) ? new ProxyKeyValue(calls, watches) : null,
        lent.contains(Facility.CONFIGURATION) ? settings : null,
        lent.contains(Facility.METRICS) ? new ProxyMetrics(calls) : null,
        lent.contains(Facility.MEMBERS) ? new ProxyMembers(calls, watches) : null,
        lent.contains(Facility.PROCESSES) ? programs : null,
        new SlotPorts(
            lent.stream()
                .filter(each -> each != Facility.CONFIGURATION && !FacilityPorts.declares(each))
                .collect(Collectors.toMap(each -> each, this::port))));
  }

  private Object port(Facility facility) {
    return calls.port(facility, SlotPorts.typeOf(facility));
  }

  private void run(ToChild.Run run) {
    LoadedComponent loaded = component;
    if (loaded == null) {
      tell(failed(run.run(), FailureCode.NOT_STARTED, "nothing is loaded"));
      return;
    }
    try {
      RunningTask running =
          loaded.run(
              AttemptSpec.of(run.task(), run.attempt(), run.operation(), run.input())
                  .reportingTo(update -> forward(run.run(), update))
                  .in(AttemptFolders.in(run.folder()))
                  .on(run.port()));
      runs.put(run.run(), running);
      continuation.started(run.task(), run.attempt(), running);
      var _ =
          running
              .result()
              .thenAccept(
                  how -> {
                    runs.remove(run.run());
                    tell(new ToNode.Ended(run.run(), how.outcome(), how.code()));
                  });
    } catch (RejectedExecutionException | IllegalArgumentException e) {
      tell(failed(run.run(), FailureCode.of(e), String.valueOf(e.getMessage())));
    }
  }

  private static ToNode failed(long run, FailureCode code, String reason) {
    return new ToNode.Ended(run, new TaskOutcome.Failed(reason), code);
  }

  /** Takes the node's calls. */
  private final class FromTheNode implements FacilityPorts.Child {
    @Override
    public void settings(Map<String, String> values) {
      settings.replace(values);
    }

    @Override
    public void entryChanged(long watch, KeyValueStore.Entry entry) {
      watches.entryChanged(watch, entry);
    }

    @Override
    public void membersChanged(long watch, List<Members.Member> members) {
      watches.membersChanged(watch, members);
    }

    @Override
    public void exited(long program, int status) {
      programs.exited(program, status);
    }
  }

  private void forward(long run, AttemptUpdate update) {
    switch (update) {
      case AttemptUpdate.Progress(double fraction, String message) ->
          tell(new ToNode.Progress(run, fraction, message));
      case AttemptUpdate.Status(String json) -> tell(new ToNode.Status(run, json));
      case AttemptUpdate.Line(String text) ->
          node.putAndWait(ToNodeCodec.encode(new ToNode.Line(run, text)));
      // These arise only in the node's JVM.
      case AttemptUpdate.Checked _, AttemptUpdate.Declared _, AttemptUpdate.UsedState _ -> {}
    }
  }

  private void stop() {
    stopComponent();
    tell(new ToNode.Stopped());
  }

  private void stopComponent() {
    LoadedComponent loaded = component;
    if (loaded == null) {
      return;
    }
    // The sum of the limits for the tasks, the component's stop and its leftover threads.
    Duration limit =
        limits.stop().plus(limits.interrupted().multipliedBy(4)).plus(limits.endingThreads());
    var _ = loaded.unload(limit);
    await(loaded.swept(), limit);
  }

  private static void await(CompletableFuture<?> end, Duration limit) {
    try {
      var _ = end.completeOnTimeout(null, limit.toNanos(), TimeUnit.NANOSECONDS).join();
    } catch (CancellationException | CompletionException goOn) {
      return;
    }
  }

  /** The node is gone: stops the component, and ends the processes that it has started. */
  void endWithTheNode(String mark) {
    calls.close();
    services.close();
    if (continuation.await(new LeaseFiles(Path.of("..")), mark)) {
      stopComponent();
    }
    await(
        ProcessTree.besides(mark, ProcessHandle.current())
            .end(Optional.of(ProcessHandle.current()), KILL_LIMIT),
        KILL_LIMIT);
  }
}
