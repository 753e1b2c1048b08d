package io.mycelium.actors.agent.peer;

import io.mycelium.actors.spore.CardSigner;
import io.mycelium.distribution.Digest;
import io.mycelium.distribution.cache.ChunkRecheck;
import io.mycelium.distribution.reputation.DeliveryNote;
import java.time.InstantSource;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.Executor;
import java.util.concurrent.Semaphore;

/** Signs a delivery note for a chunk that a peer reports as corrupt, one note at a time. */
public final class DeliveryNotes {
  /** No note. */
  static final byte[] NONE = {};

  private final ChunkRecheck disk;
  private final CardSigner signer;
  private final InstantSource clock;
  private final Executor blocking;
  private final Semaphore place = new Semaphore(1);

  /**
   * Notes of one node.
   *
   * @param signer the node's key
   * @param blocking reads the disk
   */
  public DeliveryNotes(
      ChunkRecheck disk, CardSigner signer, InstantSource clock, Executor blocking) {
    this.disk = disk;
    this.signer = signer;
    this.clock = clock;
    this.blocking = blocking;
  }

  /** A signed note; {@link #NONE} if the chunk is not here, or another note is being made. */
  CompletionStage<byte[]> of(Digest root, int chunk) {
    if (!place.tryAcquire()) {
      return CompletableFuture.completedStage(NONE);
    }
    return CompletableFuture.supplyAsync(() -> signed(root, chunk), blocking)
        .whenComplete((note, failure) -> place.release());
  }

  private byte[] signed(Digest root, int chunk) {
    return disk.digest(root, chunk)
        .map(digest -> new DeliveryNote.Delivery(root, chunk, digest, clock.instant()))
        .map(delivery -> DeliveryNote.sign(delivery, signer.publicKey(), signer::sign).signed())
        .orElse(NONE);
  }
}
