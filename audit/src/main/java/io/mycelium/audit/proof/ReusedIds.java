package io.mycelium.audit.proof;

import java.time.Instant;

/** A reader in which an id can name several entities, because sealing has freed it. */
public interface ReusedIds {
  /** From now on an id means the latest entity that began by this time, or else the first. */
  void resolveAsOf(Instant time);
}
