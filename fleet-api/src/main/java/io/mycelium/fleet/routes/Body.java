package io.mycelium.fleet.routes;

import com.fasterxml.jackson.databind.JsonNode;
import io.mycelium.fleet.api.ApiRecord;
import io.mycelium.fleet.api.Counts;
import io.mycelium.fleet.api.Json;
import io.mycelium.fleet.api.ListPage;
import io.mycelium.fleet.api.Records;
import io.mycelium.fleet.api.Report;
import io.mycelium.fleet.api.Resource;
import java.nio.charset.StandardCharsets;
import java.util.List;

/**
 * The body of a request or an answer.
 *
 * @param type a record, or else {@code String}, {@code byte[]}, {@code JsonNode} or {@code Void}
 * @param of the facts of its resources, those of a report first; or the alternatives of an {@code
 *     Object}
 */
public record Body<T>(String contentType, Class<T> type, List<Class<?>> of) implements Detail {
  public static final String JSON = "application/json";
  public static final Body<Void> NONE = json(Void.class);
  public static final Body<byte[]> BYTES =
      new Body<>("application/octet-stream", byte[].class, List.of());

  private static final int SMALL_BYTES = 64 << 10;

  /** A value in JSON. */
  public static <T> Body<T> json(Class<T> type, Class<?>... of) {
    return new Body<>(JSON, type, List.of(of));
  }

  static Body<String> text(String contentType) {
    return new Body<>(contentType, String.class, List.of());
  }

  static Body<Resource> resource(Class<? extends ApiRecord> facts) {
    return json(Resource.class, facts);
  }

  static Body<ListPage> list(Class<? extends ApiRecord> facts) {
    return json(ListPage.class, facts);
  }

  static Body<Report> report(Class<? extends ApiRecord> ofAll, Class<? extends ApiRecord> ofEach) {
    return json(Report.class, ofAll, ofEach);
  }

  /** Refuses a request with too many entries, without reading them into memory. */
  public void checkCounts(byte[] bytes) {
    // A small body is cheap to read, and its handler knows a more exact remedy.
    if (bytes.length > SMALL_BYTES && contentType.equals(JSON)) {
      Counts.of(type).addAll(bytes);
    }
  }

  /** Reads the body of a request, and refuses an invalid one. */
  public T read(byte[] bytes) {
    return contentType.equals(JSON)
        ? Records.readStrictly(Json.readObject(bytes, "the request"), type)
        : type.cast(type == String.class ? new String(bytes, StandardCharsets.UTF_8) : bytes);
  }

  /** Reads an answer, which may have unknown fields and lack others. */
  public T read(JsonNode answer) {
    return type.isRecord() ? Records.read(answer, type) : Json.MAPPER.convertValue(answer, type);
  }

  byte[] write(T value) {
    return value instanceof byte[] bytes
        ? bytes
        : (contentType.equals(JSON) ? Json.write(value) : value.toString())
            .getBytes(StandardCharsets.UTF_8);
  }
}
