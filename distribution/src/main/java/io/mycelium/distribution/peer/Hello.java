package io.mycelium.distribution.peer;

import io.mycelium.api.NodeId;
import io.mycelium.distribution.Digest;
import java.nio.ByteBuffer;
import java.util.HexFormat;
import java.util.List;

/** The first message of a client. */
record Hello(Ticket ticket, NodeId asker, Digest root, RateClass rateClass) {
  /** The version that this program speaks. */
  static final int VERSION = 2;

  /** "MYC" and a zero byte, so that a stray client is known by its first bytes. */
  static final int MAGIC = 0x4d594300;

  /** Magic, version, rate class, two bytes of zero, ticket, asker, root. */
  static final int BYTES = 4 + 4 + Ticket.BYTES + 32 + Digest.BYTES;

  /** The rate classes in the order of their codes. */
  private static final List<RateClass> CODED =
      List.of(RateClass.URGENT, RateClass.NORMAL, RateClass.BACKGROUND);

  ByteBuffer encode() {
    return ByteBuffer.allocate(BYTES)
        .putInt(MAGIC)
        .put((byte) VERSION)
        .put((byte) CODED.indexOf(rateClass))
        .putShort((short) 0)
        .put(ticket.bytes())
        .put(HexFormat.of().parseHex(asker.value()))
        .put(root.bytes())
        .flip();
  }

  static Hello decode(ByteBuffer bytes) throws ProtocolException {
    if (bytes.getInt() != MAGIC) {
      throw new ProtocolException("this port speaks the Mycelium data plane only");
    }
    int version = Byte.toUnsignedInt(bytes.get());
    if (version != VERSION) {
      throw new ProtocolException(
          "protocol version %d is not supported, only version %d".formatted(version, VERSION));
    }
    int rateClass = Byte.toUnsignedInt(bytes.get());
    if (rateClass >= CODED.size()) {
      throw new ProtocolException("rate class %d is unknown".formatted(rateClass));
    }
    if (bytes.getShort() != 0) {
      throw new ProtocolException("reserved bytes are not zero");
    }
    Ticket ticket = Ticket.of(take(bytes, Ticket.BYTES));
    NodeId asker = new NodeId(HexFormat.of().formatHex(take(bytes, 32)));
    Digest root = Digest.ofRaw(take(bytes, Digest.BYTES));
    return new Hello(ticket, asker, root, CODED.get(rateClass));
  }

  private static byte[] take(ByteBuffer bytes, int count) {
    byte[] taken = new byte[count];
    bytes.get(taken);
    return taken;
  }
}
