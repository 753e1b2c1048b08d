package io.mycelium.distribution.source;

import io.mycelium.distribution.source.HttpExchange.Request;
import io.mycelium.distribution.source.access.Addresses;
import java.io.FilterInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.net.URI;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.net.http.HttpResponse.BodySubscribers;
import java.time.Duration;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CancellationException;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;

/**
 * Sends single requests to a site, through its proxy if it has one, and counts the bytes of the
 * answers. Safe for several threads; {@link #close} ends all their requests and pauses.
 */
final class HttpCalls {
  /** The slowest upload that is waited for. */
  private static final long MIN_UPLOAD_BYTES_PER_SECOND = 64 << 10;

  /** Counts what is read of a body. */
  private final class Counted extends FilterInputStream {
    Counted(InputStream body) {
      super(body);
    }

    @Override
    public int read() throws IOException {
      int next = super.read();
      received.addAndGet(next < 0 ? 0 : 1);
      return next;
    }

    @Override
    public int read(byte[] target, int offset, int length) throws IOException {
      int count = super.read(target, offset, length);
      received.addAndGet(Math.max(0, count));
      return count;
    }

    @Override
    public long skip(long count) throws IOException {
      long skipped = super.skip(count);
      received.addAndGet(skipped);
      return skipped;
    }

    @Override
    public void close() throws IOException {
      bodies.remove(this);
      super.close();
    }
  }

  private final WebSite site;
  private final Duration answerTimeout;
  private final AtomicLong received = new AtomicLong();
  private final CountDownLatch closed = new CountDownLatch(1);
  private final Set<Runnable> cancellations = ConcurrentHashMap.newKeySet();
  private final Set<InputStream> bodies = ConcurrentHashMap.newKeySet();

  HttpCalls(WebSite site, Duration answerTimeout) {
    this.site = site;
    this.answerTimeout = answerTimeout;
  }

  /** Sends a request as soon as the site's last {@code Retry-After} allows. */
  HttpResponse<InputStream> send(Request request, Optional<String> authorization) {
    URI target = request.target();
    pause(target, Duration.ofNanos(site.heldUntilNanos().get() - System.nanoTime()));
    long uploadBytes = Math.max(0, request.body().contentLength());
    HttpRequest.Builder builder =
        HttpRequest.newBuilder(Addresses.withoutUser(target))
            .method(request.method(), request.body())
            .timeout(answerTimeout.plusSeconds(uploadBytes / MIN_UPLOAD_BYTES_PER_SECOND))
            .header("Accept-Encoding", "identity");
    request.headers().forEach(builder::header);
    authorization.ifPresent(value -> builder.header("Authorization", value));
    String route = useProxy(builder, target);
    HttpResponse<InputStream> response = await(builder.build(), target + route);
    if (response.statusCode() == 407) {
      // A refused tunnel has no body.
      Optional.ofNullable(response.body()).ifPresent(HttpExchange::discard);
      throw new SourceException(
          ("no access to %s%s: the proxy wants a login; name a file with USER:PASSWORD as"
                  + " 'proxy-login' of the source, or correct it")
              .formatted(target, route));
    }
    bodies.add(response.body());
    if (isClosed()) {
      HttpExchange.discard(response.body());
    }
    return response;
  }

  /** Adds the proxy's login, and returns the words that name the proxy in an error. */
  private String useProxy(HttpRequest.Builder request, URI target) {
    try {
      Optional<URI> proxy = site.proxies().of(target);
      // The JDK sends this header to the proxy only, never through the tunnel.
      proxy
          .flatMap(site.proxies()::credentials)
          .ifPresent(login -> request.header("Proxy-Authorization", login.basic()));
      return proxy.map(at -> " through the proxy " + Addresses.shown(at)).orElse("");
    } catch (IllegalArgumentException e) {
      throw new SourceException(String.valueOf(e.getMessage()), e);
    }
  }

  private HttpResponse<InputStream> await(HttpRequest request, String target) {
    CompletableFuture<HttpResponse<InputStream>> sent =
        site.client()
            .sendAsync(
                request,
                head -> BodySubscribers.mapping(BodySubscribers.ofInputStream(), Counted::new));
    Runnable cancel = () -> sent.cancel(true);
    cancellations.add(cancel);
    if (isClosed()) {
      sent.cancel(true);
    }
    try {
      return sent.get();
    } catch (ExecutionException e) {
      Throwable cause = Objects.requireNonNullElse(e.getCause(), e);
      throw SourceException.temporary("no answer from %s: %s".formatted(target, cause), cause);
    } catch (CancellationException e) {
      throw new SourceException("the request to %s was ended".formatted(target), e);
    } catch (InterruptedException e) {
      sent.cancel(true);
      Thread.currentThread().interrupt();
      throw new SourceException("interrupted while waiting for %s".formatted(target), e);
    } finally {
      cancellations.remove(cancel);
    }
  }

  /** Pauses all requests to the site, including those of other and later sessions. */
  void holdSite(Duration pause) {
    site.heldUntilNanos()
        .accumulateAndGet(System.nanoTime() + pause.toNanos(), (a, b) -> b - a > 0 ? b : a);
  }

  /** Waits before a request. */
  void pause(URI target, Duration pause) {
    try {
      if (closed.await(pause.toNanos(), TimeUnit.NANOSECONDS)) {
        throw new SourceException("the request to %s was ended".formatted(target));
      }
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      throw new SourceException("interrupted while waiting for %s".formatted(target), e);
    }
  }

  private boolean isClosed() {
    return closed.getCount() == 0;
  }

  long receivedBytes() {
    return received.get();
  }

  void close() {
    closed.countDown();
    cancellations.forEach(Runnable::run);
    bodies.forEach(HttpExchange::discard);
  }
}
