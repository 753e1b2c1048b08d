package io.mycelium.consensus.bft;

import io.mycelium.api.ComponentContext;
import io.mycelium.api.NodeId;
import java.io.IOException;
import java.time.InstantSource;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import java.util.stream.Stream;

/** Drives a {@link Replica} on one thread: events in, then the file, then the messages. */
final class ReplicaRunner implements AutoCloseable {
  /** How many frames of one member may wait; its connection stalls beyond that. */
  private static final int MAX_FRAMES_OF_A_MEMBER = 64;

  private final ComponentContext context;
  private final Epoch epoch;
  private final ReplicaFile file;
  private final Replica replica;
  private final Consumer<Receipt> onCommit;
  private final BlockingQueue<Runnable> events = new LinkedBlockingQueue<>();
  private final Map<Integer, Outbox> outboxes = new HashMap<>();
  private final List<Semaphore> room;
  private final Semaphore ended = new Semaphore(0);
  private volatile ReplicaStatus status;
  private volatile boolean running = true;

  ReplicaRunner(ComponentContext context, Epoch epoch, ReplicaFile file, Consumer<Receipt> onCommit)
      throws IOException {
    this.context = context;
    this.epoch = epoch;
    this.file = file;
    this.onCommit = onCommit;
    this.replica = new Replica(epoch, file.secret(), VotingRule.JOLTEON, file.load(epoch));
    this.status = replica.status();
    this.room =
        Stream.generate(() -> new Semaphore(MAX_FRAMES_OF_A_MEMBER)).limit(epoch.size()).toList();
    context.executor().execute(this::run);
  }

  Epoch epoch() {
    return epoch;
  }

  ReplicaStatus status() {
    return status;
  }

  boolean isRunning() {
    return running;
  }

  /** Submits a value; if it is committed already, its receipt is reported again. */
  void submit(Value value) {
    events.add(
        () -> {
          if (!replica.submit(value)) {
            replica.receipt(value.digest()).ifPresent(onCommit);
          }
        });
  }

  void observe(FleetView view) {
    events.add(() -> replica.observe(view));
  }

  void receive(NodeId sender, byte[] frame) throws InterruptedException {
    int from = epoch.positionOf(sender);
    if (from >= 0 && room.get(from).tryAcquire(1, TimeUnit.SECONDS)) {
      events.add(
          () -> {
            room.get(from).release();
            try {
              Outbox.read(epoch, frame).forEach(message -> replica.receive(from, message));
            } catch (InvalidDataException e) {
              replica.reject(from, e);
            }
          });
    }
  }

  private void run() {
    try {
      long tickAt = System.nanoTime();
      while (running) {
        if (System.nanoTime() - tickAt >= 0) {
          replica.tick(InstantSource.system().millis());
          tickAt = System.nanoTime() + Replica.TICK.toNanos();
        } else {
          takeEvents(tickAt - System.nanoTime());
        }
        carryOut(replica.step());
      }
    } catch (InterruptedException _) {
      Thread.currentThread().interrupt();
    } catch (IOException | RuntimeException e) {
      context.log().error("BFT: the replica has stopped, and will start again from its file", e);
    } finally {
      running = false;
      outboxes.values().forEach(Outbox::close);
      ended.release();
    }
  }

  private void takeEvents(long waitNanos) throws InterruptedException {
    Runnable first = events.poll(waitNanos, TimeUnit.NANOSECONDS);
    if (first != null) {
      List<Runnable> batch = new ArrayList<>(List.of(first));
      events.drainTo(batch);
      batch.forEach(Runnable::run);
    }
  }

  private void carryOut(Replica.Step step) throws IOException {
    DurableState state = step.persist();
    if (state != null) {
      file.save(epoch, state);
    }
    for (Replica.Send send : step.sends()) {
      outboxes
          .computeIfAbsent(send.to(), to -> new Outbox(context, epoch, epoch.node(to)))
          .add(send.message());
    }
    status = replica.status();
    step.committed().forEach(onCommit);
  }

  /** Returns when the thread no longer writes the file, even if the caller is interrupted. */
  @Override
  public void close() {
    running = false;
    events.add(() -> {});
    ended.acquireUninterruptibly();
    ended.release();
  }
}
