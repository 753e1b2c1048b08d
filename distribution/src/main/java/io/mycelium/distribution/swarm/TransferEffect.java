package io.mycelium.distribution.swarm;

import io.mycelium.distribution.source.SourceId;
import java.util.Map;

/** An action to carry out; the output of the {@link TransferScheduler}. */
public sealed interface TransferEffect {
  /** Connect to a source and report {@code Ready} or {@code Failed}. */
  record Open(SourceId source) implements TransferEffect {}

  /** Ask a source for a chunk, after those it was asked for before. */
  record Request(SourceId source, int chunk) implements TransferEffect {}

  /** Withdraw a request; the chunk may still arrive. */
  record Withdraw(SourceId source, int chunk) implements TransferEffect {}

  /** Disconnect a source and drop its requests; the reason is empty at the end of the transfer. */
  record Cancel(SourceId source, String reason) implements TransferEffect {}

  /** Every chunk is verified. */
  record Done() implements TransferEffect {}

  /** No remaining source has the missing chunks; there is a reason for each source. */
  record Failed(int missingChunks, Map<SourceId, String> reasons) implements TransferEffect {}
}
