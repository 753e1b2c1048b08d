package io.mycelium.distribution.source;

import java.io.IOException;
import java.io.InputStream;
import java.net.ConnectException;
import java.net.URI;
import java.net.http.HttpRequest.BodyPublisher;
import java.net.http.HttpRequest.BodyPublishers;
import java.net.http.HttpResponse;
import java.net.http.HttpTimeoutException;
import java.time.Duration;
import java.time.InstantSource;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import javax.net.ssl.SSLHandshakeException;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The requests of one session to one source. It logs in when the source asks, follows redirects
 * where the operator allows them, and repeats requests after temporary errors. Safe for several
 * threads.
 */
final class HttpExchange {
  private static final Logger LOG = LoggerFactory.getLogger(HttpExchange.class);
  private static final Set<Integer> REDIRECTS = Set.of(301, 302, 303, 307, 308);

  /** How long the body of an error is waited for. */
  private static final Duration ERROR_TIMEOUT = Duration.ofSeconds(2);

  private static final Pattern CONTENT_RANGE =
      Pattern.compile("bytes (\\d{1,18})-(\\d{1,18})/(\\d{1,18})");

  /**
   * An HTTP request.
   *
   * @param headers besides those that every request has
   */
  record Request(String method, URI target, Map<String, String> headers, BodyPublisher body) {
    static Request get(URI target, Map<String, String> headers) {
      return new Request("GET", target, headers, BodyPublishers.noBody());
    }

    private Request at(URI other) {
      return new Request(method, other, headers, body);
    }

    private boolean isRead() {
      return method.equals("GET") || method.equals("HEAD");
    }
  }

  /**
   * The head of an answer and its unread body.
   *
   * @param status 200 or 206
   * @param first the first byte of the range, 0 for a whole file
   * @param last the last byte of the range, -1 if the length is unknown
   * @param fileBytes the length of the whole file, if the server says so
   */
  record Answer(int status, long first, long last, OptionalLong fileBytes, InputStream body) {}

  private final WebSite site;
  private final HttpSettings settings;
  private final HttpCalls calls;

  /** The address to which each address was last redirected. */
  private final Map<URI, URI> targets = new ConcurrentHashMap<>();

  HttpExchange(WebSite site, HttpSettings settings) {
    this.site = site;
    this.settings = settings;
    this.calls = new HttpCalls(site, settings.answerTimeout());
  }

  /**
   * Asks for a range, of which a server may send only the beginning; 404 and the like are a {@link
   * SourceException}.
   */
  Answer get(URI address, long first, long last) {
    HttpResponse<InputStream> response =
        send(Request.get(address, Map.of("Range", "bytes=%d-%d".formatted(first, last))));
    if (response.statusCode() != 200 && response.statusCode() != 206) {
      throw refused(response);
    }
    return read(response, first, last);
  }

  /** Reads a small document; its rest may take as long as its head. */
  byte[] document(HttpResponse<InputStream> response, int maxBytes) {
    return document(response, maxBytes, settings.answerTimeout());
  }

  private static byte[] document(
      HttpResponse<InputStream> response, int maxBytes, Duration timeout) {
    InputStream body = response.body();
    // The timeout of a request ends with the head of its answer.
    CompletableFuture<Void> late =
        new CompletableFuture<Void>()
            .completeOnTimeout(null, timeout.toMillis(), TimeUnit.MILLISECONDS);
    CompletableFuture<Void> _ = late.thenRun(() -> discard(body));
    try (body) {
      byte[] bytes = body.readNBytes(maxBytes + 1);
      if (bytes.length > maxBytes) {
        throw new SourceException(
            "%s sends more than the %d bytes that are allowed".formatted(response.uri(), maxBytes));
      }
      return bytes;
    } catch (IOException e) {
      String why = late.isDone() ? "nothing more within " + timeout : e.toString();
      throw new SourceException("%s broke off: %s".formatted(response.uri(), why), e);
    } finally {
      late.cancel(false);
    }
  }

  /** Sends a request that is safe to repeat; the answer follows logins, redirects and retries. */
  HttpResponse<InputStream> send(Request request) {
    for (int repeated = 0; ; repeated++) {
      try {
        return retried(() -> sendOnce(request));
      } catch (SourceException e) {
        if (!isClosedConnection(e, request.target()) || repeated == settings.retries().max()) {
          throw e;
        }
        LOG.debug("{}; trying another connection", e.getMessage());
      }
    }
  }

  private HttpResponse<InputStream> retried(Supplier<HttpResponse<InputStream>> attempt) {
    for (int repeated = 0; ; repeated++) {
      HttpResponse<InputStream> response = attempt.get();
      if (!Retries.isTemporary(response.statusCode()) || repeated == settings.retries().max()) {
        return response;
      }
      backOff(response.uri(), refused(response), repeated);
    }
  }

  /**
   * Whether an established connection ended before the answer. A server or proxy may close an idle
   * one just as it is reused, and the JDK then repeats only GET and HEAD, and only once.
   */
  private static boolean isClosedConnection(SourceException failure, URI target) {
    return failure.isTemporary()
        && failure.getCause() instanceof IOException cause
        && !(cause instanceof ConnectException
            || cause instanceof HttpTimeoutException
            || cause instanceof SSLHandshakeException
            // A proxy's refusal of a tunnel has no type of its own, and no underlying error.
            || ("https".equalsIgnoreCase(target.getScheme()) && cause.getCause() == null));
  }

  /** Waits before an attempt that follows a temporary failure. */
  void backOff(URI target, SourceException failure, int repeated) {
    LOG.info("{}; trying again", failure.getMessage());
    calls.pause(target, settings.retries().backoff(repeated));
  }

  /** Waits before the next request. */
  void pause(Duration time) {
    calls.pause(site.base(), time);
  }

  /** Sends a request without retries. A GET goes where its redirects led before, until refused. */
  HttpResponse<InputStream> sendOnce(Request request) {
    URI address = request.target();
    boolean get = request.method().equals("GET");
    URI known = get ? targets.get(address) : null;
    if (known != null) {
      try {
        HttpResponse<InputStream> response = follow(request.at(site.rules().again(address, known)));
        if (response.statusCode() < 400 || Retries.isTemporary(response.statusCode())) {
          return response;
        }
        discard(response.body());
      } catch (SourceException e) {
        LOG.debug("{}; asking the source for a new address", e.getMessage());
      }
      targets.remove(address, known);
    }
    HttpResponse<InputStream> response = follow(request);
    if (get && response.statusCode() < 300 && !response.uri().equals(address)) {
      targets.put(address, response.uri());
    }
    return response;
  }

  private HttpResponse<InputStream> follow(Request request) {
    URI target = request.target();
    for (int hops = 0; hops <= settings.maxRedirects(); hops++) {
      HttpResponse<InputStream> response =
          site.rules().isHome(target)
              ? loggedIn(request.at(target))
              : call(request.at(target), Optional.empty());
      int status = response.statusCode();
      // A 303 asks for a GET, which would upload nothing.
      if (!REDIRECTS.contains(status) || (status == 303 && !request.isRead())) {
        return response;
      }
      discard(response.body());
      String location = response.headers().firstValue("Location").orElse("");
      target = site.rules().follow(target, location, "redirects");
    }
    throw new SourceException(
        "%s redirects more than %d times".formatted(request.target(), settings.maxRedirects()));
  }

  /** Sends a request to the source's own host, with a login if the host needs one. */
  private HttpResponse<InputStream> loggedIn(Request request) {
    WebLogin login = site.login();
    Optional<String> sent = login.authorization();
    HttpResponse<InputStream> response = call(request, sent);
    if (sent.isPresent() && mayHaveEnded(request, response.statusCode())) {
      // Without a login the server asks for one, and gets a new one.
      discard(response.body());
      login.forget(sent.get());
      sent = Optional.empty();
      response = call(request, sent);
    }
    if (sent.isEmpty() && (response.statusCode() == 403 || response.statusCode() == 404)) {
      // Some servers answer anonymous requests as if the resource did not exist.
      sent = login.basic();
      if (sent.isPresent()) {
        discard(response.body());
        response = call(request, sent);
      }
    }
    if (response.statusCode() == 401) {
      discard(response.body());
      sent = Optional.of(login.answer(response, site.rules(), this::token));
      response = call(request, sent);
    }
    if (response.statusCode() != 401) {
      sent.ifPresent(login::keep);
    }
    return response;
  }

  /**
   * Whether an answer can mean that a login has ended: some registries say 403 or 400 then. For an
   * upload these have other reasons, such as a quota, since a GET has come before it.
   */
  private static boolean mayHaveEnded(Request request, int status) {
    return (status == 400 || status == 403) && request.isRead();
  }

  private byte[] token(Request request, Optional<String> authorization) {
    HttpResponse<InputStream> response = retried(() -> call(request, authorization));
    if (response.statusCode() != 200) {
      throw refused(response);
    }
    return document(response, WebLogin.MAX_BYTES);
  }

  private HttpResponse<InputStream> call(Request request, Optional<String> authorization) {
    HttpResponse<InputStream> response = calls.send(request, authorization);
    if (Retries.isTemporary(response.statusCode())) {
      response
          .headers()
          .firstValue("Retry-After")
          .flatMap(value -> settings.retries().asked(value, InstantSource.system().instant()))
          .ifPresent(calls::holdSite);
    }
    return response;
  }

  /** Describes the server's refusal, with its error code and text, and closes the body. */
  SourceException refused(HttpResponse<InputStream> response) {
    String error;
    try {
      byte[] body = document(response, ServerError.MAX_BYTES, ERROR_TIMEOUT);
      error = ServerError.of(body, response.request());
    } catch (SourceException e) {
      error = "";
    }
    int status = response.statusCode();
    String message =
        "%s answered %d%s".formatted(response.uri(), status, error.isEmpty() ? "" : ": " + error);
    return SourceException.answered(status, message);
  }

  private static Answer read(HttpResponse<InputStream> response, long first, long last) {
    if (response.statusCode() == 200) {
      OptionalLong length = response.headers().firstValueAsLong("Content-Length");
      return new Answer(200, 0, length.orElse(0) - 1, length, response.body());
    }
    String announced = response.headers().firstValue("Content-Range").orElse("nothing");
    Matcher range = CONTENT_RANGE.matcher(announced);
    if (!range.matches()
        || Long.parseLong(range.group(1)) != first
        || Long.parseLong(range.group(2)) > last) {
      discard(response.body());
      throw new SourceException(
          "%s was asked for bytes %d-%d and announces '%s'"
              .formatted(response.uri(), first, last, announced));
    }
    OptionalLong file = OptionalLong.of(Long.parseLong(range.group(3)));
    return new Answer(206, first, Long.parseLong(range.group(2)), file, response.body());
  }

  /** Whether a server announces these bytes. */
  static boolean isRange(String announced, long first, long last) {
    Matcher matcher = CONTENT_RANGE.matcher(announced);
    return matcher.matches()
        && Long.parseLong(matcher.group(1)) == first
        && Long.parseLong(matcher.group(2)) == last;
  }

  /** Closes an answer without reading it. */
  static void discard(InputStream body) {
    try {
      body.close();
    } catch (IOException e) {
      throw new SourceException("cannot close an answer: " + e, e);
    }
  }

  /** How many bytes of answers were read until now; any thread may ask. */
  long receivedBytes() {
    return calls.receivedBytes();
  }

  /** Ends the current requests; later ones fail. Safe from any thread. */
  void close() {
    calls.close();
  }
}
