package io.mycelium.simulation;

import io.mycelium.actors.agent.runner.SlotTasks;
import io.mycelium.actors.agent.slot.SlotException;
import io.mycelium.actors.agent.slot.Slots;
import io.mycelium.actors.event.TaskOrigin;
import io.mycelium.runtime.AttemptResult;
import io.mycelium.runtime.AttemptSpec;
import io.mycelium.runtime.AttemptUpdate;
import io.mycelium.runtime.AttemptUsage;
import io.mycelium.runtime.FailureCode;
import io.mycelium.runtime.RunningTask;
import io.mycelium.runtime.TaskOutcome;
import io.mycelium.runtime.fetch.Wanted;
import io.mycelium.runtime.lifecycle.LeaseHolder;
import java.time.Duration;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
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
    private final Map<LeaseHolder, Attempt> attempts = new LinkedHashMap<>();
    private final CompletableFuture<String> died = new CompletableFuture<>();

    private LoadedSlot(Wanted wanted) {
      this.wanted = wanted;
    }

    @Override
    public SlotTasks tasks() {
      return this;
    }

    @Override
    public RunningTask run(AttemptSpec spec) {
      Attempt attempt = new Attempt(spec);
      if (spec.resumes()) {
        attempt.resume();
      } else {
        busyStep().ifPresentOrElse(attempt::startAfter, attempt::start);
      }
      return attempt;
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

    /** One attempt. It waits for memory while the node is busy. */
    private final class Attempt implements RunningTask {
      private final AttemptSpec spec;
      private final LeaseHolder holder;
      private final CompletableFuture<AttemptResult> result = new CompletableFuture<>();
      private boolean waits;
      private boolean works;

      Attempt(AttemptSpec spec) {
        this.spec = spec;
        this.holder = new LeaseHolder(spec.task(), spec.attempt());
      }

      void startAfter(Step busy) {
        waits = true;
        spec.listener().progress(0, "not started");
        process.afterMs(
            Math.max(0, busy.endMs() - process.world.time.millis()),
            () -> {
              if (waits) {
                waits = false;
                spec.listener().progress(0, "");
                start();
              }
            });
      }

      void start() {
        process.world.safety.starts(holder, process);
        AttemptSpec.Adoption terms = spec.options().adoption();
        if (terms != null
            && !terms.isNever()
            && !process.restarting
            && process.world.keptWork.components.contains(wanted.component().value())) {
          String token = process.machine.programs.start(holder, process, terms);
          spec.listener().tell(new AttemptUpdate.Declared(token));
        }
        work(0);
      }

      void resume() {
        SimulatedPrograms.Program program = process.machine.programs.found(holder).orElseThrow();
        program.resumeIn(process);
        if (program.result != null) {
          result.complete(program.result);
        } else {
          process.world.safety.resumes(holder, process);
          work(program.ranMs());
        }
      }

      private void work(long ranMs) {
        String operation = spec.operation();
        works = true;
        attempts.put(holder, this);
        if (!loaded.contains(LoadedSlot.this)) {
          failAll();
        } else if (TaskOrigin.claimedBy(holder.task()) instanceof TaskOrigin.Replica) {
          if (!spec.resumes()) {
            spec.listener().tell(new AttemptUpdate.Checked(PORT, false, "it starts"));
          }
          process.afterMs(
              1_000, () -> spec.listener().tell(new AttemptUpdate.Checked(PORT, true, "")));
        } else if (!operation.equals(ENDLESS)) {
          long totalMs = Long.parseLong(operation.substring(operation.indexOf('-') + 1));
          process.afterMs(Math.max(0, totalMs - ranMs), () -> finish(totalMs));
        }
      }

      private void finish(long totalMs) {
        if (spec.operation().startsWith("fail") && holder.attempt() <= 2) {
          end("fails", AttemptResult.failed("as planned"));
        } else if (process.world.faults.hit(Action.FULL_DISK, process.machine.name).isPresent()) {
          end(Safety.NO_ROOM, AttemptResult.failed(Safety.NO_ROOM).outOfRoomIf(true));
        } else {
          AttemptUsage usage = new AttemptUsage(totalMs, null, null, false, false, false);
          end(
              Safety.SUCCEEDS,
              new AttemptResult(
                  new TaskOutcome.Succeeded(spec.input()),
                  FailureCode.OPERATION_FAILED,
                  usage,
                  null,
                  false,
                  false,
                  List.of(),
                  null));
        }
      }

      void end(String how, AttemptResult end) {
        if (stops(how)) {
          process.machine.programs.of(holder).ifPresent(program -> program.result = end);
          result.complete(end);
        }
      }

      /** False if it has ended before. */
      private boolean stops(String how) {
        boolean ran = attempts.remove(holder, this);
        if (ran) {
          process.world.safety.ends(holder, how);
        }
        return ran;
      }

      @Override
      public CompletableFuture<AttemptResult> result() {
        return result;
      }

      @Override
      public long awaitedBytes() {
        return waits ? NodeBoot.GIB / 4 : 0;
      }

      @Override
      public boolean giveBack() {
        boolean waited = waits;
        waits = false;
        return waited && result.complete(AttemptResult.CANCELLED);
      }

      @Override
      public void cancel() {
        if (!giveBack() && works) {
          process.machine.programs.forget(holder);
          if (stops("stops")) {
            process.afterMs(
                process.world.time.draw(0, 500), () -> result.complete(AttemptResult.CANCELLED));
          }
        }
      }
    }

    private void failAll() {
      for (Attempt attempt : List.copyOf(attempts.values())) {
        process.machine.programs.forget(attempt.holder);
        attempt.end("ends with its slot", AttemptResult.failed("its slot has ended"));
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
