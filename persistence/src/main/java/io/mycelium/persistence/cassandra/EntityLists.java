package io.mycelium.persistence.cassandra;

import com.datastax.oss.driver.api.core.cql.Row;
import io.mycelium.persistence.cassandra.Cql.Query;
import io.mycelium.runtime.event.Openness;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Comparator;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.stream.IntStream;

/**
 * The sorted lists of entity ids. An id is added before the write that makes it true and removed
 * after the write that ends it, so a crash can leave an id too many, but never one too few.
 */
final class EntityLists {
  /** Entities that have events. */
  static final String LIVE = "live";

  /** Entities that have a stub. */
  static final String ARCHIVED = "archived";

  private static final int SHARDS = 16;
  private static final String HIGHEST_CHARACTER = Character.toString(Character.MAX_CODE_POINT);
  private static final Comparator<String> AS_CASSANDRA_SORTS =
      Comparator.comparing(id -> id.getBytes(StandardCharsets.UTF_8), Arrays::compareUnsigned);

  private final Cql cql;

  EntityLists(Cql cql) {
    this.cql = cql;
  }

  private static int shard(String id) {
    return Math.floorMod(id.hashCode(), SHARDS);
  }

  CompletableFuture<List<Row>> add(String list, String id) {
    return cql.run(adding(list, id));
  }

  private static Query adding(String list, String id) {
    return Query.of(
        "INSERT INTO mycelium.entities (list, shard, id) VALUES (?, ?, ?)", list, shard(id), id);
  }

  /** Enters an id before its append, in one request; either entry may be stored if that fails. */
  CompletableFuture<List<Row>> enter(FeedPage.Reservation reserved, Openness change) {
    List<Query> entries = new ArrayList<>();
    if (reserved.sequenceNr() == 1) {
      entries.add(adding(LIVE, reserved.id()));
    }
    if (change == Openness.OPENED) {
      entries.add(opening(reserved.id(), reserved.index()));
    }
    return entries.isEmpty() ? CompletableFuture.completedFuture(List.of()) : cql.run(entries);
  }

  CompletableFuture<List<Row>> remove(String list, String id) {
    return cql.run(
        Query.of(
            "DELETE FROM mycelium.entities WHERE list = ? AND shard = ? AND id = ?",
            list,
            shard(id),
            id));
  }

  /** Takes an id out of the live entities, unless it was added after this time. Blocks. */
  void removeAsOf(String id, long timeMs) {
    cql.rows(
        "DELETE FROM mycelium.entities USING TIMESTAMP ? WHERE list = ? AND shard = ? AND id = ?",
        timeMs * 1_000,
        LIVE,
        shard(id),
        id);
  }

  CompletableFuture<List<Row>> open(String id, long index) {
    return cql.run(opening(id, index));
  }

  /** The index is the timestamp, so openings and closings apply in log order. */
  private static Query opening(String id, long index) {
    return Query.of(
        "INSERT INTO mycelium.open_entities (shard, id, ordering) VALUES (?, ?, ?) USING TIMESTAMP ?",
        shard(id),
        id,
        index,
        index);
  }

  /** Takes back an opening whose event was not stored. */
  CompletableFuture<List<Row>> undoOpen(String id, long index) {
    return cql.run(
        Query.of(
            "DELETE FROM mycelium.open_entities USING TIMESTAMP ? WHERE shard = ? AND id = ? AND ordering = ?",
            index,
            shard(id),
            id,
            index));
  }

  /** Ends all openings up to this index. */
  CompletableFuture<List<Row>> close(String id, long index) {
    return cql.run(
        Query.of(
            "DELETE FROM mycelium.open_entities USING TIMESTAMP ? WHERE shard = ? AND id = ?",
            index,
            shard(id),
            id));
  }

  boolean isOpen(String id) {
    return !cql.rows(
            "SELECT id FROM mycelium.open_entities WHERE shard = ? AND id = ? LIMIT 1",
            shard(id),
            id)
        .isEmpty();
  }

  List<String> ids(String list, String prefix, String after, int limit) {
    return merged(
        "SELECT id FROM mycelium.entities WHERE list = '%s' AND shard = ? AND %%s LIMIT ?"
            .formatted(list),
        prefix,
        prefix,
        after,
        limit);
  }

  List<String> openIds(String prefix, String after, int limit) {
    return openIds(prefix, prefix, after, limit);
  }

  /** The open ids from those with one prefix to those with another, both included. */
  List<String> openIds(String prefix, String lastPrefix, String after, int limit) {
    return merged(
        "SELECT id FROM mycelium.open_entities WHERE shard = ? AND %s GROUP BY shard, id LIMIT ?",
        prefix, lastPrefix, after, limit);
  }

  private List<String> merged(
      String select, String prefix, String lastPrefix, String after, int limit) {
    boolean resumes = AS_CASSANDRA_SORTS.compare(after, prefix) >= 0;
    String text = select.formatted(resumes ? "id > ? AND id < ?" : "id >= ? AND id < ?");
    List<CompletableFuture<List<Row>>> shards =
        IntStream.range(0, SHARDS)
            .mapToObj(
                shard ->
                    cql.run(
                        Query.of(
                            text,
                            shard,
                            resumes ? after : prefix,
                            lastPrefix + HIGHEST_CHARACTER,
                            limit)))
            .toList();
    return Cql.await(Cql.all(shards)).stream()
        .flatMap(List::stream)
        .map(row -> Cql.text(row, "id"))
        .sorted(AS_CASSANDRA_SORTS)
        .limit(limit)
        .toList();
  }
}
