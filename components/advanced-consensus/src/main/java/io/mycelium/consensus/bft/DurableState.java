package io.mycelium.consensus.bft;

import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * What a replica must find again after a restart. The uncommitted blocks are part of it, because
 * the group can't extend a certified block that no member has.
 *
 * @param lastVotedRound the last round in which it has voted or timed out
 */
record DurableState(
    long lastVotedRound,
    Checkpoint committed,
    List<Block> blocks,
    List<Votes> certificates,
    @Nullable Timeouts timeouts)
    implements Encodable {

  static DurableState genesis(Epoch epoch) {
    return new DurableState(
        0, Checkpoint.genesis(epoch), List.of(), List.of(Votes.genesis(epoch)), null);
  }

  static DurableState read(Decoder in) {
    return new DurableState(
        in.number(),
        Checkpoint.read(in),
        in.list(Integer.MAX_VALUE, Block::read),
        in.list(Integer.MAX_VALUE, Votes::read),
        in.optional(Timeouts::read));
  }

  @Override
  public void write(Encoder out) {
    out.number(lastVotedRound).add(committed).list(blocks).list(certificates).optional(timeouts);
  }
}
