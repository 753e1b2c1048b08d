package io.mycelium.services.network;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.mycelium.api.ComponentContext;
import io.mycelium.api.Registration;
import io.mycelium.api.TaskContext;
import io.mycelium.api.json.Json;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Future;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * The operation {@code monitor.serve}: samples this node until it is cancelled, and sends its
 * alerts. Neither a full disk nor a store that is away keeps an alert from being sent.
 */
final class MonitoringAgent {
  /** Each shared sample is an event in the log, so unchanged alerts are shared this rarely. */
  private static final Duration SHARE_EVERY = Duration.ofMinutes(5);

  private final ComponentContext context;
  private final MonitoringManagerService monitor;
  private final TaskContext task;
  private final InstantSource clock;
  private final Map<String, String> urls = new ConcurrentHashMap<>();
  private final Map<String, String> problems = new ConcurrentHashMap<>();
  private volatile Map<String, @Nullable Object> thresholds = Map.of();
  private volatile Instant shareAt = Instant.MIN;
  private Future<?> sharing = CompletableFuture.completedFuture("");
  private Set<String> firing = Set.of();

  /** A part of the work that may fail without stopping the rest. */
  private interface Part {
    void run() throws IOException;
  }

  MonitoringAgent(
      ComponentContext context,
      MonitoringManagerService monitor,
      TaskContext task,
      InstantSource clock) {
    this.context = context;
    this.monitor = monitor;
    this.task = task;
    this.clock = clock;
  }

  void serve(Duration interval) throws IOException, InterruptedException {
    Map<String, String> labels =
        Map.of(
            "node", context.node().shortForm(),
            "instance", context.endpoints().host(context.node()).orElse(""),
            "zone", context.members().self().zone());
    List<AlertSender> senders =
        Stream.of(AlertFormat.values())
            .map(each -> new AlertSender(each, labels, interval))
            .toList();
    thresholds = monitor.thresholds();
    try (Registration _ =
            context
                .keyValue()
                .watch(
                    MonitoringManagerService.THRESHOLDS,
                    entry -> thresholds = Json.object(entry.value()));
        Registration _ = context.secrets().onChange(this::readSecret)) {
      senders.forEach(sender -> readSecret(sender.format().secret));
      do {
        sample(senders);
      } while (!task.awaitCancelled(interval));
    }
  }

  private synchronized void readSecret(String name) {
    byte[] value = context.secrets().read(name).orElse(new byte[0]);
    urls.put(name, new String(value, UTF_8).replace("\ufeff", "").strip());
  }

  private void sample(List<AlertSender> senders) throws IOException {
    Instant now = clock.instant();
    Map<String, Double> figures = monitor.figures();
    Map<String, String> alerts = MonitoringManagerService.alertsOf(figures, thresholds);
    Map<String, @Nullable Object> sample = monitor.sampleOf(figures, alerts);
    if (!alerts.keySet().equals(firing)) {
      firing = alerts.keySet();
      shareAt = now;
      task.log(alerts.isEmpty() ? "no alerts" : "alerts: " + String.join("; ", alerts.values()));
    }
    attempt("the history", () -> monitor.append(sample));
    if (!now.isBefore(shareAt) && sharing.isDone()) {
      shareAt = now.plus(SHARE_EVERY);
      sharing = context.executor().submit(() -> share(sample));
    }
    for (AlertSender sender : senders) {
      String secret = sender.format().secret;
      attempt(secret, () -> sender.update(alerts, urls.getOrDefault(secret, ""), now));
    }
    task.progress(0, alerts.size() + " alerts" + (problems.isEmpty() ? "" : "; " + problems));
  }

  private void share(Map<String, @Nullable Object> sample) {
    if (!attempt("the store", () -> monitor.share(sample))) {
      shareAt = Instant.MIN;
    }
  }

  /** Logs a failure once, and not again until the part has worked or fails in another way. */
  private boolean attempt(String name, Part part) {
    try {
      part.run();
      problems.remove(name);
      return true;
    } catch (IOException | UncheckedIOException | IllegalStateException e) {
      String problem = String.valueOf(e.getMessage());
      if (!problem.equals(problems.put(name, problem))) {
        task.log(name + ": " + problem);
      }
      return false;
    }
  }
}
