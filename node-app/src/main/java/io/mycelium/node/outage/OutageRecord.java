package io.mycelium.node.outage;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.mycelium.fleet.api.ApiRecord;
import io.mycelium.fleet.api.Json;
import io.mycelium.fleet.api.Records;
import io.mycelium.machine.journal.RecordCopies;
import io.mycelium.persistence.SharedRecords;
import java.time.Duration;
import java.time.Instant;
import java.util.Collections;
import java.util.List;
import java.util.Optional;
import java.util.function.Predicate;
import java.util.stream.Stream;

/** The time of the last test write, and the outages that wait for a notice. Calls block. */
public record OutageRecord(SharedRecords store) {
  /** A shorter gap between two test writes may be only their interval and a slow member. */
  private static final Duration MIN_OUTAGE = Duration.ofSeconds(30);

  /** A write that is younger spares the other members theirs. */
  private static final Duration FRESH = Duration.ofSeconds(5);

  private static final int MAX_OUTAGES = 32;
  private static final String NAME = "fleet";

  /** A time in which the fleet could record no work. */
  public record Outage(Instant from, Instant until, long seconds) implements ApiRecord {}

  /** The stored form. */
  public record Content(Instant written, List<Outage> outages) implements ApiRecord {
    Content after(Instant now, Duration longestGap) {
      Duration gap = Collections.min(List.of(Duration.between(written, now), longestGap));
      if (gap.compareTo(MIN_OUTAGE) < 0) {
        return new Content(now, outages);
      }
      Outage outage = new Outage(now.minus(gap), now, gap.toSeconds());
      return new Content(
          now,
          Stream.concat(
                  outages.stream().skip(outages.size() < MAX_OUTAGES ? 0 : 1), Stream.of(outage))
              .toList());
    }
  }

  /**
   * Stores the time, unless another member has just done so.
   *
   * @param longestGap the time since this member's last call, by its monotonic clock; it keeps a
   *     step of a wall clock from counting as an outage
   */
  void renew(Instant now, Duration longestGap) {
    String text = read();
    Optional<Content> last = parse(text);
    if (last.isEmpty() || Duration.between(last.get().written(), now).abs().compareTo(FRESH) >= 0) {
      swap(text, Json.write(last.orElse(new Content(now, List.of())).after(now, longestGap)));
    }
  }

  /** Tests a write without ending an outage. */
  void rewrite() {
    String text = read();
    if (!text.isEmpty()) {
      swap(text, text);
    }
  }

  /**
   * Offers the outages, if there are any, and removes them if they are taken. They may come again.
   */
  public void drain(Predicate<List<Outage>> taker) {
    String text = read();
    Optional<Content> content = parse(text).filter(each -> !each.outages().isEmpty());
    if (content.isPresent() && taker.test(content.get().outages())) {
      swap(text, Json.write(new Content(content.get().written(), List.of())));
    }
  }

  private String read() {
    return store.get(RecordCopies.OUTAGES, NAME);
  }

  /** If another member was faster, its write shows as well that the store takes writes. */
  private void swap(String expected, String next) {
    var _ = store.swap(RecordCopies.OUTAGES, NAME, expected, next);
  }

  private static Optional<Content> parse(String text) {
    return text.isEmpty()
        ? Optional.empty()
        : Optional.of(
            Records.read(
                Json.readObject(text.getBytes(UTF_8), "the record of outages"), Content.class));
  }
}
