package io.mycelium.consensus.bft;

import io.mycelium.api.KeyValueStore;
import io.mycelium.api.json.Json;
import io.mycelium.consensus.trust.Evidence;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/** Writes the committed trust scores where the core reads them to choose whom to promote. */
final class ScorePublisher {
  /** A JSON object: the score in percent of each node below 100. The core knows this key. */
  static final String KEY = "trust/scores";

  private final KeyValueStore store;
  private @Nullable Bytes published;

  ScorePublisher(KeyValueStore store) {
    this.store = store;
  }

  /** Scores are rounded to tens, since each write is an event in the fleet's log. */
  void publish(Epoch epoch, Ledger ledger) {
    Map<String, Long> percents = new TreeMap<>();
    for (Evidence evidence : ledger.evidence(epoch)) {
      percents.put(
          evidence.node().value(), 10 * Math.round(10 * ledger.trust(epoch).score(evidence)));
    }
    percents.values().removeIf(percent -> percent == 100);
    Bytes scores = new Bytes(Json.bytes(percents));
    if (!scores.equals(published)) {
      Optional<KeyValueStore.Entry> known = store.get(KEY);
      long version = known.map(KeyValueStore.Entry::version).orElse(0L);
      if (known.filter(entry -> scores.equals(new Bytes(entry.value()))).isPresent()
          || store.put(KEY, scores.array(), version) instanceof KeyValueStore.WriteResult.Written) {
        published = scores;
      }
    }
  }
}
