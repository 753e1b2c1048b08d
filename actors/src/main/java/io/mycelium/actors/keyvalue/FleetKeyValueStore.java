package io.mycelium.actors.keyvalue;

import io.mycelium.actors.event.Cause;
import io.mycelium.actors.event.Entities;
import io.mycelium.api.ComponentId;
import io.mycelium.api.KeyValueStore;
import io.mycelium.api.Registration;
import io.mycelium.runtime.UnansweredException;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Consumer;
import java.util.function.Function;
import org.apache.pekko.actor.typed.ActorRef;
import org.apache.pekko.actor.typed.ActorSystem;
import org.apache.pekko.actor.typed.Props;

/**
 * The fleet-wide store of one component, as a slot uses it. Calls wait for the store's entity and
 * so belong on virtual threads. A watch survives a move of the entity: it is repeated with the
 * revision up to which the watcher has all changes.
 */
public final class FleetKeyValueStore implements KeyValueStore {
  /** How long a call waits for the store's entity. */
  public static final Duration ANSWER_LIMIT = Duration.ofSeconds(10);

  /**
   * How often a read is tried, which is safe since it changes nothing. Together the tries last as
   * long as the fleet may need to detect that the entity's node is down and to move the entity.
   */
  static final int MAX_READS = 6;

  private static final AtomicLong WATCHES = new AtomicLong();

  private final ActorSystem<?> system;
  private final Entities entities;
  private final String store;
  private final KeyValueWriter writer;
  private final Cause cause;

  /** The store of a component, written in the name of a node's current incarnation. */
  public FleetKeyValueStore(
      ActorSystem<?> system, Entities entities, ComponentId component, KeyValueWriter writer) {
    this(
        system,
        entities,
        component.value(),
        writer,
        Cause.of("node:" + writer.node(), "component " + component));
  }

  /** A store of the core. No component id has a colon, so no component can reach it. */
  public static KeyValueStore ofCore(
      ActorSystem<?> system, String name, KeyValueWriter writer, Cause cause) {
    return new FleetKeyValueStore(system, Entities.of(system), "core:" + name, writer, cause);
  }

  private FleetKeyValueStore(
      ActorSystem<?> system, Entities entities, String store, KeyValueWriter writer, Cause cause) {
    this.system = system;
    this.entities = entities;
    this.store = store;
    this.writer = writer;
    this.cause = cause;
  }

  @Override
  public Optional<Entry> get(String key) {
    KeyValueReply reply = read("get " + key, replyTo -> new KeyValueCommand.Get(key, replyTo));
    return switch (reply) {
      case KeyValueReply.Found(var entry) ->
          entry.stream().map(FleetKeyValueStore::entry).findFirst();
      default -> throw unexpected(reply);
    };
  }

  @Override
  public List<Entry> list(String prefix) {
    List<Entry> all = new ArrayList<>();
    String after = "";
    while (true) {
      String from = after;
      KeyValueReply reply =
          read("list " + prefix, replyTo -> new KeyValueCommand.Page(prefix, from, replyTo));
      if (!(reply instanceof KeyValueReply.Entries(var page, var more, _))) {
        throw unexpected(reply);
      }
      page.forEach(entry -> all.add(entry(entry)));
      if (!more || page.isEmpty()) {
        return List.copyOf(all);
      }
      after = page.getLast().key();
    }
  }

  @Override
  public WriteResult put(String key, byte[] value, long expectedVersion) {
    byte[] copy = value.clone();
    return written(
        write(
            "put " + key,
            replyTo ->
                new KeyValueCommand.Put(
                    key, copy, expectedVersion, writer, cause.withCommand("put"), replyTo)));
  }

  @Override
  public WriteResult delete(String key, long expectedVersion) {
    return written(
        write(
            "delete " + key,
            replyTo ->
                new KeyValueCommand.Delete(
                    key, expectedVersion, writer, cause.withCommand("delete"), replyTo)));
  }

  @Override
  public Registration watch(String prefix, Consumer<Entry> listener) {
    ActorRef<KeyValueWatch.Command> watch =
        system.systemActorOf(
            KeyValueWatch.create(
                command -> entities.tell(KeyValueActor.KEY, store, command),
                prefix,
                entry -> listener.accept(entry(entry))),
            "key-value-watch-" + WATCHES.incrementAndGet(),
            Props.empty());
    return () -> watch.tell(new KeyValueWatch.Close());
  }

  private KeyValueReply read(
      String what, Function<ActorRef<KeyValueReply>, KeyValueCommand> command) {
    IOException last = new IOException(what);
    for (int i = 0; i < MAX_READS; i++) {
      try {
        return answer(what, command);
      } catch (IOException e) {
        last = e;
      }
    }
    throw new UncheckedIOException(
        "'%s' was asked %d times and never answered within %s"
            .formatted(what, MAX_READS, ANSWER_LIMIT),
        last);
  }

  private KeyValueReply write(
      String what, Function<ActorRef<KeyValueReply>, KeyValueCommand> command) {
    try {
      return answer(what, command);
    } catch (IOException e) {
      throw new UncheckedIOException(
          "'%s' was not answered within %s; it may have taken effect: read before you repeat it"
              .formatted(what, ANSWER_LIMIT),
          e);
    }
  }

  private KeyValueReply answer(
      String what, Function<ActorRef<KeyValueReply>, KeyValueCommand> command) throws IOException {
    try {
      return entities
          .ask(KeyValueActor.KEY, store, command, ANSWER_LIMIT)
          .toCompletableFuture()
          .get();
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      throw new IllegalStateException("'%s' was interrupted".formatted(what), e);
    } catch (ExecutionException e) {
      throw new UnansweredException(String.valueOf(e.getCause()), e.getCause());
    }
  }

  private WriteResult written(KeyValueReply reply) {
    return switch (reply) {
      case KeyValueReply.Written(long version) -> new WriteResult.Written(version);
      case KeyValueReply.Conflict(long actual) -> new WriteResult.Conflict(actual);
      case KeyValueReply.Stale(long incarnation) ->
          throw new IllegalStateException(
              ("node %s has started again as incarnation %d; this is incarnation %d, which"
                      + " must exit")
                  .formatted(writer.node(), incarnation, writer.incarnation()));
      default -> throw unexpected(reply);
    };
  }

  private static RuntimeException unexpected(KeyValueReply reply) {
    return reply instanceof KeyValueReply.Refused(var reason)
        ? new IllegalArgumentException(reason)
        : new IllegalStateException("the store answered with " + reply);
  }

  private static Entry entry(KeyValueEntry entry) {
    return new Entry(entry.key(), entry.value().clone(), entry.version(), entry.deleted());
  }
}
