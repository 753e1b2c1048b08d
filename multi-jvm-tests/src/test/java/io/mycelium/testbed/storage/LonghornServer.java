package io.mycelium.testbed.storage;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.fasterxml.jackson.databind.JsonNode;
import com.sun.net.httpserver.HttpExchange;
import com.sun.net.httpserver.HttpServer;
import io.mycelium.testbed.TestJson;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.stream.Stream;

/**
 * A server with the volume routes of Longhorn's manager, behind a proxy that wants a token.
 *
 * <p>Like the manager, it answers before it acts: a change shows only after the next read. It sends
 * sizes as text, refuses with status 500, and deletes volumes that are in use.
 */
final class LonghornServer implements AutoCloseable {
  static final String TOKEN = "token-of-the-proxy";

  private final HttpServer server;
  private final Map<String, Map<String, Object>> volumes = new HashMap<>();
  private final Map<String, Map<String, Object>> snapshots = new HashMap<>();
  private final List<Runnable> due = new ArrayList<>();

  private record Answer(int status, Map<String, ?> body) {}

  LonghornServer() {
    try {
      server = HttpServer.create(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0), 0);
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
    server.createContext("/v1/volumes", this::handle);
    server.start();
  }

  String url() {
    return "http://127.0.0.1:" + server.getAddress().getPort();
  }

  /** The stored resource, which a test may change as Longhorn's controllers would. */
  synchronized Map<String, Object> volume(String name) {
    return Objects.requireNonNull(volumes.get(name));
  }

  synchronized Set<String> names() {
    return Set.copyOf(volumes.keySet());
  }

  private synchronized void handle(HttpExchange exchange) throws IOException {
    try (exchange) {
      String name = exchange.getRequestURI().getPath().replaceFirst("/v1/volumes/?", "");
      String query = Objects.toString(exchange.getRequestURI().getQuery(), "");
      String call = exchange.getRequestMethod() + query.replace("action=", " ");
      String input = new String(exchange.getRequestBody().readAllBytes(), UTF_8);
      Answer answer =
          ("Bearer " + TOKEN).equals(exchange.getRequestHeaders().getFirst("Authorization"))
              ? answer(call, name, TestJson.parse(input.isEmpty() ? "{}" : input))
              : new Answer(401, Map.of());
      byte[] body =
          answer.body().isEmpty() ? new byte[0] : TestJson.write(answer.body()).getBytes(UTF_8);
      exchange.sendResponseHeaders(answer.status(), body.length == 0 ? -1 : body.length);
      exchange.getResponseBody().write(body);
      if (call.equals("GET") || call.endsWith("List")) {
        List<Runnable> now = List.copyOf(due);
        due.clear();
        now.forEach(Runnable::run);
      }
    }
  }

  private Answer answer(String call, String name, JsonNode input) {
    if (name.isEmpty()) {
      return call.equals("GET") ? collection(volumes.values().stream()) : create(input);
    }
    Map<String, Object> volume = volumes.get(name);
    if (volume == null) {
      return call.equals("GET") ? new Answer(404, Map.of()) : error(404, name + " not found");
    }
    String snapshot = input.path("name").asText();
    switch (call) {
      case "GET" -> {}
      case "DELETE" -> {
        due.add(() -> volumes.remove(name));
        return new Answer(200, Map.of());
      }
      case "POST expand" -> {
        if (!String.valueOf(volume.get("state")).matches("attached|detached")) {
          return error(500, "invalid volume state to expand: " + volume.get("state"));
        }
        volume.put("size", input.path("size").textValue());
        attachForAWhile(volume, "volume-expansion-controller");
      }
      case "POST snapshotCRCreate" -> {
        return createSnapshot(name, snapshot);
      }
      case "POST snapshotCRList" -> {
        return collection(snapshots.values().stream().filter(it -> name.equals(it.get("volume"))));
      }
      case "POST snapshotCRDelete" -> {
        attachForAWhile(volume, "snapshot-controller");
        due.add(() -> Objects.requireNonNull(snapshots.get(snapshot)).put("markRemoved", true));
      }
      default -> {
        return error(405, call);
      }
    }
    return new Answer(200, volume);
  }

  /** The manager attaches an idle volume to work on it, and detaches it some time after. */
  private void attachForAWhile(Map<String, Object> volume, String type) {
    if ("detached".equals(volume.get("state"))) {
      volume.put(
          "volumeAttachment",
          Map.of("attachments", Map.of("ticket", Map.of("attachmentType", type))));
      pass(
          volume,
          List.of(
              "attaching",
              "attached",
              "attached",
              "attached",
              "detaching",
              "detaching",
              "detached"));
    }
  }

  private void pass(Map<String, Object> volume, List<String> states) {
    volume.put("state", states.getFirst());
    if (states.getFirst().equals("detaching")) {
      volume.remove("volumeAttachment");
    }
    if (states.size() > 1) {
      due.add(() -> pass(volume, states.subList(1, states.size())));
    }
  }

  private Answer create(JsonNode input) {
    String name = input.path("name").asText();
    if (volumes.containsKey(name) || !input.path("size").isTextual()) {
      return error(500, "the name is taken, or the size is not text");
    }
    Map<String, Object> volume = new ConcurrentHashMap<>();
    input.properties().forEach(field -> volume.put(field.getKey(), field.getValue()));
    volume.putAll(Map.of("type", "volume", "state", "creating", "robustness", "unknown"));
    volume.put("replicas", List.of(Map.of("hostId", "worker-1", "failedAt", "")));
    volumes.put(name, volume);
    due.add(() -> volume.putAll(Map.of("state", "detached", "ready", true)));
    return new Answer(200, volume);
  }

  private Answer createSnapshot(String volume, String name) {
    if (snapshots.containsKey(name)) {
      return error(500, "a snapshot named %s already exists".formatted(name));
    }
    Map<String, Object> snapshot = new HashMap<>(Map.of("name", name, "volume", volume));
    long size = Long.parseLong(String.valueOf(volume(volume).get("size")).replace("\"", ""));
    snapshots.put(name, snapshot);
    attachForAWhile(volume(volume), "snapshot-controller");
    due.add(
        () ->
            snapshot.putAll(
                Map.of(
                    "readyToUse",
                    true,
                    "userCreated",
                    true,
                    "restoreSize",
                    size,
                    "creationTime",
                    "2026-01-05T08:00:00Z")));
    return new Answer(200, snapshot);
  }

  private static Answer collection(Stream<Map<String, Object>> resources) {
    return new Answer(200, Map.of("type", "collection", "data", resources.toList()));
  }

  private static Answer error(int status, String message) {
    return new Answer(status, Map.of("type", "error", "status", status, "message", message));
  }

  @Override
  public void close() {
    server.stop(0);
  }
}
