package io.mycelium.simulation;

import io.mycelium.actors.event.Entities;
import io.mycelium.distribution.file.FileStoreException;
import io.mycelium.fleet.api.UnavailableException;
import io.mycelium.persistence.JournalUnavailableException;
import java.io.Serial;
import java.io.UncheckedIOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.Semaphore;
import java.util.function.Consumer;
import java.util.function.Function;
import org.apache.pekko.actor.typed.ActorRef;
import org.apache.pekko.cluster.sharding.typed.javadsl.EntityTypeKey;
import org.jspecify.annotations.Nullable;

/**
 * Runs the product's blocking calls in virtual time. Each has a thread, but only that thread or the
 * simulation's runs at any moment. A call of a dead process never goes on.
 */
final class SimulatedThreads {
  private final World world;
  private final List<Call> calls = new ArrayList<>();
  private final Semaphore simulationTurn = new Semaphore(0);
  private @Nullable Call current;
  private boolean isOver;

  private record Call(NodeProcess process, String name, Semaphore turn) {}

  /** Unwinds a call that still waits at the end of the run. */
  private static final class RunIsOver extends Error {
    @Serial private static final long serialVersionUID = 1;
  }

  SimulatedThreads(World world) {
    this.world = world;
  }

  /** Starts a call on one of the ready members, if there is one. */
  void onMember(int choice, String name, Consumer<NodeProcess> work) {
    List<NodeProcess> ready = world.cluster.ready();
    if (!ready.isEmpty()) {
      start(ready.get(choice % ready.size()), name, work);
    }
  }

  /** Starts a call, unless the process still runs one of this name. */
  void start(NodeProcess process, String name, Consumer<NodeProcess> work) {
    if (calls.stream().anyMatch(is -> is.process().equals(process) && is.name().equals(name))) {
      return;
    }
    Call call = new Call(process, name, new Semaphore(0));
    calls.add(call);
    Thread.startVirtualThread(
        () -> ScopedValue.where(World.CURRENT, world).run(() -> run(call, work)));
    process.afterMs(0, () -> resume(call));
  }

  /** The names of the calls that living processes have not finished. */
  List<String> unfinished() {
    return calls.stream().filter(call -> !call.process().dead).map(Call::name).toList();
  }

  private void run(Call call, Consumer<NodeProcess> work) {
    try {
      awaitTurn(call);
      work.accept(call.process());
    } catch (UnavailableException
        | JournalUnavailableException
        | UncheckedIOException
        | FileStoreException e) {
      world.story.note("%s fails on %s".formatted(call.name(), call.process().machine.name));
    } catch (RunIsOver _) {
      // Nobody waits for its result.
    } catch (RuntimeException | Error e) {
      world.safety.broken(CrashWatch.of(e));
    } finally {
      calls.remove(call);
      simulationTurn.release();
    }
  }

  private void resume(Call call) {
    current = call;
    call.turn().release();
    simulationTurn.acquireUninterruptibly();
    current = null;
  }

  private void awaitTurn(Call call) {
    call.turn().acquireUninterruptibly();
    if (isOver) {
      throw new RunIsOver();
    }
  }

  /** Lets the simulation go on until the result is complete, and then returns that. */
  <T> CompletableFuture<T> await(CompletableFuture<T> result) {
    Call call = Objects.requireNonNull(current);
    var _ = result.whenComplete((_, _) -> call.process().afterMs(0, () -> resume(call)));
    simulationTurn.release();
    awaitTurn(call);
    return result;
  }

  void pause(long forMs) {
    CompletableFuture<Boolean> over = new CompletableFuture<>();
    world.time.afterMs(forMs, () -> over.complete(true));
    var _ = await(over);
  }

  /** The entities for a call: each answer is complete when {@code ask} returns it. */
  Entities entities(NodeProcess process) {
    return new Entities() {
      @Override
      public <M> void tell(EntityTypeKey<M> key, String id, M message) {
        process.tell(key, id, message);
      }

      @Override
      public <M, R> CompletionStage<R> ask(
          EntityTypeKey<M> key, String id, Function<ActorRef<R>, M> message, Duration timeout) {
        return await(process.ask(key, id, message, timeout));
      }
    };
  }

  /** Ends all threads. */
  void close() {
    isOver = true;
    List.copyOf(calls).forEach(this::resume);
  }
}
