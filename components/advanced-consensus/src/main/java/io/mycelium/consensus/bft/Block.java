package io.mycelium.consensus.bft;

import static io.mycelium.consensus.bft.InvalidDataException.require;

import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * A header with its content.
 *
 * @param parent the quorum certificate of the parent
 * @param timeouts the timeout certificate of the round before, if the parent is from an earlier one
 */
record Block(
    Header header,
    Votes parent,
    @Nullable Timeouts timeouts,
    List<Value> values,
    List<Notice> notices)
    implements Encodable {

  // With these limits, a block and its certificates fit into one message.
  static final int MAX_VALUES = 128;
  static final int MAX_VALUE_BYTES = 20 * 1024;
  static final int MAX_NOTICES = 4;

  static Block read(Decoder in) {
    return new Block(
        Header.read(in),
        Votes.read(in),
        in.optional(Timeouts::read),
        in.list(MAX_VALUES, Value::read),
        in.list(MAX_NOTICES, Notice::read));
  }

  @Override
  public void write(Encoder out) {
    out.add(header).add(parent).optional(timeouts).list(values).small(notices.size());
    notices.forEach(notice -> out.add(Message.tagged(notice)));
  }

  long round() {
    return header.round();
  }

  Ballot ballot() {
    return new Ballot(round(), header.id(), parent.round(), header.parent());
  }

  /** Checks all that does not depend on the parent's ledger. */
  void verify(Epoch epoch) {
    require(parent.round() < round(), "a block is not later than its parent");
    require(parent.ballot().block().equals(header.parent()), "a block names two parents");
    require(
        values.stream().mapToInt(Value::encodedLength).sum() <= MAX_VALUE_BYTES,
        "a block is too large");
    parent.verifyQuorum(epoch);
    if (timeouts != null) {
      require(timeouts.round() + 1 == round(), "a block has the timeouts of another round");
      timeouts.verifyQuorum(epoch);
    }
    notices.forEach(notice -> notice.verify(epoch));
  }
}
