package io.mycelium.audit.views;

import com.fasterxml.jackson.core.JsonProcessingException;
import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.dataformat.cbor.databind.CBORMapper;
import io.mycelium.actors.event.Envelope;
import io.mycelium.fleet.api.Resource;
import io.mycelium.fleet.routes.AuditApi.EventFacts;
import io.mycelium.persistence.StoredRow;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;

/** Shows events by their stored fields, without knowing their classes. */
public final class EventView {
  /** Bytes up to this length that are text are shown as text; others only by their length. */
  private static final int MAX_SHOWN_BYTES = 4_096;

  private static final CBORMapper CBOR = new CBORMapper();

  private EventView() {}

  /** One event. */
  public static Resource of(StoredRow row) {
    String name = Long.toString(row.ordering());
    if (!row.isSealed()) {
      return Resource.of(
          name, new EventFacts.Bare(row.ordering(), row.persistenceId(), row.manifest()));
    }
    Envelope envelope = row.envelope();
    var cause = envelope.cause();
    return Resource.of(
        name,
        new EventFacts.Sealed(
            row.ordering(),
            envelope.time().wall(),
            envelope.persistenceId(),
            envelope.sequenceNr(),
            envelope.payload().type(),
            cause.principal(),
            cause.command(),
            cause.task() == null ? null : cause.task().value(),
            cause.trace().isEmpty() ? null : cause.trace(),
            envelope.writer(),
            envelope.digest().hex(),
            payload(envelope)));
  }

  private static Object payload(Envelope envelope) {
    try {
      return shown(CBOR.readTree(envelope.payload().bytes()));
    } catch (JsonProcessingException e) {
      return "not readable: " + e.getOriginalMessage();
    } catch (IOException e) {
      return "not readable: " + e.getMessage();
    }
  }

  /** A value of an event, for display and for JSON. */
  static Object shown(JsonNode node) {
    return switch (node.getNodeType()) {
      case OBJECT -> {
        Map<String, Object> fields = new LinkedHashMap<>();
        // Null fields are left out: as text, null could be taken for a name.
        node.properties().stream()
            .filter(field -> !field.getValue().isNull())
            .forEach(field -> fields.put(field.getKey(), shown(field.getValue())));
        yield fields;
      }
      case ARRAY -> {
        List<Object> items = new ArrayList<>();
        node.forEach(item -> items.add(shown(item)));
        yield items;
      }
      case BINARY -> bytes(node);
      case NUMBER -> node.numberValue();
      case BOOLEAN -> node.booleanValue();
      case STRING, NULL, MISSING, POJO -> node.asText();
    };
  }

  private static Object bytes(JsonNode node) {
    try {
      return ofBytes(node.binaryValue());
    } catch (IOException e) {
      return "not readable: " + e.getMessage();
    }
  }

  /** Bytes for display: short printable text as it is, all else by its length. */
  public static String ofBytes(byte[] bytes) {
    if (bytes.length <= MAX_SHOWN_BYTES) {
      String text = new String(bytes, StandardCharsets.UTF_8);
      boolean printable =
          text.chars().noneMatch(each -> each == 0xfffd || (each < ' ' && each != '\n'));
      if (printable) {
        return text;
      }
    }
    return "(%d bytes)".formatted(bytes.length);
  }
}
