package io.mycelium.testbed;

import com.fasterxml.jackson.databind.JsonNode;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.charset.StandardCharsets;
import java.time.Duration;

/** The HTTP API of one node, with the token of the fleet's operator. */
public final class NodeApi {
  /** The request timeout; a node's own timeouts are shorter. */
  public static final Duration ANSWER_LIMIT = Duration.ofSeconds(30);

  private static final HttpClient LOOPBACK = clientBuilder().build();

  private final HttpClient client;
  private final URI base;
  private final String token;

  /**
   * A node's response.
   *
   * @param status the HTTP status; 0 if the node did not answer
   * @param body the JSON body; without an answer, an error in the node's format
   */
  public record Reply(int status, JsonNode body) {
    /** Whether the request succeeded with status 200. */
    public boolean isDone() {
      return status == 200;
    }

    /** Whether the node is unreachable or temporarily unavailable, so that a retry may help. */
    public boolean isUnavailable() {
      return status == 0 || status == 429 || status == 503;
    }

    /** The error message; empty if there is none. */
    public String message() {
      return body.path("error").path("message").asText();
    }
  }

  NodeApi(URI base, String token) {
    this(LOOPBACK, base, token);
  }

  NodeApi(HttpClient client, URI base, String token) {
    this.client = client;
    this.base = base;
    this.token = token;
  }

  URI base() {
    return base;
  }

  static HttpClient.Builder clientBuilder() {
    return HttpClient.newBuilder()
        .version(HttpClient.Version.HTTP_1_1)
        .connectTimeout(Duration.ofSeconds(5));
  }

  boolean isReady(Duration limit) {
    return send(request("/health/ready").timeout(limit).build()).isDone();
  }

  /** Sends a GET request. */
  public Reply get(String path) {
    return send(request(path).build());
  }

  /**
   * Gets a resource that is not JSON, for example {@code /metrics}.
   *
   * @throws FleetException if the node does not answer with 200
   */
  public String text(String path) {
    try {
      HttpResponse<String> response =
          client.send(
              request(path).build(), HttpResponse.BodyHandlers.ofString(StandardCharsets.UTF_8));
      if (response.statusCode() != 200) {
        throw new FleetException("%s: %s".formatted(path, response.body()));
      }
      return response.body();
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    } catch (InterruptedException e) {
      throw Processes.interrupted(e);
    }
  }

  /** Sends a POST request with a JSON body. */
  public Reply post(String path, Object body) {
    return send(
        request(path)
            .header("Content-Type", "application/json")
            .POST(HttpRequest.BodyPublishers.ofString(Json.write(body)))
            .build());
  }

  /** Sends a POST request without a body. */
  public Reply post(String path) {
    return send(request(path).POST(HttpRequest.BodyPublishers.noBody()).build());
  }

  private HttpRequest.Builder request(String path) {
    return HttpRequest.newBuilder(base.resolve(path))
        .timeout(ANSWER_LIMIT)
        .header("Authorization", "Bearer " + token);
  }

  private Reply send(HttpRequest request) {
    try {
      HttpResponse<String> response =
          client.send(request, HttpResponse.BodyHandlers.ofString(StandardCharsets.UTF_8));
      return new Reply(response.statusCode(), Json.parse(response.body()));
    } catch (IOException e) {
      return new Reply(
          0,
          Json.parse(
              Json.write(
                  java.util.Map.of("error", java.util.Map.of("message", String.valueOf(e))))));
    } catch (InterruptedException e) {
      throw Processes.interrupted(e);
    }
  }
}
