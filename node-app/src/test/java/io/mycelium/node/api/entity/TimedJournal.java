package io.mycelium.node.api.entity;

import io.mycelium.actors.event.Cause;
import io.mycelium.actors.event.Payload;
import io.mycelium.persistence.MemoryJournal;
import java.time.Duration;
import java.time.Instant;
import java.util.List;

/** A journal in memory, without lists of entities. */
public class TimedJournal extends MemoryJournal {
  /** The time of hour 0. */
  public static final Instant START = Instant.parse("2027-03-01T00:00:00Z");

  public void write(String id, long hour, Payload event) {
    write(id, START.plus(Duration.ofHours(hour)), event);
  }

  public void write(String id, Instant at, Payload event) {
    append(id, at, Cause.of("ada", "test"), event);
  }

  @Override
  public List<String> persistenceIds(String prefix, String after, int limit) {
    throw new UnsupportedOperationException("no start needs a list of entities");
  }

  @Override
  public List<String> openIds(String prefix, String after, int limit) {
    return persistenceIds(prefix, after, limit);
  }
}
