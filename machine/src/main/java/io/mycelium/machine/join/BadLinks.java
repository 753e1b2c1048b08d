package io.mycelium.machine.join;

import com.fasterxml.jackson.annotation.JsonIgnoreProperties;
import io.mycelium.persistence.SharedRecords;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;

/**
 * The members that each node could not reach when it last tried to join, although it reached
 * others. Such a node is outside of the cluster, so it tells the members through the journal's
 * store. Calls block.
 */
public final class BadLinks {
  private static final String KIND = "bad-link";

  private final Records<Entry> records;

  /** The ids that a node can't reach. The number of the write keeps each text new. */
  @JsonIgnoreProperties(ignoreUnknown = true)
  record Entry(long write, List<String> unreached) {}

  /** The links of the fleet with this store. */
  public BadLinks(SharedRecords store) {
    this.records = new Records<>(store, KIND, Entry.class);
  }

  /** Records the members that a node can't reach; returns whether the record now says so. */
  public boolean report(String node, List<String> unreached) {
    Records.Read<Entry> read = records.get(node).orElse(null);
    Entry last = read == null ? new Entry(0, List.of()) : read.value();
    return last.unreached().equals(unreached)
        || records.put(node, read, new Entry(last.write() + 1, unreached));
  }

  /** The ids of the members that a node can't reach, by that node's id. */
  public Map<String, List<String>> all() {
    Map<String, List<String>> all = new TreeMap<>();
    records.all().forEach((node, read) -> all.put(node, read.value().unreached()));
    return all;
  }
}
