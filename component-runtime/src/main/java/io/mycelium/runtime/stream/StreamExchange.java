package io.mycelium.runtime.stream;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.mycelium.api.ComponentId;
import io.mycelium.api.NodeId;
import io.mycelium.api.Registration;
import io.mycelium.runtime.port.StreamPort;
import io.mycelium.runtime.port.StreamPort.Kind;
import java.io.IOException;
import java.time.Duration;
import java.util.Deque;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentLinkedDeque;
import java.util.function.LongSupplier;

/** Connects the slots of one node with the same components on other nodes, and with its API. */
public final class StreamExchange implements AutoCloseable {
  /** How often {@link #sweep} should run; timeouts are this precise. */
  public static final Duration SWEEP_EVERY = Duration.ofMillis(200);

  private static final Duration OPEN_LIMIT = Duration.ofSeconds(5);
  private static final int MAX_NAME_LENGTH = 256;

  /** Connects to the exchange of a node, which passes the link to its {@link #accept}. */
  @FunctionalInterface
  public interface Dialer {
    Link connect(NodeId node) throws IOException;
  }

  private record Target(String component, String kind) {}

  private final Dialer dialer;
  private final LongSupplier nanos;
  private final Set<TimedLink> open = ConcurrentHashMap.newKeySet();
  private final Map<Target, Deque<StreamListener>> listeners = new ConcurrentHashMap<>();

  /**
   * @param nanos a monotonic clock
   */
  public StreamExchange(Dialer dialer, LongSupplier nanos) {
    this.dialer = dialer;
    this.nanos = nanos;
  }

  /** The port of a new slot. It is a {@link Registration}, which the runtime closes at unload. */
  public StreamPort port(ComponentId component) {
    return new SlotStreams(this, component);
  }

  /** Gives a link deadlines; it is closed with this exchange. */
  public TimedLink timed(Link link) {
    TimedLink timed = new TimedLink(link, nanos, open);
    open.add(timed);
    return timed;
  }

  TimedLink open(NodeId node, ComponentId component, Kind kind, String name) throws IOException {
    if (name.length() > MAX_NAME_LENGTH) {
      throw new IllegalArgumentException(
          "a stream's name has %d characters, the limit is %d"
              .formatted(name.length(), MAX_NAME_LENGTH));
    }
    TimedLink link = timed(dialer.connect(node));
    link.write((component + "\n" + kind + "\n" + name).getBytes(UTF_8), OPEN_LIMIT);
    byte[] refusal = link.read(OPEN_LIMIT).orElse("no answer".getBytes(UTF_8));
    if (refusal.length > 0) {
      link.close();
      throw new IOException(new String(refusal, UTF_8));
    }
    return link;
  }

  /** Takes over a link that an authenticated node has opened. Blocks until its first chunk. */
  public void accept(NodeId from, Link incoming) throws IOException {
    TimedLink link = timed(incoming);
    String[] head = new String(link.read(OPEN_LIMIT).orElse(new byte[0]), UTF_8).split("\n", 3);
    // HTTP requests name their principal, so only this node's server may open them.
    if (head.length < 3 || head[1].equals(Kind.HTTP.name()) || head[2].length() > MAX_NAME_LENGTH) {
      link.close();
      throw new IOException("node %s sent an invalid stream header".formatted(from.shortForm()));
    }
    StreamListener listener =
        listeners.getOrDefault(new Target(head[0], head[1]), none()).peekLast();
    if (listener == null) {
      try (link) {
        String refusal = "the component is not loaded there, or has no handler for " + head[1];
        link.write(refusal.getBytes(UTF_8), OPEN_LIMIT);
      }
      return;
    }
    link.write(new byte[0], OPEN_LIMIT);
    listener.add(new StreamListener.Incoming(link, from.value(), head[2]));
  }

  /** The component that the first chunk of a link names. */
  public static ComponentId componentOf(byte[] head) {
    return new ComponentId(new String(head, UTF_8).split("\n", 2)[0]);
  }

  /** Whether a component serves routes on this node. */
  public boolean servesHttp(ComponentId component) {
    return !listenersOf(component, Kind.HTTP).isEmpty();
  }

  /** Opens an HTTP exchange with a component; empty if it serves no routes on this node. */
  Optional<TimedLink> openHttp(ComponentId component, String head) throws IOException {
    StreamListener listener = listenersOf(component, Kind.HTTP).peekLast();
    if (listener == null) {
      return Optional.empty();
    }
    List<Link> ends = MemoryLink.pair();
    listener.add(new StreamListener.Incoming(timed(ends.getLast()), "", head));
    return Optional.of(timed(ends.getFirst()));
  }

  Registration listen(ComponentId component, Kind kind, StreamListener listener) {
    Deque<StreamListener> all =
        listeners.computeIfAbsent(new Target(component.value(), kind.name()), _ -> none());
    all.add(listener);
    return () -> {
      all.remove(listener);
      listener.close();
    };
  }

  private Deque<StreamListener> listenersOf(ComponentId component, Kind kind) {
    return listeners.getOrDefault(new Target(component.value(), kind.name()), none());
  }

  private static Deque<StreamListener> none() {
    return new ConcurrentLinkedDeque<>();
  }

  /** Closes the links whose read or write has exceeded its timeout. */
  public void sweep() {
    open.forEach(TimedLink::closeIfOverdue);
  }

  /** How many links are open. */
  public int openLinks() {
    return open.size();
  }

  /** Closes all links. New ones can still be opened. */
  @Override
  public void close() {
    open.forEach(TimedLink::close);
  }
}
