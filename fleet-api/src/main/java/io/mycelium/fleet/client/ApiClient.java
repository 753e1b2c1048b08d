package io.mycelium.fleet.client;

import com.fasterxml.jackson.core.JsonProcessingException;
import com.fasterxml.jackson.databind.JsonNode;
import io.mycelium.fleet.api.ApiError;
import io.mycelium.fleet.api.Json;
import io.mycelium.fleet.api.Protocol;
import io.mycelium.fleet.operator.RefusedException;
import io.mycelium.fleet.operator.UndecidedException;
import io.mycelium.fleet.routes.Call;
import io.mycelium.fleet.routes.Detail;
import io.mycelium.fleet.routes.Operation;
import io.mycelium.fleet.routes.SecurityApi;
import java.io.BufferedInputStream;
import java.io.ByteArrayOutputStream;
import java.io.EOFException;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.io.Serial;
import java.io.UncheckedIOException;
import java.net.ConnectException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpConnectTimeoutException;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.ForkJoinPool;
import java.util.concurrent.Future;
import java.util.concurrent.FutureTask;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Predicate;
import javax.net.ssl.SSLHandshakeException;

/**
 * A client of the HTTP API. Given several nodes, it moves to another when one is frozen or dead.
 *
 * <p>INVARIANT: a request that is not idempotent goes to another node only if no connection could
 * be made, so it never takes effect twice.
 */
public final class ApiClient {
  /** The most bytes of an answer, or of a line of one that is followed: a node may be hostile. */
  public static final int MAX_ANSWER_BYTES = 32 << 20;

  private static final Duration REQUEST_LIMIT = Duration.ofSeconds(60);

  /** The limit for an answer's body, which allows 55 KB a second for the largest one. */
  private static final Duration ANSWER_LIMIT = Duration.ofMinutes(10);

  private static final int DOWNLOAD_BUFFER_BYTES = 256 << 10;
  private static final String DATA = "data: ";
  private static final int FIRST_FAULT = 500;

  /** How long a request is unanswered before its node is probed. */
  private static final Duration SUSPICION = Duration.ofMillis(700);

  /** How long the client waits for a probe when it has no other node to go to. */
  private static final Duration PATIENCE = Duration.ofSeconds(10);

  private final HttpClient http;
  private final Endpoints nodes;
  private final String token;
  private final Duration answerLimit;
  private final String target;
  private final boolean pinned;

  public ApiClient(URI base, String token) {
    this(base, token, ANSWER_LIMIT);
  }

  /**
   * @param answerLimit how long an answer may take, from its headers to its end
   */
  public ApiClient(URI base, String token, Duration answerLimit) {
    this(List.of(base), token, answerLimit, PATIENCE, "");
  }

  private ApiClient(
      List<URI> bases, String token, Duration answerLimit, Duration patience, String authority) {
    this.http = HttpClients.of(bases, authority);
    this.nodes = new Endpoints(http, bases, patience);
    this.token = token;
    this.answerLimit = answerLimit;
    this.target = "";
    this.pinned = !authority.isEmpty();
  }

  private ApiClient(ApiClient like, Endpoints nodes, String target) {
    this.http = like.http;
    this.nodes = nodes;
    this.token = like.token;
    this.answerLimit = like.answerLimit;
    this.target = target;
    this.pinned = like.pinned;
  }

  /** A client whose requests about a cache, memory or downloads are relayed to this node. */
  public ApiClient about(String node) {
    return new ApiClient(this, nodes, node);
  }

  /**
   * A client that stays with one node which is ready now, for requests that build on each other.
   */
  public ApiClient ofOneNode() {
    if (nodes.size() > 1) {
      // A node that starts or stops answers probes, but not this.
      var _ = json(SecurityApi.GET_PRINCIPAL.at());
    }
    URI live = nodes.current();
    return new ApiClient(this, new Endpoints(http, List.of(live), PATIENCE), target);
  }

  /** A client that asks the first of these nodes that is alive. */
  public static ApiClient ofAny(List<URI> bases, String token) {
    return ofAny(bases, token, "");
  }

  /**
   * The same over TLS.
   *
   * @param authority the digest of the fleet's certificate authority; empty for the JDK's own list
   */
  public static ApiClient ofAny(List<URI> bases, String token, String authority) {
    return new ApiClient(bases, token, ANSWER_LIMIT, PATIENCE, authority);
  }

  /** A client of one node that gives up early if the node is frozen. */
  public static ApiClient impatient(URI base, String token, Duration patience) {
    return new ApiClient(List.of(base), token, ANSWER_LIMIT, patience, "");
  }

  /** The node in use, which is the one that has answered last. */
  public URI address() {
    return nodes.current();
  }

  /** Whether that node is verified by the fleet's own certificate authority. */
  public boolean isPinnedTls() {
    return pinned && "https".equalsIgnoreCase(address().getScheme());
  }

  /** Sends a call, and reads its answer into the declared type. */
  public <A> A send(Call<?, A> call) {
    return call.operation().answer().read(json(call));
  }

  /** Sends a call, and returns its answer with all fields, also those of a later version. */
  public JsonNode json(Call<?, ?> call) {
    Operation<?, ?> operation = call.operation();
    String type = operation.request().contentType();
    if (operation.name().method().equals("GET")) {
      return get(call.target());
    }
    return operation.details().contains(Detail.IDEMPOTENT)
        ? postIdempotent(call.target(), type, call.bytes())
        : post(call.target(), type, call.bytes());
  }

  /** Sends a GET to any path. */
  public JsonNode get(String path) {
    return call(true, node -> answer(node, request(node, path).timeout(REQUEST_LIMIT), true));
  }

  /** Sends a request at most once, to a node that has just answered a probe. */
  public JsonNode post(String path, String contentType, byte[] body) {
    return call(false, node -> answer(node, posting(node, path, contentType, body), false));
  }

  /** Sends JSON whose repetition changes nothing, such as a task with its id. */
  public JsonNode postIdempotent(String path, byte[] body) {
    return postIdempotent(path, "application/json", body);
  }

  /** The same for any type of body. */
  public JsonNode postIdempotent(String path, String contentType, byte[] body) {
    return call(true, node -> answer(node, posting(node, path, contentType, body), true));
  }

  /**
   * Reads server-sent events until the consumer has enough or the node ends the stream. On another
   * node it continues after the last event.
   */
  public void follow(Call<Void, ?> call, Predicate<JsonNode> goOn) {
    follow(call.target(), goOn);
  }

  /** The same for any path. */
  public void follow(String path, Predicate<JsonNode> goOn) {
    AtomicReference<String> rest = new AtomicReference<>(path);
    Predicate<JsonNode> reader =
        event -> {
          if (event.has("name")) {
            rest.set(after(path, event.path("name").asText()));
          }
          return goOn.test(event);
        };
    String before;
    do {
      before = Objects.requireNonNull(rest.get());
      try {
        var _ = call(true, node -> stream(node, Objects.requireNonNull(rest.get()), reader));
        return;
      } catch (UndecidedException e) {
        // A stream may outlive any number of nodes, as long as it advances.
        if (nodes.size() == 1 || before.equals(rest.get())) {
          throw e;
        }
      }
    } while (true);
  }

  /** Copies an answer of any size, from a node that has just answered a probe. */
  public void download(String path, OutputStream out) {
    var _ = call(false, node -> copy(node, path, out));
  }

  private boolean copy(URI node, String path, OutputStream out)
      throws IOException, InterruptedException {
    byte[] buffer = new byte[DOWNLOAD_BUFFER_BYTES];
    try (InputStream body = watch(node, _ -> open(request(node, path)))) {
      while (true) {
        int read = watch(node, _ -> body.readNBytes(buffer, 0, buffer.length));
        if (read == 0) {
          return true;
        }
        try {
          out.write(buffer, 0, read);
        } catch (IOException e) {
          throw new RefusedException("the file can't be written: " + RefusedException.reason(e), e);
        }
      }
    }
  }

  private static String after(String path, String index) {
    String others = path.replaceAll("(?<=[?&])after=\\d*&?", "");
    return (others + (others.contains("?") ? "&" : "?")).replaceAll("([?&])&$", "$1")
        + "after="
        + Protocol.encode(index);
  }

  /** The answer of a node that starts or stops. Like a refused connection, it has had no effect. */
  private static final class NotReadyException extends ConnectException {
    @Serial private static final long serialVersionUID = 1L;

    NotReadyException(String message) {
      super(message);
    }
  }

  private interface Attempt<T> {
    T on(URI node) throws IOException, InterruptedException;
  }

  private <T> T call(boolean idempotent, Attempt<T> attempt) {
    nodes.reset();
    try {
      if (!idempotent && nodes.size() > 1 && !nodes.chooseLive()) {
        throw new RefusedException(
            "none of %d nodes answers, so nothing was sent; see 'mycelium doctor'"
                .formatted(nodes.size()));
      }
      boolean sent = false;
      while (true) {
        URI node = nodes.current();
        try {
          return attempt.on(node);
        } catch (IOException e) {
          String route = HttpClients.routes().note(node);
          HttpClients.routes().forget(node);
          sent |=
              !(e instanceof ConnectException
                  || e instanceof SSLHandshakeException
                  || e instanceof HttpConnectTimeoutException);
          if ((sent && !idempotent) || !nodes.giveUp(node)) {
            if (e instanceof NotReadyException) {
              String code = ApiError.NOT_READY.code();
              throw new UndecidedException("%s (%s)".formatted(e.getMessage(), code), code);
            }
            String message =
                e instanceof SSLHandshakeException
                    ? "%s is not trusted: %s%s; see 'mycelium login --help'"
                        .formatted(node, e.getMessage(), route)
                    : "%s does not answer: %s%s".formatted(node, RefusedException.reason(e), route);
            throw sent ? new UndecidedException(message, e) : new RefusedException(message, e);
          }
        }
      }
    } catch (InterruptedException e) {
      throw interrupted(e);
    }
  }

  private HttpRequest.Builder request(URI node, String path) {
    String relay = (path.contains("?") ? "&" : "?") + Protocol.TARGET + "=" + target;
    return HttpRequest.newBuilder(node.resolve(target.isEmpty() ? path : path + relay))
        .header("Authorization", "Bearer " + token);
  }

  private HttpRequest.Builder posting(URI node, String path, String contentType, byte[] body) {
    return request(node, path)
        .timeout(REQUEST_LIMIT)
        .header("Content-Type", contentType)
        .POST(HttpRequest.BodyPublishers.ofByteArray(body));
  }

  private JsonNode answer(URI node, HttpRequest.Builder request, boolean watched)
      throws IOException, InterruptedException {
    Attempt<JsonNode> exchange =
        _ -> {
          try (InputStream body = open(request)) {
            return parse(whole(body));
          }
        };
    return watched ? watch(node, exchange) : exchange.on(node);
  }

  private boolean stream(URI node, String path, Predicate<JsonNode> goOn)
      throws IOException, InterruptedException {
    HttpRequest.Builder request = request(node, path).header("Accept", "text/event-stream");
    try (InputStream body = new BufferedInputStream(watch(node, _ -> open(request)))) {
      while (true) {
        String line = watch(node, _ -> line(body));
        if (line.startsWith(DATA)) {
          JsonNode event = parse(line.substring(DATA.length()));
          if (!event.isObject() || !goOn.test(event)) {
            return true;
          }
        }
      }
    }
  }

  /** Runs a blocking read, and abandons it if its node stops answering probes. */
  private <T> T watch(URI node, Attempt<T> read) throws IOException, InterruptedException {
    FutureTask<T> task = new FutureTask<>(() -> read.on(node));
    Thread.ofVirtual().start(task);
    try {
      while (true) {
        try {
          return task.get(SUSPICION.toMillis(), TimeUnit.MILLISECONDS);
        } catch (TimeoutException e) {
          boolean alive = nodes.chooseLive() && nodes.current().equals(node);
          if (!alive && !task.isDone()) {
            throw new IOException("the node seems frozen or overloaded", e);
          }
        }
      }
    } catch (ExecutionException e) {
      switch (e.getCause()) {
        case IOException failure -> throw failure;
        case RuntimeException failure -> throw failure;
        case null, default -> throw new IllegalStateException(e);
      }
    } finally {
      task.cancel(true);
    }
  }

  private InputStream open(HttpRequest.Builder request) throws IOException, InterruptedException {
    HttpResponse<InputStream> response =
        http.send(
            HttpClients.routes().withLogin(request), HttpResponse.BodyHandlers.ofInputStream());
    if (response.statusCode() == 200) {
      return response.body();
    }
    if (response.body() == null) {
      throw new ConnectException("the proxy has refused the login");
    }
    try (InputStream body = response.body()) {
      throw refusal(response.statusCode(), whole(body));
    }
  }

  private String whole(InputStream body) throws IOException {
    // The limit of a request ends with the headers, so a node could send a byte now and then.
    long end = System.nanoTime() + answerLimit.toNanos();
    Future<?> patience =
        ForkJoinPool.commonPool()
            .schedule(() -> close(body), answerLimit.toNanos(), TimeUnit.NANOSECONDS);
    try {
      byte[] bytes = body.readNBytes(MAX_ANSWER_BYTES + 1);
      if (bytes.length > MAX_ANSWER_BYTES) {
        throw tooLong();
      }
      return new String(bytes, StandardCharsets.UTF_8);
    } catch (IOException e) {
      if (System.nanoTime() - end >= 0) {
        throw new UndecidedException(
            "%s did not finish its response within %s; try another node"
                .formatted(nodes.current(), answerLimit),
            e);
      }
      throw e;
    } finally {
      patience.cancel(false);
    }
  }

  private static void close(InputStream body) {
    try {
      body.close();
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  private String line(InputStream body) throws IOException {
    ByteArrayOutputStream line = new ByteArrayOutputStream();
    for (int next = body.read(); next != '\n'; next = body.read()) {
      if (next < 0) {
        throw new EOFException("the stream broke off");
      }
      if (line.size() == MAX_ANSWER_BYTES) {
        throw tooLong();
      }
      line.write(next);
    }
    return line.toString(StandardCharsets.UTF_8);
  }

  private UndecidedException tooLong() {
    return new UndecidedException(
        "the response of %s exceeds the limit of %d bytes; try another node"
            .formatted(nodes.current(), MAX_ANSWER_BYTES));
  }

  private static JsonNode parse(String text) {
    try {
      return Json.MAPPER.readTree(text);
    } catch (JsonProcessingException e) {
      throw new UndecidedException(
          "the node did not answer with JSON: " + e.getOriginalMessage(), e);
    }
  }

  private static RefusedException refusal(int status, String body) throws NotReadyException {
    try {
      JsonNode answer = Json.MAPPER.readTree(body);
      if (answer.has("ready")) {
        return new UndecidedException("not ready: " + answer.path("reason").asText());
      }
      JsonNode error = answer.path("error");
      if (error.path("code").asText().equals(ApiError.NOT_READY.code())) {
        throw new NotReadyException(error.path("message").asText());
      }
      if (error.has("message")) {
        String code = error.path("code").asText();
        String message = "%s (%s)".formatted(error.path("message").asText(), code);
        // After a fault of the node, the request may still take effect.
        return status >= FIRST_FAULT
            ? new UndecidedException(message, code)
            : new RefusedException(message, code);
      }
    } catch (JsonProcessingException e) {
      return new UndecidedException("the node answered with status %d".formatted(status), e);
    }
    return new UndecidedException("the node answered with status %d".formatted(status));
  }

  private static RefusedException interrupted(InterruptedException e) {
    Thread.currentThread().interrupt();
    return new UndecidedException("interrupted", e);
  }
}
