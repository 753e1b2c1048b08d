package io.mycelium.node.address;

import io.mycelium.api.TaskId;
import io.mycelium.node.address.Balancer.Upstream;
import io.mycelium.runtime.stream.Link;
import java.io.IOException;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Passes the bytes of one client to a replica and back, with a thread and one chunk for each
 * direction. Between two HTTP requests it detaches from a replica that is unusable or crowded, and
 * the next request goes to another.
 */
final class ClientConnection {
  /** After its replica has finished sending, a client is closed after this many idle ticks. */
  private static final int MAX_QUIET_TICKS = 30;

  /** The same for a replica whose client has closed its direction, and may be gone. */
  private static final int MAX_ANSWER_TICKS = 600;

  private static final Logger LOG = LoggerFactory.getLogger(ClientConnection.class);

  private final Link client;
  private final Balancer balancer;
  private final HttpExchanges http = new HttpExchanges();

  /** Completes when the replica has finished sending; true if that was orderly. */
  private volatile CompletableFuture<Boolean> responses = CompletableFuture.completedFuture(true);

  private @Nullable Upstream upstream;

  /** Whether the client's thread connects or writes to the replica, or has finished. */
  private boolean sending = true;

  private boolean clientFinished;
  private boolean sendFailed;
  private boolean crowded;
  private volatile boolean stopping;
  private int quietTicks;

  ClientConnection(Link client, Balancer balancer) {
    this.client = client;
    this.balancer = balancer;
  }

  /** Returns when the connection has ended. */
  void run() {
    boolean finished = false;
    try (client) {
      var _ = attach();
      sent(true);
      boolean sent = passRequests();
      finished = responses.join() && sent;
      if (finished) {
        client.finish();
      }
    } catch (IOException e) {
      LOG.debug("a client's connection was aborted: {}", e.toString());
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
    } finally {
      release(finished);
    }
  }

  /** Returns whether the client's direction has ended in order. */
  private boolean passRequests() throws IOException, InterruptedException {
    while (true) {
      Optional<byte[]> chunk = client.read();
      Upstream to = beginSending(chunk);
      if (chunk.isEmpty() || (to == null && stopping)) {
        return to == null || Links.pass(chunk, to.link());
      }
      boolean passed = Links.pass(chunk, (to == null ? attach() : to).link());
      sent(passed);
      if (!passed) {
        return false;
      }
    }
  }

  private Upstream attach() throws IOException, InterruptedException {
    // The last response of the previous replica comes first.
    var _ = responses.join();
    Upstream next = balancer.connect();
    synchronized (this) {
      upstream = next;
      crowded = false;
    }
    responses =
        CompletableFuture.supplyAsync(() -> passResponses(next), Thread::startVirtualThread);
    return next;
  }

  private boolean passResponses(Upstream from) {
    try {
      for (Optional<byte[]> chunk = read(from); received(from, chunk); chunk = read(from)) {
        if (chunk.isEmpty()) {
          client.finish();
          break;
        }
        client.write(chunk.get());
      }
      return true;
    } catch (IOException e) {
      LOG.debug("a connection to {} was aborted: {}", from.endpoint().task(), e.toString());
      abort();
      return false;
    }
  }

  /** Detaching closes the link, which is no failure. */
  private Optional<byte[]> read(Upstream from) throws IOException {
    try {
      return from.link().read();
    } catch (IOException e) {
      if (isAttachedTo(from)) {
        throw e;
      }
      return Optional.empty();
    }
  }

  private synchronized boolean isAttachedTo(Upstream replica) {
    return replica.equals(upstream);
  }

  private synchronized @Nullable Upstream beginSending(Optional<byte[]> chunk) {
    sending = true;
    quietTicks = 0;
    clientFinished = chunk.isEmpty();
    chunk.ifPresent(http::fromClient);
    return upstream;
  }

  private synchronized void sent(boolean passed) {
    sending = false;
    sendFailed = !passed;
    detachIfDue();
  }

  /** Returns whether the chunk is for the client. */
  private synchronized boolean received(Upstream from, Optional<byte[]> chunk) {
    if (!isAttachedTo(from)) {
      return false;
    }
    quietTicks = 0;
    chunk.ifPresentOrElse(http::fromReplica, http::stopFollowing);
    detachIfDue();
    return true;
  }

  /** Leaves the replica if there is a reason, and no request can be harmed by that. */
  synchronized void detachIfDue() {
    Upstream old = upstream;
    if (old != null
        && !sending
        && http.isBetweenRequests()
        && (crowded || stopping || !balancer.isUsable(old.endpoint()))) {
      upstream = null;
      Thread.startVirtualThread(
          () -> {
            var _ = Links.pass(Optional.empty(), old.link());
            balancer.release(old, false);
          });
    }
  }

  /**
   * Ends the connection if nothing else would; to be called once a second.
   *
   * @param surplus how many connections should leave each replica; lowered if this one will
   */
  synchronized void tick(Map<TaskId, Integer> surplus) {
    crowded =
        upstream != null
            && http.isKeptAlive()
            && surplus.merge(upstream.endpoint().task(), -1, Integer::sum) >= 0;
    detachIfDue();
    if (upstream != null && balancer.isLost(upstream)) {
      abort();
    } else if (clientFinished || sendFailed) {
      if (++quietTicks >= (sendFailed ? MAX_QUIET_TICKS : MAX_ANSWER_TICKS)) {
        abort();
      }
    } else if (isAnswered() && ++quietTicks >= MAX_QUIET_TICKS) {
      closeInOrder();
    }
  }

  /** Closes the connection once its requests are answered; to be repeated until it has ended. */
  synchronized void stop() {
    stopping = true;
    detachIfDue();
    if (isAnswered()) {
      closeInOrder();
    }
  }

  private boolean isAnswered() {
    return !sending && responses.isDone();
  }

  private void closeInOrder() {
    var _ = Links.pass(Optional.empty(), client);
    abort();
  }

  /** Ends both directions, from any thread. */
  synchronized void abort() {
    client.close();
    release(false);
  }

  private synchronized void release(boolean finished) {
    if (upstream != null) {
      balancer.release(upstream, finished);
      upstream = null;
    }
  }
}
