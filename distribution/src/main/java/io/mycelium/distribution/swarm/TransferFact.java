package io.mycelium.distribution.swarm;

import io.mycelium.distribution.ChunkSet;
import io.mycelium.distribution.source.SourceId;
import io.mycelium.distribution.source.SourceKind;

/** An observation; the input of the {@link TransferScheduler}. */
public sealed interface TransferFact {
  /**
   * A source is available; sources of one kind are tried in the order of their offers. A dropped
   * peer can be offered again unless it sent a wrong chunk.
   */
  record Offered(SourceId source, SourceKind kind) implements TransferFact {}

  /** A source that was opened has reported its chunks. */
  record Ready(SourceId source, ChunkSet chunks, boolean sequential) implements TransferFact {}

  /** A source has these chunks as well. */
  record Gained(SourceId source, ChunkSet chunks) implements TransferFact {}

  /** The turns that follow from the nodes in the zone that now want the bundle. */
  record Turns(SourceTurns turns) implements TransferFact {}

  /** A chunk from a source has the signed digest and is on disk. */
  record Verified(SourceId source, int chunk) implements TransferFact {}

  /** A chunk from a source has another digest than the signed one. */
  record Bad(SourceId source, int chunk) implements TransferFact {}

  /**
   * A source can't be used, and its requests won't be answered. The reason is empty if it only had
   * no free upload slot, which does not count against it.
   */
  record Failed(SourceId source, String reason) implements TransferFact {}

  /** A source is sending; {@code bytes} is its total, including an unfinished chunk. */
  record Receiving(SourceId source, long bytes) implements TransferFact {}

  /** Time went by. */
  record Tick() implements TransferFact {}
}
