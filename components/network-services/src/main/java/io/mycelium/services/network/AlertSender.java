package io.mycelium.services.network;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.mycelium.api.json.Json;
import java.io.IOException;
import java.io.OutputStream;
import java.net.HttpURLConnection;
import java.net.URI;
import java.net.URISyntaxException;
import java.time.Duration;
import java.time.Instant;
import java.util.Base64;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;

/** Tells one receiver of each change of this node's alerts, until it has accepted that. */
final class AlertSender {
  private static final int TIMEOUT_MS = 10_000;

  private final AlertFormat format;
  private final Map<String, String> labels;
  private final Duration lifetime;

  /** The alerts that fire, and those whose end the receiver does not know yet, by figure. */
  private final Map<String, AlertFormat.Alert> alerts = new TreeMap<>();

  private Instant due = Instant.MIN;
  private String receiver = "";

  AlertSender(AlertFormat format, Map<String, String> labels, Duration interval) {
    this.format = format;
    this.labels = labels;
    lifetime = format.repeat.plus(interval).multipliedBy(4);
  }

  AlertFormat format() {
    return format;
  }

  /**
   * Takes a sample's alerts, and sends if something has changed or a repetition is due.
   *
   * @param firing the summary of each alert, by figure
   * @param url empty if there is no receiver
   */
  void update(Map<String, String> firing, String url, Instant now) throws IOException {
    for (AlertFormat.Alert known : List.copyOf(alerts.values())) {
      if (known.ended() == null && !firing.containsKey(known.figure())) {
        alerts.put(
            known.figure(),
            new AlertFormat.Alert(known.figure(), known.summary(), known.started(), now));
        due = now;
      }
    }
    firing.forEach(
        (figure, summary) -> {
          AlertFormat.Alert known = alerts.get(figure);
          Instant started = now;
          if (known != null && known.ended() == null) {
            started = known.started();
          } else {
            due = now;
          }
          alerts.put(figure, new AlertFormat.Alert(figure, summary, started, null));
        });
    if (!url.isEmpty() && !alerts.isEmpty() && (!now.isBefore(due) || !url.equals(receiver))) {
      post(url, format.body(List.copyOf(alerts.values()), labels, now.plus(lifetime)));
      due = now.plus(format.repeat);
    }
    receiver = url;
    alerts.values().removeIf(alert -> alert.ended() != null);
  }

  /** No message holds more of the URL than its host, since the rest may be a credential. */
  private void post(String url, Object body) throws IOException {
    URI uri = uri(url);
    HttpURLConnection connection = (HttpURLConnection) uri.toURL().openConnection();
    int status;
    try {
      connection.setConnectTimeout(TIMEOUT_MS);
      connection.setReadTimeout(TIMEOUT_MS);
      connection.setInstanceFollowRedirects(false);
      connection.setRequestProperty("Content-Type", "application/json");
      connection.setRequestProperty("Connection", "close");
      if (uri.getUserInfo() != null) {
        connection.setRequestProperty(
            "Authorization",
            "Basic " + Base64.getEncoder().encodeToString(uri.getUserInfo().getBytes(UTF_8)));
      }
      connection.setDoOutput(true);
      try (OutputStream out = connection.getOutputStream()) {
        out.write(Json.bytes(body));
      }
      status = connection.getResponseCode();
    } catch (IOException | IllegalArgumentException e) {
      throw new IOException(
          "%s was not reached (%s)".formatted(uri.getHost(), e.getClass().getSimpleName()));
    } finally {
      connection.disconnect();
    }
    if (status / 100 != 2) {
      throw new IOException("%s answered with status %d".formatted(uri.getHost(), status));
    }
  }

  private URI uri(String url) throws IOException {
    String invalid = "the secret '%s' is no http or https URL: set it again";
    try {
      URI uri = new URI(url);
      if (uri.getHost() == null || !String.valueOf(uri.getScheme()).matches("(?i)https?")) {
        throw new IOException(invalid.formatted(format.secret));
      }
      return uri;
    } catch (URISyntaxException e) {
      throw new IOException(invalid.formatted(format.secret));
    }
  }
}
