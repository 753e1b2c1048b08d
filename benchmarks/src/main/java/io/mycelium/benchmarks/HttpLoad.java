package io.mycelium.benchmarks;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.mycelium.cli.startup.EmptyBundle;
import io.mycelium.cli.startup.RunFailedException;
import io.mycelium.fleet.api.Json;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.io.PrintWriter;
import java.net.HttpURLConnection;
import java.net.Proxy;
import java.net.URI;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.IntConsumer;
import java.util.stream.IntStream;

/**
 * Concurrent clients of the HTTP API, spread evenly over the nodes. They use blocking connections,
 * which take the least processor time from the fleet on the same machine.
 */
final class HttpLoad {
  /** The JDK keeps this many connections to one address alive. */
  private static final int CLIENTS_PER_NODE = 5;

  private static final Duration POLL = Duration.ofMillis(50);
  private static final Duration RETRY_AFTER = Duration.ofSeconds(1);
  private static final Duration LIMIT = Duration.ofMinutes(5);
  private static final int PROGRESS_EVERY = 2_000;
  private static final int OVERLOADED = 429;

  private final List<URI> nodes;
  private final String token;
  private final PrintWriter progress;
  private final int clients;
  private final AtomicInteger bursts = new AtomicInteger();

  HttpLoad(List<URI> nodes, String token, PrintWriter progress) {
    this.nodes = List.copyOf(nodes);
    this.token = token;
    this.progress = progress;
    this.clients = CLIENTS_PER_NODE * nodes.size();
  }

  /** Tasks a second, from the first submission until each task was read back as succeeded. */
  double tasks(String step, int count) {
    String prefix = "burst-%d-".formatted(bursts.incrementAndGet());
    AtomicInteger submitted = new AtomicInteger();
    return rate(
        step + ": tasks",
        count,
        client -> {
          for (int i = client; i < count; i += clients) {
            Map<String, String> task =
                Map.of(
                    "id",
                    prefix + i,
                    "component",
                    EmptyBundle.COMPONENT,
                    "operation",
                    EmptyBundle.OPERATION);
            request(client, "/v1/tasks", Json.write(task));
            int done = submitted.incrementAndGet();
            if (done % PROGRESS_EVERY == 0) {
              say("%s: %d of %d tasks submitted".formatted(step, done, count));
            }
          }
          for (int i = client; i < count; i += clients) {
            awaitSuccess(client, prefix + i);
          }
        });
  }

  /** Commands a second that store one event each: every client changes a policy of its own. */
  double commands(String step, int count) {
    int burst = bursts.incrementAndGet();
    return rate(
        step + ": commands",
        count,
        client -> {
          String path = "/v1/components/bench-%d-%d/policy".formatted(burst, client);
          for (int i = client; i < count; i += clients) {
            String policy = i / clients % 2 == 0 ? "patch" : "minor";
            request(client, path, Json.write(Map.of("policy", policy)));
          }
        });
  }

  private double rate(String what, int count, IntConsumer client) {
    long begun = System.nanoTime();
    try (ExecutorService threads = Executors.newFixedThreadPool(clients)) {
      IntStream.range(0, clients)
          .mapToObj(number -> CompletableFuture.runAsync(() -> client.accept(number), threads))
          .toList()
          .forEach(CompletableFuture::join);
    } catch (CompletionException e) {
      throw new RunFailedException("%s: %s".formatted(what, e.getMessage()), e);
    }
    double rate = count * 1e9 / (System.nanoTime() - begun);
    say("%s: %d at %d a second".formatted(what, count, Math.round(rate)));
    return rate;
  }

  private void awaitSuccess(int client, String task) {
    long begun = System.nanoTime();
    while (true) {
      byte[] answer = request(client, "/v1/tasks/" + task, "");
      String state = Json.readObject(answer, "the answer").at("/facts/state").asText();
      if (state.equals("succeeded")) {
        return;
      }
      if (Set.of("failed", "cancelled").contains(state) || isOverdue(begun)) {
        throw new RunFailedException("a task did not succeed: " + new String(answer, UTF_8));
      }
      pause(POLL);
    }
  }

  /** A POST of the body, or a GET if it is empty; repeated while the fleet is overloaded. */
  private byte[] request(int client, String path, String body) {
    URI address = nodes.get(client % nodes.size()).resolve(path);
    long begun = System.nanoTime();
    try {
      while (true) {
        HttpURLConnection http = send(address, body);
        int status = http.getResponseCode();
        boolean done = status == HttpURLConnection.HTTP_OK;
        try (InputStream in = done ? http.getInputStream() : http.getErrorStream()) {
          byte[] answer = in == null ? new byte[0] : in.readAllBytes();
          if (done) {
            return answer;
          }
          if (status != OVERLOADED || isOverdue(begun)) {
            throw new RunFailedException(
                "%s answered %d: %s".formatted(address, status, new String(answer, UTF_8)));
          }
        }
        pause(RETRY_AFTER);
      }
    } catch (IOException e) {
      throw new RunFailedException("%s does not answer: %s".formatted(address, e), e);
    }
  }

  private HttpURLConnection send(URI address, String body) throws IOException {
    HttpURLConnection http = (HttpURLConnection) address.toURL().openConnection(Proxy.NO_PROXY);
    http.setReadTimeout(Math.toIntExact(LIMIT.toMillis()));
    http.setRequestProperty("Authorization", "Bearer " + token);
    if (!body.isEmpty()) {
      http.setRequestProperty("Content-Type", "application/json");
      http.setDoOutput(true);
      try (OutputStream out = http.getOutputStream()) {
        out.write(body.getBytes(UTF_8));
      }
    }
    return http;
  }

  private static boolean isOverdue(long begunNanos) {
    return System.nanoTime() - begunNanos > LIMIT.toNanos();
  }

  private void say(String line) {
    progress.println(line);
    progress.flush();
  }

  /** Waits; an interrupt ends the run. */
  static void pause(Duration time) {
    try {
      var _ = new CountDownLatch(1).await(time.toMillis(), TimeUnit.MILLISECONDS);
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      throw new RunFailedException("interrupted", e);
    }
  }
}
