package io.mycelium.fleet.api;

import java.time.Instant;
import java.util.Locale;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Selects events by their facts. Empty text and null filter nothing, and case does not matter.
 *
 * @param search a part of the entity, the type, the principal or the event's fields
 * @param type the beginning of the type, such as {@code task.} or {@code task.failed}
 * @param principal a part of the principal
 * @param node a node's id, for its own events, those of its instances, and those that name it
 * @param since the earliest time, included
 * @param until the latest time, excluded
 */
public record EventFilter(
    String search,
    String type,
    String principal,
    String node,
    @Nullable Instant since,
    @Nullable Instant until) {
  /** Passes every event. */
  public static final EventFilter NONE = new EventFilter("", "", "", "", null, null);

  /** Refuses times in the wrong order. */
  public EventFilter {
    if (since != null && until != null && since.isAfter(until)) {
      throw new IllegalArgumentException(
          "since (%s) is after until (%s); swap them".formatted(since, until));
    }
    search = comparable(search);
    type = comparable(type);
    principal = comparable(principal);
  }

  /** An entity is stored as {@code Task|mover}, and shown as {@code Task mover}. */
  private static String comparable(String text) {
    return text.strip().replace('|', ' ').toLowerCase(Locale.ROOT);
  }

  /** Whether an event, as the API shows it, passes. */
  public boolean passes(Resource event) {
    return comparable(event.text("type")).startsWith(type)
        && comparable(event.text("principal")).contains(principal)
        && isInPeriod(event.text("at"))
        && (node.isEmpty()
            || event.text("entity").contains(node)
            || event.text("event").contains(node))
        && (search.isEmpty()
            || Stream.of("entity", "type", "principal", "event")
                .anyMatch(fact -> comparable(event.text(fact)).contains(search)));
  }

  private boolean isInPeriod(String at) {
    if (at.isEmpty() || (since == null && until == null)) {
      return since == null && until == null;
    }
    Instant time = Instant.parse(at);
    return (since == null || !time.isBefore(since)) && (until == null || time.isBefore(until));
  }

  /** The page without the other events; it may be empty while its {@code next} still advances. */
  public FeedPage apply(FeedPage page) {
    return new FeedPage(
        page.items().stream().filter(this::passes).toList(), page.next(), page.ended());
  }
}
