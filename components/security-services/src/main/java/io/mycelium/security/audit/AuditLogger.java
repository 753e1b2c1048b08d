package io.mycelium.security.audit;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.mycelium.api.Audit;
import io.mycelium.api.ComponentContext;
import io.mycelium.api.KeyValueStore;
import io.mycelium.api.TaskContext;
import io.mycelium.api.json.Json;
import io.mycelium.security.request.Digests;
import io.mycelium.support.Fields;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.time.Duration;
import java.time.Instant;
import java.time.OffsetDateTime;
import java.time.format.DateTimeParseException;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.HexFormat;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.function.Predicate;

/** Searches and forwards the audit records of all components, and those that the core adds. */
public final class AuditLogger {

  private static final int DEFAULT_LIMIT = 50;
  private static final int MAX_LIMIT = 1_000;
  private static final int MAX_RESULT_BYTES = TaskContext.MAX_RESULT_BYTES - 1_024;
  private static final int MAX_BATCH = 500;
  private static final Duration POLL = Duration.ofSeconds(2);

  private final ComponentContext context;

  /** A logger over the component's context. */
  public AuditLogger(ComponentContext context) {
    this.context = context;
  }

  /** The most recent records that pass all filters and fit into a result, oldest first. */
  public Map<String, Object> search(TaskContext task) {
    Fields input =
        Fields.of(task.input())
            .only("component", "type", "node", "text", "since", "before", "limit");
    Predicate<Audit.Entry> wanted = filter(input);
    long before = input.number("before", Long.MAX_VALUE, Long.MAX_VALUE);
    long limit = input.number("limit", DEFAULT_LIMIT, MAX_LIMIT);
    Deque<Audit.Entry> found = new ArrayDeque<>();
    long matches = 0;
    List<Audit.Entry> page = context.audit().readAll(0);
    while (!page.isEmpty() && page.getFirst().cursor() < before && !task.cancelled()) {
      for (Audit.Entry entry : page) {
        if (entry.cursor() < before && wanted.test(entry)) {
          matches++;
          found.addLast(entry);
          if (found.size() > limit) {
            found.removeFirst();
          }
        }
      }
      task.progress(0, "searched up to " + page.getLast().time());
      page = context.audit().readAll(page.getLast().cursor());
    }
    Map<String, Object> result = new LinkedHashMap<>();
    result.put("matches", matches);
    result.put("records", fitting(found));
    return result;
  }

  private static List<Map<String, Object>> fitting(Deque<Audit.Entry> found) {
    List<Map<String, Object>> records = new ArrayList<>();
    int bytes = 0;
    for (Audit.Entry entry : found.reversed()) {
      Map<String, Object> fields = Format.fields(entry);
      if (Json.bytes(fields).length >= MAX_RESULT_BYTES) {
        fields.put("event", "(%d bytes)".formatted(entry.event().length));
      }
      bytes += Json.bytes(fields).length + 1;
      if (bytes > MAX_RESULT_BYTES) {
        break;
      }
      records.add(fields);
    }
    return records.reversed();
  }

  private static Predicate<Audit.Entry> filter(Fields input) {
    String component = lower(input.text("component", ""));
    String type = lower(input.text("type", ""));
    String node = lower(input.text("node", ""));
    String text = lower(input.text("text", ""));
    Instant since = time(input.text("since", Instant.EPOCH.toString()));
    if (!node.matches("[0-9a-f]*")) {
      throw new IllegalArgumentException(
          "node '%s' is not the beginning of a node's id; see 'mycelium get nodes'"
              .formatted(node));
    }
    return entry ->
        (component.isEmpty() || entry.component().value().equals(component))
            && entry.type().startsWith(type)
            && entry.node().value().startsWith(node)
            && !entry.time().isBefore(since)
            && lower(new String(entry.event(), UTF_8)).contains(text);
  }

  private static String lower(String text) {
    return text.toLowerCase(Locale.ROOT);
  }

  private static Instant time(String text) {
    try {
      return OffsetDateTime.parse(text.contains("T") ? text : text + "T00:00Z").toInstant();
    } catch (DateTimeParseException e) {
      throw new IllegalArgumentException(
          "since '%s' is not like 2026-01-31 or 2026-01-31T12:00:00Z".formatted(text), e);
    }
  }

  /** Sends each record at least once, until the task is cancelled. Failures are retried. */
  public void forward(TaskContext task) throws InterruptedException {
    Fields input = Fields.of(task.input()).only("to", "format");
    Destination to = Destination.parse(input.text("to"), context.data().path().resolve("audit"));
    boolean local = to instanceof Destination.File;
    Format format = Format.of(input.text("format", local ? "json" : "syslog"));
    // Each destination has its own cursor, so nobody can divert records from another.
    String name = format + " " + to + (local ? " " + context.node() : "");
    String key = "audit/cursor/" + HexFormat.of().formatHex(Digests.sha256(name.getBytes(UTF_8)));
    String reported = "";
    boolean more;
    do {
      String status = "forwarding to " + to;
      try {
        more = forwardBatch(key, to, format);
      } catch (IOException | UncheckedIOException e) {
        status = "can't forward to %s, and tries again: %s".formatted(to, e.getMessage());
        more = false;
      }
      if (!status.equals(reported)) {
        task.log(status);
        task.progress(0, status);
        reported = status;
      }
    } while (!task.awaitCancelled(more ? Duration.ZERO : POLL));
  }

  /** Returns whether more records are waiting. */
  private boolean forwardBatch(String key, Destination to, Format format) throws IOException {
    Optional<KeyValueStore.Entry> saved = context.keyValue().get(key);
    long cursor = saved.map(entry -> Long.parseLong(new String(entry.value(), UTF_8))).orElse(0L);
    List<String> lines = new ArrayList<>();
    while (lines.size() < MAX_BATCH) {
      List<Audit.Entry> page = context.audit().readAll(cursor);
      if (page.isEmpty()) {
        break;
      }
      page.forEach(entry -> lines.add(format.line(entry)));
      cursor = page.getLast().cursor();
    }
    if (!lines.isEmpty()) {
      to.send(lines, format);
      // After a conflict, another forwarder has saved its cursor, and the next batch starts there.
      long version = saved.map(KeyValueStore.Entry::version).orElse(0L);
      var _ = context.keyValue().put(key, Long.toString(cursor).getBytes(UTF_8), version);
    }
    return lines.size() >= MAX_BATCH;
  }
}
