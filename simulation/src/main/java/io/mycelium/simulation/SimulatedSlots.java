package io.mycelium.simulation;

import io.mycelium.actors.agent.runner.SlotTasks;
import io.mycelium.actors.agent.slot.SlotException;
import io.mycelium.actors.agent.slot.Slots;
import io.mycelium.actors.event.TaskOrigin;
import io.mycelium.runtime.fetch.Wanted;
import io.mycelium.runtime.health.Health;
import io.mycelium.runtime.lifecycle.LeaseHolder;
import java.time.Duration;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.Consumer;
import java.util.stream.Stream;

/**
 * The loaded components of one process. Their operations are {@code run-MS}, {@code fail-MS}, which
 * fails in the first two attempts, and {@link #ENDLESS}. The result of each is its input.
 */
final class SimulatedSlots implements Slots {
  static final String ENDLESS = "serve";
  static final int PORT = 8080;

  /** Two slots of this size exceed the soft limit of a node, and three its hard limit. */
  private static final long GROWN_BYTES = NodeBoot.GIB / 100 * 48;

  final List<LoadedSlot> loaded = new ArrayList<>();
  private final NodeProcess process;
  private long grownUntilMs;

  SimulatedSlots(NodeProcess process) {
    this.process = process;
  }

  @Override
  public Slots.Loaded load(Wanted wanted) {
    if (process.world.faults.hit(Action.FAIL_LOAD, process.machine.name).isPresent()) {
      throw new SlotException("Too many open files");
    }
    loaded.add(new LoadedSlot(wanted));
    return loaded.getLast();
  }

  /** The attempts that run in this process. */
  Stream<LeaseHolder> running() {
    return loaded.stream().flatMap(slot -> slot.attempts.keySet().stream());
  }

  /** Lets every slot take much memory for a time. */
  void growUntil(long endMs) {
    grownUntilMs = Math.max(grownUntilMs, endMs);
  }

  /** Ends one slot as the exit of its process does; false if there is none. */
  boolean kill(int choice) {
    if (loaded.isEmpty()) {
      return false;
    }
    LoadedSlot slot = loaded.remove(choice % loaded.size());
    slot.failAll();
    slot.died.complete("its process was killed");
    return true;
  }

  /** One load of a release. */
  final class LoadedSlot implements Slots.Loaded, SlotTasks {
    final Wanted wanted;
    private final Map<LeaseHolder, SlotTasks.Listener> attempts = new LinkedHashMap<>();
    private final CompletableFuture<String> died = new CompletableFuture<>();

    private LoadedSlot(Wanted wanted) {
      this.wanted = wanted;
    }

    @Override
    public SlotTasks tasks() {
      return this;
    }

    @Override
    public SlotTasks.Running run(SlotTasks.Call call, SlotTasks.Listener listener) {
      if (call.resumes()) {
        return resume(call, listener);
      }
      return busyStep().isPresent() ? new Queued(call, listener) : start(call, listener);
    }

    @Override
    public Optional<String> found(LeaseHolder attempt) {
      return process.machine.programs.found(attempt).map(program -> program.token);
    }

    @Override
    public void forget(LeaseHolder attempt) {
      process.machine.programs.forget(attempt);
    }

    private Optional<Step> busyStep() {
      return process.world.faults.hit(Action.BUSY_NODE, process.machine.name);
    }

    /** An attempt that waits for memory until the node is no longer busy. */
    private final class Queued implements SlotTasks.Running {
      private final SlotTasks.Listener listener;
      private SlotTasks.Running started = () -> {};
      private boolean waits = true;

      Queued(SlotTasks.Call call, SlotTasks.Listener listener) {
        this.listener = listener;
        listener.progress(0, "not started");
        process.afterMs(
            Math.max(0, busyStep().orElseThrow().endMs() - process.world.time.millis()),
            () -> {
              if (waits) {
                waits = false;
                listener.progress(0, "");
                started = start(call, listener);
              }
            });
      }

      @Override
      public long awaitedBytes() {
        return waits ? NodeBoot.GIB / 4 : 0;
      }

      @Override
      public boolean giveBack() {
        boolean waited = waits;
        waits = false;
        if (waited) {
          listener.cancelled();
        }
        return waited;
      }

      @Override
      public void cancel() {
        if (!giveBack()) {
          started.cancel();
        }
      }
    }

    private SlotTasks.Running start(SlotTasks.Call call, SlotTasks.Listener listener) {
      process.world.safety.starts(call.holder(), process);
      if (call.adoption() != null
          && !process.restarting
          && process.world.keptWork.components.contains(wanted.component().value())) {
        listener.declared(
            process.machine.programs.start(call.holder(), process, call.adoption().terms()));
      }
      return work(call, listener, 0);
    }

    private SlotTasks.Running resume(SlotTasks.Call call, SlotTasks.Listener listener) {
      SimulatedPrograms.Program program =
          process.machine.programs.found(call.holder()).orElseThrow();
      program.resumeIn(process);
      if (program.outcome != null) {
        program.outcome.accept(listener);
        return () -> {};
      }
      process.world.safety.resumes(call.holder(), process);
      return work(call, listener, program.ranMs());
    }

    private SlotTasks.Running work(SlotTasks.Call call, SlotTasks.Listener listener, long ranMs) {
      LeaseHolder holder = call.holder();
      String operation = call.operation();
      attempts.put(holder, listener);
      if (!loaded.contains(this)) {
        failAll();
      } else if (TaskOrigin.claimedBy(holder.task()) instanceof TaskOrigin.Replica) {
        if (!call.resumes()) {
          listener.health(new Health(PORT, false, "it starts"));
        }
        process.afterMs(1_000, () -> listener.health(new Health(PORT, true, "")));
      } else if (!operation.equals(ENDLESS)) {
        long totalMs = Long.parseLong(operation.substring(operation.indexOf('-') + 1));
        process.afterMs(Math.max(0, totalMs - ranMs), () -> finish(call));
      }
      return () -> {
        process.machine.programs.forget(holder);
        end(holder, "stops", to -> process.afterMs(process.world.time.draw(0, 500), to::cancelled));
      };
    }

    private void finish(SlotTasks.Call call) {
      LeaseHolder holder = call.holder();
      if (call.operation().startsWith("fail") && holder.attempt() <= 2) {
        end(holder, "fails", to -> to.failed("as planned"));
      } else if (process.world.faults.hit(Action.FULL_DISK, process.machine.name).isPresent()) {
        end(
            holder,
            Safety.NO_ROOM,
            to -> {
              to.outOfRoom();
              to.failed(Safety.NO_ROOM);
            });
      } else {
        end(holder, Safety.SUCCEEDS, to -> to.succeeded(call.input()));
      }
    }

    private void end(LeaseHolder holder, String how, Consumer<SlotTasks.Listener> report) {
      SlotTasks.Listener listener = attempts.remove(holder);
      if (listener != null) {
        process.world.safety.ends(holder, how);
        process.machine.programs.of(holder).ifPresent(program -> program.outcome = report);
        report.accept(listener);
      }
    }

    private void failAll() {
      for (LeaseHolder holder : List.copyOf(attempts.keySet())) {
        process.machine.programs.forget(holder);
        end(holder, "ends with its slot", to -> to.failed("its slot has ended"));
      }
    }

    @Override
    public long memoryBytes() {
      return process.world.time.millis() < grownUntilMs ? GROWN_BYTES : SimulatedReleases.BYTES;
    }

    @Override
    public CompletionStage<String> died() {
      return died;
    }

    @Override
    public CompletionStage<Slots.Proof> unload(Duration deadline) {
      process.world.safety.unloads(wanted, process);
      CompletableFuture<Slots.Proof> proof = new CompletableFuture<>();
      process.afterMs(
          1 + process.world.time.draw(0, 2_000),
          () -> {
            loaded.remove(this);
            proof.complete(new Slots.Proof.Unloaded(1, SimulatedReleases.BYTES, 1));
          });
      return proof;
    }
  }
}
