package io.mycelium.fleet.client;

import io.mycelium.fleet.routes.NodesApi;
import java.io.IOException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.time.Duration;
import java.util.HashSet;
import java.util.Iterator;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;

/**
 * The nodes that a client may ask, and the one in use. A frozen node accepts connections and never
 * answers, so only a liveness probe tells it from a node that is busy with a slow request.
 */
final class Endpoints {
  /** How long a probe is unanswered before the next node is probed too. */
  private static final Duration STAGGER = Duration.ofMillis(700);

  private final HttpClient http;
  private final List<URI> all;
  private final Duration patience;

  /** The nodes that the calling thread has given up on in its current request. */
  private final ThreadLocal<Set<URI>> failed = ThreadLocal.withInitial(HashSet::new);

  private volatile URI current;

  /**
   * @param patience how long to wait for any answer to the probes
   */
  Endpoints(HttpClient http, List<URI> all, Duration patience) {
    this.http = http;
    this.all = List.copyOf(all);
    this.patience = patience;
    this.current = all.getFirst();
  }

  URI current() {
    return current;
  }

  int size() {
    return all.size();
  }

  /** Begins a request: every node may be tried again. */
  void reset() {
    failed.remove();
  }

  /** Gives up on a node for this request, and moves on; false if no other node is left. */
  boolean giveUp(URI node) {
    failed.get().add(node);
    List<URI> left = candidates();
    if (!left.isEmpty()) {
      current = left.getFirst();
    }
    return !left.isEmpty();
  }

  private List<URI> candidates() {
    return Stream.concat(Stream.of(current), all.stream())
        .distinct()
        .filter(node -> !failed.get().contains(node))
        .toList();
  }

  /** Uses the first node that answers a probe, starting with the current one; false for none. */
  boolean chooseLive() throws InterruptedException {
    BlockingQueue<Optional<URI>> answers = new LinkedBlockingQueue<>();
    Iterator<URI> next = candidates().iterator();
    int open = 0;
    while (next.hasNext() || open > 0) {
      if (next.hasNext()) {
        URI node = next.next();
        // The search for its route may take as long as the probe.
        Thread.startVirtualThread(() -> probe(node, answers));
        open++;
      }
      Optional<URI> answer = answers.poll(STAGGER.toMillis(), TimeUnit.MILLISECONDS);
      if (answer != null) {
        open--;
        if (answer.isPresent()) {
          current = answer.get();
          return true;
        }
      }
    }
    return false;
  }

  // Any status counts: an overloaded node that answers 429 is alive.
  private void probe(URI node, BlockingQueue<Optional<URI>> answers) {
    try {
      HttpRequest.Builder request =
          HttpRequest.newBuilder(node.resolve(NodesApi.GET_LIVENESS.name().path()))
              .timeout(patience);
      var _ =
          http.send(
              HttpClients.routes().withLogin(request),
              _ -> {
                answers.add(Optional.of(node));
                return HttpResponse.BodySubscribers.discarding();
              });
    } catch (IOException | IllegalArgumentException e) {
      HttpClients.routes().forget(node);
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
    } finally {
      answers.add(Optional.empty());
    }
  }
}
