package io.mycelium.fleet.api;

import com.fasterxml.jackson.core.JsonParser;
import com.fasterxml.jackson.core.JsonToken;
import java.io.IOException;
import java.lang.reflect.ParameterizedType;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.atomic.AtomicInteger;
import org.jspecify.annotations.Nullable;

/**
 * Counts the entries of a list or map in JSON or YAML, so that a document can be refused before its
 * values are in memory. Refusals are {@link IllegalArgumentException}s.
 *
 * <p>The top fields of a record have the limits of their {@link Field#max}. Those of deeper fields
 * are left to the handler, which may refuse one entry and take the others.
 */
public final class Counts {
  /** The most values in a document. */
  public static final int MAX_VALUES = 1_000_000;

  /** The most entries of any list or map; more than fit into the input of a task. */
  public static final int MAX_ENTRIES = 50_000;

  private final String name;
  private final int limit;
  private final AtomicInteger values;
  private Map<String, Counts> fields = Map.of();

  /** In a map of maps, counts the entries of all inner maps together. */
  private @Nullable Counts inner;

  private int entries;

  private Counts(String name, int limit, AtomicInteger values) {
    this.name = name;
    this.limit = limit;
    this.values = values;
  }

  /** The counts of a document of this type, or of several that will be joined. */
  public static Counts of(Class<?> type) {
    Counts top = new Counts("", MAX_ENTRIES, new AtomicInteger());
    top.fields = new HashMap<>();
    for (Records.Member member :
        type.isRecord() ? Records.members(type) : List.<Records.Member>of()) {
      int max = (int) member.field().max();
      if (max > 0 && member.component().getGenericType() instanceof ParameterizedType of) {
        Counts field = new Counts(member.name(), max, top.values);
        if (List.of(of.getActualTypeArguments()).getLast() instanceof ParameterizedType) {
          field.inner = new Counts(member.name(), max, top.values);
        }
        top.fields.put(member.name(), field);
      }
    }
    return top;
  }

  /** Counts an entry, and returns the counts of its value. The items of a list have no key. */
  public Counts add(String key) {
    if (++entries > limit) {
      throw new IllegalArgumentException(
          "%s has more than %d entries, which is the limit; give fewer"
              .formatted(name.isEmpty() ? "the top level" : "'%.80s'".formatted(name), limit));
    }
    if (values.incrementAndGet() > MAX_VALUES) {
      throw new IllegalArgumentException(
          "there are more than %d values, which is the limit; give a large input as a string"
              .formatted(MAX_VALUES));
    }
    Counts known = inner == null ? fields.get(key) : inner;
    return known != null ? known : new Counts(key.isEmpty() ? name : key, MAX_ENTRIES, values);
  }

  /** Counts a JSON document, as far as it is well-formed. */
  public void addAll(byte[] json) {
    try (JsonParser parser = Json.MAPPER.createParser(json)) {
      if (parser.nextToken() == JsonToken.START_OBJECT) {
        addEntries(parser);
      }
    } catch (IOException _) {
      // The reader of the values reports it.
    }
  }

  private void addEntries(JsonParser parser) throws IOException {
    for (JsonToken token; (token = parser.nextValue()) != null && !token.isStructEnd(); ) {
      Counts value = add(Objects.requireNonNullElse(parser.currentName(), ""));
      if (token.isStructStart()) {
        value.addEntries(parser);
      }
    }
  }
}
