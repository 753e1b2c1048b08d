package io.mycelium.services.network;

import io.mycelium.api.json.Json;
import java.time.Duration;
import java.time.Instant;
import java.util.HexFormat;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.UUID;
import org.jspecify.annotations.Nullable;

/** The two JSON forms of alerts that Prometheus's Alertmanager defines. */
enum AlertFormat {
  /** What Alertmanager posts to a webhook, version 4. */
  WEBHOOK("webhook-url", Duration.ofHours(4)),
  /** What Alertmanager takes at {@code /api/v2/alerts}; an alert expires unless it is repeated. */
  API("alertmanager-url", Duration.ofMinutes(1));

  private static final String NAME = "MyceliumThreshold";

  /** The secret that holds the receiver's URL. */
  final String secret;

  /** How often alerts that still fire are sent again. */
  final Duration repeat;

  AlertFormat(String secret, Duration repeat) {
    this.secret = secret;
    this.repeat = repeat;
  }

  /** A figure beyond its threshold; {@code ended} is null while it fires. */
  record Alert(String figure, String summary, Instant started, @Nullable Instant ended) {}

  /**
   * The body of a request.
   *
   * @param node the labels of the node
   * @param expiry when Alertmanager may drop a firing alert that was not repeated
   */
  Object body(List<Alert> alerts, Map<String, String> node, Instant expiry) {
    Map<String, String> common = new TreeMap<>(node);
    common.put("alertname", NAME);
    List<Map<String, Object>> items =
        alerts.stream().map(alert -> item(alert, common, expiry)).toList();
    if (this == API) {
      return items;
    }
    Map<String, Object> body = new LinkedHashMap<>();
    body.put("version", "4");
    body.put("groupKey", "{}:{alertname=\"%s\", node=\"%s\"}".formatted(NAME, node.get("node")));
    body.put("truncatedAlerts", 0);
    body.put("status", status(alerts.stream().anyMatch(alert -> alert.ended() == null)));
    body.put("receiver", "mycelium");
    body.put("groupLabels", Map.of("alertname", NAME, "node", node.getOrDefault("node", "")));
    body.put("commonLabels", common);
    body.put("commonAnnotations", Map.of());
    body.put("externalURL", "");
    body.put("alerts", items);
    return body;
  }

  private Map<String, Object> item(Alert alert, Map<String, String> common, Instant expiry) {
    Map<String, String> labels = new TreeMap<>(common);
    labels.put("figure", alert.figure());
    Map<String, Object> item = new LinkedHashMap<>();
    item.put("labels", labels);
    item.put("annotations", Map.of("summary", alert.summary()));
    item.put("startsAt", alert.started().toString());
    Instant ended = alert.ended();
    String open = this == API ? expiry.toString() : "0001-01-01T00:00:00Z";
    item.put("endsAt", ended == null ? open : ended.toString());
    if (this == WEBHOOK) {
      item.put("status", status(ended == null));
      item.put("generatorURL", "");
      long hash = UUID.nameUUIDFromBytes(Json.bytes(labels)).getMostSignificantBits();
      item.put("fingerprint", HexFormat.of().toHexDigits(hash));
    }
    return item;
  }

  private static String status(boolean firing) {
    return firing ? "firing" : "resolved";
  }
}
