package io.mycelium.node.api.entity;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.mycelium.persistence.JournalUnavailableException;
import io.mycelium.persistence.MemoryJournal;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.SortedSet;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicLong;
import java.util.stream.Stream;
import org.apache.pekko.cluster.sharding.typed.javadsl.EntityTypeKey;
import org.junit.jupiter.api.Test;

final class OpenEntitiesTest {
  private static final List<EntityTypeKey<Object>> TYPES =
      Stream.of("Job", "Release", "Resident", "Schedule", "Service")
          .map(name -> EntityTypeKey.create(Object.class, name))
          .toList();

  private final List<String> stored = new ArrayList<>(List.of("Job|a", "Service|b", "Task|c"));
  private final AtomicInteger listings = new AtomicInteger();
  private final AtomicLong nanos = new AtomicLong();
  private boolean jobsFail;
  private final OpenEntities open =
      new OpenEntities(
          new MemoryJournal() {
            @Override
            public List<String> allOpenIds(SortedSet<String> prefixes) {
              if (jobsFail && prefixes.contains("Job|")) {
                throw new JournalUnavailableException("too many tombstones");
              }
              listings.incrementAndGet();
              return stored.stream()
                  .filter(id -> prefixes.stream().anyMatch(id::startsWith))
                  .toList();
            }
          },
          nanos::get);

  private List<String> round() {
    return TYPES.stream().flatMap(type -> open.of(type).stream()).toList();
  }

  @Test
  void wakersOtherThanThatOfJobs_shareOneListingInEachRound_whichHasTheNewEntities() {
    assertThat(round()).containsExactly("a", "b");
    listings.set(0);
    stored.add("Resident|d");

    for (int round = 0; round < 12; round++) {
      nanos.addAndGet(Duration.ofSeconds(5).toNanos());
      assertThat(round()).containsExactly("a", "d", "b");
    }

    assertThat(listings).hasValue(2 * 12);
  }

  @Test
  void jobs_thatCannotBeListed_keepNoOtherTypeAsleep() {
    jobsFail = true;

    assertThatThrownBy(() -> open.of(TYPES.getFirst())).hasMessageContaining("tombstones");
    assertThat(open.of(TYPES.getLast())).containsExactly("b");
  }
}
