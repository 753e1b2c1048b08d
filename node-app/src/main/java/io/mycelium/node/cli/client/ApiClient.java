package io.mycelium.node.cli.client;

import com.fasterxml.jackson.core.JsonProcessingException;
import com.fasterxml.jackson.databind.JsonNode;
import io.mycelium.node.api.http.Json;
import io.mycelium.node.operator.RefusedException;
import io.mycelium.node.operator.UndecidedException;
import java.io.BufferedInputStream;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.net.ConnectException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpConnectTimeoutException;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/** A client of one node's HTTP API. */
public final class ApiClient {
  /** The most bytes of an answer, or of a line of one that is followed: a node may be hostile. */
  public static final int MAX_ANSWER_BYTES = 32 << 20;

  private static final Duration CONNECT_LIMIT = Duration.ofSeconds(5);
  private static final Duration REQUEST_LIMIT = Duration.ofSeconds(60);

  /** For the whole answer, whose headers were in time: of the largest, 55 KB a second. */
  private static final Duration ANSWER_LIMIT = Duration.ofMinutes(10);

  private static final String DATA = "data: ";
  private static final int FIRST_FAULT = 500;

  private final HttpClient http = HttpClient.newBuilder().connectTimeout(CONNECT_LIMIT).build();
  private final URI base;
  private final String token;
  private final Duration answerLimit;

  public ApiClient(URI base, String token) {
    this(base, token, ANSWER_LIMIT);
  }

  /**
   * @param answerLimit how long an answer may take, from its headers to its end
   */
  public ApiClient(URI base, String token, Duration answerLimit) {
    this.base = base;
    this.token = token;
    this.answerLimit = answerLimit;
  }

  public JsonNode get(String path) {
    return parse(send(request(path).timeout(REQUEST_LIMIT).build()));
  }

  public JsonNode post(String path, String contentType, byte[] body) {
    return parse(
        send(
            request(path)
                .timeout(REQUEST_LIMIT)
                .header("Content-Type", contentType)
                .POST(HttpRequest.BodyPublishers.ofByteArray(body))
                .build()));
  }

  /** Reads server-sent events until the consumer has enough or the node ends the stream. */
  public void follow(String path, Predicate<JsonNode> goOn) {
    HttpRequest request = request(path).header("Accept", "text/event-stream").build();
    try {
      HttpResponse<InputStream> response =
          http.send(request, HttpResponse.BodyHandlers.ofInputStream());
      try (InputStream body = new BufferedInputStream(response.body())) {
        if (response.statusCode() != 200) {
          throw refusal(response.statusCode(), whole(body));
        }
        for (String line = line(body); line != null; line = line(body)) {
          if (line.startsWith(DATA)) {
            JsonNode event = parse(line.substring(DATA.length()));
            if (!event.isObject() || !goOn.test(event)) {
              return;
            }
          }
        }
      }
    } catch (IOException e) {
      throw unreachable(e);
    } catch (InterruptedException e) {
      throw interrupted(e);
    }
  }

  private HttpRequest.Builder request(String path) {
    return HttpRequest.newBuilder(base.resolve(path)).header("Authorization", "Bearer " + token);
  }

  private String send(HttpRequest request) {
    try {
      HttpResponse<InputStream> response =
          http.send(request, HttpResponse.BodyHandlers.ofInputStream());
      try (InputStream body = response.body()) {
        String text = whole(body);
        if (response.statusCode() != 200) {
          throw refusal(response.statusCode(), text);
        }
        return text;
      }
    } catch (IOException e) {
      throw unreachable(e);
    } catch (InterruptedException e) {
      throw interrupted(e);
    }
  }

  private String whole(InputStream body) throws IOException {
    // The limit of a request ends with the headers, so a node could send a byte now and then.
    long end = System.nanoTime() + answerLimit.toNanos();
    CompletableFuture<Void> patience =
        CompletableFuture.runAsync(
            () -> close(body),
            CompletableFuture.delayedExecutor(answerLimit.toMillis(), TimeUnit.MILLISECONDS));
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
                .formatted(base, answerLimit),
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

  private @Nullable String line(InputStream body) throws IOException {
    ByteArrayOutputStream line = new ByteArrayOutputStream();
    int next = body.read();
    if (next < 0) {
      return null;
    }
    for (; next >= 0 && next != '\n'; next = body.read()) {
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
            .formatted(base, MAX_ANSWER_BYTES));
  }

  private static JsonNode parse(String text) {
    try {
      return Json.MAPPER.readTree(text);
    } catch (JsonProcessingException e) {
      throw new UndecidedException(
          "the node did not answer with JSON: " + e.getOriginalMessage(), e);
    }
  }

  private static RefusedException refusal(int status, String body) {
    try {
      JsonNode error = Json.MAPPER.readTree(body).path("error");
      if (error.has("message")) {
        String message =
            "%s (%s)".formatted(error.path("message").asText(), error.path("code").asText());
        // A fault of the node: what it was told may be under way.
        return status >= FIRST_FAULT
            ? new UndecidedException(message)
            : new RefusedException(message);
      }
    } catch (JsonProcessingException e) {
      return new UndecidedException("the node answered with status %d".formatted(status), e);
    }
    return new UndecidedException("the node answered with status %d".formatted(status));
  }

  private RefusedException unreachable(IOException e) {
    String message = "%s does not answer: %s".formatted(base, RefusedException.reason(e));
    return e instanceof ConnectException || e instanceof HttpConnectTimeoutException
        ? new RefusedException(message, e)
        : new UndecidedException(message, e);
  }

  private static RefusedException interrupted(InterruptedException e) {
    Thread.currentThread().interrupt();
    return new UndecidedException("interrupted", e);
  }
}
