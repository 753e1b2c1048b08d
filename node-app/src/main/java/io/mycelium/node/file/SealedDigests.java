package io.mycelium.node.file;

import io.mycelium.audit.proof.SealLog;
import io.mycelium.distribution.Digest;
import io.mycelium.machine.settings.RetentionSettings;
import io.mycelium.persistence.JournalUnavailableException;
import java.util.HashSet;
import java.util.Optional;
import java.util.Set;
import java.util.function.Supplier;

/** The sealed files of the event log that are kept as stored files, and never expire. */
record SealedDigests(SealLog seals, Supplier<RetentionSettings> settings) {
  /** These digests and those of the sealed files; empty while the journal is away. Blocks. */
  Optional<Set<Digest>> and(Set<Digest> others) {
    try {
      Set<Digest> all = new HashSet<>(others);
      seals.current().seals().stream()
          .filter(seal -> !settings.get().folderHas(seal.name()))
          .forEach(seal -> all.add(seal.digest()));
      return Optional.of(all);
    } catch (JournalUnavailableException e) {
      return Optional.empty();
    }
  }
}
