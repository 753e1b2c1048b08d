package io.mycelium.security.audit;

import static java.nio.charset.StandardCharsets.UTF_8;
import static java.time.temporal.ChronoUnit.MILLIS;

import io.mycelium.api.Audit;
import io.mycelium.api.json.Json;
import java.util.Arrays;
import java.util.Base64;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;

/** The forms of a record. Each is one line, whatever bytes a component has stored. */
enum Format {
  /** RFC 5424 with the facility "log audit"; the message is the JSON form. */
  SYSLOG,
  /** One JSON object. */
  JSON;

  private static final int LOG_AUDIT = 13 * 8;
  private static final int WARNING = 4;
  private static final int NOTICE = 5;

  static Format of(String text) {
    return Arrays.stream(values())
        .filter(each -> each.name().equalsIgnoreCase(text))
        .findFirst()
        .orElseThrow(
            () ->
                new IllegalArgumentException("format '%s' is not syslog or json".formatted(text)));
  }

  String line(Audit.Entry entry) {
    String json = new String(Json.bytes(fields(entry)), UTF_8);
    if (this == JSON) {
      return json;
    }
    boolean refusal = entry.type().endsWith(".denied") || entry.type().endsWith(".refused");
    return String.format(
        Locale.ROOT,
        "<%d>1 %s %s %.48s - %.32s - %s",
        LOG_AUDIT + (refusal ? WARNING : NOTICE),
        entry.time().truncatedTo(MILLIS),
        entry.node().value(),
        entry.component().value(),
        entry.type(),
        json);
  }

  static Map<String, Object> fields(Audit.Entry entry) {
    Map<String, Object> fields = new LinkedHashMap<>();
    fields.put("cursor", entry.cursor());
    fields.put("time", entry.time().toString());
    fields.put("node", entry.node().value());
    fields.put("component", entry.component().value());
    fields.put("type", entry.type());
    fields.put("version", entry.version());
    String text = new String(entry.event(), UTF_8);
    if (Arrays.equals(text.getBytes(UTF_8), entry.event())) {
      fields.put("event", objectOrText(entry.event(), text));
    } else {
      fields.put("event-base64", Base64.getEncoder().encodeToString(entry.event()));
    }
    return fields;
  }

  private static Object objectOrText(byte[] event, String text) {
    try {
      Object object = Json.object(event);
      // It must not be too deep for the result of a search.
      var _ = Json.bytes(List.of(List.of(List.of(object))));
      return object;
    } catch (IllegalArgumentException notAnObject) {
      return text;
    }
  }
}
