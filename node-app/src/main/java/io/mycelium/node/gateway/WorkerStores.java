package io.mycelium.node.gateway;

import io.mycelium.actors.event.Cause;
import io.mycelium.actors.event.Entities;
import io.mycelium.actors.keyvalue.FleetKeyValueStore;
import io.mycelium.actors.keyvalue.KeyValueActor;
import io.mycelium.actors.keyvalue.KeyValueCommand;
import io.mycelium.actors.keyvalue.KeyValuePush;
import io.mycelium.actors.keyvalue.KeyValueReply;
import io.mycelium.actors.keyvalue.KeyValueWriter;
import io.mycelium.api.ComponentId;
import io.mycelium.node.link.Frame;
import io.mycelium.node.link.LinkCodec;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Function;
import org.apache.pekko.actor.typed.ActorRef;
import org.apache.pekko.actor.typed.ActorSystem;
import org.apache.pekko.actor.typed.Behavior;
import org.apache.pekko.actor.typed.Props;
import org.apache.pekko.actor.typed.javadsl.Adapter;
import org.apache.pekko.actor.typed.javadsl.Behaviors;

/** One session's use of the key-value stores of components. Thread-safe. */
final class WorkerStores implements AutoCloseable {
  private static final int MAX_WATCHES = 1_024;
  private static final AtomicLong NAMES = new AtomicLong();

  private final WorkerSession session;
  private final ActorSystem<?> system;
  private final Entities entities;
  private final Map<Long, Watch> watches = new HashMap<>();
  private boolean closed;

  private record Watch(String store, ActorRef<KeyValuePush> watcher) {}

  WorkerStores(WorkerSession session, ActorSystem<?> system, Entities entities) {
    this.session = session;
    this.system = system;
    this.entities = entities;
  }

  /** Passes a command on, and returns the reply; a watch's pushes go out under its number. */
  Optional<KeyValueReply> run(long number, ComponentId component, KeyValueCommand command) {
    KeyValueWriter writer = new KeyValueWriter(session.worker(), session.incarnation());
    Cause cause = Cause.of("node:" + session.worker(), "put");
    return switch (command) {
      case KeyValueCommand.Get get -> ask(component, to -> new KeyValueCommand.Get(get.key(), to));
      case KeyValueCommand.Page page ->
          ask(component, to -> new KeyValueCommand.Page(page.prefix(), page.after(), to));
      case KeyValueCommand.Put put ->
          ask(
              component,
              to ->
                  new KeyValueCommand.Put(
                      put.key(), put.value(), put.expectedVersion(), writer, cause, to));
      case KeyValueCommand.Delete delete ->
          ask(
              component,
              to ->
                  new KeyValueCommand.Delete(
                      delete.key(),
                      delete.expectedVersion(),
                      writer,
                      cause.withCommand("delete"),
                      to));
      case KeyValueCommand.Watch watch -> {
        watch(number, component.value(), watch);
        yield Optional.empty();
      }
      case KeyValueCommand.Unwatch _ -> {
        unwatch(number);
        yield Optional.empty();
      }
      case KeyValueCommand.Sweep _, KeyValueCommand.Stop _ ->
          throw WorkerRequests.forbidden(command);
    };
  }

  private Optional<KeyValueReply> ask(
      ComponentId component, Function<ActorRef<KeyValueReply>, KeyValueCommand> command) {
    return Optional.of(
        entities
            .ask(KeyValueActor.KEY, component.value(), command, FleetKeyValueStore.ANSWER_LIMIT)
            .toCompletableFuture()
            .join());
  }

  private synchronized void watch(long number, String store, KeyValueCommand.Watch command) {
    if (closed || (watches.size() >= MAX_WATCHES && !watches.containsKey(number))) {
      throw new IllegalStateException("a worker may have %d watches".formatted(MAX_WATCHES));
    }
    Watch watch = watches.computeIfAbsent(number, _ -> new Watch(store, forwarder(number)));
    entities.tell(
        KeyValueActor.KEY,
        watch.store(),
        new KeyValueCommand.Watch(command.prefix(), command.revision(), watch.watcher()));
  }

  private ActorRef<KeyValuePush> forwarder(long number) {
    Behavior<KeyValuePush> forwarding =
        Behaviors.receiveMessage(
            push -> {
              session.send(new Frame.Reply(number, LinkCodec.write(KeyValuePush.class, push)));
              return Behaviors.same();
            });
    return system.systemActorOf(
        forwarding, "worker-watch-" + NAMES.incrementAndGet(), Props.empty());
  }

  private synchronized void unwatch(long number) {
    Watch watch = watches.remove(number);
    if (watch != null) {
      entities.tell(KeyValueActor.KEY, watch.store(), new KeyValueCommand.Unwatch(watch.watcher()));
      system.classicSystem().stop(Adapter.toClassic(watch.watcher()));
    }
  }

  @Override
  public synchronized void close() {
    closed = true;
    List.copyOf(watches.keySet()).forEach(this::unwatch);
  }
}
