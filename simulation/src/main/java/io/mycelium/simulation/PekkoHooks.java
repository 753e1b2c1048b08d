package io.mycelium.simulation;

import com.typesafe.config.Config;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.List;
import java.util.Queue;
import java.util.concurrent.AbstractExecutorService;
import java.util.concurrent.ThreadFactory;
import java.util.concurrent.TimeUnit;
import org.apache.pekko.actor.AbstractScheduler;
import org.apache.pekko.actor.ActorRef;
import org.apache.pekko.actor.ActorSystem;
import org.apache.pekko.actor.Cancellable;
import org.apache.pekko.actor.typed.internal.AdaptMessage;
import org.apache.pekko.dispatch.DispatcherPrerequisites;
import org.apache.pekko.dispatch.Envelope;
import org.apache.pekko.dispatch.ExecutorServiceConfigurator;
import org.apache.pekko.dispatch.ExecutorServiceFactory;
import org.apache.pekko.dispatch.Mailbox;
import org.apache.pekko.dispatch.MailboxType;
import org.apache.pekko.dispatch.MessageQueue;
import org.apache.pekko.event.LoggingAdapter;
import org.apache.pekko.persistence.JournalProtocol;
import org.jspecify.annotations.Nullable;
import scala.Option;
import scala.concurrent.ExecutionContext;
import scala.concurrent.duration.FiniteDuration;

/** Puts Pekko's timers, dispatchers and mailboxes under the simulation; see simulation.conf. */
public final class PekkoHooks {
  private static final long MAX_DISPATCH_NANOS = 300_000;

  private PekkoHooks() {}

  /** Timers in virtual time, which pause and end with the process that has set them. */
  @SuppressWarnings("deprecation") // The periodic methods are deprecated, but abstract.
  public static final class Timers extends AbstractScheduler {
    private final VirtualTime time = World.current().time;

    /** Called by Pekko. */
    public Timers(Config config, LoggingAdapter log, ThreadFactory threads) {}

    @Override
    public Cancellable scheduleOnce(FiniteDuration delay, Runnable action, ExecutionContext on) {
      return set(new Timer(), delay.toNanos(), 0, action);
    }

    @Override
    public Cancellable scheduleOnce(Duration delay, Runnable action, ExecutionContext on) {
      return set(new Timer(), delay.toNanos(), 0, action);
    }

    @Override
    public Cancellable schedule(
        FiniteDuration first, FiniteDuration period, Runnable action, ExecutionContext on) {
      return set(new Timer(), first.toNanos(), period.toNanos(), action);
    }

    @Override
    public Cancellable schedule(
        Duration first, Duration period, Runnable action, ExecutionContext on) {
      return set(new Timer(), first.toNanos(), period.toNanos(), action);
    }

    @Override
    public double maxFrequency() {
      return 1_000;
    }

    private Timer set(Timer timer, long delayNanos, long periodNanos, Runnable action) {
      time.after(
          time.current(),
          delayNanos,
          () -> {
            if (!timer.cancelled) {
              action.run();
              if (periodNanos > 0) {
                set(timer, periodNanos, periodNanos, action);
              }
            }
          });
      return timer;
    }
  }

  private static final class Timer implements Cancellable {
    private boolean cancelled;

    @Override
    public boolean cancel() {
      boolean wasSet = !cancelled;
      cancelled = true;
      return wasSet;
    }

    @Override
    public boolean isCancelled() {
      return cancelled;
    }
  }

  /** Gives each actor its turn after a seeded delay, which decides how actors interleave. */
  public static final class Dispatch extends ExecutorServiceConfigurator {
    /** Called by Pekko. */
    public Dispatch(Config config, DispatcherPrerequisites prerequisites) {
      super(config, prerequisites);
    }

    @Override
    public ExecutorServiceFactory createExecutorServiceFactory(String id, ThreadFactory threads) {
      return Turns::new;
    }
  }

  private static final class Turns extends AbstractExecutorService {
    private final VirtualTime time = World.current().time;

    @Override
    public void execute(Runnable action) {
      if (action instanceof Mailbox mailbox && mailbox.messageQueue() instanceof Inbox inbox) {
        time.after(inbox.process, 1 + time.draw(inbox.nameHash, MAX_DISPATCH_NANOS), action);
      } else {
        time.after(null, 0, action);
      }
    }

    @Override
    public void shutdown() {}

    @Override
    public List<Runnable> shutdownNow() {
      return List.of();
    }

    @Override
    public boolean isShutdown() {
      return false;
    }

    @Override
    public boolean isTerminated() {
      return false;
    }

    @Override
    public boolean awaitTermination(long timeout, TimeUnit unit) {
      return true;
    }
  }

  /** Mailboxes that send the messages of other processes, and of the agent, over the network. */
  public static final class Inboxes implements MailboxType {
    /** Called by Pekko. */
    public Inboxes(ActorSystem.Settings settings, Config config) {}

    @Override
    public MessageQueue create(Option<ActorRef> owner, Option<ActorSystem> system) {
      return new Inbox(owner.get().path().toStringWithoutAddress());
    }
  }

  private static final class Inbox implements MessageQueue {
    private final World world = World.current();
    private final Queue<Envelope> messages = new ArrayDeque<>();
    private final @Nullable NodeProcess process;
    private final int nameHash;
    private boolean arriving;

    Inbox(String path) {
      this.process = world.cluster.ownerOf(path);
      this.nameHash = path.hashCode();
    }

    @Override
    public void enqueue(ActorRef receiver, Envelope envelope) {
      Object message =
          envelope.message() instanceof AdaptMessage<?, ?> adapted
              ? adapted.productElement(0)
              : envelope.message();
      NodeProcess sender = world.time.current();
      Runnable arrival =
          () -> {
            arriving = true;
            receiver.tell(envelope.message(), envelope.sender());
            arriving = false;
          };
      if (arriving || sender == null) {
        messages.add(envelope);
      } else if (message instanceof JournalProtocol.WriteMessages) {
        sender.fence.pass(arrival);
      } else if (process != null && SimulatedNetwork.carries(sender, process, message)) {
        world.network.send(sender, process, message, arrival);
      } else {
        messages.add(envelope);
      }
    }

    @Override
    public @Nullable Envelope dequeue() {
      return messages.poll();
    }

    @Override
    public int numberOfMessages() {
      return messages.size();
    }

    @Override
    public boolean hasMessages() {
      return !messages.isEmpty();
    }

    @Override
    public void cleanUp(ActorRef owner, MessageQueue deadLetters) {
      messages.clear();
    }
  }
}
