package io.mycelium.node.gateway;

import io.mycelium.actors.worker.WorkerBoard;
import io.mycelium.api.NodeId;
import io.mycelium.node.address.Links;
import io.mycelium.node.link.Frame;
import io.mycelium.node.link.LinkCodec;
import io.mycelium.node.link.Purposes;
import io.mycelium.runtime.stream.Link;
import io.mycelium.runtime.stream.StreamExchange;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** The streams between this member and workers, all on connections that the workers open. */
public final class WorkerChannels {
  private static final Logger LOG = LoggerFactory.getLogger(WorkerChannels.class);
  private static final Duration OPEN_LIMIT = Duration.ofSeconds(5);

  private final NodeId self;
  private final WorkerBoard board;
  private final PlacedComponents placed;
  private final StreamExchange streams;
  private final AtomicLong tokens = new AtomicLong();
  private final Map<Expected, CompletableFuture<Link>> expected = new ConcurrentHashMap<>();

  private record Expected(NodeId worker, long token) {}

  /** A link whose first chunk was read ahead. */
  private record Reread(Deque<byte[]> first, Link link) implements Link {
    @Override
    public Optional<byte[]> read() throws IOException {
      return first.isEmpty() ? link.read() : Optional.of(first.remove());
    }

    @Override
    public void write(byte[] chunk) throws IOException {
      link.write(chunk);
    }

    @Override
    public void finish() throws IOException {
      link.finish();
    }

    @Override
    public void close() {
      link.close();
    }
  }

  /** The channels of the member {@code self}, whose slots are behind {@code streams}. */
  public WorkerChannels(
      NodeId self, WorkerBoard board, PlacedComponents placed, StreamExchange streams) {
    this.self = self;
    this.board = board;
    this.placed = placed;
    this.streams = streams;
  }

  /** Has a worker open a link to this member, on behalf of the node {@code from}. Blocks. */
  public Link connect(NodeId worker, int purpose, NodeId from) throws IOException {
    Expected key = new Expected(worker, tokens.incrementAndGet());
    CompletableFuture<Link> link = new CompletableFuture<>();
    expected.put(key, link);
    try {
      board
          .connected(worker)
          .orElseThrow(() -> new IOException("the node is neither a member nor a connected worker"))
          .deliver(LinkCodec.write(new Frame.CallBack(self, key.token(), purpose, from)));
      return link.orTimeout(OPEN_LIMIT.toMillis(), TimeUnit.MILLISECONDS).join();
    } catch (CompletionException e) {
      throw new IOException(
          "the worker did not connect within %d s".formatted(OPEN_LIMIT.toSeconds()), e);
    } finally {
      expected.remove(key);
    }
  }

  /** Takes over a link that a worker has opened for {@link #connect}. Blocks. */
  public void calledBack(NodeId worker, Link link) throws IOException {
    long token = LinkCodec.read(Links.read(link, OPEN_LIMIT), Long.class);
    CompletableFuture<Link> waiting = expected.get(new Expected(worker, token));
    if (waiting == null || !waiting.complete(link)) {
      link.close();
    }
  }

  /** Takes over a stream from a slot on a worker to this member or to another worker. Blocks. */
  public void stream(NodeId worker, Link link) throws IOException {
    NodeId to = new NodeId(Links.readText(link, OPEN_LIMIT));
    byte[] head = Links.read(link, OPEN_LIMIT);
    Link other;
    try {
      placed.require(worker, StreamExchange.componentOf(head), null);
      if (to.equals(self)) {
        streams.accept(worker, new Reread(new ArrayDeque<>(List.of(head)), link));
        return;
      }
      other = connect(to, Purposes.STREAMS, worker);
    } catch (IllegalStateException | IOException e) {
      try (link) {
        link.write(String.valueOf(e.getMessage()).getBytes(StandardCharsets.UTF_8));
      }
      return;
    }
    try (link;
        other) {
      CompletableFuture<Void> back =
          CompletableFuture.runAsync(() -> copy(other, link), Thread::startVirtualThread);
      copy(new Reread(new ArrayDeque<>(List.of(head)), link), other);
      back.join();
    }
  }

  private static void copy(Link from, Link to) {
    try {
      for (Optional<byte[]> chunk = from.read(); chunk.isPresent(); chunk = from.read()) {
        to.write(chunk.get());
      }
      to.finish();
    } catch (IOException e) {
      LOG.debug("a stream between workers has ended: {}", e.toString());
      from.close();
      to.close();
    }
  }
}
